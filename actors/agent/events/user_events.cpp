#include "actors/agent/events/user_events.hpp"

#include "actors/agent/events/remote_exec.hpp"
#include "actors/base/environment.hpp"
#include "actors/base/log_line.hpp"
#include "http/records/agent/events.hpp"
#include "protocol/model/event_origin.hpp"

namespace praetor::actors {
namespace {

// -- remote exec --------------------------------------------------------------

// A server reads the job from its own state, which bypasses the ACL check of
// the KV API, so the check happens here.
bool may_read_exec_job(const agent_context& context,
                       const http::exec_place& job) {
  if (!context.access || !context.config().server)
    return true;
  auto snapshot = context.published->state.newest();
  auto rights = context.access->rights_of(context.agent_token(), *snapshot);
  return rights && (*rights)->allows_tree(job.prefix + "/" + job.session + "/");
}

void start_exec_job(user_events_ptr self, const model::user_event& event) {
  auto& context = *self->state.context;
  auto& config = context.config();
  if (config.disable_remote_exec || !context.loop)
    return log::info("agent: ignoring remote exec event, disabled.: "
                     "event_name={} event_id={}",
                     event.name, event.id);
  auto job = http::read_exec_place(event.payload);
  if (!job)
    return log::error("agent: failed to decode remote exec event: "
                      "event_id={} error=\"{}\"",
                      event.id, job.failure().text);
  if (!may_read_exec_job(context, *job))
    return log::warn("agent: remote exec blocked by ACLs: event_id={}",
                     event.id);
  if (!may_exec())
    return log::warn("agent: ignoring remote exec event, the limit of {} "
                     "running jobs is reached: event_id={}",
                     exec_jobs_max, event.id);
  auto options = std::make_shared<remote_exec_parts>();
  options->node = config.node_name;
  options->place = *std::move(job);
  options->event_id = event.id;
  options->token = context.agent_token();
  options->cluster = context.cluster;
  if (config.server && context.published->state.newest().shared()->migration)
    options->own_server = context.rpc_server();
  options->has_keys = config.server && !options->own_server;
  options->readers = context.published;
  options->time = context.time;
  options->start = start_on(*context.loop);
  options->shell = environment_variable("SHELL", "/bin/sh");
  options->script_directory = environment_variable("TMPDIR", "/tmp");
  io::spawn_on(self->system(), context.loop, remote_exec, std::move(options));
}

// -- the event list -----------------------------------------------------------

http::rendered_ptr
event_list_response(const user_events_state& state,
                    const authorized<http::agent::list_events>& call) {
  return http::render_user_events(state.events, call.request.name,
                                  {call.rights, call.token}, call.pretty);
}

bool must_block(const user_events_state& state,
                const http::agent::list_events& query) {
  return query.index > 0 && query.index == state.events.index(query.name);
}

void list_events(user_events_ptr self,
                 const authorized<http::agent::list_events>& call,
                 const reply_callback& respond) {
  auto& state = self->state;
  if (!must_block(state, call.request))
    return respond(event_list_response(state, call));
  auto lease = state.query_quota.acquire(
      call.client(),
      request_units(call.request.name.size() + call.token.size()));
  if (!lease)
    return respond(
        http::error_reply(429, std::to_string(event_queries_max) +
                                   " blocking queries are already waiting for "
                                   "events, which is the limit; retry later"));
  auto id = state.next_query_id++;
  auto timeout = state.context->time->remind(self, call.request.wait,
                                             at::expire::value, id);
  state.queries[id] = {call, respond, timeout, lease};
}

void on_event_query_timeout(user_events_state& state, std::uint64_t id) {
  if (auto query = state.queries.extract(id))
    query.mapped().respond(event_list_response(state, query.mapped().call));
}

void buffer_event(user_events_state& state, const model::user_event& event) {
  log::debug("agent: new event: event_name={} event_id={}", event.name,
             event.id);
  state.events.add(event);
  std::erase_if(state.queries, [&](auto& entry) {
    auto& query = entry.second;
    if (must_block(state, query.call.request))
      return false;
    state.context->time->cancel(query.timeout);
    query.respond(event_list_response(state, query.call));
    return true;
  });
}

std::uint64_t next_event_time(const user_events_state& state) {
  auto events = state.events.find({});
  return events.empty() ? 1 : events.back()->time + 1;
}

// -- gossip -------------------------------------------------------------------

void fire_event(user_events_ptr self,
                const authorized<http::agent::fire_event>& call,
                const reply_callback& respond) {
  auto& context = *self->state.context;
  auto event = call.request.event;
  // The mark in the ID shows receivers that a server has checked the token.
  if (context.access && context.config().server)
    event.id = marked_event_id(event);
  request(self, context.lan, at::fire::value,
          gossip_event{event.name, model::encode_content(event)})
      .then(
          [event, pretty = call.pretty, respond](const error& failure) {
            respond(failure.code == errc::ok
                        ? http::render_user_event(event, pretty)
                        : http::error_reply(
                              failure.code == errc::too_large ? 413 : 500,
                              failure.text));
          },
          respond_with_error(self, respond));
}

void accept_event(user_events_ptr self, const model::user_event& event) {
  if (event.name != model::remote_exec_event)
    return buffer_event(self->state, event);
  auto& context = *self->state.context;
  ask_rights(self, {context.access, context.cluster, context.datacenters},
             context.agent_token(),
             [self, event] { start_exec_job(self, event); });
}

void on_gossip_event(user_events_ptr self, const pool_event& notification) {
  auto* received = std::get_if<gossip::user_event>(&notification.what);
  if (!received)
    return;
  auto& state = self->state;
  auto decoded =
      model::decode_event(received->time, received->name, received->payload);
  if (!decoded)
    return log::warn("agent: Failed to decode event: error=\"{}\"",
                     decoded.failure().text);
  auto& event = *decoded;
  if (is_command_announcement(event))
    return self->send(state.commands, at::announce::value, event);
  if (state.context->published->gossip.servers_have_acls() &&
      !is_fired_by_server(event))
    return log::warn("agent: ignoring an event that no server has authorized: "
                     "event_name={} event_id={}",
                     event.name, event.id);
  request(self, state.agent, at::is_target::value, event)
      .then(
          [self, event](bool is_target) {
            if (is_target)
              accept_event(self, event);
          },
          [](caf::error&) {}); // the agent has exited
}

} // namespace

user_events_actor::behavior_type user_events(user_events_ptr self,
                                             agent_context_ptr context,
                                             agent_actor agent,
                                             operator_commands_actor commands) {
  auto& state = self->state;
  state.context = std::move(context);
  state.agent = std::move(agent);
  state.commands = std::move(commands);
  self->send(state.context->lan, at::subscribe::value,
             caf::actor_cast<gossip_listener_actor>(self));
  return {
      api_handler(self, fire_event),
      api_handler(self, list_events),
      [=](at::report, const pool_event& event) {
        on_gossip_event(self, event);
      },
      [=](at::event_time) { return next_event_time(self->state); },
      [=](at::expire, std::uint64_t id) {
        on_event_query_timeout(self->state, id);
      },
  };
}

} // namespace praetor::actors
