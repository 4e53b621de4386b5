// Makes a secondary datacenter the home of its logins.

#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

void acl_table::set_login_home(modify_index at,
                               const model::login_home_set& command,
                               model::change_set& changes) {
  using kind = model::login_home_set::kind;
  if (owns_logins() ||
      (command.how == kind::start && may_need_primary_methods()))
    return;
  login_home_ = command.how == kind::use_primary ? model::login_home::primary
                                                 : model::login_home::local;
  indexes_.auth_methods = indexes_.binding_rules = at;
  changes.topics.push_back(model::topic::acl);
  auto store = [&](auto record) {
    record.created = record.modified = at;
    put(std::make_shared<const decltype(record)>(std::move(record)));
  };
  for (const auto& method : command.methods)
    if (!method.name.empty() && !auth_method(method.name))
      store(method);
  for (const auto& rule : command.rules)
    if (auto method = auth_method(rule.auth_method);
        method && method->created == at && !rule.id.empty())
      store(rule);
}

} // namespace praetor::storage
