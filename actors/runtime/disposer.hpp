#pragma once

#include "actors/runtime/loop.hpp"

#include <memory>
#include <mutex>

namespace praetor::actors::io {

/// Destroys shared values on one loop, whichever thread drops the last
/// reference. Freeing an outdated state can take a second, which neither Raft
/// nor a loop with clients can spare.
class disposer : public std::enable_shared_from_this<disposer> {
public:
  /// Without a loop, the thread that drops a value destroys it.
  explicit disposer(loop* on = nullptr) : loop_(on) {}

  template <class T>
  std::shared_ptr<const T> share(T value) {
    return {new T(std::move(value)),
            [self = shared_from_this()](const T* dropped) {
              if (!self->defer([dropped] { delete dropped; }))
                delete dropped;
            }};
  }

  /// Must be called before the loop stops.
  void close() {
    std::scoped_lock lock(mutex_);
    loop_ = nullptr;
  }

private:
  bool defer(std::function<void()> destroy) {
    std::scoped_lock lock(mutex_);
    if (loop_ == nullptr || loop_->on_thread())
      return false;
    loop_->post(std::move(destroy));
    return true;
  }

  std::mutex mutex_;
  loop* loop_;
};

} // namespace praetor::actors::io
