#include "actors/serving/rpc/agent_rpc.hpp"

#include "actors/raft/leader_requests.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/rate_limiter.hpp"
#include "actors/transport/carrier.hpp"
#include "http/records/definitions/later_records.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::actors {
namespace {

// Agents distinguish only these three failures.
error error_for_agent(bool is_denied, const std::string& text) {
  if (is_no_leader(text))
    return no_leader();
  return fail(is_denied ? errc::denied : errc::unavailable, text);
}

error error_of(const remote_reply& rejection) {
  return error_for_agent(rejection.status == 403, rejection.body);
}

// The other members name sessions and keys that the agent may not read.
model::outcome outcome_for_agent(const model::outcome& outcome) {
  const auto& failure = outcome.failure;
  if (failure.code == errc::ok)
    return {.index = outcome.index, .accepted = outcome.accepted};
  return {.accepted = false,
          .failure =
              error_for_agent(failure.code == errc::denied, failure.text)};
}

// Counts the request, and returns the response that rejects it, or null. The
// operator's limits do not apply, because they would delay health updates.
http::rendered_ptr admit_agent_call(rpc_server_ptr self,
                                    const open_request& call,
                                    const std::string& token, rate_class kind,
                                    std::size_t bytes = 0) {
  const auto& with = *self->state.with;
  auto& usage = self->state.calls.at(call.number).usage;
  usage.begin(call, with, token);
  usage.count(with, bytes);
  return apply_rate_limit(with, kind, usage.client());
}

// Opens a call that delivers `reply`, with the error of any other status than
// 200.
template <class Reply>
std::optional<open_request>
begin_typed_call(rpc_server_ptr self, model::author requester,
                 caf::typed_response_promise<Reply> promise,
                 const std::shared_ptr<Reply>& reply) {
  return begin_call(self, std::move(requester),
                    [=](const remote_reply& response) mutable {
                      if (response.status != 200)
                        reply->failure = error_of(response);
                      promise.deliver(std::move(*reply));
                    });
}

// A repetition of a command has the same ticket, which stays with the first.
void register_ticket(rpc_server_state& server, const open_request& call,
                     std::uint64_t ticket) {
  if (server.numbers.emplace(ticket, call.number).second)
    server.calls.at(call.number).ticket = ticket;
}

// Null unless this server is a lagging follower, which can neither authorize a
// command nor read the current catalog. An agent may know no other server.
rpc_server_actor relay_target(const rpc_server_state& server) {
  const auto& source = server.with->readers->source();
  if (!source.is_lagging_follower())
    return {};
  const auto address = source.raft.current_leadership()->leader_address;
  if (address.empty())
    return {};
  return caf::actor_cast<rpc_server_actor>(
      server.carrier->reach(address, rpc_server_name, io::priority::bulk));
}

// After `no_leader`, the agent repeats the request and tests other servers.
on_failure on_relay_failure(const open_request& call, bool is_write) {
  return [=](caf::error& cause) {
    if (call.is_awaited())
      refuse(call, !is_write || never_left(cause)
                       ? no_leader()
                       : fail(errc::in_doubt, "the leader did not respond"));
  };
}

// The leader authorizes and counts the request. Only a write has a `ticket`. If
// its agent withdraws it, its outcome is unknown, and the agent's next fence
// keeps it from undoing a later write.
template <class Reply, class... Ts>
caf::typed_response_promise<Reply>
relay_to_leader(rpc_server_ptr self, const rpc_server_actor& leader,
                std::uint64_t ticket, const Ts&... message) {
  auto promise = self->make_response_promise<Reply>();
  auto reply = std::make_shared<Reply>();
  auto call = begin_typed_call(self, {}, promise, reply);
  if (!call)
    return promise;
  if (ticket != 0)
    register_ticket(self->state, *call, ticket);
  // Holding the handle keeps the connection open.
  auto respond = [leader, reply, to = *call](const Reply& response) {
    *reply = response;
    to.answer(http::empty_reply(200));
  };
  request(self, leader, message...)
      .then(if_awaited<Reply>(*call, respond),
            on_relay_failure(*call, ticket != 0));
  return promise;
}

// For a write that is waiting when this server begins to lag.
void relay_waiting_write(rpc_server_ptr self, const open_request& call,
                         const proposal& command,
                         const agent_credentials& credentials) {
  const auto leader = relay_target(self->state);
  if (!leader)
    return refuse(call, no_leader());
  self->state.calls.at(call.number).awaits_leader = false;
  call.begin_write();
  // Holding the handle keeps the connection open.
  auto conclude = [leader, call](const model::outcome& outcome) {
    call.take_outcome(outcome);
  };
  request(self, leader, at::propose::value, command, credentials)
      .then(if_awaited<model::outcome>(call, conclude),
            on_relay_failure(call, true));
}

// Calls `read` once the token's rights are known, and responds with its result.
template <class Reply>
caf::typed_response_promise<Reply>
read_with_token(rpc_server_ptr self, const std::string& node,
                const std::string& token, const std::function<Reply()>& read) {
  auto promise = self->make_response_promise<Reply>();
  auto reply = std::make_shared<Reply>();
  auto call = begin_typed_call(self, {.node = node}, promise, reply);
  if (!call)
    return promise;
  auto& with = *self->state.with;
  auto respond = [=, to = *call] {
    *reply = read();
    to.answer(http::empty_reply(200));
  };
  if (auto denial = admit_agent_call(self, *call, token, rate_class::read))
    call->answer(denial);
  else
    when_known(*call, with, token, [respond, to = *call, &with] {
      // A lagging follower cannot catch up.
      if (with.readers->source().is_lagging_follower())
        return respond();
      when_fresh(to, with, {.level = http::consistency::stale}, respond);
    });
  return promise;
}

// -- commands -----------------------------------------------------------------

// Agents maintain the catalog, and save the output of `praetor exec` below a
// key that names its session. All else must pass the routes' validation.
bool is_agent_command(const model::command& command) {
  if (auto* registration = std::get_if<model::catalog_register>(&command))
    return !registration->node.name.empty();
  if (auto* key = std::get_if<model::kv_operation>(&command))
    return key->verb == model::kv_verb::lock && !key->session.empty() &&
           key->ttl == span{} && key->key.size() <= model::kv_key_bytes_max &&
           key->key.find("/" + key->session + "/") != std::string::npos;
  return std::holds_alternative<model::catalog_deregister>(command);
}

// The journal names the token of a command as its author. An agent may name its
// own client instead, if it proves that it may write the command's node.
void with_author(const open_request& call, rpc_server_ptr self,
                 const model::logged_command& logged,
                 const agent_credentials& credentials,
                 const std::function<void()>& then) {
  auto& with = *self->state.with;
  auto* put = std::get_if<model::catalog_register>(&logged.what);
  auto* removal = std::get_if<model::catalog_deregister>(&logged.what);
  if (!with.access || !logged.when.by || (!put && !removal))
    return then();
  auto node = put ? put->node.name : removal->node;
  auto accessor = logged.when.by->accessor;
  when_known(call, with, credentials.agent_token, [=, &with] {
    auto agent = rights_of(with, credentials.agent_token);
    if (agent &&
        (*agent)->allows(model::resource::node, node, model::access::write))
      self->state.calls.at(call.number).by.accessor = accessor;
    then();
  });
}

// A command that waited for a leader could undo what its agent has since sent
// to another server. So it waits here, where the agent can withdraw it.
void with_leader(const open_request& call, rpc_server_ptr self,
                 const std::function<void()>& then) {
  auto& with = *self->state.with;
  const auto& source = with.readers->source();
  if (source.is_lagging_follower() || source.raft.is_backlogged() ||
      (source.raft.is_current(with.time->now()) &&
       source.raft.current_leadership()->leader_known))
    return then();
  // This server could not catch up with the next leader. The agent repeats the
  // command until it can be relayed.
  if ((source.disk.is_full() || source.disk.is_stalled()) &&
      !source.raft.current_leadership()->leader_known)
    return refuse(call, no_leader());
  self->state.calls.at(call.number).awaits_leader = true;
  when_fresh(call, with, {}, [=] {
    self->state.calls.at(call.number).awaits_leader = false;
    then();
  });
}

// -- reads --------------------------------------------------------------------

node_slice slice_of(const model::node_info& records) {
  node_slice slice;
  if (!records.node)
    return slice;
  std::map<std::string_view, std::vector<model::check>> checks_by_service;
  for (auto& check : records.checks)
    checks_by_service[check->service_id].push_back(*check);
  slice.commands.push_back(model::encode(model::catalog_register{
      *records.node, false, std::nullopt, checks_by_service[""]}));
  for (auto& service : records.services)
    slice.commands.push_back(model::encode(model::catalog_register{
        *records.node, false, *service, checks_by_service[service->id]}));
  return slice;
}

// An instance as the command that would register it.
std::string packed_entry(const model::service_entry& entry) {
  model::catalog_register registration{*entry.node, false, *entry.service, {}};
  for (auto& check : entry.checks)
    registration.checks.push_back(*check);
  return model::encode(registration);
}

remote_entries run_remote_query(const serving_parts& with,
                                model::prepared_query query,
                                const model::query_run& run) {
  scoped_timer timer(with.metrics(), "prepared-query.execute_remote");
  // Nearness was meant where the query comes from.
  query.wanted.near.clear();
  auto newest = with.readers->newest();
  auto found = execute(asker_of(with, *newest, {}), std::move(query), run);
  if (!found)
    return {found.failure(), {}};
  remote_entries reply;
  for (auto& entry : found->entries)
    reply.entries.push_back(packed_entry(entry));
  return reply;
}

} // namespace

