#pragma once

// Charges large responses until a connection takes them over, for example while
// they wait for compression. Any thread may use it.

#include "actors/base/client_memory.hpp"
#include "http/rendered.hpp"

namespace praetor::actors {

/// Smaller responses are bounded by the number of connections.
inline constexpr std::size_t large_answer_bytes = 64u << 10;

inline bool is_large(const http::rendered& response) {
  return response.body && response.body->capacity() >= large_answer_bytes;
}

class unsent_answers {
public:
  explicit unsent_answers(memory_ledger& ledger = client_memory())
      : ledger_(&ledger) {}

  /// Returns the response with a charged body, or status 503.
  http::rendered_ptr count(const http::rendered_ptr& answer,
                           client_id client = {});

private:
  memory_ledger* ledger_;
};

} // namespace praetor::actors
