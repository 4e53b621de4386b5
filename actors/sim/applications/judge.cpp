#include "actors/sim/applications/judge.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

// The manual says that an age omits about 3 s, in which an agent notices a
// silent server. The header is also rounded to seconds.
constexpr span unreported_age_max = 5s;

// The ledger does not know which tokens have the same rules.
std::string subject_and_access(const lookup& query) {
  return query.name + ' ' + query.token;
}

revision_pair later_of(revision_pair first, revision_pair second) {
  return {std::max(first.data, second.data),
          std::max(first.rights, second.rights)};
}

} // namespace

judge::host_memory& judge::memory_of(std::size_t host) {
  auto& memory = hosts_[host];
  if (auto era = site_.crashes[host] + site_.past.restores; memory.era != era)
    memory = {era, {}, {}, {}, {}};
  return memory;
}

sent_lookup judge::begin(const lookup& query) {
  auto& memory = memory_of(query.host);
  span lag{};
  for (std::size_t server = 0; server < site_.cluster.size(); ++server)
    if (auto state = site_.cluster.at(server).newest())
      lag = std::max(lag, site_.past.lag_of(state->applied, site_.now()));
  // An agent takes the silence of a view for the absence of changes, and a
  // proxy would rather have old endpoints than none.
  const bool is_ordered =
      !query.is_for_proxy && !site_.cluster.net().is_misled(query.host);
  return {
      query,
      site_.now(),
      site_.now() - lag,
      {is_ordered ? memory.data[query.name] : 0, memory.rights[query.token]},
      memory.queries[query.describe()],
      is_ordered ? memory.accesses[subject_and_access(query)] : 0,
      memory.era};
}

// Each member of the result is the oldest that is part of an explanation.
std::optional<revision_pair> judge::explain(const lookup& query,
                                            const picture& content,
                                            revision_pair oldest) const {
  const auto& past = site_.past;
  std::optional<revision_pair> found;
  for (auto rights = oldest.rights; rights < past.rights.size(); ++rights)
    for (auto data = oldest.data;
         data < (found ? found->data : past.data.size()); ++data)
      if (agrees(query, content,
                 right_answer(query, past.data[data], past.rights[rights])))
        found = {data, found ? found->rights : rights};
  return found;
}

instant judge::admitted_time(const sent_lookup& request,
                             const answer& received) const {
  const auto& mode = request.query.mode;
  const auto& query = request.query;
  const bool has_fallen_back =
      mode.empty() && received.is_marked_stale && query.kind != endpoint::key &&
      site_.cluster.agent_at(query.host).config().outage.serve_default_reads;
  const bool is_stale = mode == "stale" || mode == "cached" || has_fallen_back;
  // No DNS response, proxy's result or denial states its age.
  if (query.kind == endpoint::dns || query.is_for_proxy ||
      (is_stale && received.content.is_forbidden))
    return {};
  return is_stale ? request.sent - received.age - unreported_age_max
                  : request.sent;
}

void judge::check(const sent_lookup& request, const answer& received) {
  const auto& query = request.query;
  const auto& past = site_.past;
  ++site_.report.answers;
  auto time = admitted_time(request, received);
  const revision_pair admitted{past.data.at(time), past.rights.at(time)};
  auto& memory = memory_of(query.host);
  const bool is_same_era = memory.era == request.era;
  if (is_same_era && query.kind != endpoint::dns)
    check_query_order(request, received);
  auto seen = request.seen;
  if (received.may_be_from_outage)
    seen.data = request.seen_with_access;
  auto shown = explain(query, received.content,
                       is_same_era ? later_of(admitted, seen) : admitted);
  if (!shown) {
    blame(request, received, admitted);
    return;
  }
  check_lost_access(query, received.content);
  if (!is_same_era)
    return;
  auto& rights = memory.rights[query.token];
  rights = std::max(rights, shown->rights);
  if (may_read(past.rights[shown->rights], query))
    for (auto* newest : {&memory.data[query.name],
                         &memory.accesses[subject_and_access(query)]})
      *newest = std::max(*newest, shown->data);
}

// An answer may combine old permissions with old data, but not with new data.
void judge::check_lost_access(const lookup& query, const picture& content) {
  const auto& past = site_.past;
  if (content.items.empty() || query.kind == endpoint::service_list)
    return;
  auto rights = past.rights.size() - 1;
  while (rights > 0 && !may_read(past.rights[rights], query))
    --rights;
  if (rights + 1 == past.rights.size())
    return;
  const auto oldest = explain(query, content, {});
  if (oldest && oldest->data > past.data.at(past.rights.end_of(rights) + 1ns))
    site_.note(
        "permissions",
        {"a token sees a change from after it lost access",
         fmt::format("{} gave {}", query.describe(), content.describe())});
}

void judge::check_query_order(const sent_lookup& request,
                              const answer& received) {
  const auto& query = request.query;
  auto& seen = memory_of(query.host).queries[query.describe()];
  if (auto shown = explain(query, received.content, request.seen_by_query))
    seen = later_of(seen, *shown);
  else if (explain(query, received.content,
                   {.rights = request.seen_by_query.rights}))
    site_.note("no way back", {"a query returns to an earlier state",
                               fmt::format("{} gave {}", query.describe(),
                                           received.content.describe())});
}

void judge::blame(const sent_lookup& request, const answer& received,
                  revision_pair admitted) {
  const auto& query = request.query;
  const auto& past = site_.past;
  auto detail = fmt::format(
      "{}, sent at {}, gave {} with index {} and age {:.1f} s; now true: {}",
      query.describe(), seconds_text(request.sent), received.content.describe(),
      received.index, in_seconds(received.age),
      right_answer(query, past.data.latest(), past.rights.latest()).describe());
  auto holds_from = [&](revision_pair oldest) {
    return explain(query, received.content, oldest).has_value();
  };
  finding wrong{{}, detail};
  if (!holds_from({})) {
    wrong.rule = "an answer was never true";
    site_.note("no invention", wrong);
  } else if (!holds_from(admitted)) {
    wrong.rule = "an answer is older than its headers admit";
    site_.note("no invention", wrong);
  } else if (!holds_from(later_of(admitted, {.rights = request.seen.rights}))) {
    wrong.rule = "an agent serves rights that it has seen change";
    site_.note("permissions", wrong);
  } else {
    wrong.rule = "an answer is older than an earlier one of its host";
    site_.note("no way back", wrong);
  }
}

bool judge::is_news(const lookup& query, const answer& previous,
                    const answer& received) {
  if (received.index == 0 || received.index != previous.index)
    return true;
  // Two histories can each have a write at one index, which no server can know.
  if (received.index <= site_.past.lost_index &&
      site_.past.was_written_at(received.index, query.kind))
    return true;
  if (received.content != previous.content)
    site_.note("no invention",
               {"another body has the same index",
                fmt::format("{} gave {} and then {} with index {}",
                            query.describe(), previous.content.describe(),
                            received.content.describe(), received.index)});
  return false;
}

// The write shows the rights that its server has, which may be any of them.
void judge::on_write(const sent_lookup& request) {
  auto& memory = memory_of(request.query.host);
  auto& rights = memory.rights[request.query.token];
  if (memory.era == request.era)
    rights = std::max(rights, site_.past.rights.at(request.replicated_at));
}

} // namespace praetor::actors::sim::apps
