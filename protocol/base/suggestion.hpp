#pragma once

// Suggestions for mistyped commands, flags and settings.

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

namespace praetor {

/// The number of characters to insert, delete, replace or swap with their
/// neighbour in order to turn one string into the other.
std::size_t edit_distance(std::string_view from, std::string_view to);

/// The name that the user most likely meant, or nothing if none is similar.
/// Letter case and the difference between '-' and '_' are ignored. Without a
/// likely typo, the shortest name that begins with `typed` is returned.
std::optional<std::string_view>
closest_name(std::string_view typed, std::span<const std::string_view> names);

} // namespace praetor
