#include "http/cli/text.hpp"

#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"

#include <boost/json.hpp>

#include <algorithm>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

/// " (line 3, column 5)"
std::string place_in(std::string_view text, std::size_t at) {
  auto before = text.substr(0, at);
  auto line = std::count(before.begin(), before.end(), '\n') + 1;
  auto start = before.rfind('\n');
  auto column =
      display_width(start == before.npos ? before : before.substr(start + 1)) +
      1;
  return " (line " + std::to_string(line) + ", column " +
         std::to_string(column) + ")";
}

/// The byte after the first value and the blanks behind it.
std::size_t end_of_value(std::string_view text) {
  json::stream_parser parser;
  json::error_code ignored;
  auto used = parser.write_some(text.data(), text.size(), ignored);
  return std::min(text.find_first_not_of(" \t\r\n", used), text.size() - 1);
}

/// The byte at which the API's reader gives up: every text that ends before it
/// is merely cut off.
std::size_t fault_at(std::string_view text, const std::string& why) {
  std::size_t good = 0;
  auto bad = text.size();
  while (good + 1 < bad) {
    auto middle = good + (bad - good) / 2;
    auto read = http::parse_json(text.substr(0, middle));
    (!read && read.failure().text == why ? bad : good) = middle;
  }
  return bad - 1;
}

} // namespace

result<json::value> parse_json(std::string_view text) {
  json::error_code problem;
  auto value =
      json::parse(json::string_view(text.data(), text.size()), problem);
  if (!problem)
    return value;
  if (problem == json::error::extra_data) {
    auto at = end_of_value(text);
    return fail(errc::bad_input,
                "invalid character '" + std::string(1, text[at]) +
                    "' after top-level value" + place_in(text, at));
  }
  if (text.size() > json_bytes_max)
    return fail(errc::bad_input, "invalid JSON: " + problem.message());
  // The API's reader takes characters that this one refuses, as Go does, and
  // has Go's words for what both refuse.
  auto lenient = http::parse_json(text);
  if (lenient)
    return lenient;
  const auto& why = lenient.failure().text;
  if (why.ends_with("EOF"))
    return fail(errc::bad_input, "unexpected end of JSON input");
  return fail(errc::bad_input, why + place_in(text, fault_at(text, why)));
}

std::string text_of(const json::value& object, std::string_view name) {
  const auto& v = member_of(object, name);
  return v.is_string() ? std::string(v.get_string()) : std::string();
}

bool truth_of(const json::value& object, std::string_view name) {
  const auto& v = member_of(object, name);
  return v.is_bool() && v.get_bool();
}

std::uint64_t number_of(const json::value& object, std::string_view name) {
  const auto& v = member_of(object, name);
  if (v.is_uint64())
    return v.get_uint64();
  return v.is_int64() ? static_cast<std::uint64_t>(v.get_int64()) : 0;
}

std::vector<std::string> split_list(std::string_view list, char separator) {
  std::vector<std::string> items;
  for (std::size_t start = 0; start < list.size();) {
    auto end = std::min(list.find(separator, start), list.size());
    if (auto item = trimmed(list.substr(start, end - start)); !item.empty())
      items.emplace_back(item);
    start = end + 1;
  }
  return items;
}

} // namespace praetor::http::cli
