#pragma once

// Divides a loop's time between its clients. A loop serves cheap work in the
// order of arrival. While its messages are expensive, that would make every
// client wait for all connections of the busiest one, so work is then queued
// for each client's turn.

#include "actors/runtime/loop.hpp"
#include "protocol/base/fair/fair_turns.hpp"

namespace praetor::actors::io {

/// Part of a loop, and used only on its thread.
class client_turns {
public:
  /// That of the loop which runs on this thread, or null.
  static inline thread_local client_turns* current = nullptr;

  bool is_contended() const { return has_costly_work_ || !queue_.empty(); }
  bool has_queued() const { return !queue_.empty(); }

  /// `wake` sends the message that starts the work.
  void push(client_id client, std::function<void()> wake) {
    queue_.push(client, std::move(wake));
  }

  /// Add the current message's time, or other time, to a client's usage. Empty
  /// on a loop without clients.
  std::function<void(client_id)> bill_message;
  std::function<void(client_id, span)> bill_time;

  void count_message() { ++messages_; }
  /// A continuation was sent to its actor. `work` expires once it has run.
  void note_release(std::weak_ptr<const void> work) {
    latest_continuation_ = std::move(work);
  }
  /// Is due in each iteration of the loop.
  void run(loop& on, instant now);

private:
  void measure(instant now);

  fair_turns<std::function<void()>> queue_;
  instant yield_until_;
  instant paused_until_;
  std::weak_ptr<const void> latest_continuation_;
  std::weak_ptr<const void> released_work_; // of the latest turn
  std::int64_t messages_ = 0;               // since `measured_at_`
  instant measured_at_;
  span cpu_time_{}; // of the thread, at `measured_at_`
  instant costly_until_;
  bool has_costly_work_ = false;
};

/// Whether work for a client must wait for its turn. False outside a loop.
inline bool is_contended() {
  return client_turns::current && client_turns::current->is_contended();
}

inline void bill_message(client_id client) {
  if (auto* turns = client_turns::current; turns && turns->bill_message)
    turns->bill_message(client);
}
inline void bill_time(client_id client, span time) {
  if (auto* turns = client_turns::current; turns && turns->bill_time)
    turns->bill_time(client, time);
}

/// Returns a function that runs `work` in a later message of the actor, unless
/// that has ended. The function must be called once while the actor lives.
std::function<void()> make_continuation(caf::scheduled_actor* self,
                                        std::function<void()> work);

/// Calls `wake` in the client's turn, or at once outside a loop.
void queue_turn(client_id client, std::function<void()> wake);

/// Runs `work` in a later message of the actor, in the client's turn.
inline void await_turn(caf::scheduled_actor* self, client_id client,
                       std::function<void()> work) {
  queue_turn(client, make_continuation(self, std::move(work)));
}

} // namespace praetor::actors::io
