#include "actors/runtime/client_turns.hpp"

#include "actors/base/thread_time.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/turn.hpp"

namespace praetor::actors::io {
namespace {

constexpr span contention_window = std::chrono::milliseconds(50);
constexpr span contention_hold = std::chrono::seconds(1);
// Ten times an ordinary request. Below it, 200 connections delay a client by
// less than 100 ms.
constexpr span costly_message_time = std::chrono::microseconds(100);

// Further turns wait this long for the latest one to run, or they would pile up
// in the mailboxes of busy actors.
constexpr span released_work_wait = std::chrono::milliseconds(50);

// A request takes several iterations of the loop, with idle ones in between.
// A pause after a long turn saves it from waiting for one in each of them.
constexpr span long_turn_time = std::chrono::milliseconds(5);
constexpr int pause_fraction = 8;

} // namespace

void client_turns::measure(instant now) {
  auto before = std::exchange(cpu_time_, thread_cpu_time());
  auto used = cpu_time_ - before;
  if (used > contention_window / 5 && used > messages_ * costly_message_time)
    costly_until_ = now + contention_hold;
  has_costly_work_ = now < costly_until_;
  measured_at_ = now;
  messages_ = 0;
}

// Sockets and other messages get as much time as the queued work, if they need
// it. Otherwise a new client's request would not even reach the queue.
void client_turns::run(loop& on, instant now) {
  if (now - measured_at_ >= contention_window)
    measure(now);
  if (queue_.empty())
    return;
  const auto& turns = turns_of(on);
  const auto began = steady_now();
  if (began < yield_until_ &&
      (turns.behind_since || !turns.posted.empty() ||
       turns.clients->has_backlog() || turns.watchers->has_backlog()))
    return;
  if (began < paused_until_ ||
      (!released_work_.expired() && began < yield_until_ + released_work_wait))
    return;
  auto time = began;
  bool has_run = true;
  while (has_run && !queue_.empty() && time < began + turn_part)
    queue_.run_next([&](const std::function<void()>& wake) {
      auto release = [&] {
        latest_continuation_.reset();
        wake();
        released_work_ = latest_continuation_;
      };
      auto start =
          std::exchange(time, on.drain_ahead(time, turn_part, release));
      has_run = time > start && released_work_.expired();
      // Work for a busy actor runs later, unmeasured. If such turns were free,
      // their client would stay ahead of all others.
      return released_work_.expired() ? time - start
                                      : std::max(time - start, turn_part);
    });
  yield_until_ = time + (time - began);
  if (time - began >= long_turn_time)
    paused_until_ = time + ((time - began) / pause_fraction);
}

std::function<void()> make_continuation(caf::scheduled_actor* self,
                                        std::function<void()> work) {
  auto id = self->new_request_id(caf::message_priority::normal).response_id();
  auto shared = std::make_shared<const std::function<void()>>(std::move(work));
  pending_reply<bool>(self, id).then([shared](bool) { (*shared)(); },
                                     [](caf::error&) {});
  return [actor = caf::weak_actor_ptr(self->ctrl()), id,
          pending = std::weak_ptr(shared)] {
    if (auto* turns = client_turns::current)
      turns->note_release(pending);
    if (auto alive = actor.lock())
      alive->enqueue(nullptr, id, caf::make_message(true), nullptr);
  };
}

void queue_turn(client_id client, std::function<void()> wake) {
  if (auto* turns = client_turns::current)
    turns->push(client, std::move(wake));
  else
    wake();
}

} // namespace praetor::actors::io
