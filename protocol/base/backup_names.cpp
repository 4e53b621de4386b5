#include "protocol/base/backup_names.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <charconv>

namespace praetor {
namespace {

constexpr std::string_view name_begin = "consul-";
constexpr std::string_view name_end = ".snap";
constexpr std::string_view incomplete_end = ".snap.new";

/// Nanoseconds in the middle of a name with that end.
std::optional<wall_ns> time_in(std::string_view name, std::string_view end) {
  if (!name.starts_with(name_begin) || !name.ends_with(end) ||
      name.size() <= name_begin.size() + end.size())
    return {};
  name.remove_prefix(name_begin.size());
  name.remove_suffix(end.size());
  wall_ns made = 0;
  auto* last = name.data() + name.size();
  auto [stop, why] = std::from_chars(name.data(), last, made);
  if (why != std::errc() || stop != last || made <= 0)
    return {};
  return made;
}

} // namespace

std::string backup_name(wall_ns made) {
  PRAETOR_ASSERT(made > 0);
  return std::string(name_begin) + std::to_string(made) + std::string(name_end);
}

std::string incomplete_backup_name(wall_ns made) {
  PRAETOR_ASSERT(made > 0);
  return std::string(name_begin) + std::to_string(made) +
         std::string(incomplete_end);
}

std::optional<wall_ns> backup_time(std::string_view name) {
  return time_in(name, name_end);
}

bool is_incomplete_backup(std::string_view name) {
  return time_in(name, incomplete_end).has_value();
}

span until_next_backup(std::optional<wall_ns> newest, wall_ns now,
                       span interval) {
  PRAETOR_ASSERT(interval > span{});
  if (!newest)
    return {};
  auto left = span(*newest - now) + interval;
  return std::clamp(left, span{}, interval);
}

} // namespace praetor
