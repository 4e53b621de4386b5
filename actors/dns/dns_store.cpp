#include "actors/dns/dns_store.hpp"

#include "actors/dns/dns_aliases.hpp"
#include "actors/dns/dns_isolation.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/store/answer_store.hpp"
#include "dns/replay.hpp"
#include "dns/stale_mark.hpp"

namespace praetor::actors {

namespace {

// As on a server, a response may end in a host name; see `relay_response`.
dns::outcome render_from(dns_responder_state& state,
                         const dns_question& question,
                         const partial_catalog& catalog) {
  static const dns::supplement asks_nobody{.resolved = {{"", ""}}};
  return dns::answer(*question.packet, question.via, *state.rules, catalog,
                     state.chance, asks_nobody);
}

std::string replay_for(dns_responder_state& state, const dns_question& question,
                       const view_content& packet,
                       std::string_view first_address = {}) {
  const auto& body = packet.response()->body;
  return body ? dns::replay(*question.packet, question.via, *state.rules, *body,
                            state.chance, first_address)
              : "";
}

// Prefers current records, and otherwise the source with more instances.
std::string last_state(dns_responder_state& state, const dns_question& question,
                       store_request request) {
  auto& store = *state.help.store;
  const auto now = state.help.time->now();
  bool is_current = true;
  bool is_sample = false;
  const partial_catalog catalog(state, [&](std::string_view name) {
    auto service = service_request(std::string(name));
    service.token = request.token;
    service.max_age = request.max_age;
    auto copy = store.fall_back_dns(service, now);
    is_current = is_current && copy.is_current;
    is_sample = is_sample || copy.is_sample;
    return copy.content;
  });
  auto rendered = render_from(state, question, catalog).bytes;
  if (!catalog.is_complete() ||
      (dns::is_name_error(rendered) && (!is_current || is_sample)))
    rendered.clear();
  if (!rendered.empty() && is_current && !is_sample)
    return rendered;
  request.about.is_service = false;
  const auto packet = store.fall_back_dns(request, now);
  auto replayed = packet.content ? replay_for(state, question, *packet.content,
                                              packet.first_address.view())
                                 : "";
  if (dns::is_name_error(replayed))
    return packet.is_current ? replayed : "";
  const bool is_better =
      !replayed.empty() &&
      (rendered.empty() || !is_sample || !packet.is_sample ||
       dns::answer_count(replayed) > dns::answer_count(rendered));
  return is_better ? replayed : rendered;
}

} // namespace

std::shared_ptr<const dns::service_entries>
partial_catalog::entries_of(view_content_ptr content) const {
  last_read_ = std::move(content);
  auto entries = last_read_ ? last_read_->entries() : nullptr;
  unserved_ -= entries ? 1 : 0;
  return entries;
}

void finish_stale(const dns_responder_state& state,
                  const dns_question& question, std::string& response) {
  const auto& help = state.help;
  if (help.store && help.store->level() == agent::service_level::none &&
      defers_to_other_nameserver(state, question))
    response.clear();
  if (response.empty())
    return;
  dns::mark_stale(response, *question.packet, question.via);
  if (help.counters)
    help.counters->count("dns.stale_queries", help.time->now());
}

local_answer answer_from_store(dns_responder_state& state,
                               const dns_question& question,
                               const std::string& token) {
  using kind = dns::outcome::kind;
  const partial_catalog catalog(
      state, [&help = state.help, &token](std::string_view name) {
        return help.store && help.freshness->allows_current_copy()
                   ? help.store->find_service(token, name, help.time->now())
                   : nullptr;
      });
  auto outcome = render_from(state, question, catalog);
  if (outcome.what == kind::drop)
    return local_answer::given;
  if (!catalog.is_complete())
    return local_answer::needs_server;
  if (outcome.what != kind::reply)
    return outcome.what == kind::recurse ? local_answer::needs_recursor
                                         : local_answer::needs_server;
  if (state.help.measured && catalog.has_served())
    state.help.measured->count("cache.hit", state.help.time->now());
  if (state.rules->has_recursors)
    relay_response(state, question, outcome.bytes);
  else
    question.from->send(std::move(outcome.bytes));
  return local_answer::given;
}

void resolve_through_store(dns_responder_ptr self, const dns_question& question,
                           remote_question query,
                           std::function<void(const std::string&)> done) {
  auto& state = self->state;
  const auto& freshness = *state.help.freshness;
  auto stored = store_request_of(query.packet, query.rules);
  if (!stored)
    return done({});
  auto read = std::make_shared<stored_read>(stored_read{*std::move(stored)});
  read->request.token = query.token;
  read->request.client = question.client;
  read->request.max_age = freshness.saved_age_max();
  if (auto hit =
          state.help.store->begin(*read, query, freshness.allows_current_copy(),
                                  state.help.time->now())) {
    state.has_forwarded = false;
    return done(replay_for(state, question, *hit));
  }
  // The reverse lookup of an outside address must not wait out an outage.
  if (query.plan.copy == request_plan::copy_state::none &&
      may_need_recursor(state, question))
    query.plan.copy = request_plan::copy_state::current;
  auto on_reply = [&state, question, read,
                   done = std::move(done)](const remote_packet& reply) {
    const auto& help = state.help;
    std::string stale;
    if (!reply.bytes.empty()) {
      const auto limit =
          dns::sample_size(*question.packet, question.via, *state.rules);
      help.store->complete(*read, reply,
                           limit > 0 && dns::answer_count(reply.bytes) >= limit,
                           help.time->now());
      if (help.store->level() != agent::service_level::stale_reads)
        return done(reply.bytes);
      stale = reply.bytes;
    } else if (reply.facts.is_outage || help.freshness->use_cache) {
      stale = last_state(state, question, read->request);
    }
    finish_stale(state, question, stale);
    done(stale);
  };
  request(self, state.help.servers, at::resolve::value, std::move(query))
      .then(std::move(on_reply), [](caf::error&) {}); // the node is stopping
}

} // namespace praetor::actors
