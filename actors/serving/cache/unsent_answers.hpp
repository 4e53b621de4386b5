#pragma once

// Bounds the memory of large answers whose clients do not read them, over all
// connections of a node. Any thread may use it.

#include "http/rendered.hpp"
#include "protocol/base/fair/fair_quota.hpp"

namespace praetor::actors {

/// Answers of this size count; smaller ones are bounded by the number of
/// connections.
inline constexpr std::size_t large_answer_bytes = 64u << 10;

/// Large answers that may exist at once. An agent with 512 MiB keeps half for
/// its state.
inline constexpr std::size_t unsent_answers_bytes_max = 256u << 20;

inline bool is_large(const http::rendered& response) {
  return response.body && response.body->capacity() >= large_answer_bytes;
}

class unsent_answers {
public:
  /// The same answer, counted until nobody holds its body any more; or a
  /// refusal, if there are too many others.
  http::rendered_ptr count(const http::rendered_ptr& answer,
                           client_id client = {});

  std::size_t bytes() const { return bytes_.used(); }

private:
  fair_quota bytes_{unsent_answers_bytes_max};
};

} // namespace praetor::actors
