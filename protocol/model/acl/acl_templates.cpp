#include "protocol/model/acl/acl_templates.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace praetor::model {
namespace {

constexpr std::string_view name_placeholder = "{{.Name}}";
constexpr std::size_t template_variable_max = 256;
constexpr char packed_variable_mark = '\3';
constexpr std::string_view application_template = "builtin/application";
constexpr std::string_view discovery_template = "builtin/discovery";
constexpr std::string_view registrar_template = "builtin/registrar";

// The IDs are part of the hashes of tokens and roles. Those below 100 are
// Consul's.
constexpr policy_template builtin_templates[] = {
    {"builtin/api-gateway", "00000000-0000-0000-0000-000000000008",
     "Lets an API gateway register itself and read the catalog and the mesh "
     "configuration.",
     "\nmesh = \"read\""
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice \"{{.Name}}\" {\n\tpolicy = \"write\"\n}"},
    // Leader elections use "service/". Spring reads "config/", and appends a
    // profile to a name with a comma. For "application/", see
    // session_owner.hpp.
    {application_template, "00000000-0000-0000-0000-000000000101",
     "Lets an application register itself, discover services, read its "
     "settings, and use its own keys and locks.",
     "\nservice \"{{.Name}}\" {\n\tpolicy = \"write\"\n}"
     "\nservice \"{{.Name}}-sidecar-proxy\" {\n\tpolicy = \"write\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nsession_prefix \"\" {\n\tpolicy = \"write\"\n}"
     "\nsession_prefix \"application/\" {\n\tpolicy = \"read\"\n}"
     "\nsession \"application/{{.Name}}\" {\n\tpolicy = \"write\"\n}"
     "\nkey_prefix \"{{.Name}}/\" {\n\tpolicy = \"write\"\n}"
     "\nkey_prefix \"service/{{.Name}}/\" {\n\tpolicy = \"write\"\n}"
     "\nkey_prefix \"config/{{.Name}}/\" {\n\tpolicy = \"read\"\n}"
     "\nkey_prefix \"config/{{.Name}},\" {\n\tpolicy = \"read\"\n}"
     "\nkey_prefix \"config/application/\" {\n\tpolicy = \"read\"\n}"
     "\nkey_prefix \"config/application,\" {\n\tpolicy = \"read\"\n}"},
    // Prometheus asks its agent for the name of the datacenter.
    {discovery_template, "00000000-0000-0000-0000-000000000102",
     "Lets a proxy or monitor read all services, nodes, prepared queries and "
     "agents.",
     "\nagent_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nquery_prefix \"\" {\n\tpolicy = \"read\"\n}"},
    {"builtin/dns", "00000000-0000-0000-0000-000000000005",
     "Lets DNS lookups read nodes, services and prepared queries.",
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nquery_prefix \"\" {\n\tpolicy = \"read\"\n}"},
    {node_template, "00000000-0000-0000-0000-000000000004",
     "Lets an agent register its node and read services.",
     "\nnode \"{{.Name}}\" {\n\tpolicy = \"write\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}"},
    {"builtin/nomad-client", "00000000-0000-0000-0000-000000000009",
     "Lets a Nomad client register services and read keys.",
     "\nagent_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"write\"\n}"
     "\nkey_prefix \"\" {\n\tpolicy = \"read\"\n}"},
    {"builtin/nomad-server", "00000000-0000-0000-0000-000000000006",
     "Lets a Nomad server register services and manage ACLs.",
     "\nacl = \"write\""
     "\nagent_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"write\"\n}"},
    {registrar_template, "00000000-0000-0000-0000-000000000103",
     "Lets a registrar register any service with an agent.",
     "\nagent_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"write\"\n}"},
    {service_template, "00000000-0000-0000-0000-000000000003",
     "Lets a service and its sidecar proxy register themselves and discover "
     "other services.",
     "\nservice \"{{.Name}}\" {\n\tpolicy = \"write\"\n}"
     "\nservice \"{{.Name}}-sidecar-proxy\" {\n\tpolicy = \"write\"\n}"
     "\nservice_prefix \"\" {\n\tpolicy = \"read\"\n}"
     "\nnode_prefix \"\" {\n\tpolicy = \"read\"\n}"},
};

status check_application_name(const std::string& subject,
                              const std::string& name) {
  if (name.size() > template_variable_max || !consists_of(name, "-_.") ||
      trimmed(name, "-_.") != name)
    return bad_input(subject + " has an invalid name. Use up to " +
                     std::to_string(template_variable_max) +
                     " letters, digits, '-', '_' and '.', with a letter or "
                     "digit at both ends");
  // Vault's default path is "vault/".
  if (name == "config" || name == "service" || name == "vault")
    return bad_input(subject + " cannot have the name " + model::quoted(name) +
                     ", because other programs keep their keys under that "
                     "prefix. Write a policy instead");
  return {};
}

status check_template_variable(const templated_policy& link) {
  auto value = variable_of(link);
  auto subject = "templated policy " + model::quoted(link.name);
  if (value.empty())
    return bad_input(subject + " requires the variable \"name\"");
  if (link.name == application_template)
    return check_application_name(subject, value);
  bool is_identity =
      link.name == service_template || link.name == node_template;
  if (is_identity ? is_identity_name(value)
                  : is_acl_name(value, template_variable_max))
    return {};
  return bad_input(subject + " has an invalid name. Only " +
                   (is_identity ? "lowercase " : "") +
                   "alphanumeric characters, '-' and '_' are allowed, up to " +
                   std::to_string(template_variable_max));
}

} // namespace

