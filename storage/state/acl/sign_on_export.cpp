#include "storage/state/acl/sign_on_export.hpp"

namespace praetor::storage {

std::vector<std::string> sign_on_methods(const acl_table& table) {
  std::vector<std::string> names;
  for (const auto& method :
       table.all(model::acl_kind::auth_method).auth_methods)
    if (!method->state_key.empty())
      names.push_back(method->name);
  return names;
}

acl_table without_sign_on(const acl_table& table) {
  auto remaining = table;
  for (const auto& name : sign_on_methods(table)) {
    table.tokens().each("", [&](const auto&, const auto& token) {
      if (model::equal_folded(token->auth_method, name))
        remaining.drop(*token);
      return true;
    });
    for (const auto& rule : table.rules_of(name))
      remaining.drop(*rule);
    remaining.drop(*table.auth_method(name));
  }
  return remaining;
}

} // namespace praetor::storage
