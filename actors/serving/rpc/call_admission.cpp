#include "actors/serving/rpc/rpc_server.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/base/sender.hpp"
#include "actors/serving/admission.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/execute.hpp"
#include "actors/serving/rpc/call_duration.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/serving/rpc/monotonic_reads.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "http/options.hpp"
#include "http/routes/bodies.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

// As in Consul, the agent that receives a value or a transaction limits its
// size. Decoding a large transaction is expensive, so it needs a writer's
// token.
bool is_limited_by_sender(const serving_parts& with,
                          const http::request& request) {
  auto body = request.policy().body;
  if (body != http::body_class::transaction)
    return body == http::body_class::value;
  auto who =
      with.access ? rights_of(with, http::token_of(request)) : model::rights();
  return who && (!*who || (*who)->allows_any_write());
}

// Nothing unless the request reads this datacenter's catalog or keys, at once.
std::optional<model::read_query> refreshed_query(rpc_server_state& server,
                                                 const remote_request& origin) {
  auto request = request_of(origin);
  if (origin.method != "GET" || !origin.body.empty() ||
      !http::read_target(request))
    return std::nullopt;
  auto routed = http::dispatch(request, context_of(server, origin), "");
  auto* read = std::get_if<http::read_action>(&routed.what);
  if (read == nullptr || read->options.index > 0 ||
      read->form != http::read_form::plain ||
      notices::query_topic(read->query) == notices::topic::none)
    return std::nullopt;
  return std::move(read->query);
}

} // namespace

std::optional<open_request>
begin_call(rpc_server_ptr self, model::author requester,
           std::function<void(remote_reply)> deliver, bool is_urgent) {
  auto& state = self->state;
  const std::size_t running = *state.running;
  if (running >= remote_requests_max && // avoids the ledger's lock
      running >=
          queued_requests_limit(remote_requests_max) * (is_urgent ? 2 : 1)) {
    deliver(error_reply_of(429, "too many forwarded requests: the limit of " +
                                    std::to_string(running) + " is reached"));
    return std::nullopt;
  }
  state.with->count_request(request_counter::rpc);
  auto number = state.next_number++;
  auto& opened = state.calls[number];
  ++*state.running;
  opened.counted_in.reset(state.running.get());
  opened.by = std::move(requester);
  opened.deliver = std::move(deliver);
  return open_request{state.answers.get(), number};
}

std::optional<remote_reply> admit_hashed_token(rpc_server_state& server,
                                               remote_request& origin,
                                               const request_terms& terms) {
  const auto& with = *server.with;
  if (declines(with, terms) || !with.readers->source().can_serve_stale_reads())
    return sent_elsewhere();
  const auto query = refreshed_query(server, origin);
  auto reply = error_reply_of(hashed_token::refused_status,
                              "this request needs the token's secret");
  if (!query || notices::topic{terms.hashed->topic} == notices::topic::none)
    return reply;
  const auto state = with.readers->newest().shared();
  const auto& hashed = *terms.hashed;
  const auto secret = server.hashed_tokens.find_secret(hashed, state->acl);
  if (secret && has_witness(hashed, *secret, *query, *with.access, *state)) {
    origin.headers.insert(origin.headers.begin(), {"X-Consul-Token", *secret});
    return std::nullopt;
  }
  if (state->applied < terms.min_index.value_or(0))
    return error_reply_of(503, "this server is behind");
  if (!secret && !with.access->rules().asks_others) { // so it has every token
    reply = error_reply_of(403, secret.failure().text);
    reply.facts = {.state_index = state->applied,
                   .grant = token_grant{token_grant::revoked},
                   .token_topic = hashed.topic};
  }
  seal(reply);
  return reply;
}

// The agent that has read the body may have higher limits than this server.
std::string limit_body(const rpc_server_state& state, http::request& request) {
  if (!state.body_bytes_max)
    return {};
  request.body_max = state.body_bytes_max(request);
  if (request.body_length > request.body_max &&
      is_limited_by_sender(*state.with, request))
    request.body_max =
        http::body_bytes_max(request.policy().body, http::body_settings_max);
  request.body_too_large = request.body_length > request.body_max;
  return request.body_too_large ? std::exchange(request.body, {}) : "";
}

