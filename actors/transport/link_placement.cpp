// Moves the connection of a client agent from the link's own loop to the loop
// that executes its requests. It moves just before its first request, so no
// response is ever due on the old loop.

#include "actors/transport/link_connection.hpp"

#include <fcntl.h>
#include <unistd.h>

namespace praetor::actors::io {

// Servers keep their connections on the loop of Raft. A server that is not
// known yet may send its first request on the lane of its heartbeats.
bool connection::must_move_for(const frame_header& header) {
  if (header.kind != frame_kind::request || !std::exchange(may_move_, false))
    return false;
  return by_ == priority::bulk && !core_->client_loops.empty() &&
         !has_priority() && !is_stranger() && kind_ != peer_kind::server &&
         !core_->is_reserved_for_servers(
             static_cast<caf::atom_value>(header.target)) &&
         !core_->is_server_host(peer_);
}

void connection::hold(std::string_view frame) {
  if (held_.empty()) {
    set_reading(false);
    loop_->on.post([self = shared_from_this()] { self->leave_loop(); });
  }
  held_.emplace_back(frame);
}

// A libuv handle cannot change its loop, so the socket gets a new one.
void connection::leave_loop() {
  if (closed_)
    return;
  moving_socket_ = writing_ ? -1 : ::fcntl(descriptor(), F_DUPFD_CLOEXEC, 0);
  if (moving_socket_ < 0)
    return handle_held(); // the connection works on this loop too
  loop_->release(shared_from_this());
  opened_ = false;
  uv_close(reinterpret_cast<uv_handle_t*>(&tcp_), [](uv_handle_t* handle) {
    const std::unique_ptr<std::shared_ptr<connection>> owner(
        static_cast<std::shared_ptr<connection>*>(handle->data));
    const auto& self = *owner;
    const auto& loops = self->core_->client_loops;
    self->loop_ = loops[self->place_ % loops.size()].get();
    if (!self->core_->post_if_started(self->loop_->on,
                                      [self] { self->enter_loop(); }))
      ::close(self->moving_socket_);
  });
}

void connection::enter_loop() {
  loop_->begin_turns(true);
  loop_->connections.insert(shared_from_this());
  dirty_ = false;
  if (open_accepted(moving_socket_))
    handle_held();
}

void connection::handle_held() {
  for (const auto& frame : std::exchange(held_, {}))
    if (!on_frame(frame)) {
      if (!closed_)
        reject(fail(errc::bad_input, trouble_));
      return;
    }
  write_soon(); // which also resumes reading
}

} // namespace praetor::actors::io
