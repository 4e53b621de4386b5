#include "storage/state/acl/token_rules.hpp"

#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_tenants.hpp"
#include "storage/state/acl/template_links.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

class token_rule_collector {
public:
  token_rule_collector(const acl_table& table, const std::string& datacenter,
                       model::access_explainer* explainer)
      : table_(table), datacenter_(datacenter), explainer_(explainer),
        templates_(table) {}

  token_rules collect(const model::acl_token& token) && {
    add(token.grants);
    if (token.type == "management")
      add("legacy-token", token.type,
          model::parse_acl_rules(model::management_rules));
    else if (!token.rules.empty())
      add("legacy-token", token.type,
          parse_acl_rules(token.rules, model::rule_syntax::legacy));
    for (const auto& id : token.roles)
      if (auto role = table_.role(id)) {
        role_ = role->name;
        add(role->grants);
      }
    // Skipping a source would also skip its denials.
    if (has_invalid_rules_)
      return {{}, model::deny_everything(), token.expires};
    return {std::move(policies_), std::move(rules_), token.expires};
  }

private:
  bool is_meant(const std::vector<std::string>& datacenters) const {
    return datacenters.empty() ||
           std::ranges::count(datacenters, datacenter_) > 0;
  }

  void add(const model::acl_grants& grants) {
    for (const auto& id : grants.policies)
      add(table_.policy(id));
    for (const auto& identity : grants.services)
      if (is_meant(identity.datacenters))
        add("service-identity", identity.service, rules_of(identity));
    for (const auto& identity : grants.nodes)
      if (identity.datacenter == datacenter_)
        add("node-identity", identity.node, rules_of(identity));
    for (const auto& link : grants.templates)
      if (is_meant(link.datacenters))
        add(link);
  }

  void add(model::acl_policy_ptr policy) {
    if (!policy || !is_meant(policy->datacenters))
      return;
    if (explainer_)
      explainer_->add(*policy, role_);
    policies_.push_back(std::move(policy));
  }

  void add(const model::templated_policy& link) {
    auto label = explainer_ ? link_label(link) : "";
    if (model::is_custom_template(link.name))
      add("templated-policy", label, templates_.render(link));
    else if (auto text = render_template(link))
      add("templated-policy", label, model::parse_acl_rules(*text));
  }

  void add(const char* kind, const std::string& name,
           const result<model::acl_rules>& rules) {
    if (explainer_)
      explainer_->add({kind, name, "", role_}, rules);
    if (rules)
      merge(rules_, *rules);
    else
      has_invalid_rules_ = true;
  }

  const acl_table& table_;
  const std::string& datacenter_;
  model::access_explainer* explainer_;
  template_renderer templates_;
  std::string role_; // whose grants are being added
  std::vector<model::acl_policy_ptr> policies_;
  model::acl_rules rules_;
  bool has_invalid_rules_ = false;
};

} // namespace

token_rules rules_of(const acl_table& table, const model::acl_token& token,
                     const std::string& datacenter,
                     model::access_explainer* explainer) {
  return token_rule_collector(table, datacenter, explainer).collect(token);
}

} // namespace praetor::storage
