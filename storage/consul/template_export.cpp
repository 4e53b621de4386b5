#include "storage/consul/template_export.hpp"

#include "protocol/base/blake2b.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_custom_template.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_tenants.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

bool is_unknown_to_consul(std::string_view template_name) {
  return model::is_custom_template(template_name) ||
         model::is_program_template(template_name);
}

bool binds_custom_template(const model::acl_binding_rule& rule) {
  return rule.bind_type == model::template_bind_type &&
         is_unknown_to_consul(rule.bind_name);
}

bool is_custom_link(const model::templated_policy& link) {
  return is_unknown_to_consul(link.name);
}

// Returns the ID of the policy, which equal links share.
std::string add_exported_policy(acl_table& table,
                                const model::templated_policy& link,
                                const std::string& rules) {
  constexpr std::size_t id_bytes = 16;
  model::acl_policy policy{.description = "Generated from the template " +
                                          link_label(link),
                           .rules = rules,
                           .datacenters = link.datacenters};
  policy.created = policy.modified = table.indexes().policies;
  auto digest = policy.description + rules + join_with(link.datacenters, ",");
  // The policy of an earlier export may have been edited since.
  while (true) {
    digest = blake2b_256(digest);
    policy.id = to_uuid(to_hex(digest.substr(0, id_bytes)));
    policy.name = "template-" + policy.id;
    policy.hash = hash_of(policy);
    auto existing = table.policy(policy.id);
    if (existing ? existing->hash == policy.hash
                 : static_cast<bool>(table.restore(policy)))
      return policy.id;
  }
}

// Returns false if a link is broken. Then only a denial of everything remains.
bool export_template_links(acl_table& table, model::acl_grants& grants) {
  for (const auto& link : grants.templates) {
    if (!is_custom_link(link))
      continue;
    auto record = table.template_of(link);
    auto rules =
        record ? render_template(link, *record) : render_template(link);
    if (!rules) {
      auto denial = add_exported_policy(
          table, {link.name}, write_acl_rules(model::deny_everything()));
      grants = {.policies = {denial}};
      return false;
    }
    grants.policies.push_back(add_exported_policy(table, link, *rules));
  }
  std::erase_if(grants.templates, is_custom_link);
  return true;
}

template <class Record>
void replace_exported(acl_table& table, Record record) {
  table.drop(record);
  record.hash = hash_of(record);
  auto replaced = table.restore(std::move(record));
  PRAETOR_ASSERT(replaced);
}

} // namespace

acl_table without_custom_templates(acl_table table) {
  std::vector<std::string> broken_roles;
  for (const auto& stored : table.roles().values("")) {
    if (std::ranges::none_of(stored->grants.templates, is_custom_link))
      continue;
    auto role = *stored;
    if (!export_template_links(table, role.grants))
      broken_roles.push_back(role.id);
    replace_exported(table, std::move(role));
  }
  for (const auto& stored : table.tokens().values("")) {
    auto broken = std::ranges::find_first_of(stored->roles, broken_roles);
    const bool has_broken_role = broken != stored->roles.end();
    if (!has_broken_role &&
        std::ranges::none_of(stored->grants.templates, is_custom_link))
      continue;
    auto token = *stored;
    if (has_broken_role) {
      token.grants = {};
      token.roles = {*broken};
    } else if (!export_template_links(table, token.grants)) {
      token.roles.clear();
    }
    replace_exported(table, std::move(token));
  }
  for (const auto& rule : table.binding_rules().values(""))
    if (binds_custom_template(*rule))
      table.drop(*rule);
  for (const auto& record : table.custom_templates())
    table.drop(*record);
  return table;
}

std::vector<std::string> custom_template_losses(const acl_table& table) {
  std::vector<std::string> labels;
  for (const auto& record : table.custom_templates())
    labels.push_back("policy template " + template_name_of(*record));
  for (const auto& rule : table.binding_rules().values(""))
    if (binds_custom_template(*rule))
      labels.push_back("binding rule " + rule->id);
  return labels;
}

} // namespace praetor::storage
