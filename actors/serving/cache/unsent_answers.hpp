#pragma once

// Bounds the memory of large answers whose clients do not read them, over all
// connections of a node. Any thread may use it.

#include "http/action.hpp"

#include <atomic>
#include <memory>

namespace praetor::actors {

/// Answers of this size count; smaller ones are bounded by the number of
/// connections.
inline constexpr std::size_t large_answer_bytes = 64u << 10;

/// Large answers that may exist at once. An agent with 512 MiB keeps half for
/// its state.
inline constexpr std::size_t unsent_answers_bytes_max = 256u << 20;

class unsent_answers {
public:
  /// The same answer, counted until nobody holds its body any more; or a
  /// refusal, if there are too many others.
  http::rendered_ptr count(const http::rendered_ptr& answer);

  std::size_t bytes() const { return *bytes_; }

private:
  std::shared_ptr<std::atomic<std::size_t>> bytes_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

} // namespace praetor::actors
