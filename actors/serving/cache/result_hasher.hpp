#pragma once

// Recognizes a result that is unchanged although its index has risen, so that a
// blocking query can keep waiting.

#include "http/rendered.hpp"
#include "protocol/model/record_set.hpp"

namespace praetor::actors {

/// Hashes a body once for all watchers that share it.
class result_hasher {
public:
  /// Returns 0 for an error or a null response.
  std::size_t hash(const http::rendered_ptr& response) {
    if (!response || response->status != 200 ||
        !(response->records || response->body))
      return 0;
    const std::hash<std::string> hash_text;
    if (response->body && response->body != body_.lock()) {
      body_ = response->body;
      body_hash_ = hash_text(*response->body);
    }
    auto sum = response->records
                   ? hash_text(to_key(response->records->identity))
                   : body_hash_;
    for (const auto& header : response->headers)
      sum += hash_text(header.name + header.value);
    return sum;
  }

private:
  std::weak_ptr<const std::string> body_;
  std::size_t body_hash_ = 0;
};

} // namespace praetor::actors
