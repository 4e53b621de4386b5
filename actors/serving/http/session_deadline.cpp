#include "actors/serving/http/session_deadline.hpp"

#include "actors/serving/http/snapshot_stream.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {
namespace {

using deadline_purpose = session_deadline::awaiting;

span read_timeout_of(const http_timeouts& timeouts) {
  return timeouts.read > span{} ? timeouts.read : request_time_max;
}

void set_idle_deadline(http_session_ptr self, span timeout) {
  if (timeout <= span{} || self->state.stream->is_in_process())
    return;
  set_deadline(self, timeout);
  self->state.deadline.purpose = deadline_purpose::next_request;
}

void set_read_deadline(http_session_ptr self) {
  auto& timeouts = self->state.services->timeouts;
  auto total = read_timeout_of(timeouts);
  if (timeouts.read_header <= span{} || timeouts.read_header >= total)
    return set_deadline(self, total);
  set_deadline(self, timeouts.read_header);
  self->state.deadline.purpose = deadline_purpose::request_header;
}

// A write is completed even if its client has gone.
bool has_cancelable_request(http_session_state& state) {
  return state.is<active_request>() && !http::is_write(*state.active().request);
}

// The intervals grow, so that the few probes cover any round-trip time.
void schedule_client_probe(http_session_ptr self, std::size_t probes_sent) {
  span delay = std::chrono::milliseconds(2);
  for (std::size_t i = 0; i < probes_sent; ++i)
    delay *= 3;
  self->state.services->time->remind(self, delay, at::expire::value,
                                     client_probe_id);
}

} // namespace

void set_deadline(http_session_ptr self, span delay) {
  auto& state = self->state;
  auto& deadline = state.deadline;
  state.services->time->cancel(deadline.timer);
  deadline.purpose = deadline_purpose::other;
  deadline.queued_bytes = state.stream->queued_bytes();
  deadline.timer = state.services->time->remind(self, delay, at::expire::value,
                                                ++deadline.id);
}

void set_write_deadline(http_session_ptr self) {
  auto timeout = self->state.services->timeouts.write;
  set_deadline(self, timeout > span{} ? timeout : response_stall_max);
}

void await_first_request(http_session_ptr self) {
  auto& timeouts = self->state.services->timeouts;
  for (auto timeout : {timeouts.read_header, timeouts.read, timeouts.idle})
    if (timeout > span{})
      return set_idle_deadline(self, timeout);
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
  bool is_idle = state.connection->idle();
  bool is_receiving = (!is_idle && !state.connection->is_open() &&
                       !state.is<active_request>()) ||
                      awaits_snapshot_chunk(state);
  bool has_idle_deadline =
      state.deadline.is_set() &&
      state.deadline.purpose == deadline_purpose::next_request;
  if (!has_backlog && !is_receiving && !is_half_closed(state.phase)) {
    if (is_idle && has_idle_deadline)
      return;
    clear_deadline(state);
    if (is_idle && state.request_id == 0)
      await_first_request(self);
    else if (is_idle)
      set_idle_deadline(self, state.services->timeouts.idle);
    return;
  }
  if (state.deadline.is_set() && !has_idle_deadline)
    return;
  if (has_backlog)
    return set_write_deadline(self);
  if (is_receiving)
    return set_read_deadline(self);
  bool may_block = stage_if<request_stage::blocked>(state.activity) ||
                   stage_if<request_stage::forwarded>(state.activity);
  set_deadline(self, may_block ? half_closed_wait_max : request_time_max);
  if (has_cancelable_request(state) && !state.stream->is_in_process())
    schedule_client_probe(self, 0);
}

void drain_connection(http_session_ptr self) {
  auto& state = self->state;
  if (!is_closing(state.phase)) {
    state.advance_phase(connection_event::last_response_queued);
    state.stream->finish();
    set_write_deadline(self);
  }
  if (state.phase == connection_phase::lingering ||
      state.stream->queued_bytes() > 0)
    return;
  // After the client's EOF no more input can arrive, so a short wait suffices.
  set_deadline(self, is_half_closed(state.phase) ? linger / 50 : linger);
  state.advance_phase(connection_event::output_flushed);
}

void probe_client(http_session_ptr self) {
  auto& state = self->state;
  if (!has_cancelable_request(state))
    return;
  if (auto sent = state.connection->send_early_byte()) {
    state.stream->write(state.connection->take_output());
    schedule_client_probe(self, sent);
  }
}

bool excuse_expired_deadline(http_session_ptr self) {
  auto& state = self->state;
  if (state.phase == connection_phase::handshake && state.stream->is_ready()) {
    clear_deadline(state);
    await_first_request(self);
    return true;
  }
  // In a burst of connections, it is the client that waits for this agent.
  if (state.phase == connection_phase::handshake) {
    auto silence = state.stream->handshake_silence();
    if (silence < state.services->handshake_max) {
      set_deadline(self, state.services->handshake_max - silence);
      return true;
    }
  }
  auto& timeouts = state.services->timeouts;
  if (state.deadline.purpose == deadline_purpose::request_header &&
      state.connection->has_request_header()) {
    set_deadline(self, read_timeout_of(timeouts) - timeouts.read_header);
    return true;
  }
  auto queued = state.stream->queued_bytes();
  if (state.deadline.purpose == deadline_purpose::next_request && queued > 0) {
    set_write_deadline(self); // the last response is still being written
    return true;
  }
  bool waits_for_client =
      is_closing(state.phase) ? queued > 0 : state.has_output_backlog();
  if (!waits_for_client || queued >= state.deadline.queued_bytes)
    return false;
  set_write_deadline(self);
  return true;
}

} // namespace praetor::actors
