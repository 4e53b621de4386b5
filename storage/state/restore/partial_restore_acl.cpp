// Plans the partial restore of ACL records.

#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "storage/state/restore/partial_restore.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {
namespace {

std::vector<model::acl_link> links_to(const std::vector<std::string>& ids) {
  std::vector<model::acl_link> links;
  links.reserve(ids.size());
  for (auto& id : ids)
    links.push_back({id, ""});
  return links;
}

// Creates a token that no client could: one of the configuration, or of the
// legacy interface, whose secret is no UUID, or the anonymous one. An update
// brings its rights.
std::optional<model::acl_change> begin_token(const model::acl_token& was) {
  if (was.secret == model::anonymous_secret)
    return model::acl_change{model::acl_begin{"", "", was.made}};
  if (is_uuid(was.secret) || !was.rules.empty())
    return {};
  model::acl_token_put made;
  made.how = model::acl_token_put::kind::legacy;
  made.token.accessor = was.accessor;
  made.token.secret = was.secret;
  made.token.type = "client"; // which grants nothing yet
  made.now = was.made;
  return model::acl_change{std::move(made)};
}

// The command that makes the token what it was. A new one keeps the time at
// which it was made, from which its lifetime counts.
model::acl_token_put put_token(const model::acl_token& was,
                               const acl_table& archived, bool exists) {
  using kind = model::acl_token_put::kind;
  PRAETOR_ASSERT(!was.accessor.empty() && !was.secret.empty());
  model::acl_token_put made;
  made.token = was;
  made.now = was.made;
  made.policies = links_to(was.grants.policies);
  made.roles = links_to(was.roles);
  if (!was.rules.empty()) {
    made.how = kind::legacy;
  } else if (exists) {
    made.how = kind::update;
  } else if (!was.auth_method.empty()) {
    made.how = kind::login;
    for (auto& one : made.roles) // a login names them
      if (auto role = archived.role(one.id))
        one.name = role->name;
  }
  return made;
}

std::string with_description(const std::string& name,
                             const std::string& description) {
  return description.empty() ? name : name + " (" + description + ")";
}

bool can_become(const model::acl_token& now, const model::acl_token& was) {
  return now.secret == was.secret && now.expires == was.expires &&
         now.local == was.local && now.auth_method == was.auth_method &&
         (was.rules.empty() || now.grants.policies.empty());
}

// The record as a client would write it. The indexes of an archive can be ahead
// of this cluster's, and a write must not link deleted records.
template <class Record>
Record writable(Record record, const acl_table& table) {
  record.created = record.modified = 0;
  if constexpr (requires { record.hash; })
    record.hash = {};
  if constexpr (requires { record.grants; })
    std::erase_if(record.grants.policies,
                  [&](auto& id) { return !table.policy(id); });
  if constexpr (requires { record.roles; })
    std::erase_if(record.roles, [&](auto& id) { return !table.role(id); });
  return record;
}

class acl_restore_planner {
public:
  acl_restore_planner(const acl_table& archived, const acl_table& current,
                      const restore_request& by)
      : archived_(archived), current_(current), time_(by.now),
        caller_(current.token_of_secret(by.secret)) {
    if (!caller_)
      return;
    auto preserve = [&](const std::vector<std::string>& ids) {
      caller_links_.insert(ids.begin(), ids.end());
    };
    auto preserve_grants = [&](const model::acl_grants& grants) {
      preserve(grants.policies);
      for (const auto& link : grants.templates)
        caller_links_.insert(link.id);
    };
    preserve_grants(caller_->grants);
    preserve(caller_->roles);
    for (const auto& id : caller_->roles)
      if (auto role = current.role(id); role && !archived.role(id))
        preserve_grants(role->grants);
  }

  restore_plan plan() && {
    remove_tokens();
    restore_policies();
    restore_roles();
    restore_auth_methods();
    restore_tokens();
    return std::move(plan_);
  }

private:
  using record_kind = model::acl_remove::kind;

  template <class Change>
  void add(Change change) {
    plan_.commands.emplace_back(model::acl_change{std::move(change)});
  }
  // A record that is created again counts as written, not as removed.
  void remove(record_kind kind, const std::string& id,
              const std::string& record, bool returns = false) {
    if (!returns)
      plan_.name_deleted(record);
    plan_.removed += returns ? 0 : 1;
    add(model::acl_remove{kind, id, "", 0});
  }
  // Counts the record, and returns whether it has to be written. Links to
  // records that exist on neither side make no difference.
  template <class Record>
  bool count_write(const std::shared_ptr<const Record>& stored,
                   const Record& archived) {
    bool is_equal =
        stored &&
        (is_same(*stored, archived) ||
         (writable(*stored, archived_) == writable(archived, archived_) &&
          writable(*stored, current_) == writable(archived, archived_)));
    ++(is_equal ? plan_.unchanged : plan_.written);
    return !is_equal;
  }

  // Removing an auth method also removes its binding rules and tokens.
  bool is_removed_method(const std::string& name) const {
    auto stored = current_.auth_method(name);
    if (!stored || (caller_ && model::equal_folded(caller_->auth_method, name)))
      return false;
    auto archived = archived_.auth_method(name);
    return !archived || archived->type != stored->type;
  }
  bool is_updatable(const model::acl_token& stored) const {
    auto archived = archived_.token(stored.accessor);
    return stored.accessor == model::anonymous_token_id ||
           (archived && can_become(stored, *archived) &&
            !is_removed_method(stored.auth_method));
  }
  bool is_updatable(const model::acl_binding_rule& stored) const {
    auto archived = archived_.binding_rule(stored.id);
    return archived && archived->auth_method == stored.auth_method &&
           !is_removed_method(stored.auth_method);
  }

