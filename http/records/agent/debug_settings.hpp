#pragma once

// Builds the `DebugConfig` object of /v1/agent/self from settings of any type.

#include "http/json/write.hpp"
#include "protocol/base/duration.hpp"

#include <concepts>
#include <map>
#include <string>
#include <vector>

namespace praetor::http::debug {

/// Replaces the value of a secret.
inline constexpr std::string_view hidden = "hidden";

/// A serialized JSON value.
struct raw_json {
  std::string text;
};

inline void write(json_writer& json, std::string_view value) {
  json.string(value);
}
inline void write(json_writer& json, const char* value) {
  json.string(value);
}
inline void write(json_writer& json, bool value) {
  json.boolean(value);
}
template <class T>
requires(std::integral<T> ||
         std::floating_point<T>) void write(json_writer& json, T value) {
  json.number(value);
}
inline void write(json_writer& json, span value) {
  json.string(format_duration(value));
}
inline void write(json_writer& json, const raw_json& value) {
  json.raw(value.text);
}
template <class T>
inline void write(json_writer& json, const std::vector<T>& values) {
  json.begin_array();
  for (auto& element : values)
    write(json, element);
  json.end_array();
}
template <class T>
inline void write(json_writer& json, const std::map<std::string, T>& values) {
  json.begin_object();
  for (auto& [name, element] : values) {
    json.key_text(name);
    write(json, element);
  }
  json.end_object();
}

/// A JSON object with its keys sorted by name, as in Consul's output.
class settings {
public:
  template <class T>
  settings& set(const char* name, const T& value) {
    auto& field = fields_[name];
    PRAETOR_ASSERT(field.text.empty()); // each name is set once
    json_writer json(field.text);
    write(json, value);
    return *this;
  }
  settings& hide(const char* name) { return set(name, hidden); }
  settings& set(const char* name, const settings& inner) {
    return set(name, inner.fields_);
  }
  void write_to(json_writer& json) const { write(json, fields_); }
  raw_json to_json() const {
    raw_json serialized;
    json_writer json(serialized.text);
    write_to(json);
    return serialized;
  }

private:
  std::map<std::string, raw_json> fields_;
};

/// Hides the strings and numbers in free-form JSON, except for those in the
/// listed fields: dotted paths with spaces between them, which also match in
/// snake_case. Empty or invalid JSON becomes an empty object.
raw_json public_part(const std::string& document,
                     std::string_view public_fields);

/// Hides the credentials and the query of a URL.
std::string public_url(std::string_view url);
/// Reduces a URL to its scheme and host. A webhook has its secret in the path.
std::string url_origin(std::string_view url);

} // namespace praetor::http::debug
