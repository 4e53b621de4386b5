#include "http/cli/record_layout.hpp"

#include "http/cli/text.hpp"
#include "http/client/settings.hpp"
#include "http/message.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <map>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

// How Go writes a time that was never set.
constexpr const char* no_time = "0001-01-01T00:00:00Z";

std::string_view view(json::string_view text) {
  return {text.data(), text.size()};
}

/// "LocalPathPort" as configuration files spell it: "local_path_port".
std::string snake_cased(std::string_view name) {
  auto is_upper = [&](std::size_t at) {
    return at < name.size() && name[at] >= 'A' && name[at] <= 'Z';
  };
  std::string out;
  for (std::size_t i = 0; i < name.size(); ++i) {
    // A word starts at a capital after a small letter, or before one.
    bool starts =
        i > 0 && is_upper(i) &&
        (!is_upper(i - 1) || (i + 1 < name.size() && !is_upper(i + 1)));
    out += starts ? "_" : "";
    out += static_cast<char>(is_upper(i) ? name[i] - 'A' + 'a' : name[i]);
  }
  return out;
}

const char* type_name(const json::value& value) {
  if (value.is_array())
    return "list";
  if (value.is_object())
    return "map";
  if (value.is_string())
    return "string";
  return value.is_bool() ? "bool" : value.is_double() ? "float64" : "int";
}

/// Free-form settings: a list of one stands for its element all the way down,
/// because HCL cannot tell a block from a list of one; names are in order.
json::value unfolded(const json::value& value, bool folds) {
  if (folds && value.is_array() && value.get_array().size() == 1)
    return unfolded(value.get_array()[0], folds);
  if (value.is_array()) {
    json::array out;
    for (const auto& item : value.get_array())
      out.push_back(unfolded(item, folds));
    return out;
  }
  if (!value.is_object())
    return value;
  std::map<std::string, json::value> sorted;
  for (const auto& [name, of] : value.get_object())
    sorted.emplace(name, unfolded(of, folds));
  json::object out;
  for (auto& [name, of] : sorted)
    out[name] = std::move(of);
  return out;
}

/// What is read, and with it what becomes of members of other types.
enum class source : unsigned char {
  answer,   // they count as absent: the agent may be of another release
  record,   // they are wrong
  settings, // they are converted if they can be
};

class reader {
public:
  explicit reader(source from)
      : lenient_(from == source::settings), strict_(from == source::record) {}

  json::object members(layout to, const json::value& from,
                       const std::string& path) {
    json::object out;
    for (const auto& wanted : to) {
      auto value =
          read(wanted, find(wanted, from), path + std::string(wanted.name));
      if (!wanted.unless_empty || !is_empty(value))
        out[json::string_view(wanted.name.data(), wanted.name.size())] =
            std::move(value);
    }
    if (lenient_ && from.is_object())
      tell_unknown(to, from.get_object(), path);
    return out;
  }

  status outcome() {
    // Go's decoder sorts its messages.
    std::sort(wrong_.begin(), wrong_.end());
    std::sort(unknown_.begin(), unknown_.end());
    std::string out;
    if (!wrong_.empty()) {
      out = std::to_string(wrong_.size()) + " error(s) decoding:\n";
      for (const auto& text : wrong_)
        out += "\n* " + text;
      return fail(errc::bad_input, out);
    }
    if (unknown_.empty())
      return {};
    out = std::to_string(unknown_.size()) +
          (unknown_.size() == 1 ? " error" : " errors") + " occurred:\n";
    for (const auto& name : unknown_)
      out += "\t* invalid config key \"" + name + "\"\n";
    return fail(errc::bad_input, out + "\n");
  }

private:
  bool names(std::string_view key, const member& what) const {
    return equals_ignoring_case(key, what.name) ||
           (lenient_ && equals_ignoring_case(key, snake_cased(what.name)));
  }

  const json::value& find(const member& what, const json::value& from) const {
    static const json::value absent;
    if (!from.is_object())
      return absent;
    for (const auto& [key, value] : from.get_object())
      if (names(view(key), what))
        return value;
    return absent;
  }

  void tell_unknown(layout known, const json::object& from,
                    const std::string& path) {
    for (const auto& [key, value] : from)
      if (std::none_of(known.begin(), known.end(), [&](const member& what) {
            return names(view(key), what);
          }))
        unknown_.push_back(path + std::string(key));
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
      misfit(from, type, path);
    return none;
  }

  json::value misfit(const json::value& from, const char* type,
                     const std::string& path) {
    return wrong("'" + path + "' expected type '" + type +
                 "', got unconvertible type '" + type_name(from) + "'");
  }

  json::value read(const member& to, const json::value& from,
                   const std::string& path) {
    using enum member_type;
    bool is_list =
        to.type == texts || to.type == integers || to.type == records;
    if (lenient_ && !is_list && from.is_array() &&
        from.get_array().size() == 1 && to.type != anything)
      return read(to, from.get_array()[0], path);
    switch (to.type) {
    case texts:
    case integers:
    case records:
      return list(to, from, path);
    case text_pairs:
    case record_map:
      return map(to, from, path);
    case anything:
      return from.is_object() || from.is_array()
                 ? unfolded(merged(from), lenient_)
                 : json::value();
    case record:
      return members(to.of, merged(from), path + ".");
    case record_link:
      return from.is_null() ? from : members(to.of, merged(from), path + ".");
    default:
      return scalar(to.type, from, path);
    }
  }