  void remove_tokens();
  void restore_policies();
  void restore_roles();
  void restore_auth_methods();
  void restore_tokens();

  const acl_table& archived_;
  const acl_table& current_;
  wall_ns time_;
  model::acl_token_ptr caller_;
  std::set<std::string> caller_links_; // IDs of policies and roles
  restore_plan plan_;
};

void acl_restore_planner::remove_tokens() {
  for (auto& token : current_.all(model::acl_kind::token).tokens)
    if (token != caller_ && !is_updatable(*token))
      remove(record_kind::token, token->accessor,
             with_description("token " + token->accessor, token->description),
             archived_.token(token->accessor) != nullptr);
}

// A policy that remains, but has the name of another archived policy, is first
// renamed to its ID.
void acl_restore_planner::restore_policies() {
  for (auto& policy :
       current_.all(model::acl_kind::policy_or_template).policies) {
    if (model::builtin_policy(policy->id))
      continue;
    auto namesake = archived_.policy_named(policy->name);
    if (!archived_.policy(policy->id) && !caller_links_.contains(policy->id)) {
      remove(record_kind::policy, policy->id, "policy " + policy->name);
    } else if (namesake && namesake->id != policy->id) {
      auto renamed = *policy;
      renamed.name = is_template_record(*policy)
                         ? model::template_record_name(policy->id)
                         : policy->id;
      add(model::put_policy(std::move(renamed), true));
    }
  }
  for (auto& policy :
       archived_.all(model::acl_kind::policy_or_template).policies) {
    auto stored = current_.policy(policy->id);
    if (stored && model::builtin_policy(policy->id))
      continue; // each release has its own rules in it
    if (count_write(stored, *policy))
      add(model::put_policy(writable(*policy, archived_), stored != nullptr));
  }
}

void acl_restore_planner::restore_roles() {
  auto put = [&](const model::acl_role& role, bool exists) {
    add(model::acl_role_put{role, links_to(role.grants.policies), exists});
  };
  for (auto& role : current_.all(model::acl_kind::role).roles) {
    auto archived = archived_.role(role->id);
    auto namesake = archived_.role_named(role->name);
    if (!archived && !caller_links_.contains(role->id)) {
      remove(record_kind::role, role->id, "role " + role->name);
    } else if (namesake && namesake != archived) {
      auto renamed =
          archived ? writable(*archived, archived_) : writable(*role, current_);
      renamed.name = role->id;
      put(renamed, true);
    }
  }
  for (auto& role : archived_.all(model::acl_kind::role).roles)
    if (auto stored = current_.role(role->id); count_write(stored, *role))
      put(writable(*role, archived_), stored != nullptr);
}

void acl_restore_planner::restore_auth_methods() {
  using model::acl_kind;
  for (auto& rule : current_.all(acl_kind::binding_rule).binding_rules)
    if (!is_updatable(*rule))
      remove(record_kind::binding_rule, rule->id,
             with_description("binding rule " + rule->id, rule->description),
             archived_.binding_rule(rule->id) != nullptr);
  for (auto& method : current_.all(acl_kind::auth_method).auth_methods)
    if (is_removed_method(method->name))
      remove(record_kind::auth_method, method->name,
             "auth method " + method->name,
             archived_.auth_method(method->name) != nullptr);
  for (auto& method : archived_.all(acl_kind::auth_method).auth_methods)
    if (count_write(current_.auth_method(method->name), *method))
      add(model::acl_auth_method_put{writable(*method, archived_), ""});
  for (auto& rule : archived_.all(acl_kind::binding_rule).binding_rules) {
    auto stored = current_.binding_rule(rule->id);
    if (stored && !is_updatable(*stored))
      stored = nullptr;
    auto method = archived_.auth_method(rule->auth_method);
    PRAETOR_ASSERT(method);
    if (count_write(stored, *rule))
      add(model::put_rule(writable(*rule, archived_), method->type,
                          stored != nullptr));
  }
}

void acl_restore_planner::restore_tokens() {
  for (auto& archived : archived_.all(model::acl_kind::token).tokens) {
    auto token = writable(*archived, archived_);
    auto stored = current_.token(token.accessor);
    if (caller_ && (stored == caller_ || token.secret == caller_->secret)) {
      ++plan_.unchanged;
      continue;
    }
    if (stored && !is_updatable(*stored))
      stored = nullptr;
    bool is_expired = token.expires > 0 && token.expires <= time_;
    // A login cannot create a token without permissions.
    bool is_empty_login = !stored && !token.auth_method.empty() &&
                          token.roles.empty() &&
                          token.grants == model::acl_grants();
    if (is_expired || is_empty_login || !count_write(stored, *archived))
      continue;
    auto creation = stored ? std::nullopt : begin_token(token);
    if (creation)
      plan_.commands.emplace_back(*creation);
    add(put_token(token, archived_, stored || creation));
  }
}

} // namespace

restore_plan plan_acl_restore(const acl_table& archived,
                              const acl_table& current,
                              const restore_request& by) {
  return acl_restore_planner(archived, current, by).plan();
}

} // namespace praetor::storage
