#include "protocol/base/suggestion.hpp"

#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <numeric>
#include <string>
#include <vector>

namespace praetor {
namespace {

// With more edits than this, a suggestion is a different word.
constexpr std::size_t typo_edits_max = 3;
constexpr std::size_t abbreviation_length_min = 3;

std::string normalized_name(std::string_view name) {
  std::string normalized;
  for (char c : name)
    normalized += c == '_' ? '-' : to_lower(c);
  return normalized;
}

} // namespace

std::size_t edit_distance(std::string_view from, std::string_view to) {
  // The last three rows of the matrix of distances between prefixes.
  std::vector<std::size_t> row(to.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  auto previous = row;
  auto before_previous = row;
  for (std::size_t i = 1; i <= from.size(); ++i) {
    before_previous.swap(previous);
    previous.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= to.size(); ++j) {
      auto replaced = previous[j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
      row[j] = std::min({previous[j] + 1, row[j - 1] + 1, replaced});
      if (i > 1 && j > 1 && from[i - 1] == to[j - 2] &&
          from[i - 2] == to[j - 1])
        row[j] = std::min(row[j], before_previous[j - 2] + 1);
    }
  }
  return row.back();
}

std::optional<std::string_view>
closest_name(std::string_view typed, std::span<const std::string_view> names) {
  auto word = normalized_name(typed);
  auto edits_max = std::min((word.size() + 1) / 3, typo_edits_max);
  auto fewest_edits = edits_max + 1;
  std::optional<std::string_view> corrected;
  std::optional<std::string_view> completed;
  for (auto name : names) {
    auto candidate = normalized_name(name);
    if (word.size() > candidate.size() + edits_max)
      continue; // also bounds the work for a very long input
    if (auto edits = edit_distance(word, candidate); edits < fewest_edits) {
      fewest_edits = edits;
      corrected = name;
    }
    if (word.size() >= abbreviation_length_min && candidate.starts_with(word) &&
        (!completed || name.size() < completed->size()))
      completed = name;
  }
  return corrected ? corrected : completed;
}

} // namespace praetor
