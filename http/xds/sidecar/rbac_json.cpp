#include "http/xds/sidecar/rbac_json.hpp"

#include "http/json/members.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/rbac.hpp"
#include "http/xds/envoy/route.hpp"
#include "protocol/base/protobuf.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace rbac_json {
namespace {

enum field_type : std::uint8_t {
  text,
  flag,
  number,
  rules,
  policy_map,
  policy,
  permission,
  permission_set,
  principal,
  principal_set,
  authenticated,
  header,
  path,
  matcher,
  regex
};

struct known_field {
  field_type owner;
  int number;
  const char* name;
  field_type type;
  bool is_repeated = false;
};

constexpr known_field known_fields[] = {
    {rules, envoy::rbac::action, "action", number},
    {rules, envoy::rbac::policies, "policies", policy_map},
    {policy_map, protobuf::map_key_field, "key", text},
    {policy_map, protobuf::map_value_field, "value", policy},
    {policy, envoy::rbac_policy::permissions, "permissions", permission, true},
    {policy, envoy::rbac_policy::principals, "principals", principal, true},
    {permission, envoy::permission::and_rules, "and_rules", permission_set},
    {permission, envoy::permission::or_rules, "or_rules", permission_set},
    {permission, envoy::permission::not_rule, "not_rule", permission},
    {permission, envoy::permission::any, "any", flag},
    {permission, envoy::permission::header, "header", header},
    {permission, envoy::permission::url_path, "url_path", path},
    {permission_set, envoy::permission_set::rules, "rules", permission, true},
    {principal, envoy::principal::and_ids, "and_ids", principal_set},
    {principal, envoy::principal::or_ids, "or_ids", principal_set},
    {principal, envoy::principal::not_id, "not_id", principal},
    {principal, envoy::principal::any, "any", flag},
    {principal, envoy::principal::authenticated, "authenticated",
     authenticated},
    {principal_set, envoy::principal_set::ids, "ids", principal, true},
    {authenticated, envoy::authenticated::principal_name, "principal_name",
     matcher},
    {header, envoy::header_matcher::name, "name", text},
    {header, envoy::header_matcher::present_match, "present_match", flag},
    {header, envoy::header_matcher::invert_match, "invert_match", flag},
    {header, envoy::header_matcher::string_match, "string_match", matcher},
    {path, envoy::path_matcher::path, "path", matcher},
    {matcher, envoy::string_matcher::exact, "exact", text},
    {matcher, envoy::string_matcher::prefix, "prefix", text},
    {matcher, envoy::string_matcher::suffix, "suffix", text},
    {matcher, envoy::string_matcher::contains, "contains", text},
    {matcher, envoy::string_matcher::safe_regex, "safe_regex", regex},
    {matcher, envoy::string_matcher::ignore_case, "ignore_case", flag},
    {regex, envoy::regex_matcher::regex, "regex", text},
};

bool convert(field_type type, std::string_view encoded,
             boost::json::object& out) {
  protobuf::reader fields(encoded);
  while (auto field = fields.next()) {
    auto* known = std::ranges::find_if(known_fields, [&](auto& candidate) {
      return candidate.owner == type && candidate.number == field->number;
    });
    if (known == std::end(known_fields))
      return false;
    auto& member = out[known->name];
    boost::json::object nested;
    if (known->type == text)
      member = field->payload;
    else if (known->type == flag)
      member = field->integer != 0;
    else if (known->type == number)
      member = field->integer;
    else if (!convert(known->type, field->payload, nested))
      return false;
    else if (known->type == policy_map)
      (member.is_object() ? member.get_object() : member.emplace_object())
          .insert_or_assign(text_at(nested, "key"), nested["value"]);
    else if (known->is_repeated)
      (member.is_array() ? member.get_array() : member.emplace_array())
          .emplace_back(std::move(nested));
    else
      member = std::move(nested);
  }
  return true;
}

} // namespace
} // namespace rbac_json

std::optional<boost::json::object> rbac_as_json(std::string_view encoded) {
  boost::json::object out;
  if (!rbac_json::convert(rbac_json::rules, encoded, out))
    return {};
  return out;
}

} // namespace praetor::http::xds
