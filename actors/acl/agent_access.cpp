#include "actors/acl/agent_access.hpp"

#include "http/records/mesh/escape_hatches.hpp"
#include "http/replies.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors {
namespace {

using model::access;
using model::resource;

class request_check {
public:
  request_check(const model::authorizer& who, const std::string& node,
                const model::local_state* local)
      : who_(who), node_(node), local_(local) {}

  // -- services and checks ----------------------------------------------------

  status operator()(const http::agent::register_service& x) const {
    auto& wanted = x.definition.service;
    if (auto ok = service_write(wanted.name); !ok)
      return ok;
    auto& id = wanted.id.empty() ? wanted.name : wanted.id;
    if (auto* old = service(id))
      if (auto ok = stored_service_write(old->name,
                                         "the service that has this ID now");
          !ok)
        return ok;
    for (std::size_t i = 0; i < x.definition.checks.size(); ++i)
      if (auto ok = replace_check(model::check_id_of(x.definition, i)); !ok)
        return ok;
    if (http::has_escape_hatch(*wanted.proxy) &&
        !who_.allows(resource::mesh, access::write))
      return token_lacks(
          who_,
          "permission 'mesh:write', which an Envoy escape hatch requires");
    // Whoever stands for another is found in its place.
    if (wanted.kind == "connect-proxy")
      return service_write(wanted.proxy->destination_name);
    return {};
  }
  status operator()(const http::agent::deregister_service& x) const {
    return change_service(x.id);
  }
  status operator()(const http::agent::service_maintenance& x) const {
    return change_service(x.id);
  }
  status operator()(const http::agent::set_weights& x) const {
    return change_service(x.id);
  }
  status operator()(const http::agent::register_check& x) const {
    auto& id = x.definition.id.empty() ? x.definition.name : x.definition.id;
    auto* owner = service(x.definition.service_id);
    if (auto ok = owner ? stored_service_write(owner->name,
                                               "the service of this check")
                        : node_write();
        !ok)
      return ok;
    return replace_check(id);
  }
  status operator()(const http::agent::deregister_check& x) const {
    return change_check(x.id);
  }
  status operator()(const http::agent::update_check& x) const {
    return change_check(x.id);
  }
  status operator()(const http::agent::node_maintenance&) const {
    return node_write();
  }

  // What is listed is looked through.
  status operator()(const http::agent::list_services&) const { return {}; }
  status operator()(const http::agent::list_checks&) const { return {}; }
  status operator()(const http::agent::members& x) const {
    return x.as_targets ? agent(access::read) : status();
  }
  status operator()(const http::agent::list_events&) const { return {}; }
  status operator()(const http::agent::get_service& x) const {
    return read_service(x.id);
  }
  status operator()(const http::agent::health_by_id& x) const {
    return read_service(x.id);
  }
  status operator()(const http::agent::health_by_name& x) const {
    return may(resource::service, x.name, access::read);
  }

  // -- the agent itself -------------------------------------------------------

  status operator()(const http::agent::self&) const {
    return agent(access::read);
  }
  status operator()(const http::agent::metrics&) const {
    return agent(access::read);
  }
  status operator()(const http::agent::profile&) const {
    return operators(access::read);
  }
  status operator()(const http::agent::host&) const {
    return operators(access::read);
  }
  status operator()(const http::agent::doctor&) const {
    return operators(access::read);
  }
  status operator()(const http::agent::problems& x) const {
    return x.of_all ? operators(access::read) : agent(access::read);
  }
  // A lookup uses the DNS token, and must not reveal more than the caller's.
  status operator()(const http::agent::explain_dns& x) const {
    if (x.name.empty())
      return agent(access::read);
    if (who_.allows_reading_all(resource::service) &&
        who_.allows_reading_all(resource::node))
      return {};
    return permission_denied("a DNS lookup requires service:read on all "
                             "services and node:read on all nodes");
  }
  status operator()(const http::agent::reload&) const {
    return agent(access::write);
  }
  status operator()(const http::agent::leave&) const {
    return agent(access::write);
  }
  status operator()(const http::agent::join&) const {
    return agent(access::write);
  }
  status operator()(const http::agent::set_token&) const {
    return agent(access::write);
  }
  status operator()(const http::agent::told& x) const {
    using to = http::agent::told::to;
    if (x.whom == to::operators)
      return operators(access::read);
    return agent(x.whom == to::writers ? access::write : access::read);
  }
  status operator()(const http::agent::force_leave&) const {
    return operators(access::write);
  }
  status operator()(const http::agent::fire_event& x) const {
    return may(resource::event, x.event.name, access::write);
  }
  status operator()(const http::agent::keyring& x) const {
    bool reads = x.verb == http::agent::keyring::verb_of::list;
    auto allowed =
        require(who_, resource::keyring, reads ? access::read : access::write);
    if (allowed)
      return {};
    // Scripts that were written for Consul match these texts.
    auto denial = allowed.failure();
    denial.text += reads ? " (Reading keyring denied by ACLs)"
                         : " (Modifying keyring denied due to ACLs)";
    return denial;
  }

  // -- the mesh ---------------------------------------------------------------

