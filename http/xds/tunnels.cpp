#include "http/xds/tunnels.hpp"

#include "http/uri.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

struct service_name {
  std::string_view datacenter;
  std::string_view service; // escaped
};

// Nothing for the names of agents, and of other meshes.
std::optional<service_name> split_uri(std::string_view uri,
                                      const authority& trust) {
  auto start = "spiffe://" + trust.trust_domain + "/ns/default/dc/";
  constexpr std::string_view mark = "/svc/";
  if (!uri.starts_with(start))
    return {};
  uri.remove_prefix(start.size());
  auto end = uri.find('/');
  if (end == uri.npos || !uri.substr(end).starts_with(mark))
    return {};
  return service_name{uri.substr(0, end), uri.substr(end + mark.size())};
}

// Those whose checks have not run yet serve where no other is left.
void add_targets(tunnel_listener& to, way by, double share) {
  std::erase_if(by.places, [](auto& one) { return !one.is_healthy; });
  if (!std::ranges::all_of(by.places, &instance::is_unproven))
    std::erase_if(by.places, [](auto& one) { return one.is_unproven; });
  double whole = 0;
  for (auto& one : by.places)
    whole += static_cast<double>(one.weight);
  for (auto& one : by.places)
    to.targets.push_back({one.address, one.port,
                          share * static_cast<double>(one.weight) / whole,
                          by.sni, by.uris.front()});
}

tunnel_listener outbound(mesh& all, const model::upstream& definition,
                         const proxy_settings& own) {
  auto one = all.upstream_of(definition, own);
  tunnel_listener out{one.name,
                      or_else(definition.local_bind_address, local_host),
                      to_port(definition.local_bind_port)};
  if (!one.chain)
    return out;
  out.omits_peer = std::ranges::any_of(
      one.chain->targets, [](auto& item) { return !item.second.peer.empty(); });
  for (auto [end, share] : one.chain->shares_of(one.chain->start)) {
    auto ways = all.ways_of(one, *end, own);
    // This proxy trusts only the local CA.
    std::erase_if(ways, [](auto& path) { return path.peer != nullptr; });
    if (auto up = std::ranges::find_if(ways, &way::is_up);
        up != ways.end() && share > 0)
      add_targets(out, *up, share);
    if (auto time = one.options.config.number("connect_timeout_ms")
                        .value_or(to_milliseconds(end->connect_timeout)))
      out.connect_ms = time;
  }
  return out;
}

} // namespace

bool tunnel_plan::admits(std::string_view uri) const {
  auto client = split_uri(uri, trust);
  if (!client)
    return false;
  for (auto& one : permissions)
    if (one.source == "*" || encode_path(one.source) == client->service)
      return one.is_allowed && !one.depends_on_request();
  return allows_by_default;
}

result<tunnel_plan> plan_tunnels(mesh& all,
                                 const proxy_registration* registration) {
  if (!registration)
    return not_available_yet();
  auto& sidecar = registration->instance;
  auto& service = sidecar.proxy->destination_name;
  if (service.empty())
    return bad_input("the service " + sidecar.id +
                     " is not a sidecar proxy; gateways require Envoy");
  auto* trust = all.trust();
  auto* identity = all.identity_of(service, mesh::need::vital);
  auto* permissions = all.permissions_of(service, mesh::need::vital);
  auto own = effective_settings(
      registration->own, all.service_settings(service), all.global_settings());
  auto safeguards = read_safeguards(all.mesh_entry(), own);
  forbid_extensions(safeguards, own.extensions);
  if (!trust || !identity || !permissions)
    return not_available_yet();
  // Its token need not allow asking the agent where it is.
  if (auto name = split_uri(identity->uri, *trust))
    all.site.datacenter = name->datacenter;
  tunnel_plan out{*trust, *identity, *permissions, all.site.allows_by_default};
  out.safeguards = safeguards;
  if (!safeguards.inbound_fault.empty())
    out.permissions = deny_everybody;
  if (auto time = own.config.number("handshake_timeout_ms").value_or(0))
    out.handshake_ms = time;
  auto port = own.config.port("bind_port");
  tunnel_listener inbound{
      {},
      own.config.text("bind_address", or_else(sidecar.address, "0.0.0.0")),
      port != 0 ? port : to_port(sidecar.port)};
  if (auto time = own.config.number("local_connect_timeout_ms").value_or(0))
    inbound.connect_ms = time;
  inbound.targets = {{or_else(sidecar.proxy->local_address, local_host),
                      to_port(sidecar.proxy->local_port)}};
  out.listeners.push_back(std::move(inbound));
  for (auto& one : registration->upstreams)
    if (!one.destination_peer.empty())
      out.startup_fault = "DestinationPeer: upstreams in peers require Envoy";
    else if (safeguards.outbound_fault.empty())
      out.listeners.push_back(outbound(all, one, own));
  std::erase_if(out.listeners, [](auto& one) { return one.port == 0; });
  return out;
}

} // namespace praetor::http::xds
