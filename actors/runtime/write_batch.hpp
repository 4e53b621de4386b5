#pragma once

// Writes the short answers of a piece of work one right after the other. A
// client that has many connections is then woken once for all of them, and the
// kernel's code and ours each stay in the processor's caches.

#include <cstddef>
#include <deque>
#include <memory>

namespace praetor::actors::io {

/// While one exists on a thread, short writes wait for the end of the
/// outermost.
class write_batch {
public:
  /// The most sockets that wait, and the most bytes of each.
  static constexpr std::size_t writers_max = 32;
  static constexpr std::size_t bytes_max = 4096;

  class writer {
  public:
    virtual ~writer() = default;
    virtual void write_held() = 0;
  };

  write_batch() { ++depth_; }
  ~write_batch() {
    if (--depth_ == 0)
      release();
  }
  write_batch(const write_batch&) = delete;
  write_batch& operator=(const write_batch&) = delete;

  static bool is_open() { return depth_ > 0; }
  static void hold(std::shared_ptr<writer> who) {
    if (held_.size() >= writers_max)
      release();
    held_.push_back(std::move(who));
  }

private:
  // A writer that fails may make others write.
  static void release() {
    while (!held_.empty()) {
      auto first = std::move(held_.front());
      held_.pop_front();
      first->write_held();
    }
  }

  static inline thread_local int depth_ = 0;
  static inline thread_local std::deque<std::shared_ptr<writer>> held_;
};

} // namespace praetor::actors::io
