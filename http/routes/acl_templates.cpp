// /v1/acl/templated-policies and /v1/acl/templated-policy/

#include "http/json/read.hpp"
#include "http/records/acl/encode_acl.hpp"
#include "http/records/acl/templated_policies.hpp"
#include "http/routes/acl.hpp"
#include "http/routes/acl_row.hpp"

namespace praetor::http::routes {
namespace {

using model::policy_template;

// The answer for those who may read access control.
action tell(const call& c, std::string body) {
  return acl_action{
      acl::told{json_reply(std::move(body), pretty(c))}, {}, pretty(c)};
}

std::variant<const policy_template*, action> template_of(const call& c) {
  if (c.rest.empty())
    return bad_request("Missing templated policy Name");
  if (auto* found = model::find_policy_template(c.rest))
    return found;
  return bad_request("Invalid templated policy Name: " + std::string(c.rest));
}

action acl_templates(const call& c) {
  std::string body;
  json_writer json(body, pretty(c));
  json.begin_object();
  for (auto& one : model::policy_templates()) {
    json.key_text(one.name);
    write(json, one);
  }
  json.end_object();
  return tell(c, std::move(body));
}

action acl_template_named(const call& c) {
  auto found = template_of(c);
  if (auto* refused = std::get_if<action>(&found))
    return *refused;
  std::string body;
  json_writer json(body, pretty(c));
  write(json, *std::get<const policy_template*>(found));
  return tell(c, std::move(body));
}

action acl_template_preview(const call& c) {
  auto found = template_of(c);
  if (auto* refused = std::get_if<action>(&found))
    return *refused;
  auto& one = *std::get<const policy_template*>(found);
  auto name = read_template_variable(c.from.body);
  if (!name)
    return bad_request("Failed to decode request body: " + name.failure().text);
  auto policy = synthetic_policy(
      {std::string(one.name), model::template_variables{*name}});
  if (!policy)
    return bad_request(policy.failure().text);
  std::string body;
  json_writer json(body, pretty(c));
  write_acl_policy(json, *policy);
  return tell(c, std::move(body));
}

constexpr auto acl_templates_rows = std::to_array({
    acl_row("/v1/acl/templated-policies", acl_templates, preset::acl_api, "GET",
            "List templated policies"),
    acl_row("/v1/acl/templated-policy/name/{name}", acl_template_named,
            preset::acl_api.with(body_class::acl_read), "GET",
            "Read a templated policy"),
    acl_row("/v1/acl/templated-policy/preview/{name}", acl_template_preview,
            preset::acl_api.with(body_class::acl_read), "POST",
            "Preview the rules of a templated policy"),
});

} // namespace

const route_rows acl_templates_routes = acl_templates_rows;

} // namespace praetor::http::routes
