#include "http/cli/kv/kv_entries.hpp"

#include "http/cli/text.hpp"
#include "http/message.hpp"
#include "http/record_path.hpp"
#include "http/scope.hpp"
#include "http/uri.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <array>
#include <cmath>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

error unreadable(const std::string& why) {
  return bad_input("Cannot unmarshal data: " + why);
}

/// "the string \"42\"", "5", "a list".
std::string described(const json::value& v) {
  if (v.is_string())
    return "the string " + compact(v);
  if (v.is_array())
    return "a list";
  return v.is_object() ? "an object" : compact(v);
}

status read_text(const json::value& v, std::string& to) {
  if (v.is_null())
    return {};
  if (!v.is_string())
    return bad_input("is " + described(v) + ", but must be a string");
  to.assign(v.get_string().data(), v.get_string().size());
  return {};
}

status read_number(const json::value& v, std::uint64_t& to) {
  if (v.is_null())
    return {};
  // Of 42.0 as well, unless it has more digits than a double holds.
  constexpr double exact_max = 9007199254740992; // two to the 53rd
  json::error_code problem;
  bool is_exact = !v.is_double() || std::abs(v.get_double()) <= exact_max;
  if (v.is_number())
    to = v.to_number<std::uint64_t>(problem);
  if (!v.is_number() || problem || !is_exact)
    return bad_input("is " + described(v) +
                     ", but must be an integer from 0 to " +
                     std::to_string(UINT64_MAX));
  return {};
}

// Entries may have further fields, as in the API's responses. Without a value,
// one of those is probably meant as the value.
std::string misspelled_value(const json::object& entry) {
  std::string unknown;
  for (const auto& field : entry) {
    if (equals_ignoring_case(field.key(), "value"))
      return {};
    if (std::ranges::none_of(
            std::array{"flags", "key", "key_escaped", "namespace", "partition"},
            [&](auto* name) {
              return equals_ignoring_case(field.key(), name);
            }))
      unknown = field.key();
  }
  return unknown;
}

result<kv_import_entry> read_entry(const json::value& from,
                                   const std::string& number) {
  if (!from.is_object())
    return unreadable(number + " is " + described(from) +
                      ", but must be an object with key, flags and value");
  kv_import_entry out;
  std::string encoded;
  // The key comes first, because the message about another field names it.
  for (std::string_view wanted : {"key", "flags", "value"})
    for (const auto& [name, v] : from.get_object()) {
      if (!equals_ignoring_case(name, wanted))
        continue;
      auto ok = wanted == "flags"
                    ? read_number(v, out.flags)
                    : read_text(v, wanted == "key" ? out.key : encoded);
      if (!ok)
        return unreadable(
            number +
            (out.key.empty() ? "" : " (key " + health::quote(out.key) + ")") +
            ": the field \"" + std::string(wanted) + "\" " + ok.failure().text);
    }
  // An export of Consul Enterprise must not merge into the default scope.
  for (const auto& [name, scope] : from.get_object())
    for (auto* field : {"namespace", "partition"})
      if (equals_ignoring_case(name, field) && scope.is_string() &&
          !is_default_scope(scope.get_string()))
        return unreadable(number + ": the field \"" + field +
                          "\" must be empty or \"default\"");
  if (out.key.empty())
    return unreadable(number + ": the field \"key\" is missing or empty");
  if (auto unknown = misspelled_value(from.get_object()); !unknown.empty())
    return unreadable(number +
                      " has no field \"value\", but the unknown field " +
                      health::quote(unknown));
  if (const auto* exact = from.get_object().if_contains("key_escaped")) {
    auto key =
        exact->is_string() ? percent_decode(exact->get_string()) : std::nullopt;
    if (!key || key->empty())
      return unreadable(
          number + ": the field \"key_escaped\" must be a percent-encoded key");
    out.key = *std::move(key);
  }
  auto value = decode_base64(encoded);
  if (!value)
    return bad_input("Error base 64 decoding value for key " + out.key + ": " +
                     value.failure().text + " (" + number +
                     ", field \"value\")");
  out.value = *std::move(value);
  return out;
}

} // namespace

std::string plain_key(const std::string& key) {
  return !key.empty() && key[0] == '/' ? key.substr(1) : key;
}

client::request for_any_key(client::request request) {
  if (has_unprintable(request.path) || !is_clean_path(request.path))
    request.query.emplace_back(literal_parameter, "");
  return request;
}

result<std::vector<kv_import_entry>> read_kv_entries(std::string_view text) {
  auto parsed = parse_json_document(text);
  if (!parsed)
    return unreadable(parsed.failure().text);
  std::vector<kv_import_entry> out;
  if (parsed->is_null())
    return out;
  if (!parsed->is_array())
    return unreadable(
        "the input is " + described(*parsed) +
        ", but must be a list of entries in the format of kv export");
  for (const auto& one : parsed->get_array()) {
    auto entry = read_entry(one, "entry " + std::to_string(out.size() + 1));
    if (!entry)
      return entry.failure();
    out.push_back(*std::move(entry));
  }
  return out;
}

} // namespace praetor::http::cli
