#include "http/xds/extensions/version_constraint.hpp"

#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <tuple>

namespace praetor::http::xds::extensions {
namespace {

struct parsed_version {
  std::array<unsigned, 3> segments{};
  std::size_t count = 0; // of the segments that are written
  bool is_final = true;  // a pre-release sorts before its release
};

std::optional<parsed_version> parse_version(std::string_view text) {
  parsed_version version;
  text.remove_prefix(text.starts_with('v') ? 1 : 0);
  for (auto& segment : version.segments) {
    auto [end, error] = std::from_chars(text.begin(), text.end(), segment);
    if (error != std::errc())
      break;
    ++version.count;
    text = {end, text.end()};
    version.is_final = !text.starts_with('-');
    bool has_suffix = !version.is_final || text.starts_with('+');
    if (text.empty() || (has_suffix && consists_of(text, "-+.")))
      return version;
    if (!text.starts_with('.'))
      break;
    text.remove_prefix(1);
  }
  return {};
}

std::optional<bool> satisfies_term(const parsed_version& version,
                                   std::string_view term) {
  auto sign = term.substr(0, term.find_first_not_of("=!<>~"));
  auto bound = parse_version(trimmed(term.substr(sign.size())));
  if (!bound)
    return {};
  auto order = std::tie(version.segments, version.is_final) <=>
               std::tie(bound->segments, bound->is_final);
  if (sign.empty() || sign == "=" || sign == "!=")
    return (order == 0) != (sign == "!=");
  if (sign == "<" || sign == ">=")
    return (order < 0) == (sign == "<");
  if (sign == ">" || sign == "<=")
    return (order > 0) == (sign == ">");
  if (sign != "~>")
    return {};
  // Only the last written segment may grow.
  auto first = bound->segments.begin();
  return order >= 0 &&
         std::equal(first, first + bound->count - 1, version.segments.begin());
}

} // namespace

result<bool> satisfies(std::string_view version, std::string_view constraint) {
  if (constraint.empty())
    return true;
  auto parsed = parse_version(version);
  bool matches = true;
  for (std::size_t begin = 0; begin <= constraint.size();) {
    auto term = constraint.substr(begin, constraint.find(',', begin) - begin);
    auto holds =
        satisfies_term(parsed.value_or(parsed_version()), trimmed(term));
    if (!holds)
      return bad_input("Malformed constraint: " + std::string(term));
    matches = matches && *holds;
    begin += term.size() + 1;
  }
  return matches || !parsed;
}

} // namespace praetor::http::xds::extensions
