#include "http/client/json.hpp"

#include "http/json/read.hpp"
#include "http/text_layout.hpp"

#include <algorithm>
#include <boost/json.hpp>

namespace praetor::http::client {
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

} // namespace praetor::http::client
