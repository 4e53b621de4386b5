#include "actors/serving/http/session_deadline.hpp"

namespace praetor::actors {

void set_deadline(http_session_ptr self, span delay) {
  auto& state = self->state;
  auto& deadline = state.deadline;
  state.services->time->cancel(deadline.timer);
  deadline.queued_bytes = state.stream->queued_bytes();
  deadline.timer = state.services->time->remind(self, delay, at::expire::value,
                                                ++deadline.id);
}

void clear_deadline(http_session_state& state) {
  if (!state.deadline.is_set())
    return;
  state.services->time->cancel(state.deadline.timer);
  state.deadline.timer = {};
  ++state.deadline.id;
  state.advance_phase(connection_event::handshake_done);
}

void update_deadline(http_session_ptr self, bool has_backlog) {
  auto& state = self->state;
  bool is_receiving = !state.connection->idle() &&
                      !state.is<active_request>() &&
                      !state.is<between_events>();
  if (!has_backlog && !is_receiving && !is_half_closed(state.phase))
    return clear_deadline(state);
  if (state.deadline.is_set())
    return;
  if (has_backlog)
    return set_deadline(self, response_stall_max);
  bool may_block = stage_if<request_stage::blocked>(state.activity) ||
                   stage_if<request_stage::forwarded>(state.activity);
  set_deadline(self, may_block ? half_closed_wait_max : request_time_max);
}

bool excuse_expired_deadline(http_session_ptr self) {
  auto& state = self->state;
  if (state.phase == connection_phase::handshake && state.stream->is_ready()) {
    clear_deadline(state);
    return true;
  }
  auto queued = state.stream->queued_bytes();
  bool waits_for_client =
      is_closing(state.phase) ? queued > 0 : state.has_output_backlog();
  if (!waits_for_client || queued >= state.deadline.queued_bytes)
    return false;
  set_deadline(self, response_stall_max);
  return true;
}

} // namespace praetor::actors
