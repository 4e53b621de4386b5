#pragma once

// The difference between two versions of a byte string. A delta is the CRC-32C
// of the new version, followed by instructions. Each instruction is a literal
// string, then the offset and length of a range to copy from the old version.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace praetor {

/// The largest version on either side of a delta.
inline constexpr std::size_t delta_version_bytes_max = std::size_t{16} << 20;

/// Returns the delta that turns `base` into `target`.
std::string make_delta(std::string_view base, std::string_view target);

/// Returns nothing if the delta is malformed or was made for another base.
std::optional<std::string> apply_delta(std::string_view base,
                                       std::string_view delta);

} // namespace praetor
