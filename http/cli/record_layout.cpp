#include "http/cli/record_layout.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/message.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <map>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

// How Go writes a time that was never set.
constexpr const char* no_time = "0001-01-01T00:00:00Z";

const char* type_name(const json::value& value) {
  if (value.is_array())
    return "list";
  if (value.is_object())
    return "map";
  if (value.is_string())
    return "string";
  return value.is_bool() ? "bool" : value.is_double() ? "float64" : "int";
}

/// A free-form value with the members of all objects sorted by name.
json::value with_sorted_names(const json::value& value) {
  if (value.is_array()) {
    json::array out;
    for (const auto& item : value.get_array())
      out.push_back(with_sorted_names(item));
    return out;
  }
  if (!value.is_object())
    return value;
  std::map<std::string, json::value> sorted;
  for (const auto& [name, of] : value.get_object())
    sorted.emplace(name, with_sorted_names(of));
  return json::object(sorted.begin(), sorted.end());
}

/// What is read, and with it what becomes of members of other types.
enum class source : unsigned char {
  answer, // they count as absent: the agent may be of another release
  record, // they are wrong
};

class reader {
public:
  explicit reader(source from) : strict_(from == source::record) {}

  json::object members(layout to, const json::value& from,
                       const std::string& path) {
    json::object out;
    for (const auto& wanted : to) {
      auto value =
          read(wanted, find(wanted, from), path + std::string(wanted.name));
      if (!wanted.unless_empty || !is_empty(value))
        out[wanted.name] = std::move(value);
    }
    return out;
  }

  status outcome() {
    // Go's decoder sorts its messages.
    std::sort(wrong_.begin(), wrong_.end());
    if (wrong_.empty())
      return {};
    return bad_input(std::to_string(wrong_.size()) +
                     " error(s) decoding:\n\n* " + join_with(wrong_, "\n* "));
  }

private:
  const json::value& find(const member& what, const json::value& from) const {
    static const json::value absent;
    for (const auto& [key, value] : fields_of(from))
      if (equals_ignoring_case(key, what.name))
        return value;
    return absent;
  }

  static bool is_empty(const json::value& value) {
    return value.is_null() ||
           (value.is_string() &&
            (value.get_string().empty() || value.get_string() == no_time)) ||
           (value.is_bool() && !value.get_bool()) ||
           (value.is_array() && value.get_array().empty()) ||
           (value.is_object() && value.get_object().empty()) ||
           (value.is_number() && value.to_number<double>() == 0);
  }

  json::value wrong(const std::string& text) {
    wrong_.push_back(text);
    return nullptr;
  }

  /// A value of another type, unless it is converted.
  json::value other(const json::value& from, const char* type,
                    const std::string& path, json::value none) {
    if (strict_ && !from.is_null())
      wrong("'" + path + "' expected type '" + type +
            "', got unconvertible type '" + type_name(from) + "'");
    return none;
  }

  json::value read(const member& to, const json::value& from,
                   const std::string& path) {
    using enum member_type;
    switch (to.type) {
    case texts:
    case records:
      return list(to, from, path);
    case text_pairs:
      return map(from, path);
    case anything:
      return from.is_object() || from.is_array() ? with_sorted_names(from)
                                                 : json::value();
    case record:
      return members(to.of, from, path + ".");
    case record_link:
      return from.is_null() ? from : members(to.of, from, path + ".");
    case open_record:
      return from.is_null() ? from : all_members(to.of, from, path + ".");
    default:
      return scalar(to.type, from, path);
    }
  }

  json::object all_members(layout to, const json::value& from,
                           const std::string& path) {
    auto out = members(to, from, path);
    for (const auto& field : fields_of(from))
      if (std::ranges::none_of(to, [&](const member& known) {
            return equals_ignoring_case(field.key(), known.name);
          }))
        out[field.key()] = field.value();
    return out;
  }

  json::value list(const member& to, const json::value& from,
                   const std::string& path) {
    if (!from.is_array())
      return other(from, "list", path, nullptr);
    auto& items = from.get_array();
    json::array out;
    for (std::size_t i = 0; i < items.size(); ++i) {
      auto place = path + "[" + std::to_string(i) + "]";
      if (to.type == member_type::records)
        out.push_back(records_item(to, items[i], place));
      else
        out.push_back(scalar(member_type::text, items[i], place));
    }
    return out;
  }

  json::value records_item(const member& to, const json::value& from,
                           const std::string& path) {
    return from.is_object() ? members(to.of, from, path + ".")
                            : not_a_map(from, path);
  }

  json::value map(const json::value& from, const std::string& path) {
    if (!from.is_object())
      return from.is_null() ? from : not_a_map(from, path);
    std::map<std::string, json::value> sorted;
    for (const auto& [name, value] : from.get_object()) {
      auto place = path + "[" + std::string(name) + "]";
      sorted.emplace(name, scalar(member_type::text, value, place));
    }
    return json::object(sorted.begin(), sorted.end());
  }

  json::value not_a_map(const json::value& from, const std::string& path) {
    return wrong("'" + path + "' expected a map, got '" +
                 (from.is_array() ? "slice" : type_name(from)) + "'");
  }

  json::value scalar(member_type type, const json::value& from,
                     const std::string& path) {
    switch (type) {
    case member_type::boolean:
      return from.is_bool() ? from : other(from, "bool", path, false);
    case member_type::integer:
      if (from.is_double())
        return whole_number(from);
      return from.is_number() ? from : other(from, "int", path, 0);
    case member_type::duration:
      return duration(from, path);
    case member_type::time:
      return from.is_string() ? from : json::value(no_time);
    case member_type::bytes:
      return from.is_string() && !from.get_string().empty() ? from
                                                            : json::value();
    default:
      return from.is_string() ? from : other(from, "string", path, "");
    }
  }

  json::value duration(const json::value& from, const std::string& path) {
    std::int64_t nanoseconds = 0;
    if (from.is_string() && !from.get_string().empty()) {
      auto parsed = parse_duration(from.get_string());
      if (!parsed)
        return wrong("error decoding '" + path + "': " + parsed.failure().text);
      nanoseconds = parsed->count();
    } else if (from.is_number()) {
      json::error_code problem;
      nanoseconds = from.to_number<std::int64_t>(problem);
      if (problem)
        return wrong("error decoding '" + path +
                     "': a duration must be a 64-bit integer or a string");
    }
    return nanoseconds == 0
               ? json::value("")
               : json::value(json::string(format_duration(span(nanoseconds))));
  }

  bool strict_;
  std::vector<std::string> wrong_;
};

} // namespace

json::object laid_out(layout to, const json::value& record) {
  return reader(source::answer).members(to, record, "");
}

result<json::object> read_record(layout to, const json::value& record) {
  if (!record.is_object())
    return bad_input("expected a JSON object, got '" +
                     std::string(type_name(record)) + "'");
  reader from(source::record);
  auto out = from.members(to, record, "");
  if (auto ok = from.outcome(); !ok)
    return ok.failure();
  return out;
}

} // namespace praetor::http::cli
