// A client that follows changes, and goes on where it was at any server.

#include "actors/sim/clients/client_kinds.hpp"
#include "protocol/model/change.hpp"

namespace praetor::actors::sim {
namespace {

constexpr span answer_wait = std::chrono::seconds(2);

} // namespace

void clients::follow_client::act() {
  past.client = number;
  past.prefix = "r/";
  asked question;
  question.is = asked::read;
  question.query.kind = model::query_kind::changes;
  model::change_filter filter{.prefixes = {past.prefix}};
  if (past.reached > 0)
    filter.since = past.reached;
  question.query.changes.set(std::move(filter));
  // Even servers that lag and leaders that were deposed skip nothing.
  question.level = chance.below(2) == 0 ? http::consistency::stale
                                        : http::consistency::leader;
  all.ask(all.some_server(*this), std::move(question), answer_wait,
          [this](const told& answer) {
            if (answer.is == told::done)
              on_told(answer);
            all.next_later(*this);
          });
}

void clients::follow_client::on_told(const told& answer) {
  auto& found = std::get<model::change_answer_ptr>(answer.answer.records);
  if (!found->is_kept)
    return; // nothing was ever written
  // No server is ahead of the auditor, whose journal has the same bounds.
  auto begins = found->begins_after;
  if (begins > all.checks_.reference().journal.begins_after() ||
      (found->is_cut && begins <= past.reached))
    return all.checks_.violate(
        "the change history dropped changes that a client had not read yet");
  if (found->is_cut || past.reached == 0) {
    past.forgotten.emplace_back(past.reached, begins);
    past.reached = begins;
  }
  if (found->is_cut)
    return;
  // Of a key that a transaction changed twice, the last change counts.
  std::map<std::pair<modify_index, std::string>, applied_change> heard;
  for (auto& one : found->changes) {
    auto* now = one.now<model::kv_entry>();
    auto value = now ? std::optional(now->value) : std::nullopt;
    heard[{one.index, name_of(one)}] = {one.index, name_of(one), value, {}};
  }
  for (auto& [place, one] : heard)
    past.told.push_back(std::move(one));
  past.reached = std::max(past.reached, answer.answer.index);
}

void clients::follow_client::check() {
  auto mistake = check_follow(all.checks_.all_changes("r/"), past);
  if (!mistake.empty())
    all.checks_.violate(std::move(mistake));
}

} // namespace praetor::actors::sim
