// Applies changes of ACL tokens. The checks run in Consul's order, so that a
// request with several errors gets the same one.

#include "protocol/base/duration.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "storage/state/acl/acl_changer.hpp"

namespace praetor::storage {
namespace {

// Resolves links, given by id or name, to the ids of existing records.
template <class Find, class FindNamed>
status link_all(const std::vector<acl_link>& given, const std::string& what,
                Find find, FindNamed find_named,
                std::vector<std::string>& out) {
  for (auto& one : given) {
    if (auto fault = one.id.empty() ? "" : lookup_fault(one.id, what);
        !fault.empty())
      return bad_input("Error looking up " + what + " for id " +
                       in_quotes(one.id) + ": " + fault);
    auto found = one.id.empty() ? find_named(one.name) : find(one.id);
    if (!found)
      return bad_input("No such ACL " + what + " with " +
                       (one.id.empty() ? "name " + in_quotes(one.name)
                                       : "ID " + in_quotes(one.id)));
    add_once(out, found->id);
  }
  return {};
}

} // namespace

status acl_changer::operator()(const acl_token_put& asked) {
  using kind = acl_token_put::kind;
  auto made = asked.token;
  switch (asked.how) {
  case kind::bootstrap:
    return bootstrap(asked);
  case kind::legacy:
    return put_legacy(asked);
  case kind::clone:
    if (auto ok = copy_source(asked, made); !ok)
      return ok;
    break;
  case kind::update:
    if (auto ok = check_update(asked, made); !ok)
      return ok;
    break;
  case kind::create:
  case kind::login:
    if (auto ok = check_new(asked, made); !ok)
      return ok;
    break;
  }
  if (auto ok = link(asked, made); !ok)
    return ok;
  auto ok = take_identities(made.grants, "token", made.local);
  if (!ok)
    return ok;
  if (!made.rules.empty())
    return bad_input("Rules cannot be specified for this token");
  bool has_rights = !made.roles.empty() || made.grants != model::acl_grants();
  if (asked.how == kind::login && !has_rights)
    return permission_denied("no binding rule of the auth method grants "
                             "a role, policy or identity to this login");
  if (asked.how == kind::login && !asked.source.empty()) {
    if (on_.is_used_login(asked.source))
      return permission_denied("the OAuth state has already been used");
    add_used_login(on_.used_logins_, {asked.source, asked.now});
  }
  set(std::move(made));
  return {};
}

status acl_changer::check_id(const std::string& id,
                             const model::acl_token_ptr& same,
                             const model::acl_token_ptr& other,
                             const char* field) {
  std::string name = field;
  if (!is_uuid(id))
    return bad_input("Invalid Token: " + name + " is not a valid UUID");
  if (same || other)
    return bad_input("Invalid Token: " + name + " is already in use");
  if (id.starts_with(model::reserved_id_prefix))
    return bad_input("Invalid Token: UUIDs with the prefix " +
                     in_quotes(model::reserved_id_prefix) + " are reserved");
  return {};
}

status acl_changer::check_new(const acl_token_put& asked,
                              model::acl_token& made) {
  auto& accessor = made.accessor;
  auto& secret = made.secret;
  if (auto fault = lookup_fault(accessor, "token"); !fault.empty())
    return bad_input("Failed acl token lookup by accessor: " + fault);
  if (auto ok = check_id(accessor, on_.token(accessor),
                         on_.token_of_secret(accessor), "AccessorID");
      !ok)
    return ok;
  if (auto ok = check_id(secret, on_.token_of_secret(secret), on_.token(secret),
                         "SecretID");
      !ok)
    return ok;
  bool is_login = asked.how == acl_token_put::kind::login;
  if (!is_login && !made.auth_method.empty())
    return bad_input("AuthMethod field is disallowed outside of Login");
  made.made = asked.now;
  return set_end(asked.ttl, made);
}

status acl_changer::set_end(span ttl, model::acl_token& made) {
  if (ttl < span{})
    return bad_input("Token Expiration TTL '" + format_duration(ttl) +
                     "' should be > 0");
  if (ttl > span{} && made.expires != 0)
    return bad_input("Token Expiration TTL and Expiration Time cannot both be "
                     "set");
  if (ttl > span{} &&
      __builtin_add_overflow(made.made, ttl.count(), &made.expires))
    return bad_input("ExpirationTime cannot be after the year 2261");
  if (made.expires == 0)
    return {};
  PRAETOR_ASSERT(ttl >= span{});
  if (made.expires < made.made)
    return bad_input("ExpirationTime cannot be before CreateTime");
  span left{made.expires - made.made};
  auto was = " in the future (was " + format_duration(left) + ")";
  if (auto limit = model::token_ttl_limit(made.modified); left > limit)
    return bad_input("ExpirationTime cannot be more than " +
                     format_duration(limit) + was);
  if (left < model::token_ttl_min)
    return bad_input("ExpirationTime cannot be less than " +
                     format_duration(model::token_ttl_min) + was);
  return {};
}

status acl_changer::check_update(const acl_token_put& asked,
                                 model::acl_token& made) {
  auto& id = made.accessor;
  if (auto fault = lookup_fault(id, "token"); !fault.empty())
    return bad_input("Failed acl token lookup by accessor: " + fault);
  auto old = on_.token(id);
  if (!old || (old->expires > 0 && old->expires <= asked.now))
    return bad_input("Cannot find token " + in_quotes(id));
  if (!made.secret.empty() && made.secret != old->secret)
    return bad_input("Changing a tokens SecretID is not permitted");
  if (made.local != old->local)
    return bad_input("cannot toggle local mode of " + id);
  if (!made.auth_method.empty() && made.auth_method != old->auth_method)
    return bad_input("Cannot change AuthMethod of " + id);
  bool keeps_end = made.expires == 0 || made.expires == old->expires;
  if (asked.ttl != span{} || !keeps_end)
    return bad_input("Cannot change expiration time of " + id);
  id = old->accessor;
  made.secret = old->secret;
  made.auth_method = old->auth_method;
  made.user = old->user;
  made.expires = old->expires;
  made.made = old->made;
  made.created = old->created;
  return {};
}

status acl_changer::copy_source(const acl_token_put& asked,
                                model::acl_token& made) {
  if (auto fault = lookup_fault(asked.source, "token"); !fault.empty())
    return bad_input(fault);
  auto from = on_.token(asked.source);
  if (!from || (from->expires > 0 && from->expires <= asked.now))
    return token_not_found();
  if (!from->auth_method.empty())
    return bad_input("Cannot clone a token created from an auth method");
  if (!from->rules.empty())
    return bad_input("Cannot clone a legacy ACL with this endpoint");
  made.grants = from->grants;
  made.roles = from->roles;
  made.local = from->local;
  made.expires = from->expires;
  if (made.description.empty())
    made.description = from->description;
  return check_new(asked, made);
}

status acl_changer::link(const acl_token_put& asked, model::acl_token& made) {
  if (asked.how == acl_token_put::kind::clone)
    return {};
  made.grants.policies.clear();
  auto ok = link_all(
      asked.policies, "policy",
      [&](auto& id) {
        return on_.linkable_policy({id, ""});
      },
      [&](auto& name) {
        return on_.linkable_policy({"", name});
      },
      made.grants.policies);
  if (ok)
    ok = link_templates(made, on_.token(made.accessor));
  if (!ok)
    return ok;
  made.roles.clear();
  // Binding rules may name roles that do not exist; a login gets the others.
  if (asked.how == acl_token_put::kind::login) {
    for (auto& one : asked.roles)
      if (auto found = on_.role_named(one.name))
        add_once(made.roles, found->id);
    return {};
  }
  return link_all(
      asked.roles, "role", [&](auto& id) { return on_.role(id); },
      [&](auto& name) { return on_.role_named(name); }, made.roles);
}

status acl_changer::bootstrap(const acl_token_put& asked) {
  auto done = on_.indexes_.bootstrap;
  if (done != 0 && asked.reset_index == 0)
    return permission_denied("ACL bootstrap no longer "
                             "allowed (reset index: " +
                             std::to_string(done) + ")");
  if (done != 0 && asked.reset_index != done)
    return bad_input("Invalid bootstrap reset index (specified " +
                     std::to_string(asked.reset_index) +
                     ", reset index: " + std::to_string(done) + ")");
  auto made = asked.token;
  if (on_.token(made.accessor) || on_.token_of_secret(made.secret))
    return bad_input("Invalid Token: AccessorID is already in use");
  made.description = "Bootstrap Token (Global Management)";
  give_all(made, asked.now);
  PRAETOR_ASSERT(done < at_);
  on_.indexes_.bootstrap = at_;
  return {};
}

status acl_changer::put_legacy(const acl_token_put& asked) {
  auto made = asked.token;
  if (!asked.source.empty()) {
    auto from = on_.token_of_secret(asked.source);
    if (!from || from->type.empty())
      return permission_denied("the token to clone does "
                               "not exist or is not a legacy token");
    made.type = from->type;
    made.rules = from->rules;
    made.description = from->description;
  }
  if (made.type != "client" && made.type != "management")
    return bad_input("Invalid ACL Type");
  if (is_root_name(made.secret))
    return permission_denied("Cannot modify root ACL");
  auto old = on_.token_of_secret(made.secret);
  if (old && !old->grants.policies.empty())
    return bad_input("Cannot use legacy endpoint to modify a non-legacy token");
  if (auto rules =
          model::parse_acl_rules(made.rules, model::rule_syntax::legacy);
      !rules)
    return bad_input("ACL rule compilation failed: " + rules.failure().text);
  if (old) {
    made.accessor = old->accessor;
    made.made = old->made;
    made.created = old->created;
  } else if (on_.token(made.accessor)) {
    return bad_input("Invalid Token: AccessorID is already in use");
  } else {
    made.made = asked.now;
  }
  set(std::move(made));
  return {};
}

status acl_changer::remove_token(const model::acl_remove& asked) {
  if (!is_uuid(asked.id))
    return bad_input("Accessor ID is missing or an invalid UUID");
  if (asked.id == model::anonymous_token_id)
    return bad_input("Delete operation not permitted on the anonymous token");
  auto found = on_.token(asked.id);
  if (!found)
    return {};
  if (found->secret == asked.secret)
    return bad_input("Deletion of the request's authorization token is not "
                     "permitted");
  erase(*found);
  return {};
}

status acl_changer::log_out(const model::acl_remove& asked) {
  auto found = on_.token_of_secret(asked.id);
  if (!found)
    return token_not_found();
  if (found->auth_method.empty())
    return permission_denied("token wasn't created via login");
  PRAETOR_ASSERT(!asked.id.empty());
  erase(*found);
  return {};
}

} // namespace praetor::storage