bool policy_template::has_variable() const {
  return rules.find(name_placeholder) != std::string_view::npos;
}

std::span<const policy_template> policy_templates() {
  return builtin_templates;
}

const policy_template* find_policy_template(std::string_view name) {
  const auto* found =
      std::ranges::find(builtin_templates, name, &policy_template::name);
  return found == std::end(builtin_templates) ? nullptr : found;
}

std::string variable_of(const templated_policy& link) {
  return link.variables ? link.variables->name : "";
}

bool is_program_template(std::string_view name) {
  return name == application_template || name == discovery_template ||
         name == registrar_template;
}

bool is_custom_template(std::string_view name) {
  return !name.empty() && !name.starts_with("builtin/");
}

bool is_template_record(const acl_policy& record) {
  return record.name.starts_with(template_record_prefix);
}

std::string template_record_name(std::string_view template_name) {
  return std::string(template_record_prefix).append(template_name);
}

std::string template_name_of(const acl_policy& record) {
  PRAETOR_ASSERT(is_template_record(record));
  return record.name.substr(template_record_prefix.size());
}

variable_map all_variables(const std::optional<template_variables>& variables) {
  if (!variables)
    return {};
  auto all = variables->others;
  if (!variables->name.empty())
    all["name"] = variables->name;
  return all;
}

std::string
packed_variables(const std::optional<template_variables>& variables) {
  if (!variables)
    return {};
  auto packed = variables->name;
  for (const auto& [name, value] : variables->others)
    packed.append(1, packed_variable_mark)
        .append(name)
        .append(1, packed_variable_mark)
        .append(value);
  return packed;
}

template_variables unpacked_variables(std::string_view packed) {
  auto parts = split_on(packed, packed_variable_mark);
  template_variables variables{parts.front()};
  for (std::size_t i = 1; i + 1 < parts.size(); i += 2)
    variables.others[parts[i]] = parts[i + 1];
  return variables;
}

std::string link_label(const templated_policy& link) {
  std::vector<std::string> pairs;
  for (const auto& [name, value] : all_variables(link.variables))
    pairs.push_back((name + '=').append(value));
  return link.name + (pairs.empty() ? "" : " (" + join_with(pairs, ", ") + ")");
}

result<std::string> render_template(const templated_policy& link) {
  const auto* source = find_policy_template(link.name);
  if (!source)
    return bad_input("unknown templated policy " + model::quoted(link.name));
  if (link.variables && !link.variables->others.empty())
    return bad_input("templated policy " + model::quoted(link.name) +
                     " has no variable " +
                     model::quoted(link.variables->others.begin()->first));
  std::string rules(source->rules);
  if (!source->has_variable())
    return rules;
  if (auto ok = check_template_variable(link); !ok)
    return ok.failure();
  auto value = variable_of(link);
  PRAETOR_ASSERT(value.find_first_of("\"\\{") == std::string::npos);
  for (auto at = rules.find(name_placeholder); at != std::string::npos;
       at = rules.find(name_placeholder, at))
    rules.replace(at, name_placeholder.size(), value);
  return rules;
}

status normalize_templates(std::vector<templated_policy>& links) {
  std::set<std::tuple<std::string, std::string, std::vector<std::string>>> seen;
  std::vector<templated_policy> distinct;
  for (auto link : links) {
    if (!is_custom_template(link.name)) {
      if (auto rules = render_template(link); !rules)
        return rules.failure();
      const auto* source = find_policy_template(link.name);
      PRAETOR_ASSERT(source);
      link.id = source->id;
    }
    if (seen.emplace(link.name, packed_variables(link.variables),
                     link.datacenters)
            .second)
      distinct.push_back(std::move(link));
  }
  links = std::move(distinct);
  return {};
}

} // namespace praetor::model
