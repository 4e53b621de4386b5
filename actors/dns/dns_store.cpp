#include "actors/dns/dns_store.hpp"

#include "actors/dns/dns_aliases.hpp"
#include "actors/dns/dns_clients.hpp"
#include "actors/dns/dns_isolation.hpp"
#include "actors/lookups/store/store_fetch.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "dns/recursion.hpp"
#include "dns/replay.hpp"
#include "dns/stale_mark.hpp"

namespace praetor::actors {

struct waiting_queries {
  store_request service;
  store_request query; // the first one
  std::vector<decltype(store_fetch::done)> handlers = {};
};

namespace {

// An instance's address may be the name of another service.
constexpr std::size_t fetches_per_query_max = 8;

// A catalog for one query that has only the services which `find` returns.
class partial_catalog final : public dns_view {
public:
  using finder = std::function<view_content_ptr(std::string_view service)>;

  partial_catalog(const dns_responder_state& responder, finder find)
      : dns_view(*responder.memory, responder.memory->newest()),
        find_(std::move(find)) {}

  std::shared_ptr<const dns::service_entries>
  service(std::string_view name) const override {
    last_read_ = find_(name);
    auto entries = last_read_ ? last_read_->entries() : nullptr;
    unserved_ -= entries ? 1 : 0;
    return entries;
  }
  std::optional<model::proximity>
  reach(const model::instance_subset& subset,
        const dns::settings& rules) const override {
    return last_read_ ? last_read_->reach(subset, rules) : std::nullopt;
  }
  // Every lookup, of whatever kind, begins with this call.
  bool has_leader() const override {
    ++unserved_;
    return true;
  }
  // True if it has served all lookups so far.
  bool is_complete() const { return unserved_ == 0 && !was_asked(); }
  bool has_served() const { return last_read_ != nullptr; }

private:
  finder find_;
  mutable int unserved_ = 0;
  mutable view_content_ptr last_read_;
};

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

local_use local_use_of(const dns_freshness& freshness) {
  if (!freshness.allows_current_copy())
    return local_use::never;
  return freshness.use_cache ? local_use::always : local_use::if_steady;
}

store_request for_query(store_request request, const dns_responder_state& state,
                        const dns_question& question,
                        const std::string& token) {
  request.token = token;
  request.client = question.client;
  request.max_age = state.help.freshness->saved_age_max();
  return request;
}

// -- in an outage -------------------------------------------------------------

// Only a current and complete copy can show that a name does not exist.
struct saved_response {
  std::string bytes;
  bool is_sample = false;

