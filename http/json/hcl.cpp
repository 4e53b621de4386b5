#include "http/json/hcl.hpp"

#include "http/json/read.hpp"
#include "protocol/hcl/hcl.hpp"

#include <cerrno>
#include <cmath>
#include <cstdlib>

namespace praetor::http {

namespace json = boost::json;

namespace {

result<json::value> number_of(const std::string& text) {
  bool is_hex = text.starts_with("0x") || text.starts_with("-0x");
  char* end = nullptr;
  errno = 0;
  if (!is_hex && text.find_first_of(".eE") != text.npos) {
    double x = std::strtod(text.c_str(), &end);
    if (*end != '\0' || !std::isfinite(x))
      return fail(errc::bad_input, "strconv.ParseFloat: parsing \"" + text +
                                       "\": invalid syntax");
    return json::value(x);
  }
  // Base 0 takes the prefixes for hexadecimal and octal numbers.
  long long x = std::strtoll(text.c_str(), &end, 0);
  if (*end != '\0' || errno != 0)
    return fail(
        errc::bad_input,
        "strconv.ParseInt: parsing \"" + text + "\": " +
            (errno == ERANGE ? "value out of range" : "invalid syntax"));
  return json::value(static_cast<std::int64_t>(x));
}

/// Objects of one name add up, in the order in which they stand.
void add_object(json::object& out, const std::string& key, json::value object) {
  auto& slot = out[key];
  if (!slot.is_array())
    slot = json::array();
  slot.get_array().push_back(std::move(object));
}

result<json::object> object_of(const std::vector<hcl_item>& items);

result<json::value> value_of(const hcl_value& from) {
  switch (from.kind) {
  case hcl_value::kind_type::object: {
    auto made = object_of(from.items);
    if (!made)
      return made.failure();
    return json::value(*std::move(made));
  }
  case hcl_value::kind_type::list: {
    json::array made;
    for (auto& one : from.elements) {
      auto element = value_of(one);
      if (!element)
        return element;
      made.push_back(*std::move(element));
    }
    return json::value(std::move(made));
  }
  case hcl_value::kind_type::scalar:
    break;
  }
  auto& word = from.first;
  if (word.kind == hcl_token::number)
    return number_of(word.value);
  if (word.kind == hcl_token::boolean)
    return json::value(word.value == "true");
  return json::value(json::string(word.value));
}

// The depth of what was parsed is bounded, and so is that of the calls.
result<json::object> object_of(const std::vector<hcl_item>& items) {
  json::object out;
  for (auto& item : items) {
    auto made = value_of(item.value);
    if (!made)
      return made.failure();
    auto& name = item.keys.front().value;
    if (item.value.kind != hcl_value::kind_type::object) {
      out[name] = *std::move(made);
      continue;
    }
    auto found = *std::move(made);
    for (auto label = item.keys.size() - 1; label > 0; --label) {
      json::object outer;
      add_object(outer, item.keys[label].value, std::move(found));
      found = std::move(outer);
    }
    add_object(out, name, std::move(found));
  }
  return out;
}

/// What Go's decoder says of the top-level value when it is no object.
const char* go_kind(const json::value& value) {
  if (value.is_array())
    return "array";
  if (value.is_string())
    return "string";
  return value.is_bool() ? "bool" : "number";
}

} // namespace

result<json::object> parse_json_object(std::string_view text) {
  if (text.empty())
    return json::object();
  json::parse_options options;
  options.max_depth = config_depth_max;
  json::stream_parser parser({}, options);
  json::error_code why;
  auto used = parser.write_some(text.data(), text.size(), why);
  if (!why && used < text.size())
    why = json::error::extra_data;
  if (!why)
    parser.finish(why);
  if (why)
    return json_syntax_error(text, used, "invalid JSON: " + why.message());
  auto value = parser.release();
  if (value.is_null())
    return json::object();
  if (!value.is_object())
    return fail(errc::bad_input,
                std::string("json: cannot unmarshal ") + go_kind(value) +
                    " into Go value of type map[string]interface {}");
  return std::move(value.get_object());
}

result<json::object> parse_hcl(std::string_view text) {
  // JSON is taken as well: a file of either kind opens unmistakably.
  auto first = text.find_first_not_of(" \t\r\n");
  if (first != text.npos && text[first] == '{')
    return parse_json_object(text);
  auto parsed = praetor::parse_hcl(text);
  if (!parsed)
    return parsed.failure();
  return object_of(parsed->items);
}

} // namespace praetor::http
