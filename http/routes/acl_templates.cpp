// /v1/acl/templated-policies and /v1/acl/templated-policy/

#include "http/records/acl/templated_policies.hpp"
#include "http/routes/acl.hpp"
#include "http/routes/acl_row.hpp"
#include "protocol/model/acl/builtin_policies.hpp"

namespace praetor::http::routes {
namespace {

constexpr const char* missing_template_name = "Missing templated policy Name";

action show_template(const call& c, acl::templates request) {
  if (request.name.empty())
    return bad_request(missing_template_name);
  // An invalid request for a built-in template needs no server.
  if (!model::is_custom_template(request.name))
    if (auto response = render_templates(request, {}, false);
        response->status != 200)
      return reply(response);
  return acl_action{std::move(request), {}, pretty(c)};
}

action acl_templates(const call& c) {
  return acl_action{acl::templates{}, {}, pretty(c)};
}

action acl_template_put(const call& c) {
  auto record = read_custom_template(c.from.body);
  if (!record)
    return bad_request("Template decoding failed: " + record.failure().text);
  auto name = c.rest.empty() ? record->name : std::string(c.rest);
  if (name.empty())
    return bad_request("Missing TemplateName");
  if (!record->name.empty() && !model::equal_folded(record->name, name))
    return bad_request("TemplateName in URL and payload do not match: a "
                       "template cannot be renamed");
  record->id = c.node.make_id();
  record->name = model::template_record_name(name);
  return write_and_show(c,
                        model::put_policy(*std::move(record), !c.rest.empty()),
                        model::acl_kind::custom_template, name);
}

action acl_template_named(const call& c) {
  if (c.from.verb == method::get)
    return show_template(c, {std::string(c.rest)});
  if (c.rest.empty())
    return bad_request(missing_template_name);
  if (!model::is_custom_template(c.rest))
    return bad_request("Built-in templates cannot be changed or deleted");
  if (c.from.verb == method::put)
    return acl_template_put(c);
  return make_write(c, model::acl_remove{model::acl_remove::kind::policy,
                                         model::template_record_name(c.rest),
                                         c.token, 0});
}

action acl_template_preview(const call& c) {
  auto variables = read_template_variables(c.from.body);
  if (!variables)
    return bad_request("Failed to decode request body: " +
                       variables.failure().text);
  return show_template(c, {std::string(c.rest), *std::move(variables)});
}

constexpr auto acl_templates_rows = std::to_array({
    acl_row("/v1/acl/templated-policies", acl_templates, preset::acl_api, "GET",
            "List templated policies"),
    acl_row("/v1/acl/templated-policy", acl_template_put, preset::acl_api,
            "PUT", "Create a custom policy template"),
    acl_row("/v1/acl/templated-policy/name/{name}", acl_template_named,
            preset::acl_api, "GET,PUT,DELETE",
            "Read, write or delete a policy template"),
    acl_row("/v1/acl/templated-policy/preview/{name}", acl_template_preview,
            preset::acl_api.with(body_class::acl_read), "POST",
            "Preview the rules of a templated policy"),
});

} // namespace

const route_rows acl_templates_routes = acl_templates_rows;

} // namespace praetor::http::routes