std::uint64_t ticket_of(const proposal& command) {
  return fnv1a(*command.data) | 1U;
}

// A current server is about to propose the write, whose client may just have
// disconnected. Returning it would make the agent leave this server.
bool accepts_withdrawal(rpc_server_ptr self,
                        const rpc_server_state::call& write) {
  constexpr span recheck_delay = std::chrono::milliseconds(250);
  const auto& with = *self->state.with;
  if (write.awaits_leader || !write.awaits_state)
    return write.awaits_leader;
  if (!with.readers->source().is_current(with.time->now()))
    return true;
  with.time->remind(self, recheck_delay, at::unwatch::value, write.ticket);
  return false;
}

error publish_slice(published_state& into, const node_slice& given) {
  // An unknown agent token reads nothing. Services have tokens of their own, so
  // they must be registered all the same.
  if (given.failure.code != errc::ok && given.failure.code != errc::denied)
    return given.failure;
  auto made = std::make_shared<storage::state>();
  modify_index index = 0;
  for (auto& bytes : given.commands) {
    auto command = model::decode_command(bytes);
    if (!command)
      return command.failure();
    model::change_set ignored;
    storage::apply(*made, ++index, *command, ignored);
  }
  into.publish(std::move(made));
  return {errc::ok, {}};
}

