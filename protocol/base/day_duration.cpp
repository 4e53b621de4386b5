#include "protocol/base/day_duration.hpp"

#include "protocol/base/duration.hpp"

namespace praetor {

std::optional<span> parse_duration_with_days(std::string_view text) {
  constexpr int hours_per_day = 24;
  auto unit = text.find_first_not_of("0123456789.");
  if (unit == std::string_view::npos || text[unit] != 'd') {
    auto duration = parse_duration(text);
    return duration ? std::optional(*duration) : std::nullopt;
  }
  auto as_hours = parse_duration(std::string(text.substr(0, unit)) + "h");
  auto rest = parse_duration("0s" + std::string(text.substr(unit + 1)));
  if (!as_hours || !rest || *as_hours > (span::max() - *rest) / hours_per_day)
    return std::nullopt;
  return *as_hours * hours_per_day + *rest;
}

} // namespace praetor