// A fleet's blocking queries are most of the calls. Only their memory limits
// them, and they do not count against the limit of ordinary requests.
void charge_waiting_call(rpc_server_ptr self, std::uint64_t number) {
  constexpr std::size_t call_bytes = 2048; // with its entries in the indexes
  auto& waiting = self->state.calls.at(number);
  const auto client = waiting.usage.client();
  waiting.counted_in.reset();
  waiting.charge = {client_memory(), memory_use::request,
                    [send = sender_to(self), number] {
                      send(at::watch::value, watch_answer{number, nullptr});
                    }};
  waiting.charge.update({client, call_bytes + waiting.request_bytes});
}

std::optional<token_grant> grant_for(const serving_parts& with,
                                     const std::string& token, int status,
                                     bool has_index) {
  if (!with.access)
    return token_grant{token_grant::no_acls};
  // A restarted server can complete a write or a blocking query before it knows
  // that it is current.
  const auto& source = with.readers->source();
  const bool has_result = has_index && (status == 200 || status == 404) &&
                          source.raft.relayed_index() == 0;
  if (!has_result && !source.can_serve_stale_reads())
    return std::nullopt;
  auto newest = with.readers->newest();
  auto grant = with.access->grant_of(token, *newest);
  // A request may also fail because this server does not know the token yet.
  const bool is_unsure = grant && grant->rights == token_grant::revoked &&
                         status >= 400 && status != 403;
  return is_unsure ? std::nullopt : grant;
}

// Routes take the name of their node from it, and how it wants addresses.
const http::node_context& context_of(rpc_server_state& state,
                                     const remote_request& asked) {
  bool is_ours =
      asked.node.empty() || asked.node == state.with->node_context->node_name;
  if (state.contexts.size() >= contexts_kept_max)
    state.contexts.clear();
  auto& kept = state.contexts[{asked.node, asked.shows_wan_addresses}];
  if (kept.node_name.empty()) {
    kept = *state.with->node_context;
    if (!is_ours)
      kept.node_name = asked.node;
    kept.kv_value_bytes_max = http::body_settings_max.kv_value;
    kept.txn_bytes_max = http::body_settings_max.transaction;
    kept.shows_wan_addresses = asked.shows_wan_addresses;
    kept.translate_wan_addresses = false; // the forwarding agent decides
    kept.disables_coordinates = false;    // here too
    kept.serves_default_reads = false;    // and here
  }
  return kept;
}

std::string acl_datacenter_of(const serving_parts& with,
                              const http::request& request) {
  if (!with.access || !request.policy().has(http::trait::acl_records))
    return {};
  std::string datacenter(request.query_value("dc"));
  auto* forwarder = request.find_header(http::datacenter_header);
  if (datacenter.empty() && forwarder)
    datacenter = *forwarder;
  return datacenter == with.node_context->datacenter ? "" : datacenter;
}

bool must_forward_to_leader(http::runs_on node, const shared_state& source) {
  return (node == http::runs_on::server || node == http::runs_on::leader) &&
         defers_to_leader(node, source);
}

bool admit_call(rpc_server_state& server, const open_request& call,
                const remote_request& origin, const http::request& request,
                const http::routed& routed) {
  const auto& with = *server.with;
  auto& opened = server.calls.at(call.number);
  opened.usage.count(
      with, request, routed,
      !must_forward_to_leader(routed.placement.node, with.readers->source()));
  constexpr std::size_t other_token_bytes = 512; // in `view_publisher`
  opened.request_bytes +=
      other_token_bytes * std::ranges::count(request.headers,
                                             other_token_header,
                                             &http::header::name);
  constexpr std::size_t subscription_bytes = 1024;
  const bool subscribes = is_subscription(request.headers);
  if (subscribes)
    opened.request_bytes += subscription_bytes;
  // Only HTTP sessions set these. An agent's own requests, such as those for
  // alias checks and for resolving tokens, are never throttled.
  const bool is_from_client = opened.takes_parts || !opened.by.address.empty();
  if (is_from_client && !subscribes)
    opened.watch.begin(with, request, symptoms::channel::forwarded);
  if (is_from_client && has_client_limits(with)) {
    const auto token = http::token_of(request);
    // A rejection has the stamp, or the view would outlast its permissions.
    if (request.find_header(view_protocol::version_header) != nullptr &&
        !std::holds_alternative<http::forward_action>(routed.what))
      opened.throttled_view_token = token;
    if (throttle_request(call, with, request, routed, token))
      return false;
    opened.throttled_view_token.reset();
  }
  auto denial =
      admit_request(with, request, routed, origin, opened.usage.client());
  if (denial)
    call.answer(denial);
  return !denial;
}

} // namespace praetor::actors
