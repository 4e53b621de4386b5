#include "http/records/mesh/permissions.hpp"

#include "http/json/lenient_read.hpp"
#include "http/records/entries/rules.hpp"
#include "http/records/mesh/encode_stored.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/stored_fields.hpp"

#include <algorithm>
#include <set>

namespace praetor::http {
namespace {

std::string fault_of(const model::header_permission& x,
                     const std::string& place) {
  if (x.name.empty())
    return place + " missing required Name field";
  auto ways = x.present + !x.exact.empty() + !x.prefix.empty() +
              !x.suffix.empty() + !x.contains.empty() + !x.regex.empty();
  if (ways == 1 && x.ignore_case && (x.present || !x.regex.empty()))
    return place + " should set one of Exact, Prefix, Suffix, or Contains when "
                   "using IgnoreCase";
  return ways == 1 ? ""
                   : place + " should only contain one of Present, Exact, "
                             "Prefix, Suffix, Contains, or Regex";
}

std::string fault_of(const model::http_permission& x,
                     const std::string& place) {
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
    if (!entries::is_http_method(method))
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

std::string fault_of(const model::intention_permission& x,
                     const std::string& place) {
  if (x.action != "allow" && x.action != "deny")
    return place + ".Action must be set to 'allow' or 'deny'";
  if (x.http)
    return fault_of(*x.http, place + ".HTTP");
  return place + ".HTTP is required";
}

template <class Fields>
void take(json_field& f, Fields& x) {
  boost::json::object alone;
  alone.emplace(f.name(), f.value());
  lenient_faults faults;
  lenient_reader reader(alone, "", faults);
  reader.field(f.name(), x, model::blank::left_out);
  reader.finish();
  if (auto text = faults.text(); !text.empty())
    f.errors().end(std::move(text));
}

} // namespace

model::stored_permissions
stored_permissions(std::vector<model::intention_permission> permissions,
                   std::size_t source, std::string& fault) {
  auto place = "Sources[" + std::to_string(source) + "].Permissions[";
  for (std::size_t i = 0; i < permissions.size() && fault.empty(); ++i) {
    if (auto& http = permissions[i].http)
      for (auto& method : http->methods)
        method = upper_case(method);
    fault = fault_of(permissions[i], place + std::to_string(i) + "]");
  }
  return to_stored(permissions);
}

model::stored_requirement
stored_requirement(const std::optional<model::jwt_requirement>& requirement) {
  if (!requirement)
    return {};
  // Clients read back an empty requirement as they wrote it.
  return requirement->providers.empty() ? model::stored_requirement{"{}"}
                                        : to_stored(*requirement);
}

bool take_permissions(json_field& f, model::stored_permissions& stored,
                      std::string& fault) {
  if (!is_weak_name(f.name(), "Permissions"))
    return false;
  std::vector<model::intention_permission> permissions;
  take(f, permissions);
  stored = stored_permissions(std::move(permissions), 0, fault);
  return true;
}

bool requires_jwt(const model::stored_requirement& requirement) {
  // A requirement that cannot be parsed fails closed.
  return !requirement.empty() && (!requirement.decode().providers.empty() ||
                                  !parse_json(requirement.text));
}

std::vector<std::string> jwt_providers_of(const model::intention& intention) {
  std::vector<std::string> names;
  auto add = [&](const model::jwt_requirement& requirement) {
    for (const auto& provider : requirement.providers)
      names.push_back(provider.name);
  };
  add(intention.token_json.decode());
  for (const auto& permission : intention.permissions_json.decode())
    if (permission.jwt)
      add(*permission.jwt);
  return names;
}

bool take_requirement(json_field& f, model::stored_requirement& stored) {
  if (!is_weak_name(f.name(), "JWT"))
    return false;
  std::optional<model::jwt_requirement> requirement;
  take(f, requirement);
  stored = stored_requirement(requirement);
  return true;
}

} // namespace praetor::http
