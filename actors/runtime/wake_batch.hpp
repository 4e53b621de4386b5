#pragma once

// Wakes other loops once for all messages that a piece of work sends them. A
// loop that is woken for the first answer of a batch is asleep again before the
// second, and each wake costs both threads more than an answer does.

#include <algorithm>
#include <utility>
#include <uv.h>
#include <vector>

namespace praetor::actors::io {

/// While one exists on a thread, its wakes wait for the end of the outermost.
class wake_batch {
public:
  wake_batch() { ++depth_; }
  ~wake_batch() {
    if (--depth_ > 0)
      return;
    // News for all loops are sent before the answer that somebody waits for.
    for (; !due_.empty(); due_.pop_back())
      uv_async_send(due_.back());
  }
  wake_batch(const wake_batch&) = delete;
  wake_batch& operator=(const wake_batch&) = delete;

  /// After each message for that loop. libuv makes no system call for one that
  /// has been woken already.
  static void wake(uv_async_t* whom) {
    note_other_thread();
    if (depth_ == 0) {
      uv_async_send(whom);
    } else if (due_.empty() || due_.back() != whom) {
      std::erase(due_, whom);
      due_.push_back(whom);
    }
  }

  /// This thread has given work to another one.
  static void note_other_thread() { has_woken_ = true; }
  /// Whether it has since the last call.
  static bool take_has_woken() { return std::exchange(has_woken_, false); }

private:
  static inline thread_local bool has_woken_ = false;
  static inline thread_local int depth_ = 0;
  static inline thread_local std::vector<uv_async_t*> due_;
};

} // namespace praetor::actors::io
