#include "storage/state/acl/acl_access.hpp"

#include "protocol/base/errors.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/acl/session_owner.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/mesh/mesh_rights.hpp"
#include "storage/state/acl/token_rules.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

using model::access;
using model::require_all;
using model::resource;

// -- commands ---------------------------------------------------------------

bool changes(const model::catalog_register& command, const model::node& old) {
  auto& given = command.node;
  return !command.skip_node_update &&
         (given.id != old.id || !model::equal_folded(given.name, old.name) ||
          given.address != old.address || given.datacenter != old.datacenter ||
          given.tagged_addresses != old.tagged_addresses ||
          given.meta != old.meta || given.later_json != old.later_json);
}

// Has an overload for every command, so a new one without an ACL rule does not
// compile.
class guard {
public:
  guard(const state& on, const model::authorizer& who, const known_facts& known)
      : on_(on), who_(who), known_(known) {}

  status operator()(const model::kv_operation& x) const {
    return x.verb == model::kv_verb::remove_tree ? require_tree(who_, x.key)
                                                 : writes(resource::key, x.key);
  }

  // Of the whole tree, keys may change that nobody can name yet. The error
  // names the prefix, because the token may not be allowed to list the keys.
  status operator()(const model::keys_restore& x) const {
    auto is_writable = [&](const std::string& key) {
      return who_.allows(resource::key, key, access::write);
    };
    if (!std::ranges::all_of(x.gone, is_writable) ||
        !std::ranges::all_of(
            x.there, [&](auto& entry) { return is_writable(entry.key); }))
      return lacks_permission(who_, resource::key, access::write,
                              (x.is_tree ? "a key with the prefix " : "") +
                                  model::quoted(x.name));
    if (!x.is_whole)
      return {};
    return x.is_tree ? require_tree(who_, x.name)
                     : writes(resource::key, x.name);
  }

  status operator()(const model::history_erase& x) const {
    return writes(resource::key, x.key);
  }

  // `refused` checks the operations one by one.
  status operator()(const model::transaction&) const { return {}; }

  status operator()(const model::catalog_register& x) const {
    auto& name = x.node.name;
    auto node = on_.catalog.node(name);
    bool is_new = !node && !(known_.has_node && x.skip_node_update);
    if (is_new || (node && changes(x, *node)))
      if (auto ok = may_put(x.node); !ok)
        return ok;
    if (is_open_registration(x))
      return {};
    if (x.service)
      if (auto ok = may_put(name, *x.service); !ok)
        return ok;
    for (auto& one : x.checks)
      if (auto ok = register_check(x, one); !ok)
        return ok;
    return {};
  }

  // The right to write a node includes everything that is on it.
  status operator()(const model::catalog_deregister& x) const {
    auto of_node = writes_node(x.node);
    if (of_node)
      return {};
    PRAETOR_ASSERT(of_node.failure().code == errc::denied);
    if (!x.service_id.empty()) {
      auto service = on_.catalog.service(x.node, x.service_id);
      if (!service)
        return fail(errc::not_found, "Unknown service '" + x.service_id + "'");
      if (service == server_instance(on_.catalog, x.node))
        return of_node;
      return writes_stored(resource::service, service->name,
                           "the service with this ID");
    }
    if (x.check_id.empty())
      return of_node;
    auto check = on_.catalog.check(x.node, x.check_id);
    if (!check)
      return fail(errc::not_found, "Unknown check '" + x.check_id + "'");
    return check->service_id.empty() ? of_node : writes_owner(*check);
  }

  status operator()(const model::session_create& x) const {
    return writes_stored(resource::session, x.session.node,
                         "the node of this session");
  }
  status operator()(const model::session_destroy& x) const {
    auto old = on_.catalog.session(x.id);
    if (!old)
      return {};
    return require_all({writes_stored(resource::session, old->node,
                                      "the node of this session"),
                        check_session_owner(who_, old->id)});
  }

  status operator()(const model::query_put& x) const {
    auto old = on_.queries.get(x.query.id);
    return require_all(
        {has_guard(x.query) ? writes(resource::query, x.query.name) : status(),
         may_replace(old.get())});
  }
  status operator()(const model::query_remove& x) const {
    return may_replace(on_.queries.get(x.id).get());
  }

  status operator()(const model::autopilot_set&) const {
    return require(who_, resource::operators, access::write);
  }
  status operator()(const model::client_limit_set&) const {
    return require(who_, resource::operators, access::write);
  }
  status operator()(const model::coordinate_update& x) const {
    for (auto& update : x.updates)
      if (auto ok = writes_node(update.node); !ok)
        return ok;
    return {};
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
    return is_open ? status() : all();
  }

