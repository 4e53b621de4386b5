#include "actors/serving/admission.hpp"

#include "actors/runtime/loop.hpp"
#include "actors/serving/rate_limiter.hpp"
#include "http/replies.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr const char* overload_metric = "rpc.overload.rejected";

// Measuring the wait of a socket takes a system call.
constexpr std::uint64_t requests_per_delay_sample = 64;

// A client gives up its lock if a renewal or its blocking query on the key
// fails. Blocking queries also arrive in bursts after every change.
bool may_shed(const http::request& request, const http::routed& routed) {
  const auto* read = std::get_if<http::read_action>(&routed.what);
  const auto* write = std::get_if<http::write_action>(&routed.what);
  return (write == nullptr || !releases_lock(write->command)) &&
         (read == nullptr || read->options.index == 0) &&
         !request.policy().has(http::trait::renewal) &&
         !is_exempt_from_limits(request, routed);
}

http::rendered_ptr overload_reply(const serving_parts& with) {
  with.measured->count(overload_metric, with.time->now());
  return http::error_reply(429, "the agent is overloaded, try again later");
}

// Late requests count before any is rejected, so that the first rejection
// already finds the heaviest client.
bool is_shed(delay_gate& gate, fair_shedding& late, client_id client,
             span delay, instant now) {
  const bool is_spared = delay > queue_delay_target && late.spares(client);
  return !gate.admit(delay, now) && !is_spared;
}

// During an election, writes wait for up to rpc_hold_timeout.
bool knows_leader(const serving_parts& with) {
  return with.readers->source().raft.current_leadership()->leader_known;
}

error reject_write(const serving_parts& with) {
  with.measured->count(overload_metric, with.time->now());
  return write_overload();
}

} // namespace

bool releases_lock(const model::command& command) {
  const auto* operation = std::get_if<model::kv_operation>(&command);
  return operation != nullptr
             ? operation->verb == model::kv_verb::unlock
             : std::holds_alternative<model::session_destroy>(command);
}

void note_server_response(const serving_parts& with,
                          const remote_reply& reply) {
  constexpr int rejections_per_response = 8;
  // More would let the server's queue run empty.
  constexpr int rejections_max = 128;
  constexpr span rejection_time = std::chrono::milliseconds(100);
  if (reply.status != 503 || !with.admission || !is_write_overload(reply.body))
    return;
  auto& gates = *with.admission;
  gates.local_rejections = std::min(
      gates.local_rejections + rejections_per_response, rejections_max);
  gates.local_rejections_end = with.time->now() + rejection_time;
}

http::rendered_ptr admit_body(const serving_parts& with,
                              const http::request& request, client_id client) {
  constexpr std::size_t cheap_body_bytes_max = 1024;
  auto is_for_other_datacenter = [&] {
    auto datacenter = request.query_value("dc");
    return !datacenter.empty() && datacenter != with.node_context->datacenter;
  };
  if (!with.admission || request.body.size() <= cheap_body_bytes_max ||
      request.policy().body != http::body_class::transaction ||
      is_for_other_datacenter())
    return nullptr;
  auto& gates = *with.admission;
  auto now = with.time->now();
  if (gates.local_rejections > 0 && now < gates.local_rejections_end)
    --gates.local_rejections;
  else if (!gates.writes.is_full(now) || !knows_leader(with))
    return nullptr;
  if (gates.excess_writes.spares(client))
    return nullptr;
  return http::error_reply(503, reject_write(with).text);
}

http::rendered_ptr admit_request(const serving_parts& with,
                                 const http::request& request,
                                 const http::routed& routed,
                                 const io::byte_stream& origin,
                                 client_id client) {
  if (auto* gates = with.admission.get()) {
    auto now = io::steady_now();
    const bool is_measured =
        gates->sockets.is_alert(now) ||
        ++gates->socket_requests % requests_per_delay_sample == 0;
    if (is_measured && may_shed(request, routed) &&
        is_shed(gates->sockets, gates->late_requests, client,
                origin.queue_delay(), now))
      return overload_reply(with);
  }
  return apply_rate_limit(with, request, routed, client);
}

http::rendered_ptr admit_request(const serving_parts& with,
                                 const http::request& request,
                                 const http::routed& routed,
                                 const remote_request& origin,
                                 client_id client) {
  if (with.admission && origin.received_at != instant{} &&
      may_shed(request, routed)) {
    auto now = io::steady_now();
    if (is_shed(with.admission->forwarded, with.admission->late_requests,
                client, now - origin.received_at, now))
      return overload_reply(with);
  }
  return apply_rate_limit(with, request, routed, client);
}

result<backlog_gate::lease> admit_write(const serving_parts& with,
                                        const model::command& command,
                                        client_id client) {
  // A rate limit may be what ends the overload.
  if (!with.admission || releases_lock(command) ||
      std::holds_alternative<model::client_limit_set>(command))
    return backlog_gate::lease();
  auto lease = with.admission->writes.enter(with.time->now());
  if (!lease && with.admission->excess_writes.spares(client))
    lease = with.admission->spared_writes.enter(with.time->now());
  if (lease || !knows_leader(with))
    return lease;
  return reject_write(with);
}

} // namespace praetor::actors
