#pragma once

// Holds each distinct response once, however many tokens have received it.

#include "actors/messages/remote.hpp"

#include <unordered_map>

namespace praetor::actors {

using saved_reply = std::shared_ptr<const remote_reply>;

/// Without the records, which are shared with views.
std::size_t memory_of(const remote_reply& reply);

/// Not thread-safe.
class reply_pool {
public:
  /// Returns an equal reply if the pool has one. Each call needs a `release`.
  saved_reply acquire(const saved_reply& reply);
  void release(const saved_reply& reply);
  std::size_t bytes() const { return bytes_; }

private:
  struct by_content {
    std::size_t operator()(const saved_reply& reply) const;
    bool operator()(const saved_reply& left, const saved_reply& right) const;
  };

  std::unordered_map<saved_reply, std::size_t, by_content, by_content> users_;
  std::size_t bytes_ = 0;
};

} // namespace praetor::actors
