#include "protocol/model/mesh/mesh_rights.hpp"

#include "protocol/model/acl/acl.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

bool may_read_name(const authorizer& who, resource what,
                   const std::string& name) {
  return who.allows(what, name, access::read);
}

status may_read(const authorizer& who, entry_kind kind,
                const std::string& name) {
  switch (kind) {
  case entry_kind::exported_services:
  case entry_kind::file_system_certificate:
  case entry_kind::http_route:
  case entry_kind::inline_certificate: // with its private key
  case entry_kind::tcp_route:
    return require(who, resource::mesh, access::read);
  case entry_kind::jwt_provider: // sidecars verify JWTs with it
    return who.allows_any_service_write()
               ? status()
               : require(who, resource::mesh, access::read);
  case entry_kind::proxy_defaults: // may have the key of a tracing service
    return who.accessor() != anonymous_token_id ||
                   who.allows_any_service_write()
               ? status()
               : require(who, resource::mesh, access::read);
  case entry_kind::mesh:
    return {};
  default:
    return require(who, resource::service, name, access::read);
  }
}

// Whether the entry gives proxies a script, a module or raw Envoy settings.
bool injects_code(const config_entry& entry) {
  PRAETOR_ASSERT(kind_of(entry) == entry_kind::service_defaults);
  auto& defaults = std::get<service_defaults>(entry.body);
  auto is_raw = [](const upstream_settings& upstream) {
    return !upstream.envoy_listener_json.empty() ||
           !upstream.envoy_cluster_json.empty();
  };
  if (auto& upstreams = defaults.upstreams)
    if ((upstreams->defaults && is_raw(*upstreams->defaults)) ||
        std::ranges::any_of(upstreams->overrides, is_raw))
      return true;
  return std::ranges::any_of(defaults.extensions, [](auto& extension) {
    return equal_folded(extension.name, "builtin/lua") ||
           equal_folded(extension.name, "builtin/wasm");
  });
}

// The services to which the entry sends traffic.
std::vector<std::string> destinations_of(const config_entry& entry) {
  auto services = related_services(entry);
  if (auto* resolver = std::get_if<service_resolver>(&entry.body))
    for (auto& [subset, failover] : resolver->failover)
      for (auto& target : failover.targets)
        if (target.peer.empty() && !target.service.empty())
          services.push_back(target.service);
  return services;
}

struct by_mesh_rights {
  const authorizer& who;
  const read_query& query;

  void operator()(config_entry_list& list) const {
    std::erase_if(list, [&](auto& one) { return !may_see(who, *one); });
  }
  void operator()(gateway_link_list& list) const {
    std::erase_if(list, [&](auto& one) {
      return !may_read_name(who, resource::service, one.service);
    });
    for (auto& one : list)
      permitted(who, one.instances, query);
  }
  void operator()(intention_list& list) const {
    // An entry belongs to its destination: a source must not see a part of it.
    bool as_entries = query.intentions->as_entries;
    std::erase_if(list, [&](auto& one) {
      return as_entries ? !may_read_name(who, resource::intention,
                                         one->destination.name)
                        : !may_see(who, *one);
    });
  }
  void operator()(intention_upstream_list& list) const {
    std::erase_if(list, [&](auto& upstream) {
      return upstream.peer.empty() &&
             !may_read_name(who, resource::service, upstream.name);
    });
  }
  void operator()(federation_state_list& states) const {
    if (!query.for_operators)
      for (auto& state : states)
        permitted(who, state.gateways, query);
  }
  // A gateway without this permission still serves the other datacenters.
  void operator()(mesh_peers& found) const {
    if (query.for_gateway && !found.peers.empty() &&
        !require(who, resource::mesh, access::write))
      found = {
          .fault =
              "the gateway's ACL token needs mesh:write for cluster peering"};
  }
  // `may_ask` has checked the right to see all of these.
  void operator()(intention_matches&) const {}
  void operator()(result<compiled_chain>&) const {}
  void operator()(mesh_authority_ptr&) const {}
  void operator()(exported_services&) const {}
  void operator()(floor_status&) const {}
};

} // namespace

bool may_see(const authorizer& who, const config_entry& entry) {
  return static_cast<bool>(may_read(who, kind_of(entry), entry.name));
}

bool may_see(const authorizer& who, const intention& record) {
  return may_read_name(who, resource::intention, record.destination.name) ||
         (peer_of(record.source).empty() &&
          may_read_name(who, resource::intention, record.source.name));
}

status may_read_entry(const authorizer& who, const std::string& key) {
  auto slash = std::min(key.find('/'), key.size());
  auto kind = entry_kind_named(key.substr(0, slash));
  if (!kind)
    return {};
  return may_read(who, *kind, key.substr(std::min(slash + 1, key.size())));
}

result<mesh_answer_ptr> permitted_mesh(const authorizer& who,
                                       const mesh_answer_ptr& answer,
                                       const read_query& query) {
  auto shown = std::make_shared<mesh_answer>(*answer);
  std::visit(by_mesh_rights{who, query}, shown->what);
  auto* found = std::get_if<intention_list>(&shown->what);
  bool is_hidden = query.kind == query_kind::intention && found->empty() &&
                   !std::get<intention_list>(answer->what).empty();
  if (is_hidden)
    return lacks_permission(who, resource::intention, access::read,
                            "the source or the destination of this intention");
  return mesh_answer_ptr(std::move(shown));
}

status may_change(const authorizer& who, entry_kind kind,
                  const std::string& name) {
  switch (kind) {
  case entry_kind::proxy_defaults:
  case entry_kind::ingress_gateway:
  case entry_kind::terminating_gateway:
  case entry_kind::exported_services:
  case entry_kind::api_gateway:
  case entry_kind::file_system_certificate:
  case entry_kind::http_route:
  case entry_kind::inline_certificate:
  case entry_kind::jwt_provider:
  case entry_kind::mesh:
  case entry_kind::tcp_route:
    return require(who, resource::mesh, access::write);
  default:
    return require(who, resource::service, name, access::write);
  }
}

status may_change(const authorizer& who, const config_entry& entry) {
  auto kind = kind_of(entry);
  if (auto ok = may_change(who, kind, entry.name); !ok)
    return ok;
  if (kind == entry_kind::service_defaults && injects_code(entry))
    if (auto ok = require(who, resource::mesh, access::write); !ok)
      return ok;
  if (kind == entry_kind::ingress_gateway)
    return {};
  for (auto& service : destinations_of(entry))
    if (!equal_folded(service, entry.name))
      if (auto ok = require(who, resource::service, service, access::read); !ok)
        return ok;
  return {};
}

status may_change(const authorizer& who, const intention& what) {
  return require(who, resource::intention, what.destination.name,
                 access::write);
}

} // namespace praetor::model
