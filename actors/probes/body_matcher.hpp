#pragma once

// Collects the start of a response body and matches ExpectBody against it.

#include "protocol/base/fair/client_id.hpp"
#include "protocol/health/expectations.hpp"

#include <uv.h>

#include <functional>
#include <memory>

namespace praetor::io {

/// Used on the thread of one loop.
class body_matcher {
public:
  using callback = std::function<void(const health::body_verdict&)>;

  explicit body_matcher(model::text_pattern_ptr pattern);
  body_matcher(const body_matcher&) = delete;
  body_matcher& operator=(const body_matcher&) = delete;
  /// Cancels a match, whose callback is then not called.
  ~body_matcher();

  /// Returns the memory of the collected body.
  std::size_t append(std::string_view bytes);
  void clear();

  /// Calls `done` at once if the match is cheap. Otherwise libuv's thread pool
  /// runs it, so that it cannot delay the loop's clients. The pool has only one
  /// match of each client at a time, so clients take turns. Call it only once.
  void match(uv_loop_t* loop, client_id client, callback done);
  bool is_matching() const { return is_matching_; }
  /// The CPU time that a completed match has taken on the pool.
  span pool_time() const;

private:
  struct job;

  std::shared_ptr<job> job_;
  std::size_t bytes_max_;
  bool is_matching_ = false;
};

} // namespace praetor::io
