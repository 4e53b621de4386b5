#include "http/records/mesh/escape_hatches.hpp"

#include "http/json/read.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// Proxies match their keys regardless of case and underscores.
bool is_escape_hatch_key(std::string_view key) {
  auto plain = model::fold(key);
  std::erase(plain, '_');
  return plain.starts_with("envoy") &&
         (plain.ends_with("json") || plain.ends_with("jsontpl"));
}

bool sets_escape_hatch(const boost::json::value& value) {
  if (value == "builtin/lua")
    return true;
  if (auto* list = value.if_array())
    return std::ranges::any_of(*list, sets_escape_hatch);
  auto* object = value.if_object();
  return object && std::ranges::any_of(*object, [](auto& member) {
           bool is_set = !member.value().is_null() && member.value() != "";
           return (is_set && is_escape_hatch_key(member.key())) ||
                  sets_escape_hatch(member.value());
         });
}

} // namespace

bool has_escape_hatch(const model::service_proxy& proxy) {
  for (auto* text :
       {&proxy.config_json, &proxy.upstreams_json.text, &proxy.later_json.text})
    if (auto value = parse_json(*text); value && sets_escape_hatch(*value))
      return true;
  return false;
}

} // namespace praetor::http
