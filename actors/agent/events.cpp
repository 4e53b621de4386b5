// Events of users: spread by the prober, which hears its own, too, and kept
// here for those who ask.

#include "actors/agent/agent.hpp"

#include "actors/agent/orders.hpp"
#include "actors/agent/events/remote_exec.hpp"
#include "actors/base/environment.hpp"
#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/json/write.hpp"
#include "http/pattern.hpp"
#include "http/replies.hpp"
#include "protocol/model/event_origin.hpp"

namespace praetor::actors {
namespace {

using http::error_reply;
using http::json_writer;
using http::rendered_ptr;
using model::user_event;

void write_event(json_writer& json, const user_event& event) {
  json.begin_object();
  json.field("ID", event.id);
  json.field("Name", event.name);
  json.key("Payload");
  if (event.payload.empty())
    json.null();
  else
    json.base64(event.payload);
  json.field("NodeFilter", event.node_filter);
  json.field("ServiceFilter", event.service_filter);
  json.field("TagFilter", event.tag_filter);
  json.field("Version", 1);
  json.field("LTime", event.time);
  json.end_object();
}

rendered_ptr render_fired(const user_event& event, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  write_event(json, event);
  return http::json_reply(std::move(body), pretty);
}

rendered_ptr render_events(const agent_state& state,
                           const http::agent::list_events& asked, bool pretty,
                           const model::rights& who) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto* one : state.events.find(asked.name))
    if (!who ||
        who->allows(model::resource::event, one->name, model::access::read))
      write_event(json, *one);
  json.end_array();
  auto answer = std::make_shared<http::rendered>(
      *http::json_reply(std::move(body), pretty));
  answer->headers.push_back(
      {"X-Consul-Index", std::to_string(state.events.index(asked.name))});
  return answer;
}

// Answers whose index is not any more what they wait on.
void wake_waiters(agent_ptr self) {
  auto& state = self->state;
  for (auto next = state.event_waiters.begin();
       next != state.event_waiters.end();) {
    auto& one = next->second;
    if (state.events.index(one.asked.name) == one.asked.index) {
      ++next;
      continue;
    }
    state.parts->time->cancel(one.timer);
    one.promise.deliver(render_events(state, one.asked, one.pretty, one.who));
    next = state.event_waiters.erase(next);
  }
}

// A server reads the job from its own state, so no API checks its token.
bool may_run_job(const agent_state& state, const http::exec_place& place) {
  auto& parts = *state.parts;
  if (!parts.access || !parts.facts->config.server)
    return true;
  auto newest = parts.readers->newest();
  auto who = parts.access->rights_of(own_token(state), *newest);
  return who && (*who)->allows_tree(place.prefix + "/" + place.session + "/");
}

void execute(agent_ptr self, const user_event& event) {
  auto& parts = *self->state.parts;
  auto& config = parts.facts->config;
  if (config.disable_remote_exec || !parts.where)
    return log::info("agent: ignoring remote exec event, disabled.: "
                     "event_name={} event_id={}",
                     event.name, event.id);
  auto place = http::read_exec_place(event.payload);
  if (!place)
    return log::error("agent: failed to decode remote exec event: "
                      "event_id={} error=\"{}\"",
                      event.id, place.failure().text);
  if (!may_run_job(self->state, *place))
    return log::warn("agent: remote exec blocked by ACLs: event_id={}",
                     event.id);
  if (!may_exec())
    return log::warn("agent: ignoring remote exec event, the limit of {} "
                     "running jobs is reached: event_id={}",
                     exec_jobs_max, event.id);
  auto made = std::make_shared<remote_exec_parts>();
  made->node = config.node_name;
  made->place = *std::move(place);
  made->event_id = event.id;
  made->token = own_token(self->state);
  made->cluster = parts.cluster;
  if (config.server)
    made->readers = parts.readers;
  made->time = parts.time;
  made->start = start_on(*parts.where);
  made->shell = environment_variable("SHELL", "/bin/sh");
  made->script_directory = environment_variable("TMPDIR", "/tmp");
  io::spawn_on(self->system(), parts.where, remote_exec, std::move(made));
}

