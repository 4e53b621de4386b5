#include "actors/runtime/fair_poll.hpp"

#include "actors/runtime/loop_failure.hpp"
#include "actors/runtime/turn.hpp"
#include "actors/runtime/wake_batch.hpp"
#include "actors/runtime/write_batch.hpp"

#include <cerrno>
#include <unistd.h>

namespace praetor::actors::io {
namespace {

constexpr span socket_share = turn_part / 4;
// Each turn of a contended loop may include a message of many milliseconds, so
// the sockets must get through in few turns.
constexpr span contended_sockets_time = 2 * turn_max;

} // namespace

fair_poll::fair_poll(loop& on)
    : loop_(on), epoll_(::epoll_create1(EPOLL_CLOEXEC)) {
  require_for_loop(epoll_ < 0 ? -errno : 0);
  auto ok = uv_poll_init(on.raw(), &ready_, epoll_);
  require_for_loop(ok);
  ready_.data = this;
  uv_poll_start(&ready_, UV_READABLE, [](uv_poll_t* poll, int, int) {
    static_cast<fair_poll*>(poll->data)->serve();
  });
  uv_unref(reinterpret_cast<uv_handle_t*>(&ready_));
  ok = uv_prepare_init(on.raw(), &turn_end_);
  PRAETOR_ASSERT(ok == 0);
  turn_end_.data = this;
}

fair_poll::~fair_poll() {
  ::close(epoll_);
}

void fair_poll::change(int socket, guest* who, std::uint32_t before,
                       std::uint32_t now) {
  if (before == now)
    return;
  epoll_event what{};
  what.events = now;
  what.data.ptr = who;
  auto how = now == 0      ? EPOLL_CTL_DEL
             : before == 0 ? EPOLL_CTL_ADD
                           : EPOLL_CTL_MOD;
  [[maybe_unused]] auto ok = ::epoll_ctl(epoll_, how, socket, &what);
  PRAETOR_ASSERT(ok == 0);
  if (before == 0)
    ++guests_;
  if (now > 0)
    return;
  PRAETOR_ASSERT(guests_ > 0);
  --guests_;
  for (auto at = next_; at < count_; ++at)
    if (batch_[at].data.ptr == who)
      batch_[at].data.ptr = nullptr;
}

void fair_poll::retire(std::shared_ptr<guest> who) {
  auto is_over = uv_is_closing(reinterpret_cast<uv_handle_t*>(&turn_end_));
  if (retired_.empty() && !is_over)
    uv_prepare_start(&turn_end_, [](uv_prepare_t* handle) {
      static_cast<fair_poll*>(handle->data)->forget_retired();
    });
  retired_.push_back(std::move(who));
}

void fair_poll::forget_retired() {
  uv_prepare_stop(&turn_end_);
  retired_.clear();
}

// Actors handle what one socket has sent before the next socket is read, so
// that few requests wait in memory. Each socket gets a limited share of time,
// because other work may keep the actors busy.
void fair_poll::serve() {
  if (auto& turns = turns_of(loop_);
      this == turns.watchers.get() && turns.behind_since &&
      steady_now() - *turns.behind_since < watchers_wait_max)
    return;
  if (next_ == count_) {
    auto found = ::epoll_wait(epoll_, batch_.data(), sockets_per_turn_max, 0);
    next_ = 0;
    count_ = static_cast<std::size_t>(std::max(found, 0));
  }
  serve_batch();
  loop_.drain(socket_share); // a write may have failed
}

void fair_poll::serve_batch() {
  auto time = steady_now();
  auto end = time + (is_contended() ? contended_sockets_time : turn_part);
  write_batch writes;
  wake_batch wakes;
  while (next_ < count_) {
    auto& one = batch_[next_++];
    if (one.data.ptr == nullptr) // its guest no longer waits
      continue;
    auto serve_socket = [&one] {
      static_cast<guest*>(one.data.ptr)->on_ready(one.events);
    };
    auto after = time;
    if (is_contended()) {
      after = loop_.drain_ahead(time, socket_share, serve_socket);
    } else {
      serve_socket();
      after = loop_.drain_from(time, socket_share);
    }
    // A socket may have taken long without a message, as in a handshake.
    time = after > time ? after : steady_now();
    if (time >= end)
      return;
  }
}

} // namespace praetor::actors::io
