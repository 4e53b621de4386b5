#include "actors/serving/http/log_follower.hpp"

#include "actors/acl/agent_access.hpp"
#include "actors/acl/ask_rights.hpp"
#include "actors/serving/execution.hpp"

namespace praetor::actors {
namespace {

void subscribe_to_log(http_session_ptr self, const http::monitor_action& action,
                      std::unique_ptr<streaming_log::acl_check> acl) {
  auto& state = self->state;
  http::response head;
  head.headers = {{"Content-Type", "text/plain"},
                  // Otherwise nginx buffers the log lines.
                  {"X-Accel-Buffering", "no"}};
  for (const auto& [name, value] : state.services->node_context->extra_headers)
    head.headers.add(name, value);
  head.chunked_stream = true;
  state.connection->respond(std::move(head));
  auto weak_session = caf::actor_cast<caf::weak_actor_ptr>(self);
  auto subscription = state.services->log->follow(
      level_number(action.level),
      [weak_session](const std::string& line) {
        if (auto session = caf::actor_cast<caf::strong_actor_ptr>(weak_session))
          session->enqueue(nullptr, caf::make_message_id(),
                           caf::make_message(at::report::value, line + "\n"),
                           nullptr);
      },
      action.as_json ? log_form::json : log_form::text);
  state.activity = streaming_log{subscription, std::move(acl)};
}

status may_monitor(const http_services& services, const std::string& token) {
  auto newest = services.readers->newest();
  auto permissions = services.access->rights_here(token, *newest);
  if (!permissions)
    return permissions.failure();
  return may_command(**permissions, http::agent::told{},
                     services.access->rules().node, nullptr);
}

void write_log_text(http_session_state& state, const std::string& text) {
  state.connection->stream(text);
  state.stream->write(state.connection->take_output());
}

void send_pending_lines(http_session_ptr self) {
  auto& state = self->state;
  auto* streaming = std::get_if<streaming_log>(&state.activity);
  if (!streaming)
    return;
  auto lines = std::exchange(streaming->acl->pending_lines, {});
  if (may_monitor(*state.services, streaming->acl->token))
    write_log_text(state, lines);
  else
    self->send(self, at::stop::value);
}

} // namespace

void stream_log(http_session_ptr self, const open_request& handle,
                const http::monitor_action& action) {
  auto& services = *self->state.services;
  if (!services.access)
    return subscribe_to_log(self, action, nullptr);
  when_known(handle, services, action.token, [=] {
    if (auto ok = may_monitor(*self->state.services, action.token); !ok)
      return handle.answer(refuse_command(ok.failure()));
    subscribe_to_log(self, action,
                     std::make_unique<streaming_log::acl_check>(
                         streaming_log::acl_check{action.token, {}}));
  });
}

void on_log_line(http_session_ptr self, const std::string& line) {
  auto& state = self->state;
  auto* streaming = std::get_if<streaming_log>(&state.activity);
  // Lines are dropped for a client that does not read, to bound memory use.
  if (!streaming || state.has_output_backlog())
    return;
  if (!streaming->acl)
    return write_log_text(state, line);
  auto& pending = streaming->acl->pending_lines;
  bool is_resolving_token = !pending.empty();
  if (pending.size() < queued_output_bytes_max)
    pending += line;
  auto& services = *state.services;
  if (!is_resolving_token)
    ask_rights(self, {services.access, services.cluster, services.datacenters},
               streaming->acl->token, [self] { send_pending_lines(self); });
}

} // namespace praetor::actors