void take_event(agent_ptr self, user_event event) {
  if (event.name == order_event && event.node_filter == "^$")
    return on_order_event(self, event);
  auto& state = self->state;
  auto& parts = *state.parts;
  if (parts.readers->enforces_agent_tokens() && !is_fired_by_server(event))
    return log::warn("agent: ignoring an event that no server has authorized: "
                     "event_name={} event_id={}",
                     event.name, event.id);
  std::vector<const model::service*> own;
  for (auto& [id, one] : state.local.services)
    own.push_back(&one.definition.service);
  if (!model::concerns(event, state.local.node, own, http::compile_pattern))
    return;
  if (event.name == model::remote_exec_event)
    return ask_rights(self, {parts.access, parts.cluster, parts.datacenters},
                      own_token(state), [=] { execute(self, event); });
  log::debug("agent: new event: event_name={} event_id={}", event.name,
             event.id);
  state.events.add(std::move(event));
  wake_waiters(self);
}

} // namespace

agent_reply fire_event(agent_ptr self, const http::agent::fire_event& asked,
                       bool pretty) {
  auto& state = self->state;
  auto promise = answer_later(self);
  auto event = asked.event;
  if (state.parts->access && state.parts->facts->config.server)
    event.id = marked_event_id(event);
  request(self, state.parts->lan, at::fire::value,
          gossip_event{event.name, model::encode_content(event)})
      .then(
          [=](const error& why) mutable {
            promise.deliver(why.code == errc::ok ? render_fired(event, pretty)
                                                 : error_reply(500, why.text));
          },
          [=](caf::error& why) mutable {
            promise.deliver(error_reply(500, self->system().render(why)));
          });
  return promise;
}

agent_reply list_events(agent_ptr self, const http::agent::list_events& asked,
                        bool pretty, const model::rights& who) {
  auto& state = self->state;
  bool waits = asked.index > 0 && asked.index == state.events.index(asked.name);
  if (!waits)
    return answer_now(self, render_events(state, asked, pretty, who));
  if (state.event_waiters.size() >= event_waiters_max)
    return answer_now(
        self, error_reply(429, std::to_string(event_waiters_max) +
                                   " blocking queries are already waiting for "
                                   "events, which is the limit; retry later"));
  auto promise = answer_later(self);
  auto ticket = state.next_ticket++;
  auto timer =
      state.parts->time->remind(self, asked.wait, at::expire::value, ticket);
  state.event_waiters.emplace(
      ticket, agent_state::event_waiter{promise, asked, pretty, timer, who});
  return promise;
}

bool end_event_wait(agent_ptr self, std::uint64_t ticket) {
  auto& state = self->state;
  auto found = state.event_waiters.find(ticket);
  if (found == state.event_waiters.end())
    return false;
  auto one = std::move(found->second);
  state.event_waiters.erase(found);
  one.promise.deliver(render_events(state, one.asked, one.pretty, one.who));
  return true;
}

namespace {

const char* metric_of(gossip::change what) {
  switch (what) {
  case gossip::change::joined:
    return "serf.member.join";
  case gossip::change::updated:
    return "serf.member.update";
  case gossip::change::leaving:
    return "serf.member.leaving";
  case gossip::change::left:
    return "serf.member.left";
  case gossip::change::failed:
    return "serf.member.failed";
  case gossip::change::reaped:
    return "serf.member.reap";
  }
  return "serf.member.update";
}

} // namespace

void on_news(agent_ptr self, const pool_event& news) {
  auto& parts = *self->state.parts;
  if (auto* change = std::get_if<gossip::member_change>(&news.what)) {
    parts.measured->count(metric_of(change->what), parts.time->now());
    if (change->what == gossip::change::failed)
      self->state.failures.note(change->who.name, parts.time->now());
  }
  auto* heard = std::get_if<gossip::user_event>(&news.what);
  if (!heard)
    return;
  parts.measured->count("serf.events", parts.time->now());
  auto event = model::decode_event(heard->time, heard->name, heard->payload);
  if (!event)
    return log::warn("agent: Failed to decode event: error=\"{}\"",
                     event.failure().text);
  take_event(self, *std::move(event));
}

} // namespace praetor::actors
