#include "http/records/entries/pattern_checker.hpp"

#include "http/records/entries/rules.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/xds/format_string.hpp"

#include <re2/re2.h>

namespace praetor::http::entries {

std::string pattern_checker::check(const std::string& field,
                                   const std::string& pattern) {
  // Enough for a pattern that takes all instructions.
  constexpr std::int64_t compile_bytes_max = 2 << 20;
  auto beyond = [&](std::size_t limit, const char* unit) {
    return field + ": the regular expressions of one entry may have at most " +
           std::to_string(limit) + " " + unit;
  };
  if (pattern.empty() || !seen_.insert(pattern).second)
    return {};
  bytes_ += pattern.size();
  if (bytes_ > entry_pattern_bytes_max)
    return beyond(entry_pattern_bytes_max, "bytes");
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(compile_bytes_max);
  re2::RE2 compiled(pattern, options);
  if (!compiled.ok() && checks_only_cost &&
      compiled.error_code() != re2::RE2::ErrorPatternTooLarge)
    return {};
  if (!compiled.ok())
    return field + ": invalid regular expression: " + compiled.error();
  instructions_ += compiled.ProgramSize();
  if (instructions_ > entry_pattern_instructions_max)
    return beyond(entry_pattern_instructions_max, "RE2 instructions");
  return {};
}

template <class Matches>
std::string pattern_checker::check_each(const Matches& matches,
                                        const char* field) {
  return item_fault(matches, field, ".", [&](auto& match) {
    return !checks_only_cost && xds::has_header_delimiter(match.name)
               ? "Name: must not contain NUL, CR or LF"
               : check("Regex", match.regex);
  });
}

std::string pattern_checker::check(const model::http_match& http) {
  return first_fault({check("PathRegex", http.path_regex),
                      check_each(http.headers, "Header"),
                      check_each(http.parameters, "QueryParam")});
}

std::string pattern_checker::check(const model::http_permission& http) {
  return first_fault(
      {check("PathRegex", http.regex), check_each(http.headers, "Header")});
}

} // namespace praetor::http::entries
