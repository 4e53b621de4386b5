#include "protocol/model/mesh/gateway_status.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/mesh/chain_budget.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <span>

namespace praetor::model {
namespace gateway_status {
namespace {

// What binding needs of an http-route or a tcp-route.
struct route_summary {
  std::string name;
  std::string protocol;
  std::span<const resource_reference> parents;
  std::vector<std::string> hostnames;
  std::set<std::string> services;
  std::vector<sds_source> certificates;
  status_condition acceptance;

  template <class Service>
  void add(const Service& service) {
    services.insert(service.name);
    if (service.tls && service.tls->sds &&
        !service.tls->sds->cert_resource.empty())
      certificates.push_back(*service.tls->sds);
  }
};

status_condition accept_route(const route_summary& route,
                              const entry_source& entries) {
  if (route.services.empty() || route.services.contains(""))
    return {"Accepted", false, "NoUpstreamServicesTargeted",
            "route must target at least one upstream service"};
  for (const auto& service : route.services) {
    auto chain = chain_protocol(service, entries,
                                expansion_budget(limit_on::chain_bytes));
    if (!chain || *chain != route.protocol)
      return {"Accepted", false, "InvalidDiscoveryChain",
              chain ? "route protocol does not match targeted service protocol"
                    : chain.failure().text};
  }
  return {"Accepted", true, "Accepted", "route is valid"};
}

route_summary summarize(const config_entry& entry,
                        const entry_source& entries) {
  route_summary route;
  route.name = entry.name;
  if (const auto* http = std::get_if<http_route>(&entry.body)) {
    route.protocol = "http";
    route.parents = or_empty(http->parents);
    route.hostnames = http->hostnames.value_or(route.hostnames);
    for (const auto& rule : or_empty(http->rules))
      for (const auto& service : or_empty(rule.services))
        route.add(service);
  } else {
    PRAETOR_ASSERT(kind_of(entry) == entry_kind::tcp_route);
    const auto& tcp = std::get<tcp_route>(entry.body);
    route.protocol = "tcp";
    route.parents = or_empty(tcp.parents);
    for (const auto& service : or_empty(tcp.services))
      route.add(service);
  }
  route.acceptance = accept_route(route, entries);
  return route;
}

const resource_reference* missing_certificate(const api_listener& listener,
                                              const entry_source& entries) {
  for (const auto& certificate : or_empty(listener.tls.certificates)) {
    auto kind = certificate.kind == name_of(entry_kind::file_system_certificate)
                    ? entry_kind::file_system_certificate
                    : entry_kind::inline_certificate;
    if (!entries.find(kind, certificate.name))
      return &certificate;
  }
  return nullptr;
}

bool is_accepted(const api_gateway& gateway, const entry_source& entries) {
  return std::ranges::none_of(or_empty(gateway.listeners), [&](auto& listener) {
    return missing_certificate(listener, entries) != nullptr;
  });
}

// Why the listener cannot serve the route; empty if it can.
std::string mismatch_of(const route_summary& route, const api_gateway& gateway,
                        const api_listener& listener) {
  PRAETOR_ASSERT(route.acceptance.is_true);
  if (listener.protocol != route.protocol)
    return "is not a " + route.protocol + " listener";
  if (served_hosts(listener.hostname, route.hostnames).empty())
    return "does not have any hostnames that match the route";
  auto has_cluster = [](const auto& tls) {
    return tls.sds && !tls.sds->cluster_name.empty();
  };
  if (!has_cluster(listener.tls) && !(gateway.tls && has_cluster(*gateway.tls)))
    for (const auto& certificate : route.certificates)
      if (certificate.cluster_name.empty())
        return "has no TLS.SDS.ClusterName for the route's certificate";
  return {};
}

struct route_binding {
  status_condition condition;
  std::set<int> ports = {};
};

route_binding bind_route(const route_summary& route,
                         const resource_reference& parent,
                         const entry_source& entries) {
  const auto* gateway =
      entries.body<api_gateway>(entry_kind::api_gateway, parent.name);
  if (gateway == nullptr)
    return {
        {"Bound", false, "GatewayNotFound", "gateway was not found", parent}};
  auto unbound = [&](const std::string& cause) -> route_binding {
    return {{"Bound", false, "FailedToBind",
             "failed to bind route " + route.name + " to gateway " +
                 parent.name + ": " + cause,
             parent}};
  };
  if (!is_accepted(*gateway, entries))
    return unbound("gateway has not been accepted");
  if (!route.acceptance.is_true)
    return unbound("route has not been accepted");
  route_binding bound{
      {"Bound", true, "Bound", "successfully bound route", parent}};
  auto cause = "listener \"" + parent.section_name + "\" does not exist";
  for (const auto& listener : or_empty(gateway->listeners)) {
    if (!parent.section_name.empty() && parent.section_name != listener.name)
      continue;
    if (auto fault = mismatch_of(route, *gateway, listener); !fault.empty())
      cause = "listener " + listener.name + " " + fault;
    else
      bound.ports.insert(listener.port);
  }
  return bound.ports.empty() ? unbound(cause) : bound;
}

std::set<int> bound_ports(const route_summary& route,
                          const std::string& gateway,
                          const entry_source& entries) {
  std::set<int> ports;
  for (const auto& parent : route.parents)
    if (equal_folded(parent.name, gateway))
      ports.merge(bind_route(route, parent, entries).ports);
  return ports;
}

condition_list of_gateway(const config_entry& entry,
                          const entry_source& entries) {
  PRAETOR_ASSERT(kind_of(entry) == entry_kind::api_gateway);
  const auto& gateway = std::get<api_gateway>(entry.body);
  std::multiset<int> tcp_ports; // once for each bound route
  for (const auto& route : entries.list(entry_kind::tcp_route))
    tcp_ports.merge(
        bound_ports(summarize(*route, entries), entry.name, entries));
  condition_list conditions = {
      {"Accepted", true, "Accepted", "gateway is valid"}};
  if (!is_accepted(gateway, entries))
    conditions.front() = {"Accepted", false, "InvalidCertificates",
                          "gateway references invalid certificates"};
  for (const auto& listener : or_empty(gateway.listeners)) {
    const resource_reference self{"api-gateway", entry.name, listener.name};
    if (tcp_ports.count(listener.port) > 1)
      conditions.push_back(
          {"Conflicted", true, "RouteConflict",
           "TCP-based listeners currently only support binding a single route",
           self});
    else
      conditions.push_back({"Conflicted", false, "NoConflict",
                            "listener has no route conflicts", self});
    if (const auto* missing = missing_certificate(listener, entries))
      conditions.push_back({"ResolvedRefs", false, "InvalidCertificateRef",
                            "certificate \"" + missing->name + "\" not found",
                            self});
    else
      conditions.push_back(
          {"ResolvedRefs", true, "ResolvedRefs", "resolved refs", self});
  }
  return conditions;
}

} // namespace
} // namespace gateway_status

bool has_conditions(entry_kind kind) {
  return kind == entry_kind::api_gateway || kind == entry_kind::http_route ||
         kind == entry_kind::tcp_route;
}

condition_list conditions_of(const config_entry& entry,
                             const entry_source& entries) {
  PRAETOR_ASSERT(has_conditions(kind_of(entry)));
  if (kind_of(entry) == entry_kind::api_gateway)
    return gateway_status::of_gateway(entry, entries);
  auto route = gateway_status::summarize(entry, entries);
  condition_list conditions = {route.acceptance};
  for (const auto& parent : route.parents)
    conditions.push_back(bind_route(route, parent, entries).condition);
  return conditions;
}

std::set<std::string> routed_services(const std::string& gateway,
                                      const entry_source& entries) {
  std::set<std::string> services;
  for (auto kind : {entry_kind::http_route, entry_kind::tcp_route})
    for (const auto& entry : entries.list(kind))
      if (auto route = gateway_status::summarize(*entry, entries);
          !bound_ports(route, gateway, entries).empty())
        services.merge(route.services);
  return services;
}

std::set<std::string> served_hosts(const std::string& listener_hostname,
                                   const std::vector<std::string>& hostnames) {
  auto pattern = listener_hostname.empty() ? "*" : fold(listener_hostname);
  if (hostnames.empty())
    return {pattern};
  std::set<std::string> hosts;
  for (const auto& hostname : hostnames)
    if (auto host = fold(hostname); pattern.starts_with('*')
                                        ? host.ends_with(pattern.substr(1))
                                        : host == pattern)
      hosts.insert(host);
  return hosts;
}

} // namespace praetor::model
