#include "http/records/acl/templated_policies.hpp"

#include "http/json/write.hpp"
#include "http/records/acl/encode_acl.hpp"
#include "http/replies.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_custom_template.hpp"

#include <openssl/evp.h>

#include <array>

namespace praetor::http {
namespace {

// The JSON Schema of a template's variables.
std::string template_schema(const std::vector<std::string>& variables) {
  if (variables.empty())
    return "";
  std::vector<std::string> names;
  std::vector<std::string> properties;
  for (const auto& variable : variables) {
    names.push_back('"' + variable + '"');
    properties.push_back(names.back() + R"(:{"type":"string","minLength":1})");
  }
  return R"({"type":"object","properties":{)" + join_with(properties, ",") +
         R"(},"required":[)" + join_with(names, ",") + "]}";
}

std::string digest_of(const std::string& text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  auto done = EVP_Digest(text.data(), text.size(), digest.data(), &size,
                         EVP_sha256(), nullptr);
  PRAETOR_ASSERT(done == 1);
  return {reinterpret_cast<const char*>(digest.data()), size};
}

void write_template(json_writer& json, const model::policy_template& source) {
  json.begin_object();
  json.field("TemplateName", source.name);
  json.field("Schema", source.has_variable() ? template_schema({"name"}) : "");
  json.field("Template", source.rules);
  json.field("Description", source.description);
  json.end_object();
}

void write_template(json_writer& json, const model::acl_policy& record) {
  auto parsed = model::custom_template::parse(record.rules);
  auto variables = parsed ? parsed->variables() : std::vector<std::string>();
  json.begin_object();
  json.field("TemplateName", template_name_of(record));
  json.field("Schema", template_schema(variables));
  json.field("Template", record.rules);
  json.field("Description", record.description);
  json.field("TemplateID", record.id);
  json.key("Variables");
  json.begin_array();
  for (const auto& variable : variables)
    json.string(variable);
  json.end_array();
  json.field("CreateIndex", record.created);
  json.field("ModifyIndex", record.modified);
  json.end_object();
}

status write_template_preview(json_writer& json,
                              const model::templated_policy& link,
                              const model::acl_policy* record) {
  if (record)
    if (auto parsed = model::custom_template::parse(record->rules))
      if (auto ok = parsed->check_exactly(all_variables(link.variables)); !ok)
        return ok;
  auto policy = synthetic_policy(link, record);
  if (!policy)
    return policy.failure();
  write_acl_policy(json, *policy);
  return {};
}

status write_named_template(json_writer& json, const acl::templates& request,
                            const std::vector<model::acl_policy_ptr>& stored) {
  const auto* builtin = model::find_policy_template(request.name);
  const model::acl_policy* record = nullptr;
  for (const auto& candidate : stored)
    if (model::equal_folded(template_name_of(*candidate), request.name))
      record = candidate.get();
  if (!builtin && !record)
    return bad_input("Invalid templated policy Name: " + request.name);
  if (request.preview)
    return write_template_preview(json, {request.name, request.preview},
                                  record);
  if (builtin)
    write_template(json, *builtin);
  else
    write_template(json, *record);
  return {};
}

} // namespace

rendered_ptr render_templates(const acl::templates& request,
                              const std::vector<model::acl_policy_ptr>& stored,
                              bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  if (request.name.empty()) {
    json.begin_object();
    for (const auto& builtin : model::policy_templates()) {
      json.key_text(builtin.name);
      write_template(json, builtin);
    }
    for (const auto& record : stored) {
      json.key_text(template_name_of(*record));
      write_template(json, *record);
    }
    json.end_object();
  } else if (auto ok = write_named_template(json, request, stored); !ok) {
    return error_reply(400, "Bad request: " + ok.failure().text);
  }
  return json_reply(std::move(body), pretty);
}

std::string synthetic_description(const model::templated_policy& link) {
  return "synthetic policy generated from templated policy: " +
         (model::is_custom_template(link.name) ? link_label(link) : link.name);
}

result<model::acl_policy> synthetic_policy(const model::templated_policy& link,
                                           const model::acl_policy* record) {
  constexpr std::size_t id_bytes = 16;
  auto rules = record ? render_template(link, *record) : render_template(link);
  if (!rules)
    return rules.failure();
  model::acl_policy out;
  out.hash = digest_of(*rules);
  out.id = to_hex(std::string_view(out.hash).substr(0, id_bytes));
  out.name = "synthetic-policy-" + out.id;
  out.description = synthetic_description(link);
  out.rules = *std::move(rules);
  out.datacenters = link.datacenters;
  return out;
}

} // namespace praetor::http
