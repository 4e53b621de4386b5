#include "storage/state/acl/template_writes.hpp"

#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "storage/state/acl/template_links.hpp"

#include <algorithm>
#include <functional>

namespace praetor::storage {
namespace {

status as_bad_request(const char* context, const status& ok) {
  if (ok)
    return ok;
  auto failure = named(std::string("Bad request: ") + context, ok.failure());
  failure.cause = error_cause::invalid_template;
  return failure;
}

// The link that the rule gives to a login whose claims are all valid values.
result<model::templated_policy>
sample_link(const acl_table& table, const model::acl_binding_rule& rule) {
  auto stored = table.binding_rule(rule.id);
  auto method = table.auth_method((stored ? *stored : rule).auth_method);
  auto identity = method ? blank_identity(*method) : model::acl_identity();
  for (auto& entry : identity.values)
    entry.second = "fake";
  return template_for(rule, identity);
}

// Receives the values of all links from one record to the template.
using template_use_check =
    std::function<status(const std::vector<model::variable_map>&)>;

// Returns the first failure, with the record that has caused it.
status check_template_uses(const acl_table& table,
                           const model::acl_policy& record,
                           const template_use_check& check) {
  status outcome;
  auto passes = [&](const char* kind, const std::string& name,
                    const std::vector<model::templated_policy>& links) {
    std::vector<model::variable_map> uses;
    for (const auto& link : links)
      if (link.id == record.id)
        uses.push_back(all_variables(link.variables));
    if (outcome && !uses.empty())
      if (auto ok = check(uses); !ok)
        outcome = named(std::string("it is in use by ") + kind + " " + name,
                        ok.failure());
    return static_cast<bool>(outcome);
  };
  for (const auto& rule : table.binding_rules().values(""))
    if (rule->bind_type == model::template_bind_type &&
        model::equal_folded(rule->bind_name, template_name_of(record))) {
      auto link = sample_link(table, *rule);
      passes("binding rule", rule->id,
             {{.variables = link ? link->variables : rule->bind_variables,
               .id = record.id}});
    }
  table.roles().each("", [&](const auto&, const auto& role) {
    return passes("role", role->name, role->grants.templates);
  });
  table.tokens().each("", [&](const auto&, const auto& token) {
    return passes("token", token->accessor, token->grants.templates);
  });
  return outcome;
}

status prepare_template_put(model::acl_policy_put& put,
                            const acl_table& table) {
  auto& record = put.policy;
  auto name = template_name_of(record);
  if (auto fault = model::policy_name_fault({.name = model::fold(name)});
      !fault.empty())
    return bad_input(fault);
  auto parsed = model::custom_template::parse(record.rules);
  if (!parsed)
    return parsed.failure();
  if (auto ok = model::check_new_rules(record.rules); !ok)
    return ok;
  auto stored = table.custom_template(name);
  // Repeating the stored rules grants nothing.
  if (!stored || stored->rules != record.rules)
    if (auto ok = parsed->check_isolation(); !ok)
      return ok;
  put.must_exist = put.must_exist && stored;
  if (!stored)
    return {};
  if (!put.must_exist)
    return bad_input(model::quoted(name) + " already exists");
  record.id = stored->id;
  record.name = stored->name;
  return check_template_uses(table, *stored, [&](const auto& uses) -> status {
    auto bytes = record.rules.size();
    for (const auto& values : uses) {
      if (auto ok = parsed->check(values); !ok)
        return ok;
      bytes += parsed->rendered_bytes(values);
    }
    if (bytes > token_template_bytes_max)
      return bad_input("its rendered rules would exceed the size limit");
    return {};
  });
}

status prepare_template_removal(model::acl_remove& removal,
                                const acl_table& table) {
  if (removal.id.starts_with(model::template_record_prefix)) {
    // As for other ACL records, deleting a missing one succeeds.
    auto found = table.policy_named(removal.id);
    removal.id =
        found ? found->id : std::string(model::reserved_id_prefix) + "00";
  }
  auto stored = table.policy(removal.id);
  if (!stored || !is_template_record(*stored))
    return {};
  return check_template_uses(table, *stored, [](const auto&) -> status {
    return bad_input("remove its links before you delete it");
  });
}

status check_custom_binding(const model::acl_binding_rule& rule,
                            const acl_table& table) {
  if (rule.bind_type != model::template_bind_type ||
      !model::is_custom_template(rule.bind_name))
    return {};
  auto record = table.custom_template(rule.bind_name);
  if (!record)
    return unknown_template(rule.bind_name);
  for (const auto& entry : all_variables(rule.bind_variables))
    if (std::ranges::any_of(entry.second,
                            [](unsigned char c) { return c < ' '; }))
      return bad_input("a value contains a control character");
  auto link = sample_link(table, rule);
  if (!link)
    return link.failure();
  link->id = record->id;
  auto rules = template_renderer(table).render(*link, true);
  return rules ? status() : rules.failure();
}

} // namespace

status prepare_template_write(model::acl_change& change,
                              const acl_table& table) {
  const auto* invalid_links = "Invalid TemplatedPolicies";
  if (auto* put = std::get_if<model::acl_token_put>(&change.what)) {
    auto stored = table.token(put->token.accessor);
    const bool is_login = put->how == model::acl_token_put::kind::login;
    return as_bad_request(
        invalid_links,
        resolve_template_links(
            put->token.grants, stored ? &stored->grants : nullptr, table,
            is_login ? link_values::drop_unused : link_values::reject_unused));
  }
  if (auto* put = std::get_if<model::acl_role_put>(&change.what)) {
    auto stored = table.role(put->role.id);
    return as_bad_request(
        invalid_links, resolve_template_links(
                           put->role.grants, stored ? &stored->grants : nullptr,
                           table, link_values::reject_unused));
  }
  if (auto* put = std::get_if<model::acl_binding_rule_put>(&change.what)) {
    auto ok = check_custom_binding(put->rule, table);
    return ok ? ok
              : named("Invalid Binding Rule: invalid BindName or BindVars",
                      ok.failure());
  }
  if (auto* put = std::get_if<model::acl_policy_put>(&change.what);
      put && put->policy.modified == model::by_template_rules)
    return as_bad_request("Invalid Template",
                          prepare_template_put(*put, table));
  if (auto* removal = std::get_if<model::acl_remove>(&change.what);
      removal && removal->what == model::acl_remove::kind::policy)
    return as_bad_request("Cannot delete the template",
                          prepare_template_removal(*removal, table));
  return {};
}

} // namespace praetor::storage
