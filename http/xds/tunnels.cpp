#include "http/xds/tunnels.hpp"

#include "http/uri.hpp"
#include "http/xds/read_json.hpp"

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

tunnel_listener outbound(mesh& all, const upstream& one, const settings& own) {
  tunnel_listener out{one.name, one.how.text("LocalBindAddress", local_host),
                      one.how.port("LocalBindPort")};
  if (!one.chain)
    return out;
  out.omits_peer = std::ranges::any_of(one.chain->destinations, [](auto& item) {
    return !item.second.peer.empty();
  });
  for (auto [end, share] :
       shares_of(*one.chain, one.chain->nodes.at(one.chain->start))) {
    auto ways = all.ways_of(one, *end, own);
    // This proxy trusts only the local CA.
    std::erase_if(ways, [](auto& path) { return path.peer.has_value(); });
    if (auto up = std::ranges::find_if(ways, &way::is_up);
        up != ways.end() && share > 0)
      add_targets(out, *up, share);
    if (auto time = one.how.number("connect_timeout_ms")
                        .value_or(end->connect_timeout_ms))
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
                                 const boost::json::value& registration) {
  auto waits =
      fail(errc::unavailable, "the proxy's configuration is not available yet");
  if (registration.is_null())
    return waits;
  auto& proxy = member_of(registration, "Proxy");
  auto service = text_of(proxy, "DestinationServiceName");
  if (service.empty())
    return bad_input("the service " + text_of(registration, "ID") +
                     " is not a sidecar proxy; gateways require Envoy");
  auto* trust = all.trust();
  auto* identity = all.identity_of(service, mesh::need::vital);
  auto* permissions = all.permissions_of(service, mesh::need::vital);
  auto own = all.settings_of(service, {&member_of(proxy, "Config"), &proxy});
  auto safeguards = all.safeguards_of(own);
  forbid_extensions(safeguards, own);
  if (!trust || !identity || !permissions)
    return waits;
  // Its token need not allow asking the agent where it is.
  if (auto name = split_uri(identity->uri, *trust))
    all.agent.datacenter = name->datacenter;
  tunnel_plan out{*trust, *identity, *permissions, all.agent.allows_by_default};
  out.safeguards = safeguards;
  if (!safeguards.inbound_fault.empty())
    out.permissions = deny_everybody;
  if (auto time = own.number("handshake_timeout_ms").value_or(0))
    out.handshake_ms = time;
  settings given{&registration};
  tunnel_listener inbound{
      {},
      own.text("bind_address", given.text("Address", "0.0.0.0")),
      own.port("bind_port") != 0 ? own.port("bind_port") : given.port("Port")};
  if (auto time = own.number("local_connect_timeout_ms").value_or(0))
    inbound.connect_ms = time;
  inbound.targets = {{settings{&proxy}.text("LocalServiceAddress", local_host),
                      own.port("LocalServicePort")}};
  out.listeners.push_back(std::move(inbound));
  for (auto& one : elements_of(member_of(proxy, "Upstreams")))
    if (!text_of(one, "DestinationPeer").empty())
      out.startup_fault = "DestinationPeer: upstreams in peers require Envoy";
    else if (safeguards.outbound_fault.empty())
      out.listeners.push_back(outbound(all, all.upstream_of(one, own), own));
  std::erase_if(out.listeners, [](auto& one) { return one.port == 0; });
  return out;
}

} // namespace praetor::http::xds
