#include "actors/serving/rpc/monotonic_reads.hpp"

#include "actors/serving/execution.hpp"
#include "actors/serving/outage/status_probe.hpp"
#include "actors/serving/rpc/packet_promise.hpp"
#include "actors/transport/state_index.hpp"

namespace praetor::actors {
namespace {

// Waits for the leader's read index rather than for the sender's index, which a
// rebuilt cluster may never reach. Without a leader it fails at once, because
// another server may have a newer state.
void catch_up_with_leader(rpc_server_ptr self,
                          const std::function<void(bool)>& done) {
  auto& with = *self->state.with;
  auto& source = with.readers->source();
  if (!source.raft.current_leadership()->leader_known ||
      source.is_lagging_follower())
    return done(false);
  request(self, with.cluster, at::read::value, read_mode::lease)
      .then(
          [done](const read_index_reply& reply) {
            done(reply.failure.code == errc::ok);
          },
          [done](caf::error&) { done(false); });
}

server_tag own_server_tag(const serving_parts& with) {
  return tag_of_server(with.node_context->node_name,
                       with.node_context->datacenter);
}

bool is_current_server(const serving_parts& with) {
  return with.readers->source().is_current(with.time->now());
}

} // namespace

bool reads_state(const http::action& action) {
  if (const auto* local = std::get_if<http::agent_action>(&action))
    return std::holds_alternative<http::agent::authorize>(local->request);
  if (const auto* acl = std::get_if<http::acl_action>(&action))
    return std::holds_alternative<http::acl::own_rules>(acl->request);
  return std::holds_alternative<http::read_action>(action) ||
         std::holds_alternative<http::query_action>(action) ||
         std::holds_alternative<http::transaction_read>(action);
}

modify_index served_index(const shared_state& source) {
  // This one is read first, because it is cleared once the state has reached
  // it.
  auto relayed = source.raft.relayed_index();
  return std::max(relayed, source.state.newest().shared()->applied);
}

bool is_too_stale_for(const serving_parts& with,
                      const remote_request& request) {
  return !is_current_server(with) &&
         requires_current(request, own_server_tag(with));
}

void execute_monotonic(rpc_server_ptr self, const open_request& to,
                       http::action&& action, modify_index min_index,
                       const std::function<void()>& send_elsewhere) {
  auto run = [self, to](http::action&& read) {
    self->state.calls.at(to.number).reports_state_index = true;
    std::string no_body;
    execute(to, *self->state.with, std::move(read), no_body);
  };
  if (served_index(self->state.with->readers->source()) >= min_index)
    return run(std::move(action));
  auto held = std::make_shared<http::action>(std::move(action));
  catch_up_with_leader(self, [=](bool has_caught_up) {
    if (!to.is_awaited())
      return;
    if (has_caught_up)
      run(std::move(*held));
    else
      send_elsewhere();
  });
}

caf::typed_response_promise<remote_reply>
report_status(rpc_server_ptr self, const remote_request& probe,
              modify_index known_index) {
  auto promise = self->make_response_promise<remote_reply>();
  const auto& source = self->state.with->readers->source();
  const auto min_index = min_index_of(probe).value_or(0);
  const bool wants_history = min_index_of(probe).has_value();
  auto respond = [=, &source](bool has_caught_up) mutable {
    auto state = source.state.newest();
    server_status status{.is_current = is_current_server(*self->state.with)};
    if (has_caught_up || source.is_lagging_follower() ||
        (source.can_serve_stale_reads() && state->applied >= min_index))
      status.level = source.raft.current_leadership()->leader_known
                         ? agent::service_level::full
                         : agent::service_level::stale_reads;
    if (wants_history &&
        (has_caught_up ||
         state->applied >= std::max<modify_index>(known_index, 1)))
      status.history = history_of(*state);
    promise.deliver(to_reply(status));
  };
  if (source.can_serve_stale_reads() &&
      served_index(source) >= std::max(min_index, known_index))
    respond(false);
  else
    catch_up_with_leader(self, respond);
  return promise;
}

caf::typed_response_promise<remote_packet>
resolve_monotonic(rpc_server_ptr self, const remote_question& forwarded) {
  auto promise = self->make_response_promise<remote_packet>();
  auto& source = self->state.with->readers->source();
  auto rules = std::make_shared<dns::settings>(forwarded.rules);
  auto min_index = take_min_index(*rules);
  const auto& with = *self->state.with;
  const auto terms = take_terms(*rules, own_server_tag(with));
  dns::unpack_options(*rules);
  auto port =
      std::make_shared<packet_promise>(promise, min_index ? &source : nullptr);
  if (terms && terms->requires_current && !is_current_server(with)) {
    port->deliver(refused_packet());
    return promise;
  }
  if (terms && with.access)
    port->add_grant(with, forwarded.token);
  dns_question question;
  question.packet = std::make_shared<const std::string>(forwarded.packet);
  question.via = forwarded.via;
  question.from = port;
  question.client = take_dns_client(*rules);
  question.rules = std::move(rules);
  question.token = forwarded.token;
  if (served_index(source) >= min_index.value_or(0)) {
    self->send(self->state.dns, at::received::value, std::move(question));
    return promise;
  }
  catch_up_with_leader(self, [self, port, question](bool has_caught_up) {
    if (has_caught_up)
      self->send(self->state.dns, at::received::value, question);
    else
      port->deliver(refused_packet());
  });
  return promise;
}

} // namespace praetor::actors
