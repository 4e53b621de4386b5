#include "storage/state/acl_access.hpp"

#include "protocol/model/acl_rules.hpp"
#include "protocol/model/mesh_rights.hpp"
#include "protocol/model/permitted.hpp"
#include "storage/state/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

using model::access;
using model::permission_denied;
using model::resource;

// -- the rules of a token -----------------------------------------------------

class collector {
public:
  collector(const acl_table& from, const std::string& datacenter)
      : from_(from), datacenter_(datacenter) {}

  void add(const model::acl_token& token) {
    add(token.grants);
    for (auto& id : token.roles)
      if (auto role = from_.role(id))
        add(role->grants);
    if (token.type == "management")
      add(model::management_rules, model::rule_syntax::current);
    else if (!token.rules.empty())
      add(token.rules, model::rule_syntax::legacy);
  }

  model::acl_rules take() { return std::move(rules_); }

private:
  bool is_meant(const std::vector<std::string>& datacenters) const {
    return datacenters.empty() ||
           std::find(datacenters.begin(), datacenters.end(), datacenter_) !=
               datacenters.end();
  }

  void add(const model::acl_grants& grants) {
    for (auto& id : grants.policies)
      if (auto one = from_.policy(id); one && is_meant(one->datacenters))
        add(one->rules, model::rule_syntax::current);
    for (auto& one : grants.services)
      if (is_meant(one.datacenters))
        merge(rules_, rules_of(one));
    for (auto& one : grants.nodes)
      if (one.datacenter == datacenter_)
        merge(rules_, rules_of(one));
  }

  // Rules in the table can be parsed, because they were checked before they
  // were stored.
  void add(std::string_view text, model::rule_syntax syntax) {
    if (auto rules = model::parse_acl_rules(text, syntax))
      merge(rules_, *rules);
  }

  const acl_table& from_;
  const std::string& datacenter_;
  model::acl_rules rules_;
};

// -- commands ---------------------------------------------------------------

status unless(bool is_allowed) {
  return is_allowed ? status() : permission_denied();
}

bool changes(const model::catalog_register& command, const model::node& old) {
  auto& given = command.node;
  return !command.skip_node_update &&
         (given.id != old.id || !model::equal_folded(given.name, old.name) ||
          given.address != old.address || given.datacenter != old.datacenter ||
          given.tagged_addresses != old.tagged_addresses ||
          given.meta != old.meta);
}

// Has an overload for every command, so a new one without an ACL rule does not
// compile.
class guard {
public:
  guard(const state& on, const model::authorizer& who, const known_facts& known)
      : on_(on), who_(who), known_(known) {}

  status operator()(const model::kv_operation& x) const {
    return unless(x.verb == model::kv_verb::remove_tree
                      ? who_.allows_tree(x.key)
                      : writes(resource::key, x.key));
  }

  // Of the whole tree, keys may change that nobody can name yet.
  status operator()(const model::keys_restore& x) const {
    for (auto& one : x.there)
      if (!writes(resource::key, one.key))
        return permission_denied();
    for (auto& key : x.gone)
      if (!writes(resource::key, key))
        return permission_denied();
    return unless(!x.is_whole || (x.is_tree ? who_.allows_tree(x.name)
                                            : writes(resource::key, x.name)));
  }

  // `refused` checks the operations one by one.
  status operator()(const model::transaction&) const { return {}; }

  status operator()(const model::catalog_register& x) const {
    auto& name = x.node.name;
    auto node = on_.catalog.node(name);
    bool is_new = !node && !(known_.has_node && x.skip_node_update);
    if ((is_new || (node && changes(x, *node))) &&
        !writes(resource::node, name))
      return permission_denied();
    if (x.service) {
      auto old = on_.catalog.service(name, x.service->id);
      if (!writes(resource::service, x.service->name) ||
          (old && !writes(resource::service, old->name)))
        return permission_denied();
    }
    for (auto& one : x.checks)
      if (auto ok = register_check(x, one); !ok)
        return ok;
    return {};
  }

  // The right to write a node includes everything that is on it.
  status operator()(const model::catalog_deregister& x) const {
    if (writes(resource::node, x.node))
      return {};
    if (!x.service_id.empty()) {
      auto service = on_.catalog.service(x.node, x.service_id);
      if (!service)
        return fail(errc::not_found, "Unknown service '" + x.service_id + "'");
      return unless(writes(resource::service, service->name));
    }
    if (x.check_id.empty())
      return permission_denied();
    auto check = on_.catalog.check(x.node, x.check_id);
    if (!check)
      return fail(errc::not_found, "Unknown check '" + x.check_id + "'");
    return unless(!check->service_id.empty() &&
                  writes(resource::service, check->service_name));
  }

  status operator()(const model::session_create& x) const {
    return unless(writes(resource::session, x.session.node));
  }
  status operator()(const model::session_destroy& x) const {
    auto old = on_.catalog.session(x.id);
    return unless(!old || writes(resource::session, old->node));
  }

  status operator()(const model::query_put& x) const {
    auto old = on_.queries.get(x.query.id);
    return unless(may_write(x.query) && (!old || may_write(*old)));
  }
  status operator()(const model::query_remove& x) const {
    auto old = on_.queries.get(x.id);
    return unless(!old || may_write(*old));
  }

  status operator()(const model::autopilot_set&) const {
    return unless(who_.allows(resource::operators, access::write));
  }
  status operator()(const model::coordinate_update& x) const {
    return unless(
        std::all_of(x.updates.begin(), x.updates.end(), [&](auto& one) {
          return writes(resource::node, one.node);
        }));
  }

