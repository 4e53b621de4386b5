#pragma once

// The permissions of an intention: which HTTP requests it allows or denies.

#include "protocol/model/mesh/entries/common_fields.hpp"

namespace praetor::http::entries {

using model::blank;
using model::is_a;

struct header_permission {
  std::string name;
  bool present = false;
  std::string exact;
  std::string prefix;
  std::string suffix;
  std::string contains;
  std::string regex;
  bool invert = false;
  bool ignore_case = false;
  bool operator==(const header_permission&) const = default;
};

struct http_permission {
  std::string exact;
  std::string prefix;
  std::string regex;
  std::vector<header_permission> headers;
  std::vector<std::string> methods;
  bool operator==(const http_permission&) const = default;
};

struct intention_permission {
  std::string action;
  std::optional<http_permission> http;
  std::optional<model::jwt_requirement> jwt;
  bool operator==(const intention_permission&) const = default;
};

template <class V, is_a<header_permission> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, prefix, suffix, contains, regex, invert,
         ignore_case] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Prefix", prefix, blank::left_out);
  v.field("Suffix", suffix, blank::left_out);
  v.field("Contains", contains, blank::left_out);
  v.field("Regex", regex, blank::left_out);
  v.field("Invert", invert, blank::left_out);
  v.field("IgnoreCase", ignore_case, blank::left_out);
}

template <class V, is_a<http_permission> T>
void describe(V& v, T& x) {
  auto& [exact, prefix, regex, headers, methods] = x;
  v.field("PathExact", exact, blank::left_out);
  v.field("PathPrefix", prefix, blank::left_out);
  v.field("PathRegex", regex, blank::left_out);
  v.field("Header", headers, blank::left_out);
  v.field("Methods", methods, blank::left_out);
}

template <class V, is_a<intention_permission> T>
void describe(V& v, T& x) {
  auto& [action, http, jwt] = x;
  v.field("Action", action, blank::shown);
  v.field("HTTP", http, blank::left_out);
  v.field("JWT", jwt, blank::left_out);
}

} // namespace praetor::http::entries
