#include "actors/serving/rpc/monotonic_reads.hpp"

#include "actors/raft/generation.hpp"
#include "actors/raft/read_modes.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "actors/serving/rpc/packet_promise.hpp"
#include "actors/serving/rpc/status_probe.hpp"
#include "actors/transport/envelope_codec.hpp"

namespace praetor::actors {
namespace {

// Waits for the leader's read index rather than for the sender's index, which a
// rebuilt cluster may never reach. Without a leader it fails at once, because
// another server may have a newer state.
void catch_up_with_leader(rpc_server_ptr self, read_mode mode,
                          const std::function<void(bool)>& done) {
  auto& with = *self->state.with;
  auto& source = with.readers->source();
  if (!source.raft.current_leadership()->leader_known ||
      source.is_lagging_follower())
    return done(false);
  request(self, with.cluster, at::read::value, mode)
      .then(
          [done](const read_index_reply& reply) {
            done(reply.failure.code == errc::ok);
          },
          [done](caf::error&) { done(false); });
}

bool is_current_server(const serving_parts& with) {
  return with.readers->source().is_current(with.time->now());
}

bool is_for_other_generation(const serving_parts& with,
                             const request_terms& terms) {
  const auto& source = with.readers->source();
  const auto& expected = terms.generation;
  return source.raft.is_superseded() ||
         (expected &&
          expected->datacenter ==
              tag_of_server({}, with.node_context->datacenter) &&
          !serves_generation(source, *with.readers->newest().shared(),
                             expected->key));
}

std::optional<agent::shown_cluster> cluster_of(const shared_state& source,
                                               const storage::state& state) {
  auto identity = committed_identity(source, state);
  if (!identity && source.raft.generation() != 0)
    return std::nullopt;
  const auto* key = agent::confirmation_key;
  // A copy of the cluster must not inherit the confirmation.
  const auto confirmation = state.shard_for(key).get(key);
  return {{identity.value_or(model::cluster_identity()),
           confirmation && confirmation->modified > state.restored}};
}

} // namespace

modify_index served_index(const shared_state& source) {
  // This one is read first, because it is cleared once the state has reached
  // it.
  auto relayed = source.raft.relayed_index();
  return std::max(relayed, source.state.newest().shared()->applied);
}

bool declines(const serving_parts& with, const request_terms& terms) {
  return with.readers->source().shutdown.is_draining() ||
         (terms.requires_current && !is_current_server(with)) ||
         is_for_other_generation(with, terms);
}

// The failure makes an agent repeat the request at another server. Released
// agents only change their server, for which they look at the status and body.
remote_reply sent_elsewhere() {
  auto response = error_reply_of(500, no_leader().text);
  response.failure = no_leader();
  return response;
}

modify_index log_index_of(const storage::state& state, modify_index index) {
  return std::max(index, state.ahead + 1) - state.ahead;
}

void add_facts(const serving_parts& with, const rpc_server_state::call& ended,
               remote_reply& head, std::shared_ptr<const std::string>& body) {
  auto& facts = head.facts;
  if (ended.is_led)
    unseal(head);
  if (ended.reports_state_index)
    facts.state_index = served_index(with.readers->source());
  if (ended.wants_facts && !ended.is_remote &&
      (ended.reports_state_index || ended.is_write)) {
    const auto state = with.readers->newest();
    facts.ahead = state->ahead;
    facts.read_from =
        ended.reports_state_index ? ended.read_from : state->applied;
    if (head.is_read)
      facts.changed_at = log_index_of(*state, head.source.index);
    else if (ended.written_at > 0)
      facts.changed_at = log_index_of(*state, ended.written_at);
    facts.is_unchanged = ended.held_body != 0 && facts.read_from > 0 &&
                         head.status == 200 && body &&
                         body_tag(*body) == ended.held_body;
    if (facts.is_unchanged)
      body = nullptr;
  }
  // It is read last, so it is at least as new as the indexes say.
  if (ended.grant_token && !facts.grant)
    facts.grant =
        grant_for(with, *ended.grant_token, head.status, facts.read_from > 0);
  if (ended.was_hashed && ended.grant_token)
    facts.token_topic =
        static_cast<std::uint32_t>(notices::token_topic(*ended.grant_token));
  seal(head);
}

caf::typed_response_promise<remote_reply>
pass_poll(rpc_server_ptr self, const remote_request& poll) {
  auto promise = self->make_response_promise<remote_reply>();
  const auto& source = self->state.with->readers->source();
  const auto terms = terms_of(poll, self->state.tag);
  auto respond = [promise, &source](remote_reply& report) mutable {
    report.facts.state_index = served_index(source);
    seal(report);
    promise.deliver(std::move(report));
  };
  auto pass = [=, &source](bool has_caught_up) mutable {
    if (has_caught_up)
      request(self, self->state.notifier, at::call::value, poll,
              served_index(source))
          .then_take(respond, [](caf::error&) {}); // the node is stopping
    else
      promise.deliver(sent_elsewhere());
  };
  if (declines(*self->state.with, terms) || source.is_lagging_follower())
    pass(false);
  else if (served_index(source) >= terms.min_index.value_or(0))
    pass(true);
  else
    catch_up_with_leader(self, unless_lagging(read_mode::lease), pass);
  return promise;
}

void execute_monotonic(rpc_server_ptr self, const open_request& to,
                       http::action&& action, modify_index min_index,
                       const std::function<void()>& send_elsewhere) {
  auto run = [self, to](http::action&& read) {
    auto& call = self->state.calls.at(to.number);
    call.reports_state_index = true;
    call.read_from = self->state.with->readers->newest().shared()->applied;
    std::string no_body;
    execute(to, *self->state.with, std::move(read), no_body);
  };
  if (served_index(self->state.with->readers->source()) >= min_index)
    return run(std::move(action));
  auto held = std::make_shared<http::action>(std::move(action));
  catch_up_with_leader(self, lease_unless_delayed, [=](bool has_caught_up) {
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
  const auto terms = terms_of(probe, self->state.tag);
  const auto min_index = terms.min_index.value_or(0);
  const bool wants_history = terms.min_index.has_value();
  auto respond = [=, &source](bool has_caught_up) mutable {
    auto state = source.state.newest();
    server_status status{.is_current = is_current_server(*self->state.with)};
    if (has_caught_up || source.is_lagging_follower() ||
        (source.can_serve_stale_reads() && state->applied >= min_index))
      status.level = source.raft.current_leadership()->leader_known
                         ? agent::service_level::full
                         : agent::service_level::stale_reads;
    else if (terms.server && source.can_serve_stale_reads())
      status.level = agent::service_level::stale_reads; // for some subjects
    if (is_for_other_generation(*self->state.with, terms))
      status.level = agent::service_level::none;
    status.is_superseded = source.raft.is_superseded();
    if (wants_history && !status.is_superseded &&
        (has_caught_up ||
         state->applied >= std::max<modify_index>(known_index, 1)))
      status.cluster = cluster_of(source, *state);
    auto reply = to_reply(status, *state);
    if (terms.server)
      reply.facts = {.read_from = state->applied, .ahead = state->ahead};
    seal(reply);
    promise.deliver(std::move(reply));
  };
  if (source.can_serve_stale_reads() &&
      served_index(source) >= std::max(min_index, known_index))
    respond(false);
  else
    catch_up_with_leader(self, unless_lagging(read_mode::lease), respond);
  return promise;
}

caf::typed_response_promise<remote_packet>
resolve_monotonic(rpc_server_ptr self, const remote_question& forwarded) {
  auto promise = self->make_response_promise<remote_packet>();
  auto& source = self->state.with->readers->source();
  auto rules = std::make_shared<dns::settings>(forwarded.rules);
  const auto& with = *self->state.with;
  dns_question question;
  const auto terms = unseal(*rules, question.client, self->state.tag);
  if ((terms.requires_current && !is_current_server(with)) ||
      is_for_other_generation(with, terms)) {
    promise.deliver(refused_packet());
    return promise;
  }
  auto port =
      std::make_shared<packet_promise>(promise, with, terms, forwarded.token);
  question.packet = std::make_shared<const std::string>(forwarded.packet);
  question.via = forwarded.via;
  question.from = port;
  question.rules = std::move(rules);
  question.token = forwarded.token;
  if (served_index(source) >= terms.min_index.value_or(0)) {
    self->send(self->state.dns, at::received::value, std::move(question));
    return promise;
  }
  catch_up_with_leader(
      self, lease_unless_delayed, [self, port, question](bool has_caught_up) {
        if (has_caught_up)
          self->send(self->state.dns, at::received::value, question);
        else
          port->deliver(refused_packet());
      });
  return promise;
}

} // namespace praetor::actors
