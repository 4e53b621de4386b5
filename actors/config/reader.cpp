#include "actors/config/reader.hpp"

#include "http/json/key_hints.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/suggestion.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace praetor::actors {

namespace json = boost::json;

namespace {

template <class Complaint>
void note(std::vector<Complaint>& list,
          std::type_identity_t<Complaint> complaint) {
  if (list.size() < complaints_max)
    list.push_back(std::move(complaint));
}

std::string_view view_of(const json::string& text) {
  return {text.data(), text.size()};
}

/// The nearest whole number within the bounds: files may say 1e40.
std::int64_t to_whole(double x, std::int64_t low, std::int64_t high) {
  if (!(x > static_cast<double>(low)))
    return low;
  if (x >= static_cast<double>(high))
    return high;
  return static_cast<std::int64_t>(std::trunc(x));
}

/// The value itself is not shown, because it may be a secret.
const char* describe_type(const json::value& value) {
  if (value.is_bool())
    return "a boolean";
  if (value.is_number())
    return "a number";
  if (value.is_string())
    return "a string";
  if (value.is_array())
    return "a list";
  return value.is_object() ? "an object" : "null";
}

} // namespace

std::string list_errors(const std::vector<std::string>& errors) {
  PRAETOR_ASSERT(!errors.empty());
  auto text = errors.size() == 1
                  ? std::string("1 error occurred:")
                  : std::to_string(errors.size()) + " errors occurred:";
  for (auto& one : errors)
    text += "\n\t* " + one;
  return text + "\n\n";
}

section_reader::section_reader(const json::object& object, std::string path,
                               reading_log& log)
    : object_(object), path_(std::move(path)), log_(log) {
  entries_.reserve(object.size());
  for (auto& pair : object) {
    std::string_view key(pair.key().data(), pair.key().size());
    entries_.push_back({key, lower_case(key), &pair.value()});
  }
}

section_reader::~section_reader() {
  for (auto& one : entries_) {
    if (one.was_used || log_.unknown_keys.size() >= complaints_max)
      continue;
    log_.unknown_keys.push_back(path_of(one.key));
    if (auto closest = closest_name(one.key, absent_keys_))
      log_.suggestions[path_of(one.key)] = path_of(*closest);
  }
}

bool section_reader::has(std::string_view key) const {
  return std::any_of(entries_.begin(), entries_.end(),
                     [&](const entry& one) { return one.folded == key; });
}

std::string section_reader::path_of(std::string_view key) const {
  auto path = path_;
  if (!path.empty())
    path += '.';
  return path.append(key);
}

const json::value* section_reader::find(std::string_view key, bool wants_list) {
  entry* found = nullptr;
  for (auto& one : entries_) {
    if (one.key == key) {
      found = &one;
      break;
    }
    if (found == nullptr && !one.was_used && one.folded == key)
      found = &one;
  }
  if (found == nullptr) {
    absent_keys_.push_back(key);
    return nullptr;
  }
  found->was_used = true;
  auto value = found->value;
  if (!wants_list && value->is_array() && value->get_array().size() == 1)
    value = &value->get_array()[0];
  return value->is_null() ? nullptr : value;
}

void section_reader::mismatch(const std::string& path, const char* wanted,
                              const json::value& found) {
  note(log_.wrong_types,
       {path, std::string("expected ") + wanted + ", found " +
                  describe_type(found) +
                  (found.is_array() ? http::repeated_block_hint(path) : "")});
}

bool section_reader::read_text(const json::value& value,
                               const std::string& path, std::string& out,
                               const char* wanted) {
  auto found = &value;
  if (found->is_array() && found->get_array().size() == 1)
    found = &found->get_array()[0];
  if (!found->is_string()) {
    mismatch(path, wanted, *found);
    return false;
  }
  out = view_of(found->get_string());
  return true;
}

void section_reader::text(std::string_view key, std::string& out) {
  if (auto value = find(key, false))
    read_text(*value, path_of(key), out);
}

void section_reader::flag(std::string_view key, bool& out) {
  auto value = find(key, false);
  if (value == nullptr)
    return;
  if (value->is_bool())
    out = value->get_bool();
  else
    mismatch(path_of(key), "a boolean", *value);
}