caf::typed_response_promise<model::outcome>
propose_for_agent(rpc_server_ptr self, const proposal& command,
                  const agent_credentials& credentials) {
  auto& with = *self->state.with;
  if (with.access)
    if (auto leader = relay_target(self->state))
      return relay_to_leader<model::outcome>(self, leader, ticket_of(command),
                                             at::propose::value, command,
                                             credentials);
  auto promise = self->make_response_promise<model::outcome>();
  auto logged = model::decode_logged(*command.data);
  model::author claimed;
  if (logged && logged->when.by)
    claimed = {"", logged->when.by->node, logged->when.by->address};
  auto conclude = [promise](const model::outcome& outcome) mutable {
    promise.deliver(outcome_for_agent(outcome));
  };
  auto call =
      begin_call(self, claimed, [=](const remote_reply& rejection) mutable {
        conclude({.failure = error_of(rejection)});
      });
  if (!call)
    return promise;
  auto& opened = self->state.calls.at(call->number);
  opened.on_outcome = conclude;
  opened.awaits_state = true;
  opened.redirect = [self, to = *call, command, credentials] {
    relay_waiting_write(self, to, command, credentials);
  };
  register_ticket(self->state, *call, ticket_of(command));
  if (!logged || !is_agent_command(logged->what)) {
    refuse(*call, permission_denied(
                      "an agent may not send this type of write to a server"));
    return promise;
  }
  if (auto denial =
          admit_agent_call(self, *call, credentials.token, rate_class::write,
                           (*command.data).size())) {
    call->answer(denial);
    return promise;
  }
  if (auto* registration = std::get_if<model::catalog_register>(&logged->what))
    if (auto ok = http::check_later_fields(*registration); !ok) {
      refuse(*call, ok.failure());
      return promise;
    }
  auto write = std::make_shared<http::write_action>();
  write->command = logged->what;
  write->token = credentials.token;
  write->is_from_agent = true;
  auto run = [=, &with] {
    if (!with.access)
      send_write(*call, with, std::move(*write));
    else
      execute(*call, with, std::move(*write));
  };
  with_author(*call, self, *logged, credentials,
              [=] { with_leader(*call, self, run); });
  return promise;
}

caf::typed_response_promise<node_slice>
read_for_agent(rpc_server_ptr self, const std::string& node,
               const std::string& token) {
  if (auto leader = relay_target(self->state))
    return relay_to_leader<node_slice>(self, leader, 0, at::sync::value, node,
                                       token);
  auto& with = *self->state.with;
  return read_with_token<node_slice>(
      self, node, token, [=, &with]() -> node_slice {
        const auto& source = with.readers->source();
        const bool is_behind = !source.is_current(with.time->now());
        if (is_behind && source.raft.current_leadership()->has_remote_leader())
          return {no_leader(), {}};
        auto who = with.access ? rights_of(with, token) : model::rights();
        if (!who)
          return {who.failure(), {}};
        auto newest = with.readers->newest();
        auto records = storage::visible_node(newest->catalog, node, who->get());
        // The agent would take tags that it has replaced for an override.
        if (is_behind &&
            std::ranges::any_of(records.services, [](const auto& service) {
              return service->enable_tag_override;
            }))
          return {no_leader(), {}};
        return slice_of(records);
      });
}

caf::typed_response_promise<remote_entries>
execute_for_datacenter(rpc_server_ptr self, const remote_query& query) {
  auto& with = *self->state.with;
  auto command = model::decode_command(query.definition);
  auto* put = command ? std::get_if<model::query_put>(&*command) : nullptr;
  if (!put) {
    auto promise = self->make_response_promise<remote_entries>();
    promise.deliver(remote_entries{
        fail(errc::bad_input, "the request is not a prepared query"), {}});
    return promise;
  }
  model::query_run run;
  run.connect = query.connect;
  run.limit = query.limit;
  // The sender has put the client's token into a query that has none.
  return read_with_token<remote_entries>(
      self, {}, put->query.token, [definition = put->query, run, &with] {
        return run_remote_query(with, definition, run);
      });
}

} // namespace praetor::actors
