#pragma once

// Records as JSON, by the lists of their fields in protocol/model/.

#include "http/json/read.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/mesh/config_fields.hpp"

namespace praetor::http {

/// A visitor of protocol/model/fields.hpp.
struct field_writer {
  json_writer& json;
  bool in_list = false; // among others of its kind, with fewer fields

  template <std::size_t N, class T>
  void field(const char (&name)[N], const T& x, model::blank empty) {
    if (empty != model::blank::shown && is_blank(x)) {
      if (empty == model::blank::left_out || !in_list)
        return;
      json.key(name);
      return json.null();
    }
    json.key(name);
    value(x);
  }
  template <std::size_t N, class T>
  void detail(const char (&name)[N], const T& x, model::blank empty) {
    if (!in_list)
      field(name, x, empty);
  }
  template <class T>
  void unseen(const char*, const T&) {}
  /// Those of an object in this text.
  void members(const std::string& object) { write_members(json, object); }

  template <class T>
  static bool is_blank(const T& x) {
    if constexpr (std::is_same_v<T, std::string> || model::is_list<T>::value ||
                  model::is_map<T>::value)
      return x.empty();
    else if constexpr (model::is_optional<T>::value)
      return !x.has_value();
    else if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, span> ||
                       std::is_same_v<T, model::counted_span>)
      return x == T{};
    else
      return false; // Go never leaves a struct out
  }
  template <class T>
  static bool is_blank(const model::object_text<T>& x) {
    return x.text.empty();
  }

  void value(const std::string& x) { json.string(x); }
  void value(bool x) { json.boolean(x); }
  void value(int x) { json.number(x); }
  void value(std::uint64_t x) { json.number(x); }
  void value(double x) { json.number(x); }
  void value(wall_ns x) { json.string(format_rfc3339(x)); }
  void value(const span& x) { json.string(format_duration(x)); }
  void value(const model::counted_span& x) { json.number(x.time.count()); }
  void value(const model::traffic_share& x) {
    json.number(x.hundredths / 100.0);
  }
  void value(const model::free_object& x) { object(x.json); }
  template <class T>
  void value(const model::object_text<T>& x) {
    object(x.text);
  }
  template <class T>
  void value(const model::binary_text<T>& x) {
    json.base64(x.text);
  }
  template <class T>
  void value(const std::vector<T>& all) {
    list(all);
  }
  template <class T, std::size_t N>
  void value(const std::array<T, N>& all) {
    list(all);
  }
  template <class T>
  void value(const std::map<std::string, T>& all) {
    json.begin_object();
    for (auto& [name, one] : all) {
      json.key_text(name);
      value(one);
    }
    json.end_object();
  }
  template <class T>
  void value(const std::optional<T>& x) {
    if (x)
      value(*x);
    else
      json.null();
  }
  template <class T>
  void value(const T& x) {
    json.begin_object();
    describe(*this, x);
    json.end_object();
  }

private:
  template <class List>
  void list(const List& all) {
    json.begin_array();
    for (auto& one : all)
      value(one);
    json.end_array();
  }
  void object(const std::string& text) {
    if (text.empty())
      json.null();
    else
      json.raw(text);
  }
};

} // namespace praetor::http