  /// Several blocks of one name are one object.
  json::value merged(const json::value& from) const {
    if (!lenient_ || !from.is_array())
      return from;
    json::object out;
    for (const auto& block : from.get_array())
      if (block.is_object())
        for (const auto& [name, value] : block.get_object())
          out[name] = value;
    return out;
  }

  json::value list(const member& to, const json::value& from,
                   const std::string& path) {
    if (from.is_null())
      return nullptr;
    json::array items{from};
    if (from.is_array())
      items = from.get_array();
    else if (!lenient_)
      return other(from, "list", path, nullptr);
    json::array out;
    for (std::size_t i = 0; i < items.size(); ++i) {
      auto place = path + "[" + std::to_string(i) + "]";
      if (to.type == member_type::records)
        out.push_back(records_item(to, items[i], place));
      else
        out.push_back(scalar(to.type == member_type::texts
                                 ? member_type::text
                                 : member_type::integer,
                             items[i], place));
    }
    return out;
  }

  json::value records_item(const member& to, const json::value& from,
                           const std::string& path) {
    auto one = merged(from);
    return one.is_object() ? members(to.of, one, path + ".")
                           : not_a_map(from, path);
  }

  json::value map(const member& to, const json::value& from,
                  const std::string& path) {
    auto whole = merged(from);
    if (from.is_null() || !whole.is_object())
      return from.is_null() ? from : not_a_map(from, path);
    std::map<std::string, json::value> sorted;
    for (const auto& [name, value] : whole.get_object()) {
      auto place = path + "[" + std::string(name) + "]";
      sorted.emplace(name, to.type == member_type::text_pairs
                               ? scalar(member_type::text, value, place)
                               : records_item(to, value, place));
    }
    json::object out;
    for (auto& [name, value] : sorted)
      out[name] = std::move(value);
    return out;
  }

  json::value not_a_map(const json::value& from, const std::string& path) {
    return wrong("'" + path + "' expected a map, got '" +
                 (from.is_array() ? "slice" : type_name(from)) + "'");
  }

  json::value scalar(member_type type, const json::value& from,
                     const std::string& path) {
    switch (type) {
    case member_type::boolean:
      return boolean(from, path);
    case member_type::integer:
    case member_type::real:
      return number(type, from, path);
    case member_type::duration:
      return duration(from, path);
    case member_type::time:
      return from.is_string() ? from : json::value(no_time);
    case member_type::bytes:
      return from.is_string() && !from.get_string().empty() ? from
                                                            : json::value();
    default:
      return text(from, path);
    }
  }

  json::value text(const json::value& from, const std::string& path) {
    if (from.is_string())
      return from;
    if (!lenient_ || from.is_null())
      return other(from, "string", path, "");
    if (from.is_bool())
      return from.get_bool() ? "1" : "0";
    return from.is_number() ? json::value(compact(from))
                            : misfit(from, "string", path);
  }

  json::value boolean(const json::value& from, const std::string& path) {
    if (from.is_bool())
      return from;
    if (!lenient_ || from.is_null())
      return other(from, "bool", path, false);
    if (from.is_number())
      return from.to_number<double>() != 0;
    if (!from.is_string())
      return misfit(from, "bool", path);
    std::string word(from.get_string());
    auto value = client::parse_boolean(word);
    return value || word.empty()
               ? json::value(value.value_or(false))
               : wrong("cannot parse '" + path +
                       "' as bool: expected true or false, got \"" + word +
                       "\"");
  }

  json::value number(member_type type, const json::value& from,
                     const std::string& path) {
    bool whole = type == member_type::integer;
    if (from.is_number())
      return whole && from.is_double()
                 ? json::value(static_cast<std::int64_t>(from.get_double()))
                 : from;
    if (!lenient_ || from.is_null())
      return other(from, whole ? "int" : "float32", path, 0);
    if (from.is_bool())
      return from.get_bool() ? 1 : 0;
    if (!from.is_string())
      return misfit(from, whole ? "int" : "float32", path);
    std::string digits(from.get_string());
    char* end = nullptr;
    errno = 0;
    auto value = whole ? json::value(std::strtoll(digits.c_str(), &end, 0))
                       : json::value(std::strtod(digits.c_str(), &end));
    if (!digits.empty() && *end == '\0' && errno == 0)
      return value;
    return wrong(
        "cannot parse '" + path + "' as " +
        (whole ? "int: expected an integer" : "float: expected a number") +
        ", got \"" + digits + "\"");
  }

  json::value duration(const json::value& from, const std::string& path) {
    std::int64_t nanoseconds = 0;
    if (from.is_string() && !from.get_string().empty()) {
      auto parsed = parse_duration(view(from.get_string()));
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

  bool lenient_;
  bool strict_;
  std::vector<std::string> wrong_;
  std::vector<std::string> unknown_;
};

} // namespace

json::object laid_out(layout to, const json::value& record) {
  return reader(source::answer).members(to, record, "");
}

result<json::object> read_record(layout to, const json::value& record) {
  if (!record.is_object())
    return fail(errc::bad_input, "expected a JSON object, got '" +
                                     std::string(type_name(record)) + "'");
  reader from(source::record);
  auto out = from.members(to, record, "");
  if (auto ok = from.outcome(); !ok)
    return ok.failure();
  return out;
}

result<json::object> read_settings(layout to, const json::value& settings) {
  reader from(source::settings);
  auto out = from.members(to, settings, "");
  if (auto ok = from.outcome(); !ok)
    return ok.failure();
  return out;
}

} // namespace praetor::http::cli