  status operator()(const http::agent::leaf_certificate& x) const {
    // Proxies believe what a mesh gateway says about a peer's client.
    if (x.service == model::mesh_gateway_leaf)
      return require(who_, resource::mesh, access::write);
    return may(resource::service, x.service, access::write);
  }
  status operator()(const http::agent::sign_csr& x) const {
    return (*this)(http::agent::leaf_certificate{x.service});
  }
  // It depends on the catalog, so `execute_grpc_read` authorizes it instead.
  status operator()(const http::agent::grpc_read&) const {
    return permission_denied();
  }
  status operator()(const http::agent::authorize& x) const {
    return may(resource::service, x.target, access::write);
  }
  status operator()(const http::agent::list_proxies& x) const {
    return x.of_all ? operators(access::read) : agent(access::read);
  }
  status operator()(const http::agent::set_authority&) const {
    return operators(access::write);
  }
  status operator()(const http::agent::sign_intermediate&) const {
    return operators(access::write);
  }

  // -- the servers ------------------------------------------------------------

  status operator()(const http::agent::raft_configuration&) const {
    return operators(access::read);
  }
  status operator()(const http::agent::server_health&) const {
    return operators(access::read);
  }
  status operator()(const http::agent::remove_peer&) const {
    return operators(access::write);
  }
  status operator()(const http::agent::transfer_leadership&) const {
    return operators(access::write);
  }
  status operator()(const http::agent::update_coordinate& x) const {
    return may(resource::node, x.where.node, access::write);
  }
  // The coordinator authorizes each check that it assigns.
  status operator()(const http::agent::sync_external& x) const {
    return may(resource::node, x.node, access::write);
  }
  status operator()(const http::agent::list_external&) const {
    return operators(access::read);
  }
  status operator()(const http::agent::list_watchers&) const {
    return operators(access::read);
  }
  // `execute_order` judges it by the catalogue, and passes it on without
  // rights.
  status operator()(const http::agent::order&) const {
    return permission_denied("node operations must be sent to a server");
  }
  status operator()(const http::agent::order_step& x) const {
    return require_stored(who_, resource::node, x.node, access::write,
                          "the node of this operation");
  }
  // Looked at where the sessions are.
  status operator()(const http::agent::renew_session&) const { return {}; }
  // For everybody, also who watches over the cluster.
  status operator()(const http::agent::status&) const { return {}; }
  status operator()(const http::agent::datacenter_coordinates&) const {
    return {};
  }

private:
  status may(resource what, const std::string& name, access wanted) const {
    return require(who_, what, name, wanted);
  }
  status agent(access wanted) const {
    return require_stored(who_, resource::agent, node_, wanted, "this agent");
  }
  status operators(access wanted) const {
    return require(who_, resource::operators, wanted);
  }
  status service_write(const std::string& name) const {
    return may(resource::service, name, access::write);
  }
  status stored_service_write(const std::string& name,
                              std::string_view description) const {
    return require_stored(who_, resource::service, name, access::write,
                          description);
  }
  status node_write() const {
    return require_stored(who_, resource::node, node_, access::write,
                          "the node of this agent");
  }

  const model::service* service(const std::string& id) const {
    PRAETOR_ASSERT(local_);
    auto found = local_->services.find(id);
    return found == local_->services.end() ? nullptr
                                           : &found->second.definition.service;
  }
  const model::check* check(const std::string& id) const {
    PRAETOR_ASSERT(local_);
    auto found = local_->checks.find(id);
    return found == local_->checks.end() ? nullptr : &found->second.record;
  }
  status change_service(const std::string& id) const {
    auto* known = service(id);
    if (!known)
      return unknown_local_id("service", id);
    return stored_service_write(known->name, "the service with this ID");
  }
  status change_check(const std::string& id) const {
    auto* known = check(id);
    if (!known)
      return unknown_local_id("check", id);
    return known->service_name.empty()
               ? node_write()
               : stored_service_write(known->service_name,
                                      "the service of this check");
  }
  // The IDs of membership and of maintenance mode have an owner even while this
  // agent has no such check.
  status replace_check(const std::string& id) const {
    std::string_view prefix = model::service_maintenance_prefix;
    if (storage::is_reserved_check_id(id))
      return node_write();
    if (id.starts_with(prefix) && service(id.substr(prefix.size())))
      return change_service(id.substr(prefix.size()));
    return check(id) ? change_check(id) : status();
  }
  status read_service(const std::string& id) const {
    auto* known = service(id);
    return known ? require_stored(who_, resource::service, known->name,
                                  access::read, "the service with this ID")
                 : status();
  }

  const model::authorizer& who_;
  const std::string& node_;
  const model::local_state* local_;
};

} // namespace

status may_command(const model::authorizer& who,
                   const http::agent::request& asked, const std::string& node,
                   const model::local_state* local) {
  return std::visit(request_check(who, node, local), asked);
}

error unknown_local_id(const std::string& kind, const std::string& id) {
  return fail(errc::not_found, "Unknown " + kind + " ID \"" + id +
                                   "\". Ensure that the " + kind +
                                   " ID is passed, not the " + kind + " name.");
}

http::rendered_ptr refuse_command(const error& why) {
  return http::error_reply(
      why.code == errc::not_found ? 404 : http::status_of(why.code), why.text);
}

http::rendered_ptr refuse(const model::authorizer& who,
                          const http::agent::request& asked,
                          const model::local_state& local) {
  auto ok = may_command(who, asked, local.node, &local);
  return ok ? nullptr : refuse_command(ok.failure());
}

} // namespace praetor::actors
