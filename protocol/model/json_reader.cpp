#include "protocol/model/json_reader.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"

#include <charconv>
#include <climits>
#include <cmath>

namespace praetor::model {
namespace {

template <class Number>
Number json_number_or(std::string_view json, Number number) {
  std::from_chars(json.data(), json.data() + json.size(), number);
  return number;
}

int truncated_or_zero(double number) {
  return std::abs(number) <= INT_MAX ? static_cast<int>(number) : 0;
}

} // namespace

void read_json_scalar(std::string_view json, std::string& text) {
  text = json_scalar(json);
}
void read_json_scalar(std::string_view json, bool& flag) {
  flag = json == "true";
}
void read_json_scalar(std::string_view json, int& number) {
  // A port that a configuration file spells 8080.0 is stored as 8.08E3.
  number = json.find('E') == json.npos
               ? json_number_or(json, number)
               : truncated_or_zero(json_number_or(json, 0.0));
}
void read_json_scalar(std::string_view json, std::uint64_t& number) {
  number = json_number_or(json, number);
}
void read_json_scalar(std::string_view json, span& time) {
  if (auto parsed = parse_duration(json_scalar(json)))
    time = *parsed;
}
void read_json_scalar(std::string_view json, counted_span& count) {
  count.time = span(json_number_or<span::rep>(json, 0));
}
void read_json_scalar(std::string_view json, traffic_share& share) {
  share.hundredths =
      truncated_or_zero(std::round(json_number_or(json, 0.0) * 100));
}
void read_json_scalar(std::string_view json, free_object& object) {
  // An unclosed object would swallow the fields that are written after it.
  auto followed = "[" + std::string(json) + ",0]";
  if (json.starts_with('{') && json_count(followed, {}) == 2)
    object.json = json;
}

std::string_view find_json_member(const json_member_list& members,
                                  std::string_view name) {
  for (auto& [key, json] : members)
    if (equals_ignoring_case(key, name))
      return json;
  return {};
}

} // namespace praetor::model
