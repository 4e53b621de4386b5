#include "http/records/permissions.hpp"

#include "http/json/field_writer.hpp"
#include "http/json/lenient_read.hpp"
#include "http/records/kept_entry_fields.hpp"
#include "http/xds/safeguards.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <set>

namespace praetor::http {
namespace kept {

struct header_permission {
  std::string name;
  bool present = false;
  std::string exact;
  std::string prefix;
  std::string suffix;
  std::string contains;
  std::string regex;
  bool invert = false;
  bool ignores_case = false;
};
template <class V, is_a<header_permission> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, prefix, suffix, contains, regex, invert,
         ignores_case] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Prefix", prefix, blank::left_out);
  v.field("Suffix", suffix, blank::left_out);
  v.field("Contains", contains, blank::left_out);
  v.field("Regex", regex, blank::left_out);
  v.field("Invert", invert, blank::left_out);
  v.field("IgnoreCase", ignores_case, blank::left_out);
}

struct http_permission {
  std::string exact;
  std::string prefix;
  std::string regex;
  std::vector<header_permission> headers;
  texts methods;
};
template <class V, is_a<http_permission> T>
void describe(V& v, T& x) {
  auto& [exact, prefix, regex, headers, methods] = x;
  v.field("PathExact", exact, blank::left_out);
  v.field("PathPrefix", prefix, blank::left_out);
  v.field("PathRegex", regex, blank::left_out);
  v.field("Header", headers, blank::left_out);
  v.field("Methods", methods, blank::left_out);
}

struct permission {
  std::string action;
  maybe<http_permission> http;
  maybe<token_requirement> token;
};
template <class V, is_a<permission> T>
void describe(V& v, T& x) {
  auto& [action, http, token] = x;
  v.field("Action", action, blank::shown);
  v.field("HTTP", http, blank::left_out);
  v.field("JWT", token, blank::left_out);
}

struct permissions {
  std::vector<permission> all;
};
template <class V, is_a<permissions> T>
void describe(V& v, T& x) {
  auto& [all] = x;
  v.field("Permissions", all, blank::left_out);
}

struct requirement {
  maybe<token_requirement> token;
};
template <class V, is_a<requirement> T>
void describe(V& v, T& x) {
  auto& [token] = x;
  v.field("JWT", token, blank::left_out);
}

} // namespace kept

namespace {

std::string fault_of(const kept::header_permission& x,
                     const std::string& place) {
  if (x.name.empty())
    return place + " missing required Name field";
  auto ways = x.present + !x.exact.empty() + !x.prefix.empty() +
              !x.suffix.empty() + !x.contains.empty() + !x.regex.empty();
  return ways == 1 ? ""
                   : place + " should only contain one of Present, Exact, "
                             "Prefix, Suffix, Contains, or Regex";
}

std::string fault_of(const kept::http_permission& x, const std::string& place) {
  for (auto& [name, path] :
       {std::pair{"PathExact", &x.exact}, {"PathPrefix", &x.prefix}})
    if (!path->empty() && !path->starts_with("/"))
      return place + "." + name +
             " doesn't start with '/': " + model::quoted(*path);
  auto paths = !x.exact.empty() + !x.prefix.empty() + !x.regex.empty();
  if (paths > 1)
    return place + " should only contain at most one of PathExact, "
                   "PathPrefix, or PathRegex";
  for (std::size_t i = 0; i < x.headers.size(); ++i)
    if (auto fault = fault_of(x.headers[i],
                              place + ".Header[" + std::to_string(i) + "]");
        !fault.empty())
      return fault;
  std::set<std::string_view> seen;
  for (auto& method : x.methods) {
    static const std::set<std::string_view> known{
        "CONNECT", "DELETE", "GET", "HEAD", "OPTIONS",
        "PATCH",   "POST",   "PUT", "TRACE"};
    if (!known.contains(method))
      return place + ".Methods contains an invalid method " +
             model::quoted(method);
    if (!seen.insert(method).second)
      return place + ".Methods contains " + model::quoted(method) +
             " more than once";
  }
  return paths == 0 && x.headers.empty() && x.methods.empty()
             ? place + " should not be empty"
             : "";
}

std::string fault_of(const kept::permission& x, const std::string& place) {
  if (x.action != "allow" && x.action != "deny")
    return place + ".Action must be set to 'allow' or 'deny'";
  if (x.http)
    return fault_of(*x.http, place + ".HTTP");
  return x.token ? "" : place + ".HTTP is required";
}

template <class Fields>
void take(json_field& f, Fields& x) {
  boost::json::object alone;
  alone.emplace(f.name(), f.value());
  lenient_faults faults;
  lenient_reader reader(alone, "", faults);
  describe(reader, x);
  reader.finish();
  if (auto text = faults.text(); !text.empty())
    f.errors().end(std::move(text));
}

template <class T>
std::string text_of(const T& x) {
  std::string text;
  json_writer json(text);
  field_writer{.json = json}.value(x);
  return text;
}

} // namespace

bool take_permissions(json_field& f, std::string& kept, std::size_t source,
                      std::string& fault) {
  if (!is_weak_name(f.name(), "Permissions"))
    return false;
  kept::permissions x;
  take(f, x);
  auto place = "Sources[" + std::to_string(source) + "].Permissions[";
  for (std::size_t i = 0; i < x.all.size() && fault.empty(); ++i)
    fault = fault_of(x.all[i], place + std::to_string(i) + "]");
  kept = x.all.empty() ? std::string() : text_of(x.all);
  return true;
}

bool requires_jwt(const std::string& requirement_json) {
  if (requirement_json.empty())
    return false;
  auto requirement = parse_json(requirement_json);
  return !requirement || xds::names_jwt_provider(*requirement);
}

bool take_requirement(json_field& f, std::string& kept) {
  if (!is_weak_name(f.name(), "JWT"))
    return false;
  kept::requirement x;
  take(f, x);
  kept = x.token ? text_of(*x.token) : std::string();
  return true;
}

} // namespace praetor::http
