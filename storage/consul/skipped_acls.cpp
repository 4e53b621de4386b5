#include "storage/consul/skipped_acls.hpp"

#include <algorithm>

namespace praetor::storage {

const char* const denied_token_rules =
    R"(# praetor failed to import a policy or role of this token.
agent "" { policy = "deny" }
event "" { policy = "deny" }
key "" { policy = "deny" }
node "" { policy = "deny" }
query "" { policy = "deny" }
service "" { policy = "deny" }
session "" { policy = "deny" }
keyring = "deny"
operator = "deny"
)";

std::string acl_label(const std::string& kind, const msgpack_value& record) {
  auto label = "ACL " + kind;
  for (const auto* field : {"AccessorID", "Name", "ID"})
    if (auto name = record.text(field); !name.empty())
      return label.append(" ").append(name);
  return label;
}

void skipped_acls::add(const std::string& kind, const msgpack_value& record,
                       const std::string& cause) {
  ids_.insert(model::fold(record.text("ID")));
  if (kind == "binding rule")
    auth_methods_.insert(record.text("AuthMethod"));
  findings_.add(acl_label(kind, record), "skipped: " + cause);
}

void skipped_acls::deny_dependents(acl_table& table) const {
  if (findings_.empty())
    return;
  auto missing = ids_;
  auto lacks_any = [&](const std::vector<std::string>& links) {
    return std::ranges::any_of(links, [&](const std::string& id) {
      return missing.contains(model::fold(id));
    });
  };
  for (const auto& role : table.all(model::acl_kind::role).roles)
    if (lacks_any(role->grants.policies)) {
      missing.insert(model::fold(role->id));
      table.drop(*role);
    }
  for (const auto& token : table.all(model::acl_kind::token).tokens) {
    if (!lacks_any(token->grants.policies) && !lacks_any(token->roles))
      continue;
    auto denied = *token;
    denied.grants = {};
    denied.roles.clear();
    denied.type = "client";
    denied.rules = denied_token_rules;
    table.drop(*token);
    auto restored = table.restore(std::move(denied));
    PRAETOR_ASSERT(restored);
  }
  for (const auto& method : auth_methods_)
    for (const auto& rule : table.rules_of(method))
      table.drop(*rule);
}

} // namespace praetor::storage