  saved_response(std::string response, const dns_copy& from)
      : bytes(std::move(response)), is_sample(from.is_sample) {
    if (dns::is_name_error(bytes) && (!from.is_current || is_sample))
      bytes.clear();
  }
  bool is_whole() const { return !bytes.empty() && !is_sample; }
};

saved_response from_saved_records(dns_responder_state& state,
                                  const dns_question& question,
                                  const std::string& token) {
  dns_copy all{.is_current = true};
  const partial_catalog catalog(state, [&](std::string_view name) {
    auto copy = state.help.store->fall_back_dns(
        for_query(service_request(std::string(name)), state, question, token),
        state.help.time->now());
    all.is_current &= copy.is_current;
    all.is_sample |= copy.is_sample;
    return copy.content;
  });
  auto rendered = render_from(state, question, catalog).bytes;
  return {catalog.is_complete() ? std::move(rendered) : "", all};
}

saved_response from_saved_packet(dns_responder_state& state,
                                 const dns_question& question,
                                 const std::string& token) {
  auto request = store_request_of(*question.packet, *state.rules);
  if (!request)
    return {{}, {}};
  request->about.is_service = false; // or the store would offer its records
  const auto copy = state.help.store->fall_back_dns(
      for_query(*std::move(request), state, question, token),
      state.help.time->now());
  return {copy.content ? replay_for(state, question, *copy.content,
                                    copy.first_address.view())
                       : "",
          copy};
}

// A huge service's sample may lack a rare tag, so a whole packet is better.
std::string last_state(dns_responder_state& state, const dns_question& question,
                       const std::string& token) {
  auto records = from_saved_records(state, question, token);
  if (records.is_whole())
    return std::move(records.bytes);
  auto packet = from_saved_packet(state, question, token);
  return std::move(packet.is_whole() || records.bytes.empty() ? packet.bytes
                                                              : records.bytes);
}

// Marks and counts a response that no leader has confirmed. Returns none if its
// client should ask another nameserver.
std::string as_stale(const dns_responder_state& state,
                     const dns_question& question, std::string response) {
  const auto& help = state.help;
  if (response.empty() || (help.store->level() == agent::service_level::none &&
                           defers_to_other_nameserver(state, question)))
    return {};
  dns::mark_stale(response, *question.packet, question.via);
  if (help.counters)
    help.counters->count("dns.stale_queries", help.time->now());
  return response;
}

// These two return the response after a request to a server.

std::string after_success(const dns_responder_state& state,
                          const dns_question& question, std::string response) {
  return state.help.store->level() == agent::service_level::stale_reads
             ? as_stale(state, question, std::move(response))
             : response;
}

std::string after_failure(dns_responder_state& state,
                          const dns_question& question,
                          const std::string& token, const reply_facts& facts) {
  return facts.is_outage || state.help.freshness->use_cache
             ? as_stale(state, question, last_state(state, question, token))
             : "";
}

// -- from records -------------------------------------------------------------

dns_need answer_from_records(dns_responder_state& state,
                             const dns_question& question,
                             const std::string& token,
                             const fetched_services& fetched) {
  using kind = dns::outcome::kind;
  const auto& help = state.help;
  dns_need need;
  const partial_catalog catalog(state, [&](std::string_view name) {
    if (auto known = fetched.find(name); known != fetched.end())
      return known->second;
    if (!help.store || need.what != service_need::nothing)
      return view_content_ptr();
    auto found = help.store->find_service(
        token, name, local_use_of(*help.freshness), help.time->now());
    if (!found.records && fetched.size() < fetches_per_query_max)
      need = {found.need, std::string(name)};
    return found.records;
  });
  auto outcome = render_from(state, question, catalog);
  if (outcome.what == kind::drop)
    return {};
  if (need.what != service_need::nothing)
    return need;
  if (!catalog.is_complete() ||
      (outcome.what != kind::reply && outcome.what != kind::recurse))
    return {service_need::packet};
  if (outcome.what == kind::recurse) {
    recurse(state, question);
    return {};
  }
  if (!fetched.empty())
    outcome.bytes = after_success(state, question, std::move(outcome.bytes));
  else if (help.measured && catalog.has_served())
    help.measured->count("cache.hit", help.time->now());
  if (state.rules->has_recursors)
    relay_response(state, question, outcome.bytes);
  else
    question.from->send(std::move(outcome.bytes));
  return {};
}

void send_fetch(dns_responder_ptr self, const std::string& key,
                waiting_queries&& batch) {
  auto& state = self->state;
  const auto& help = state.help;
  auto done = [self, key, handlers = std::move(batch.handlers)](
                  const remote_reply& reply, const view_snapshot* found) {
    if (auto next = self->state.fetches.extract(key); next.mapped()) {
      self->state.fetches[key] = nullptr;
      send_fetch(self, key, std::move(*next.mapped()));
    }
    for (const auto& handle : handlers)
      handle(reply, found);
  };
  auto fetch = std::make_shared<store_fetch>(store_fetch{
      help.store.get(), help.time, help.servers, {batch.service}, done});
  auto rpc =
      help.store->begin_service(fetch->read, batch.query, help.time->now());
  rpc.ticket = state.chance.next() | 1U;
  fetch_through_store(self, fetch, std::move(rpc));
}

// A fetch that is under way may lack a write that preceded the query. So all
// queries that arrive meanwhile share the next one.
void fetch_records(dns_responder_ptr self, const dns_question& question,
                   const store_request& query, const std::string& service,
                   fetched_services fetched) {
  auto& state = self->state;
  auto lease = acquire_forward(state, question);
  if (!lease)
    return send_failure(state, question);
  auto handle = [=, &state, token = query.token, lease = std::move(lease),
                 earlier = std::move(fetched)](const remote_reply& reply,
                                               const view_snapshot* found) {
    if (reply.failure.code != errc::ok)
      return relay_server_response(
          state, question, after_failure(state, question, token, reply.facts));
    // The server answers the query itself if it has not sent all records.
    auto all = earlier;
    all[service] = found && found->records() && !is_sample(*found->content)
                       ? found->content
                       : nullptr;
    meet_need(self, question, token,
              answer_from_records(state, question, token, all), all);
  };
  const auto key = std::to_string(service.size()) + ":" + service + query.token;
  auto [entry, is_first] = state.fetches.try_emplace(key);
  auto& next = entry->second;
  if (!next)
    next = std::make_shared<waiting_queries>(waiting_queries{
        for_query(service_request(service), state, question, query.token),
        query});
  next->handlers.emplace_back(std::move(handle));
  if (is_first)
    send_fetch(self, key, std::move(*std::exchange(next, nullptr)));
}

// -- from packets -------------------------------------------------------------

void on_packet(dns_responder_ptr self, const dns_question& question,
               const stored_read& read, const dns_need& need,
               const remote_packet& reply) {
  auto& state = self->state;
  auto& store = *state.help.store;
  const auto& token = read.request.token;
  const auto now = state.help.time->now();
  if (reply.bytes.empty())
    return relay_server_response(
        state, question, after_failure(state, question, token, reply.facts));
  if (need.what == service_need::packet) {
    const auto limit =
        dns::sample_size(*question.packet, question.via, *state.rules);
    store.complete(read, reply,
                   limit > 0 && dns::answer_count(reply.bytes) >= limit, now);
  } else if (dns::is_settled(reply.bytes) &&
             !store.confirm_service(read, reply.facts, now)) {
    return fetch_records(self, question, read.request, need.service, {});
  }
  relay_server_response(state, question,
                        after_success(state, question, reply.bytes));
}

void forward_query(dns_responder_ptr self, const dns_question& question,
                   store_request stored, const dns_need& need) {
  auto& state = self->state;
  const auto& help = state.help;
  auto lease = acquire_forward(state, question);
  if (!lease)
    return send_failure(state, question);
  auto query = forwarded_query(state, question, *state.rules, stored.token);
  auto read = std::make_shared<stored_read>(stored_read{std::move(stored)});
  const auto hit = help.store->begin(
      *read, query, local_use_of(*help.freshness), help.time->now());
  state.has_forwarded = !hit;
  if (hit)
    return relay_server_response(state, question,
                                 replay_for(state, question, *hit));
  // The reverse lookup of an outside address must not wait out an outage.
  if (may_need_recursor(state, question)) {
    query.rules.has_recursors = false;
    if (query.plan.copy == request_plan::copy_state::none)
      query.plan.copy = request_plan::copy_state::current;
  }
  request(self, help.servers, at::resolve::value, std::move(query))
      .then(
          [=, lease = std::move(lease)](const remote_packet& reply) {
            on_packet(self, question, *read, need, reply);
          },
          [](caf::error&) {}); // the node is stopping
}

} // namespace

void meet_need(dns_responder_ptr self, const dns_question& question,
               const std::string& token, const dns_need& need,
               fetched_services fetched) {
  auto& state = self->state;
  if (need.what == service_need::nothing)
    return;
  if (!state.help.store)
    return ask_server(self, state.help.servers, question);
  auto stored = store_request_of(*question.packet, *state.rules);
  if (!stored)
    return send_failure(state, question);
  auto query = for_query(*std::move(stored), state, question, token);
  // A response confirms only the service that its question names.
  if (need.what == service_need::records ||
      (need.what == service_need::confirmation &&
       need.service != query.service))
    fetch_records(self, question, query, need.service, std::move(fetched));
  else
    forward_query(self, question, std::move(query), need);
}

dns_need answer_from_store(dns_responder_state& state,
                           const dns_question& question,
                           const std::string& token) {
  return answer_from_records(state, question, token, {});
}

} // namespace praetor::actors