  // A change that cannot be decoded is refused when it is applied.
  status operator()(const model::mesh_command& x) const {
    auto change = model::decode_change(x.change);
    return change ? std::visit(*this, *change) : status();
  }
  status operator()(const model::config_put& x) const {
    return require_all({may_change(who_, x.entry),
                        may_replace_entry(kind_of(x.entry), x.entry.name)});
  }
  status operator()(const model::config_remove& x) const {
    return require_all({model::may_change(who_, x.kind, x.name),
                        may_replace_entry(x.kind, x.name)});
  }
  status operator()(const model::config_remove_if& x) const {
    return require_all({model::may_change(who_, x.kind, x.name),
                        may_replace_entry(x.kind, x.name)});
  }
  status operator()(const model::intention_put& x) const {
    return require_all(
        {may_change(who_, x.what), may_replace_intention(x.what.id)});
  }
  status operator()(const model::intention_remove& x) const {
    return may_replace_intention(x.id);
  }
  status operator()(const model::intentions_set& x) const {
    return writes(resource::intention, x.destination.name);
  }
  status operator()(const model::authority_set&) const {
    return require(who_, resource::operators, access::write);
  }
  status operator()(const model::roots_remove&) const { return all(); }
  status operator()(const model::virtual_ips_enable&) const { return all(); }
  status operator()(const model::federation_states_set&) const { return all(); }
  status operator()(const model::manual_virtual_ips_set&) const {
    return require(who_, resource::mesh, access::write);
  }

  // These concern the whole state, secrets included.
  status operator()(const model::server_command auto&) const { return all(); }

  // -- operations of transactions --------------------------------------------

  // `permitted` filters the results of reads afterwards.
  status operation(const model::kv_operation& x) const {
    switch (x.verb) {
    case model::kv_verb::get:
    case model::kv_verb::get_tree:
      return {};
    case model::kv_verb::check_index:
    case model::kv_verb::check_session:
      return require(who_, resource::key, x.key, access::read);
    default:
      return (*this)(x);
    }
  }
  status operation(const model::node_operation& x) const {
    return x.verb == model::record_verb::get ? status() : may_put(x.node);
  }
  status operation(const model::service_operation& x) const {
    return x.verb == model::record_verb::get
               ? status()
               : may_put(x.service.node, x.service);
  }
  status operation(const model::check_operation& x) const {
    auto& check = x.check;
    if (x.verb == model::record_verb::get)
      return {};
    bool removes = x.verb == model::record_verb::remove ||
                   x.verb == model::record_verb::remove_cas;
    if (removes && check.service_id.empty() && writes_node(check.node))
      return {};
    return require_all(
        {writes_owner(check), may_replace(check.node, check.id)});
  }
  status operation(const model::impossible_operation&) const { return {}; }

private:
  status writes(resource what, const std::string& name) const {
    return require(who_, what, name, access::write);
  }
  status writes_stored(resource what, const std::string& name,
                       std::string_view description) const {
    return require_stored(who_, what, name, access::write, description);
  }
  // The catalog ignores the case of node names, and rules do not.
  status writes_node(const std::string& name) const {
    if (auto ok = writes(resource::node, name); !ok)
      return ok;
    auto stored = on_.catalog.node(name);
    return stored ? writes_stored(resource::node, stored->name,
                                  "this node as the catalog spells it")
                  : status();
  }
  // A node that is registered with the ID of another one replaces that node.
  status may_put(const model::node& node) const {
    auto replaced = node.id.empty() ? nullptr : on_.catalog.node_by_id(node.id);
    return require_all({writes_node(node.name),
                        replaced
                            ? writes_stored(resource::node, replaced->name,
                                            "the node that has this ID now")
                            : status()});
  }
  // A proxy receives the traffic of its destination.
  status may_put(const std::string& node, const model::service& service) const {
    auto replaced = on_.catalog.service(node, service.id);
    // This name makes the node a server to DNS clients and to peers.
    bool becomes_server = model::equal_folded(service.name, server_service) &&
                          (!replaced || replaced->name != service.name);
    if (becomes_server || (service.id == server_service &&
                           (!replaced || replaced->name == server_service)))
      if (auto ok = writes_node(node); !ok)
        return ok;
    return require_all({writes(resource::service, service.name),
                        writes(resource::service, connect_target(service)),
                        replaced
                            ? writes_stored(resource::service, replaced->name,
                                            "the service that has this ID now")
                            : status()});
  }
  // The owner of a check is its service, or else its node.
  status writes_owner(const model::check& check) const {
    if (check.service_id.empty())
      return writes_node(check.node);
    auto owner = on_.catalog.service(check.node, check.service_id);
    return writes_stored(resource::service,
                         owner ? owner->name : check.service_name,
                         "the service of this check");
  }
  status may_replace(const std::string& node,
                     const std::string& check_id) const {
    auto replaced = on_.catalog.check(node, check_id);
    if (replaced)
      return writes_owner(*replaced);
    return is_reserved_check_id(check_id) ? writes_node(node) : status();
  }
  status may_replace(const model::prepared_query* old) const {
    if (!old || !has_guard(*old))
      return {};
    return writes_stored(resource::query, old->name, "this prepared query");
  }
  // Config entries ignore the case of names, and rules do not.
  status may_replace_entry(model::entry_kind kind,
                           const std::string& name) const {
    auto old = mesh_of(on_).find(kind, name);
    if (!old || model::may_change(who_, kind, old->name))
      return {};
    return lacks_permission(who_, resource::service, access::write,
                            "this service as the stored entry spells it");
  }
  status may_replace_intention(const std::string& id) const {
    auto old = mesh_of(on_).intention(id);
    return old ? writes_stored(resource::intention, old->destination.name,
                               "the destination of this intention")
               : status();
  }
  status all() const { return require(who_, resource::acl, access::write); }

