// Flow control for the replies of an accepted `link` connection. A slow peer
// loses no reply: large ones wait in the `reply_queue`, and a backlog of others
// stops the reading of requests.

#include "actors/net/socket_state.hpp"
#include "actors/transport/body_parts.hpp"
#include "actors/transport/link_connection.hpp"

namespace praetor::actors::io {

void connection::respond(std::uint64_t id, const caf::type_erased_tuple& what) {
  auto& out = tail();
  const auto before = out.size();
  append_answer(core_->system, out, id, what);
  *gauge_ += out.size() - before;
  appended(out.size() - before, 0, {});
}

void connection::queue_reply(std::uint64_t id, remote_reply reply) {
  if (!replies_) {
    replies_ = std::make_shared<reply_queue>(*loop_, *this);
    // Nothing overtakes what the kernel holds, which could be megabytes.
    const int unsent_max = part_bytes_max;
    setsockopt(descriptor(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_max,
               sizeof unsent_max);
  }
  replies_->add(id, std::move(reply));
  write_soon();
}

void connection::pause_replies() {
  bytes_before_replies_ = unsent_;
  write_soon();
}

void connection::control_flow() {
  charge_backlog();
  set_reading(held_.empty() && unsent_ < core_->queue_max(by_));
  if (!replies_ || bytes_before_replies_ > 0)
    return;
  const auto before = unsent_;
  replies_->send_next();
  if (unsent_ > before)
    pause_replies();
}

// Requests that were read earlier can still add to the backlog. It mixes the
// replies of all clients, so the peer has an account of its own.
void connection::charge_backlog() {
  if (unsent_ < large_charge_bytes) {
    backlog_.reset();
    return;
  }
  if (!backlog_)
    backlog_ = loop_->make_charge([weak = weak_from_this()] {
      if (auto self = weak.lock(); self && self->backlog_)
        self->reject(fail(errc::unavailable,
                          "the responses that the peer has not read exceed "
                          "the limit (limits.client_memory_mb)"));
    });
  backlog_->update({.client = client_at(peer_, "link"),
                    .bytes = unsent_,
                    .awaits_client = true});
}

} // namespace praetor::actors::io