void section_reader::flag(std::string_view key, std::optional<bool>& out) {
  auto value = find(key, false);
  if (value == nullptr)
    return;
  if (value->is_bool())
    out = value->get_bool();
  else
    mismatch(path_of(key), "a boolean", *value);
}

bool section_reader::number(std::string_view key, const char* wanted,
                            double& out) {
  auto value = find(key, false);
  if (value == nullptr)
    return false;
  if (!value->is_number()) {
    mismatch(path_of(key), wanted, *value);
    return false;
  }
  out = value->to_number<double>();
  return true;
}

void section_reader::integer(std::string_view key, int& out) {
  double x = 0;
  if (number(key, "an integer", x))
    out = static_cast<int>(to_whole(x, std::numeric_limits<int>::min(),
                                    std::numeric_limits<int>::max()));
}

void section_reader::integer(std::string_view key, std::int64_t& out) {
  double x = 0;
  if (number(key, "an integer", x))
    out = to_whole(x, std::numeric_limits<std::int64_t>::min(),
                   std::numeric_limits<std::int64_t>::max());
}

void section_reader::natural(std::string_view key, std::uint64_t& out) {
  double x = 0;
  if (!number(key, "a non-negative integer", x))
    return;
  if (x < 0) {
    note(log_.wrong_types,
         {path_of(key),
          "expected a non-negative integer, found a negative number"});
    return;
  }
  out = static_cast<std::uint64_t>(
      to_whole(x, 0, std::numeric_limits<std::int64_t>::max()));
}

void section_reader::natural(std::string_view key, std::uint32_t& out) {
  std::uint64_t wide = out;
  natural(key, wide);
  out = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(wide, std::numeric_limits<std::uint32_t>::max()));
}

void section_reader::real(std::string_view key, double& out) {
  double x = 0;
  if (number(key, "a number", x))
    out = x;
}

const json::array* section_reader::list(std::string_view key) {
  auto value = find(key, true);
  if (value == nullptr)
    return nullptr;
  if (value->is_array())
    return &value->get_array();
  mismatch(path_of(key), "a list", *value);
  return nullptr;
}

const json::object* section_reader::map(const json::value* value,
                                        const std::string& path) {
  if (value == nullptr || value->is_null())
    return nullptr;
  if (value->is_array() && value->get_array().size() == 1 &&
      value->get_array()[0].is_object())
    return &value->get_array()[0].get_object();
  if (value->is_object())
    return &value->get_object();
  mismatch(path, "an object", *value);
  return nullptr;
}

void section_reader::texts(std::string_view key,
                           std::vector<std::string>& out) {
  auto items = list(key);
  if (items == nullptr)
    return;
  for (std::size_t i = 0; i < items->size(); ++i) {
    std::string item;
    auto path = path_of(key) + "[" + std::to_string(i) + "]";
    if ((*items)[i].is_null() || read_text((*items)[i], path, item))
      out.push_back(std::move(item));
  }
}

void section_reader::integers(std::string_view key, std::vector<int>& out) {
  const auto* items = list(key);
  for (std::size_t i = 0; items != nullptr && i < items->size(); ++i) {
    boost::system::error_code failed;
    auto item = (*items)[i].to_number<int>(failed);
    if (failed)
      mismatch(path_of(key) + "[" + std::to_string(i) + "]", "an integer",
               (*items)[i]);
    else
      out.push_back(item);
  }
}

void section_reader::text_map(std::string_view key, model::string_map& out) {
  auto pairs = map(find(key, false), path_of(key));
  if (pairs == nullptr)
    return;
  for (auto& pair : *pairs) {
    std::string name(pair.key());
    std::string value;
    if (pair.value().is_null() ||
        read_text(pair.value(), path_of(key) + "[" + name + "]", value))
      out[name] = std::move(value);
  }
}

void section_reader::duration(std::string_view key, span& out,
                              std::string name) {
  std::string given;
  auto value = find(key, false);
  if (value == nullptr ||
      !read_text(*value, path_of(key), given, "a duration such as \"10s\""))
    return;
  if (name.empty())
    name = path_of(key);
  auto parsed = parse_duration(given);
  if (parsed)
    out = *parsed;
  else
    note(log_.bad_values, name + ": invalid duration: \"" + given +
                              "\": " + parsed.failure().text);
}

