// Applies changes of ACL records. The checks run in Consul's order, so that a
// request with several errors gets the same one.

#include "protocol/base/duration.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "storage/state/acl/acl_changer.hpp"

#include <set>

namespace praetor::storage {
namespace {

constexpr const char* bad_name_text =
    "invalid Name. Only alphanumeric characters, '-' and '_' are allowed";

// Merges identities of the same name into one with the larger scope.
void tidy(std::vector<model::service_identity>& all) {
  std::stable_sort(all.begin(), all.end(),
                   [](auto& a, auto& b) { return a.service < b.service; });
  std::vector<model::service_identity> out;
  std::set<std::size_t> merged; // positions in `out`
  for (auto& one : all) {
    if (out.empty() || out.back().service != one.service) {
      out.push_back(std::move(one));
      continue;
    }
    auto& places = out.back().datacenters;
    if (places.empty() || one.datacenters.empty()) {
      places.clear();
      continue;
    }
    places.insert(places.end(), one.datacenters.begin(), one.datacenters.end());
    merged.insert(out.size() - 1);
  }
  for (auto position : merged) {
    auto& places = out[position].datacenters;
    std::sort(places.begin(), places.end());
    places.erase(std::unique(places.begin(), places.end()), places.end());
  }
  all = std::move(out);
}

void tidy(std::vector<model::node_identity>& all) {
  std::stable_sort(all.begin(), all.end(), [](auto& a, auto& b) {
    return std::pair(a.node, a.datacenter) < std::pair(b.node, b.datacenter);
  });
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

} // namespace

status take_identities(model::acl_grants& grants, const std::string& of,
                       bool is_local) {
  constexpr const char* invalid =
      "an invalid name. Only lowercase alphanumeric characters, '-' and '_' "
      "are allowed";
  for (auto& one : grants.services) {
    if (one.service.empty())
      return bad_input("Service identity is missing the service name field on "
                       "this " +
                       of);
    if (is_local && !one.datacenters.empty())
      return bad_input(
          "Service identity " + in_quotes(one.service) +
          " cannot specify a list of datacenters on a local token");
    if (!model::is_identity_name(one.service))
      return bad_input("Service identity " + in_quotes(one.service) + " has " +
                       invalid);
  }
  tidy(grants.services);
  for (auto& one : grants.nodes) {
    if (one.node.empty())
      return bad_input("Node identity is missing the node name field on this " +
                       of);
    if (one.datacenter.empty())
      return bad_input(
          "Node identity is missing the datacenter field on this " + of);
    if (!model::is_identity_name(one.node))
      return bad_input(std::string("Node identity has ") + invalid);
  }
  tidy(grants.nodes);
  return {};
}

status acl_changer::operator()(const model::acl_remove& asked) {
  using kind = model::acl_remove::kind;
  switch (asked.what) {
  case kind::token:
    return remove_token(asked);
  case kind::login_token:
    return log_out(asked);
  case kind::legacy_token:
    if (asked.id == model::anonymous_secret)
      return permission_denied("Cannot delete anonymous token");
    if (auto found = on_.token_of_secret(asked.id))
      erase(*found);
    return {};
  case kind::policy:
    return remove_policy(asked.id);
  case kind::role:
    if (auto fault = lookup_fault(asked.id, "role"); !fault.empty())
      return bad_input(fault);
    if (auto found = on_.role(asked.id))
      erase(*found);
    return {};
  case kind::binding_rule:
    if (auto fault = lookup_fault(asked.id, "binding rule"); !fault.empty())
      return bad_input(fault);
    if (auto found = on_.binding_rule(asked.id))
      erase(*found);
    return {};
  case kind::auth_method:
    remove_auth_method(asked.id);
    return {};
  case kind::expired_tokens:
    for (auto& one : on_.expired_tokens(asked.now))
      erase(*one);
    PRAETOR_ASSERT(!on_.has_expired(asked.now));
    return {};
  }
  PRAETOR_ASSERT(!"the range of kinds");
  return {};
}

status acl_changer::operator()(const model::acl_policy_put& asked) {
  auto made = asked.policy;
  if (made.name.empty())
    return bad_input("Invalid Policy: no Name is set");
  if (made.modified == model::by_template_rules) {
    if (!is_template_record(made))
      return bad_input("Invalid Policy: it is not a template");
  } else if (made.modified == model::by_later_rules) {
    if (auto fault = model::policy_name_fault(made); !fault.empty())
      return bad_input("Invalid Policy: " + fault);
  } else if (!model::is_acl_name(made.name, model::acl_policy_name_max)) {
    // A name with one slash has no fault, except under these older rules.
    auto fault = model::policy_name_fault(made);
    return bad_input("Invalid Policy: " +
                     (fault.empty() ? bad_name_text : fault));
  }
  auto namesake = on_.policy_named(made.name);
  if (asked.must_exist) {
    if (!is_uuid(made.id))
      return bad_input("Policy ID invalid UUID");
    auto old = on_.policy(made.id);
    if (!old || is_template_record(*old) != is_template_record(made))
      return bad_input("cannot find policy " + made.id);
    if (namesake && namesake != old)
      return bad_input("Invalid Policy: A policy with name " +
                       in_quotes(made.name) + " already exists");
    if (auto ok = check_builtin(made, *old); !ok)
      return ok;
    made.created = old->created;
  } else if (namesake) {
    return bad_input("Invalid Policy: A Policy with Name " +
                     in_quotes(made.name) + " already exists");
  }
  if (auto rules = model::parse_acl_rules(made.rules); !rules)
    return rules.failure();
  set(std::move(made));
  return {};
}

status acl_changer::operator()(const model::acl_role_put& asked) {
  auto made = asked.role;
  if (made.name.empty())
    return bad_input("Invalid Role: no Name is set");
  if (!model::is_acl_name(made.name, model::acl_role_name_max))
    return bad_input(std::string("Invalid Role: ") + bad_name_text);
  auto namesake = on_.role_named(made.name);
  if (asked.must_exist) {
    if (!is_uuid(made.id))
      return bad_input("Role ID invalid UUID");
    auto old = on_.role(made.id);
    if (!old)
      return bad_input("cannot find role " + made.id);
    if (namesake && namesake != old)
      return bad_input("Invalid Role: A role with name " +
                       in_quotes(made.name) + " already exists");
    made.created = old->created;
  } else if (namesake) {
    return bad_input("Invalid Role: A Role with Name " + in_quotes(made.name) +
                     " already exists");
  }
  made.grants.policies.clear();
  for (auto& one : asked.policies) {
    auto found = on_.linkable_policy(one);
    if (!found)
      return bad_input(one.id.empty() ? "No such ACL policy with name " +
                                            in_quotes(one.name)
                                      : "No such policy with ID: " + one.id);
    add_once(made.grants.policies, found->id);
  }
  if (auto ok = link_templates(made, on_.role(made.id)); !ok)
    return ok;
  if (auto ok = take_identities(made.grants, "role", false); !ok)
    return ok;
  set(std::move(made));
  return {};
}

status acl_changer::operator()(const model::acl_binding_rule_put& asked) {
  auto made = asked.rule;
  if (asked.must_exist) {
    if (!is_uuid(made.id))
      return bad_input("Binding Rule ID invalid UUID");
    auto old = on_.binding_rule(made.id);
    if (!old)
      return bad_input("cannot find binding rule " + made.id);
    if (made.auth_method.empty())
      made.auth_method = old->auth_method;
    else if (made.auth_method != old->auth_method)
      return bad_input("the AuthMethod field of an Binding Rule is immutable");
    made.created = old->created;
  }
  if (made.auth_method.empty())
    return bad_input("Invalid Binding Rule: no AuthMethod is set");
  auto method = on_.auth_method(made.auth_method);
  if (!method)
    return bad_input("cannot find auth method with name " +
                     in_quotes(made.auth_method));
  bool is_later = made.modified == model::by_later_rules;
  if (!is_later && made.bind_type == "policy")
    return bad_input("Invalid Binding Rule: unknown BindType \"policy\"");
  auto blank = method->type == "kubernetes" && !is_later
                   ? model::acl_identity()
                   : model::blank_identity(*method);
  // A rule that binds a template was validated before it was proposed.
  bool is_validated = made.modified == model::by_current_rules &&
                      made.bind_type == model::template_bind_type;
  if (auto ok = is_validated ? status() : check_binding(made, blank); !ok)
    return ok;
  set(std::move(made));
  return {};
}

status acl_changer::operator()(const model::acl_auth_method_put& asked) {
  auto made = asked.method;
  auto invalid = [](const std::string& why) {
    return bad_input("Invalid Auth Method: " + why);
  };
  if (made.name.empty())
    return invalid("no Name is set");
  if (!model::is_acl_name(made.name, model::acl_auth_method_name_max))
    return invalid(bad_name_text);
  if (auto old = on_.auth_method(made.name)) {
    if (made.type.empty())
      made.type = old->type;
    else if (made.type != old->type)
      return bad_input("the Type field of an Auth Method is immutable");
    made.created = old->created;
  }
  // A stored log may have such a method without a state key, which it rejected.
  bool is_oidc =
      made.type == model::oidc_method_type && !made.state_key.empty();
  if (made.type != "jwt" && made.type != "kubernetes" && !is_oidc)
    return invalid("Type should be one of: [jwt kubernetes]");
  auto ttl = made.max_token_ttl;
  if (auto limit = model::token_ttl_limit(made.modified); ttl > limit)
    return bad_input("MaxTokenTTL " + format_duration(ttl) +
                     " cannot be more than " + format_duration(limit));
  if (ttl != span{} && ttl < model::token_ttl_min)
    return bad_input("MaxTokenTTL " + format_duration(ttl) +
                     " cannot be less than " +
                     format_duration(model::token_ttl_min));
  auto& locality = made.token_locality;
  if (!locality.empty() && locality != "local" && locality != "global")
    return invalid("TokenLocality should be one of 'local' or 'global'");
  if (!asked.fault.empty())
    return invalid(asked.fault);
  set(std::move(made));
  return {};
}

status acl_changer::operator()(const model::acl_begin& asked) {
  auto policy = on_.policy(model::management_policy_id);
  if (!policy || policy->rules != model::management_rules) {
    auto made = *model::builtin_policy(model::management_policy_id);
    if (policy) {
      made.name = policy->name;
      made.description = policy->description;
      made.created = policy->created;
    }
    set(std::move(made));
  }
  if (!asked.master_secret.empty() &&
      !on_.token_of_secret(asked.master_secret)) {
    model::acl_token made;
    made.accessor = asked.master_accessor;
    made.secret = asked.master_secret;
    made.description = "Master Token";
    give_all(made, asked.now);
    if (on_.indexes_.bootstrap == 0)
      on_.indexes_.bootstrap = at_;
  }
  if (!on_.token_of_secret(model::anonymous_secret)) {
    model::acl_token made;
    made.accessor = model::anonymous_token_id;
    made.secret = model::anonymous_secret;
    made.description = "Anonymous Token";
    made.made = asked.now;
    set(std::move(made));
  }
  PRAETOR_ASSERT(on_.policy(model::management_policy_id));
  PRAETOR_ASSERT(on_.token_of_secret(model::anonymous_secret));
  return {};
}

// The legacy API shows only tokens that have a type.
void acl_changer::give_all(model::acl_token& made, wall_ns now) {
  made.grants.policies = {model::management_policy_id};
  made.type = "management";
  made.made = now;
  set(std::move(made));
}

status acl_changer::check_builtin(const model::acl_policy& made,
                                  const model::acl_policy& old) {
  auto builtin = model::builtin_policy(old.id);
  if (!builtin)
    return {};
  auto rest = " the builtin " + builtin->name + " policy is not permitted";
  if (!made.datacenters.empty())
    return bad_input("Changing the Datacenters of" + rest);
  if (made.rules != old.rules)
    return bad_input("Changing the Rules for" + rest);
  return {};
}

status acl_changer::remove_policy(const std::string& id) {
  if (auto fault = lookup_fault(id, "policy"); !fault.empty())
    return bad_input(fault);
  if (auto builtin = model::builtin_policy(id))
    return bad_input("Delete operation not permitted on the builtin " +
                     builtin->name + " policy");
  if (auto found = on_.policy(id))
    erase(*found);
  return {};
}

// Also removes the method's binding rules, and the tokens that it has issued.
void acl_changer::remove_auth_method(const std::string& name) {
  auto found = on_.auth_method(name);
  if (!found)
    return;
  for (auto& one : on_.rules_of(name))
    erase(*one);
  for (auto& one : on_.tokens_.all([&](auto& token) {
         return model::equal_folded(token.auth_method, name);
       }))
    erase(*one);
  erase(*found);
  PRAETOR_ASSERT(on_.rules_of(name).empty());
}

status acl_table::apply(modify_index at, const model::acl_change& change,
                        model::change_set& changes) {
  PRAETOR_ASSERT(at >= changed());
  acl_changer to(*this, at);
  auto ok = std::visit(to, change.what);
  PRAETOR_ASSERT(ok || !to.has_changed());
  PRAETOR_ASSERT(!to.has_changed() || changed() == at);
  if (to.has_changed())
    changes.topics.push_back(model::topic::acl);
  return ok;
}

} // namespace praetor::storage