  // Bootstrapping, login and logout need no rights: they are for clients that
  // have no other token.
  status operator()(const model::acl_change& x) const {
    using put = model::acl_token_put::kind;
    using remove = model::acl_remove::kind;
    auto* made = std::get_if<model::acl_token_put>(&x.what);
    auto* gone = std::get_if<model::acl_remove>(&x.what);
    bool is_open =
        (made && (made->how == put::bootstrap || made->how == put::login)) ||
        (gone && gone->what == remove::login_token);
    return unless(is_open || who_.allows(resource::acl, access::write));
  }

  // A change that cannot be decoded is refused when it is applied.
  status operator()(const model::mesh_command& x) const {
    auto change = model::decode_change(x.change);
    return change ? std::visit(*this, *change) : status();
  }
  status operator()(const model::config_put& x) const {
    return unless(may_change(who_, x.entry));
  }
  status operator()(const model::config_remove& x) const {
    return unless(model::may_change(who_, x.kind, x.name));
  }
  status operator()(const model::config_remove_if& x) const {
    return unless(model::may_change(who_, x.kind, x.name));
  }
  status operator()(const model::intention_put& x) const {
    auto old = mesh_of(on_).intention(x.what.id);
    return unless(may_change(who_, x.what) && (!old || may_change(who_, *old)));
  }
  status operator()(const model::intention_remove& x) const {
    auto old = mesh_of(on_).intention(x.id);
    return unless(!old || may_change(who_, *old));
  }
  status operator()(const model::intentions_set& x) const {
    return unless(
        who_.allows(resource::intention, x.destination.name, access::write));
  }
  status operator()(const model::authority_set&) const {
    return unless(who_.allows(resource::operators, access::write));
  }
  status operator()(const model::roots_remove&) const { return all(); }

  // These concern the whole state, secrets included.
  status operator()(const model::restore_part&) const { return all(); }
  status operator()(const model::restore_abort&) const { return all(); }
  status operator()(const model::reap_tombstones&) const { return all(); }
  status operator()(const model::session_renew&) const { return all(); }
  status operator()(const model::end_overdue&) const { return all(); }
  status operator()(const model::journal_note&) const { return all(); }

  // -- operations of transactions --------------------------------------------

  // `permitted` filters the results of reads afterwards.
  status operation(const model::kv_operation& x) const {
    switch (x.verb) {
    case model::kv_verb::get:
    case model::kv_verb::get_tree:
      return {};
    case model::kv_verb::check_index:
    case model::kv_verb::check_session:
      return unless(who_.allows(resource::key, x.key, access::read));
    default:
      return (*this)(x);
    }
  }
  status operation(const model::node_operation& x) const {
    return unless(x.verb == model::record_verb::get ||
                  writes(resource::node, x.node.name));
  }
  status operation(const model::service_operation& x) const {
    if (x.verb == model::record_verb::get)
      return {};
    auto old = on_.catalog.service(x.service.node, x.service.id);
    return unless(writes(resource::service, x.service.name) &&
                  (!old || writes(resource::service, old->name)));
  }
  status operation(const model::check_operation& x) const {
    auto& check = x.check;
    if (x.verb == model::record_verb::get)
      return {};
    if (check.service_id.empty())
      return unless(writes(resource::node, check.node));
    auto service = on_.catalog.service(check.node, check.service_id);
    return unless(writes(resource::service,
                         service ? service->name : check.service_name));
  }
  status operation(const model::impossible_operation&) const { return {}; }

private:
  bool writes(resource what, const std::string& name) const {
    return who_.allows(what, name, access::write);
  }
  bool may_write(const model::prepared_query& one) const {
    return !has_guard(one) || writes(resource::query, one.name);
  }
  status all() const {
    return unless(who_.allows(resource::acl, access::write));
  }

  status register_check(const model::catalog_register& of,
                        const model::check& one) const {
    if (one.service_id.empty())
      return unless(writes(resource::node, of.node.name));
    if (of.service && of.service->id == one.service_id)
      return {}; // was checked with the service
    auto other = on_.catalog.service(of.node.name, one.service_id);
    if (!other)
      return fail(errc::not_found, "Unknown service '" + one.service_id +
                                       "' for check '" + one.id + "'");
    return unless(writes(resource::service, other->name));
  }

  const state& on_;
  const model::authorizer& who_;
  const known_facts& known_;
};

} // namespace

result<token_rules> rules_of(const acl_table& table, const std::string& secret,
                             const std::string& datacenter, wall_ns now) {
  if (is_root_name(secret))
    return fail(errc::bad_input, "Cannot resolve root ACL");
  auto token =
      table.token_of_secret(secret.empty() ? model::anonymous_secret : secret);
  if (!token && secret.empty())
    return token_rules(); // new cluster, without the built-in tokens
  if (!token || (token->expires > 0 && token->expires <= now))
    return model::token_not_found();
  collector from(table, datacenter);
  from.add(*token);
  return token_rules{from.take(), token->expires};
}

std::optional<model::outcome> refused(const state& on,
                                      const model::authorizer& who,
                                      const model::command& command,
                                      const known_facts& known) {
  guard of(on, who, known);
  model::outcome out;
  if (auto ok = std::visit(of, command); !ok)
    out.failure = ok.failure();
  if (auto* all = std::get_if<model::transaction>(&command))
    for (std::size_t i = 0; i < all->operations.size(); ++i) {
      auto ok = std::visit([&](auto& one) { return of.operation(one); },
                           all->operations[i]);
      if (!ok)
        out.failures.push_back({i, ok.failure().text});
    }
  out.accepted = false;
  bool is_refused = out.failure.code != errc::ok || !out.failures.empty();
  return is_refused ? std::optional(std::move(out)) : std::nullopt;
}

} // namespace praetor::storage