void section_reader::duration_map(std::string_view key,
                                  std::map<std::string, span>& out) {
  model::string_map given;
  text_map(key, given);
  for (auto& [name, value] : given) {
    auto parsed = parse_duration(value);
    if (parsed)
      out[name] = *parsed;
    else
      note(log_.bad_values, path_of(key) + "[\"" + name +
                                "\"]: invalid duration: \"" + value +
                                "\": " + parsed.failure().text);
  }
}

void section_reader::texts_map(
    std::string_view key,
    std::map<std::string, std::vector<std::string>>& out) {
  auto pairs = map(find(key, false), path_of(key));
  if (pairs == nullptr)
    return;
  for (auto& pair : *pairs) {
    std::string name(pair.key());
    auto path = path_of(key) + "[" + name + "]";
    if (pair.value().is_null())
      continue;
    if (!pair.value().is_array()) {
      mismatch(path, "a list", pair.value());
      continue;
    }
    auto& items = pair.value().get_array();
    for (std::size_t i = 0; i < items.size(); ++i) {
      std::string item;
      if (items[i].is_null() ||
          read_text(items[i], path + "[" + std::to_string(i) + "]", item))
        out[name].push_back(std::move(item));
    }
  }
}

void section_reader::section(std::string_view key,
                             const section_function& read) {
  auto path = path_of(key);
  if (auto found = map(find(key, false), path)) {
    section_reader inner(*found, path, log_);
    read(inner);
  }
}

void section_reader::sections(std::string_view key,
                              const section_function& read) {
  auto items = list(key);
  if (items == nullptr)
    return;
  static const json::object nothing;
  for (std::size_t i = 0; i < items->size(); ++i) {
    auto path = path_of(key) + "[" + std::to_string(i) + "]";
    auto found = map(&(*items)[i], path);
    if (found == nullptr && !(*items)[i].is_null())
      continue;
    section_reader inner(found != nullptr ? *found : nothing, path, log_);
    read(inner);
  }
}

void section_reader::section_map(
    std::string_view key,
    const std::function<void(std::string_view, section_reader&)>& read) {
  read_named(key, find(key, false), read);
}

void section_reader::labelled_sections(
    std::string_view key,
    const std::function<void(std::string_view, section_reader&)>& read) {
  auto found = find(key, false);
  auto* blocks = found != nullptr ? found->if_array() : nullptr;
  if (blocks == nullptr)
    return read_named(key, found, read);
  for (auto& one : *blocks)
    read_named(key, &one, read);
}

void section_reader::read_named(
    std::string_view key, const json::value* found,
    const std::function<void(std::string_view, section_reader&)>& read) {
  auto pairs = map(found, path_of(key));
  if (pairs == nullptr)
    return;
  for (auto& pair : *pairs) {
    std::string_view name(pair.key().data(), pair.key().size());
    auto path = path_of(key) + "[" + std::string(name) + "]";
    if (auto found = map(&pair.value(), path)) {
      section_reader inner(*found, path, log_);
      read(name, inner);
    }
  }
}

const json::object* section_reader::any_object(std::string_view key) {
  return map(find(key, false), path_of(key));
}

std::vector<const json::object*>
section_reader::any_objects(std::string_view key) {
  std::vector<const json::object*> found;
  auto items = list(key);
  for (std::size_t i = 0; items != nullptr && i < items->size(); ++i)
    if (auto one =
            map(&(*items)[i], path_of(key) + "[" + std::to_string(i) + "]"))
      found.push_back(one);
  return found;
}

void section_reader::unused_text(std::initializer_list<std::string_view> keys) {
  std::string unused;
  for (auto key : keys)
    text(key, unused);
}

void section_reader::unused_flag(std::initializer_list<std::string_view> keys) {
  bool unused = false;
  for (auto key : keys)
    flag(key, unused);
}

void section_reader::unused_integer(
    std::initializer_list<std::string_view> keys) {
  int unused = 0;
  for (auto key : keys)
    integer(key, unused);
}

} // namespace praetor::actors
