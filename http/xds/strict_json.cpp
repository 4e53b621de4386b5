#include "http/xds/strict_json.hpp"

#include "http/pattern.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/settings.hpp"

#include <charconv>
#include <cmath>

namespace praetor::http::xds {
namespace {

std::string member_path(const std::string& path, std::string_view key) {
  return (path.empty() ? path : path + ".") + std::string(key);
}

} // namespace

strict_json::strict_json(const boost::json::value& root, std::string path)
    : value_(&root), path_(std::move(path)) {}

strict_json::strict_json() : value_(nullptr) {
  value_ = &findings_->fields.emplace_front();
}

strict_json strict_json::json_field(std::string_view name,
                                    boost::json::value json) const {
  return child(findings_->fields.emplace_front(std::move(json)),
               member_path(path_, name));
}

strict_json strict_json::field(std::string_view name,
                               std::string_view text) const {
  return json_field(name, boost::json::string(text));
}

strict_json strict_json::field(std::string_view name,
                               std::int64_t number) const {
  return json_field(name, number);
}

strict_json strict_json::item(std::string_view name, std::size_t index) const {
  return field(std::string(name) + "[" + std::to_string(index) + "]");
}

strict_json strict_json::child(const boost::json::value& value,
                               std::string path) const {
  auto copy = *this;
  copy.value_ = &value;
  copy.path_ = std::move(path);
  return copy;
}

const boost::json::value& strict_json::value() const {
  auto blocks = elements_of(*value_);
  return blocks.size() == 1 && blocks[0].is_object() ? blocks[0] : *value_;
}

const boost::json::object* strict_json::object() const {
  if (is_set() && !value().is_object())
    reject("must be an object");
  return value().if_object();
}

strict_json strict_json::operator[](std::string_view key) const {
  static const boost::json::value unset;
  if (auto* fields = object()) {
    findings_->objects.emplace(path_, fields);
    for (auto& member : *fields)
      if (is_same_key(member.key(), key)) {
        findings_->read_members.insert(&member.value());
        return child(member.value(), member_path(path_, key));
      }
  }
  return child(unset, member_path(path_, key));
}

std::vector<strict_json> strict_json::list() const {
  std::vector<strict_json> elements;
  if (is_set() && !value_->is_array())
    elements.push_back(*this);
  for (auto& element : elements_of(*value_))
    elements.push_back(
        child(element, path_ + "[" + std::to_string(elements.size()) + "]"));
  return elements;
}

std::vector<std::pair<std::string, strict_json>> strict_json::members() const {
  std::vector<std::pair<std::string, strict_json>> pairs;
  if (auto* fields = object())
    for (auto& member : *fields)
      pairs.emplace_back(member.key(), child(member.value(),
                                             member_path(path_, member.key())));
  return pairs;
}

bool strict_json::is_set() const {
  auto* string = value_->if_string();
  return string ? !string->empty() : !value_->is_null();
}

strict_json strict_json::required() const {
  if (!is_set())
    reject("is required");
  return *this;
}

std::string strict_json::text(std::string_view fallback) const {
  if (is_set() && value_->is_string())
    return std::string(value_->get_string());
  if (is_set())
    reject("must be a string");
  return std::string(fallback);
}

std::string strict_json::header_text() const {
  constexpr std::size_t bytes_max = 16384; // Envoy's limit
  auto string = text();
  if (string.size() > bytes_max || has_header_delimiter(string))
    reject("must have at most 16384 bytes, and no NUL, CR or LF");
  return string;
}

std::string strict_json::format_string() const {
  auto string = text();
  for (auto check : {environment_fault, format_string_fault})
    if (auto fault = check(string); !fault.empty())
      reject(fault);
  return string;
}

std::string strict_json::pattern() const {
  auto string = text();
  if (auto compiled = compile_pattern(string); !compiled)
    reject(compiled.failure().text);
  return string;
}

std::string
strict_json::choice(std::initializer_list<std::string_view> choices) const {
  auto chosen = text(*choices.begin());
  std::string names;
  for (auto name : choices) {
    if (name == chosen)
      return chosen;
    names.append(names.empty() ? "" : ", ").append(name);
  }
  reject("\"" + chosen + "\" is not one of " + names);
  return std::string(*choices.begin());
}

bool strict_json::flag() const {
  if (value_->is_bool())
    return value_->get_bool();
  if (is_set() && *value_ != "true" && *value_ != "false")
    reject("must be true or false");
  return *value_ == "true";
}

std::uint64_t strict_json::number() const {
  if (!is_set())
    return 0;
  if (auto* string = value_->if_string()) {
    std::uint32_t parsed = 0;
    auto [end, error] = std::from_chars(string->begin(), string->end(), parsed);
    if (end == string->end() && error == std::errc())
      return parsed;
  } else if (value_->is_number()) {
    auto real = value_->to_number<double>();
    if (real >= 0 && real <= UINT32_MAX && real == std::floor(real))
      return static_cast<std::uint64_t>(real);
  }
  reject("must be an integer from 0 to 4294967295");
  return 0;
}

std::uint64_t strict_json::milliseconds(std::uint64_t fallback) const {
  span time{};
  if (is_set() && (!(value_->is_string() || value_->is_number()) ||
                   !read_duration(*value_, time) || time < span{}))
    reject("must be a duration such as \"5s\", and not negative");
  auto count = time / std::chrono::milliseconds(1);
  return count > 0 ? static_cast<std::uint64_t>(count) : fallback;
}

void strict_json::reject(const std::string& reason) const {
  if (findings_->first_error)
    findings_->first_error = bad_input(path_ + ": " + reason);
}

void strict_json::reject_unknown_keys() const {
  for (auto& [path, fields] : findings_->objects)
    for (auto& member : *fields)
      if (!findings_->read_members.contains(&member.value()))
        child(member.value(), member_path(path, member.key()))
            .reject("unknown field");
}

status strict_json::outcome() const {
  return findings_->first_error;
}

} // namespace praetor::http::xds
