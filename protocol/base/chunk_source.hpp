#pragma once

#include "protocol/base/result.hpp"

#include <functional>
#include <string>

namespace praetor {

/// Returns the next bytes of a stream, and none at its end.
using chunk_source = std::function<result<std::string>()>;

/// The same stream in parts of exactly `size` bytes, except for the last.
inline chunk_source in_parts_of(std::size_t size, chunk_source next) {
  return [size, next = std::move(next), buffer = std::string(),
          has_ended = false]() mutable -> result<std::string> {
    while (!has_ended && buffer.size() < size) {
      auto chunk = next();
      if (!chunk)
        return chunk;
      has_ended = chunk->empty();
      buffer += *chunk;
    }
    auto part = buffer.substr(0, size);
    buffer.erase(0, size);
    return part;
  };
}

} // namespace praetor
