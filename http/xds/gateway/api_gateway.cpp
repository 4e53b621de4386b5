// An API gateway serves the routes that are bound to the listeners of its
// config entry. The servers decide which routes are bound, and report it in the
// routes' status.

#include "http/xds/envoy/gateway.hpp"
#include "http/xds/gateway/certificates.hpp"
#include "http/xds/gateway/http_rules.hpp"
#include "http/xds/gateway/route_checks.hpp"
#include "http/xds/routes.hpp"
#include "protocol/model/mesh/gateway_status.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace api_gateway {
namespace {

using protobuf::message;

// Listeners that share a port differ only in their names.
struct gateway_port {
  const model::api_listener* listener = nullptr;
  std::set<std::string> names;
  listener_tls tls;
};

// What the routes of one port say about one host.
struct routed_host {
  std::vector<const model::http_route_rule*> rules;
  // The name and the limits of each service of the rules, or of a tcp-route.
  std::vector<std::pair<const std::string*, model::upstream_limits>> services;
  secret_source certificate;
};
using host_map = std::map<std::string, routed_host>;

bool is_bound(const entry_response& route, const std::string& gateway,
              const gateway_port& port) {
  return std::ranges::any_of(route.conditions, [&](const auto& condition) {
    const auto& section = condition.resource.section_name;
    return condition.type == "Bound" && condition.is_true &&
           model::equal_folded(condition.resource.name, gateway) &&
           (section.empty() || port.names.contains(section));
  });
}

// Fails if the route's certificate has no SDS cluster on this port.
template <class Service>
status add_services(plan& to, const std::vector<Service>& services,
                    std::size_t match_count, const gateway_port& port,
                    routed_host& host) {
  constexpr std::size_t item_bytes = 16;
  if (!to.mesh.budget.spend(item_bytes * (1 + match_count + services.size())))
    return bad_input(to.mesh.budget.fault());
  for (const auto& service : services) {
    host.services.emplace_back(&service.name, or_empty(service.limits));
    auto certificate = read_service_sds(service.tls, port.tls);
    if (!certificate)
      return certificate.failure();
    if (host.certificate.name.empty())
      host.certificate = *certificate;
    else if (!certificate->name.empty() && *certificate != host.certificate)
      to.complain("TLS.SDS: " + certificate->name +
                  " is not used, because its host already has " +
                  host.certificate.name);
  }
  return {};
}

status add_http_route(plan& to, const model::http_route& route,
                      const gateway_port& port, host_map& hosts) {
  // Skipping the route would hand its requests to less specific ones.
  if (auto ok = check_http_route(route); !ok)
    return ok;
  for (const auto& domain :
       model::served_hosts(port.listener->hostname, or_empty(route.hostnames)))
    for (const auto& rule : or_empty(route.rules)) {
      hosts[domain].rules.push_back(&rule);
      if (auto ok =
              add_services(to, or_empty(rule.services),
                           or_empty(rule.matches).size(), port, hosts[domain]);
          !ok)
        return ok;
    }
  return {};
}

result<host_map> hosts_of(plan& to, const gateway_port& port, bool is_http) {
  auto kind =
      is_http ? model::entry_kind::http_route : model::entry_kind::tcp_route;
  host_map hosts;
  for (const auto& route : to.mesh.entries(kind, mesh::need::certain)) {
    if (!is_bound(route, to.service, port))
      continue;
    if (!is_http && !hosts.empty())
      return bad_input("more than one tcp-route is bound to the listener " +
                       port.listener->name);
    const auto* tcp = std::get_if<model::tcp_route>(&route.body);
    auto ok =
        tcp ? add_services(to, or_empty(tcp->services), 0, port, hosts["*"])
            : add_http_route(to, std::get<model::http_route>(route.body), port,
                             hosts);
    if (!ok)
      return named(std::string(name_of(kind)) + "/" + route.name, ok.failure());
  }
  return hosts;
}

message tcp_filters(plan& to, const host_map& hosts) {
  const auto& services = hosts.begin()->second.services;
  const auto* target =
      services.empty() ? nullptr : to.mesh.chain_of(*services[0].first);
  return target != nullptr ? forward_to_chain(to, *target) : message();
}

message http_filters(plan& to, const gateway_port& port, const host_map& hosts,
                     const std::string& name) {
  // Behind a load balancer, clients name another port than the listener's.
  auto routes = message().boolean(
      envoy::route_configuration::ignore_port_in_host_matching, true);
  for (const auto& [domain, host] : hosts)
    routes.merge(
        virtual_host(domain, {domain}, routes_of_rules(to.mesh, host.rules)));
  return forward_external_requests(to, name, routes,
                                   port.listener->max_request_headers_kb);
}

status serve_hosts(plan& to, const gateway_port& port, const host_map& hosts,
                   bool is_http) {
  const int number = to_port(port.listener->port);
  public_listener listener(is_http ? "http" : "tcp", number, port.tls.rules);
  auto name = port_routes_name(number, port.tls.is_enabled);
  // A host with a certificate of its own has no routes in plain text.
  auto public_hosts = hosts;
  std::optional<message> tls_filters;
  auto filters_for = [&](const host_map& served, const std::string& label) {
    return is_http ? http_filters(to, port, served, label)
                   : tcp_filters(to, hosts);
  };
  for (const auto& [domain, host] : hosts) {
    if (host.certificate.name.empty())
      continue;
    if (!tls_filters)
      tls_filters = filters_for(hosts, name + "_sds");
    listener.serve({domain}, *tls_filters, {host.certificate});
    if (!port.tls.is_enabled)
      public_hosts[domain].rules.clear();
  }
  auto filters = filters_for(public_hosts, name);
  const auto& references = or_empty(port.listener->tls.certificates);
  if (!references.empty()) {
    auto choices = add_listener_certificates(to, references);
    if (!choices)
      return choices.failure();
    for (const auto& choice : *choices)
      listener.serve(choice.hosts, filters, choice.certificates);
  } else {
    listener.serve({"*"}, filters, default_certificates(port.tls));
  }
  listener.add_to(to);
  return {};
}

// Adds the limits of each service that the port leads to.
status add_port(plan& to, const gateway_port& port,
                std::map<std::string, settings>& limits) {
  const bool is_http = port.listener->protocol == "http";
  auto hosts = hosts_of(to, port, is_http);
  if (!hosts)
    return hosts.failure();
  for (const auto& [domain, host] : *hosts)
    for (const auto& [service, own] : host.services)
      limits[*service].inherit(
          own == model::upstream_limits() ? settings() : limits_config(own));
  return hosts->empty() ? status() : serve_hosts(to, port, *hosts, is_http);
}

std::map<int, gateway_port> usable_ports(plan& to,
                                         const model::api_gateway& gateway) {
  std::map<int, gateway_port> ports;
  for (const auto& listener : or_empty(gateway.listeners)) {
    clear_port_routes(to, to_port(listener.port));
    auto tls = read_api_listener(gateway, listener);
    if (!tls) {
      to.fail_closed(tls.failure().text,
                     "the listener " + listener.name + " is closed");
      continue;
    }
    auto& port = ports[to_port(listener.port)];
    port.listener = &listener;
    port.names.insert(listener.name);
    port.tls = *tls;
  }
  return ports;
}

} // namespace
} // namespace api_gateway

void plan_api_gateway(plan& to) {
  if (is_entrance_closed(to))
    return;
  auto normalization = read_request_rules(to.mesh.mesh_entry());
  if (!normalization)
    return to.fail_closed("mesh: HTTP." + normalization.failure().text,
                          "the gateway's listeners are disabled");
  to.safeguards.requests = *normalization;
  const auto* entry = to.mesh.find(model::entry_kind::api_gateway, to.service,
                                   mesh::need::certain);
  if (entry == nullptr)
    return;
  const auto& gateway = std::get<model::api_gateway>(entry->body);
  for (const auto& condition : entry->conditions)
    if (condition.reason == "InvalidCertificateRef")
      to.fail_closed(condition.message, "no route is bound");
  std::map<std::string, settings> limits;
  for (const auto& [number, port] : api_gateway::usable_ports(to, gateway))
    if (auto ok = add_port(to, port, limits); !ok)
      close_gateway_port(to, number, ok.failure());
  for (auto& [service, how] : limits) {
    how.inherit(limits_config(or_empty(gateway.defaults)));
    if (const auto* target = to.mesh.chain_of(service))
      add_clusters(to, {service, {how}, target}, target->protocol);
  }
}

} // namespace praetor::http::xds
