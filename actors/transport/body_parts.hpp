#pragma once

// The parts in which `link` sends a large body. Each is compressed by itself,
// so all receivers of a body share the work, whatever their speed.

#include <cstddef>
#include <string>
#include <string_view>

namespace praetor::actors::io {

/// Longer bodies are sent in parts.
inline constexpr std::size_t small_body_bytes_max = 128U << 10;
/// Before compression. A small reply waits for at most one part in the queue.
inline constexpr std::size_t part_bytes_max = 256U << 10;

/// Returns a zlib stream, or nothing if that would not halve the size.
std::string compress_part(std::string_view plain);

/// Appends a received part, which is compressed unless it has `plain_bytes`.
/// Returns false if it is malformed.
bool append_part(std::string& body, std::string_view part,
                 std::size_t plain_bytes);

} // namespace praetor::actors::io
