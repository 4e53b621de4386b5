#pragma once

// String functions that the standard library lacks.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace praetor {

/// Empty items at the start get no separator.
std::string join_with(const std::vector<std::string>& items,
                      std::string_view separator);
/// Includes empty parts, so the result has at least one.
std::vector<std::string> split_on(std::string_view text, char separator);

/// These two change only ASCII letters.
std::string upper_case(std::string_view text);
std::string lower_case(std::string_view text);

/// The 64-bit FNV-1a hash. Stored formats depend on it.
constexpr std::uint64_t fnv1a(std::string_view text) {
  std::uint64_t hash = 14695981039346656037ull;
  for (auto c : text)
    hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ull;
  return hash;
}

} // namespace praetor