  // The name of the servers' own service always needs its permission.
  bool is_open_registration(const model::catalog_register& command) const {
    return known_.has_open_discovery && known_.is_from_agent &&
           (!command.service ||
            !model::equal_folded(command.service->name, server_service)) &&
           writes_node(command.node.name).has_value();
  }

  // A token that may deregister an instance with its node may also report that
  // the instance fails. An agent does so if the instance's token is gone, and
  // also reports the recovery, which removing the check would achieve too.
  bool reports_own_status(const std::string& node,
                          const model::check& check) const {
    auto stored = on_.catalog.check(node, check.id);
    return stored && stored->service_id == check.service_id &&
           (known_.is_from_agent ||
            check.status == model::check_status::critical ||
            (check.status == model::check_status::warning &&
             stored->status != model::check_status::critical)) &&
           writes_node(node).has_value();
  }

  status register_check(const model::catalog_register& of,
                        const model::check& one) const {
    if (reports_own_status(of.node.name, one))
      return {};
    if (auto ok = may_replace(of.node.name, one.id); !ok)
      return ok;
    if (one.service_id.empty())
      return writes_node(of.node.name);
    if (of.service && of.service->id == one.service_id)
      return {}; // was checked with the service
    auto other = on_.catalog.service(of.node.name, one.service_id);
    if (!other)
      return fail(errc::not_found, "Unknown service '" + one.service_id +
                                       "' for check '" + one.id + "'");
    return writes_stored(resource::service, other->name,
                         "the service of this check");
  }

  const state& on_;
  const model::authorizer& who_;
  const known_facts& known_;
};

} // namespace

bool is_valid_in(const model::acl_token& token, std::string_view datacenter,
                 std::string_view stored_in) {
  return !token.local ||
         datacenter ==
             (token.datacenter.empty() ? stored_in : token.datacenter);
}

void assign_datacenter(model::command& command, const acl_table& table,
                       const std::string& requested_in) {
  using kind = model::acl_token_put::kind;
  auto* change = std::get_if<model::acl_change>(&command);
  auto* put =
      change ? std::get_if<model::acl_token_put>(&change->what) : nullptr;
  if (!put)
    return;
  auto& token = put->token;
  if (put->how == kind::update || put->how == kind::clone) {
    auto source =
        table.token(put->how == kind::clone ? put->source : token.accessor);
    token.datacenter = source ? source->datacenter : "";
  } else if (token.local) {
    token.datacenter = requested_in;
  }
}

result<token_rules> rules_of(const acl_table& table, const std::string& secret,
                             const std::string& datacenter, wall_ns now,
                             std::string_view stored_in) {
  if (is_root_name(secret))
    return bad_input("Cannot resolve root ACL");
  auto token =
      table.token_of_secret(secret.empty() ? model::anonymous_secret : secret);
  if (!token && secret.empty())
    return token_rules(); // new cluster, without the built-in tokens
  // Replicated tokens can arrive without the index of the bootstrap.
  if (!token && table.indexes().bootstrap == 0 &&
      table.tokens().size() ==
          (table.token(model::anonymous_token_id) ? 1U : 0U))
    return acls_not_bootstrapped();
  if (!token || (token->expires > 0 && token->expires <= now) ||
      !is_valid_in(*token, datacenter,
                   stored_in.empty() ? datacenter : stored_in))
    return token_not_found();
  return rules_of(table, *token, datacenter);
}

model::node_info visible_node(const catalog_table& catalog,
                              const std::string& name,
                              const model::authorizer* who) {
  auto node = catalog.node(name);
  if (!node)
    return {};
  model::read_answer answer;
  answer.records = model::node_info_list{
      {node, catalog.services_of_node(name), catalog.checks_of_node(name)}};
  if (who) {
    auto filtered = permitted(*who, std::move(answer),
                              {.kind = model::query_kind::node_info});
    PRAETOR_ASSERT(filtered);
    answer = *std::move(filtered);
  }
  auto& visible = std::get<model::node_info_list>(answer.records);
  return visible.empty() ? model::node_info() : std::move(visible.front());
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
