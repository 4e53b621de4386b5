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

using boost::json::value;
using protobuf::message;
using value_list = std::vector<const value*>;

// Listeners that share a port differ only in their names.
struct gateway_port {
  const value* listener = nullptr;
  std::set<std::string> names;
  listener_tls tls;
};

// What the routes of one port say about one host.
struct routed_host {
  value_list rules; // a tcp-route counts as one rule
  secret_source certificate;
};
using host_map = std::map<std::string, routed_host>;

bool is_bound(const value& route, const std::string& gateway,
              const gateway_port& port) {
  return std::ranges::any_of(
      elements_of(member_of(member_of(route, "Status"), "Conditions")),
      [&](const value& condition) {
        const auto& parent = member_of(condition, "Resource");
        auto section = text_of(parent, "SectionName");
        return text_of(condition, "Type") == "Bound" &&
               text_of(condition, "Status") == "True" &&
               model::equal_folded(text_of(parent, "Name"), gateway) &&
               (section.empty() || port.names.contains(section));
      });
}

// Fails if the route's certificate has no SDS cluster on this port.
status add_rule(plan& to, const value& rule, const gateway_port& port,
                routed_host& host) {
  constexpr std::size_t item_bytes = 16;
  if (!to.mesh.budget.spend(
          item_bytes * (1 + elements_of(member_of(rule, "Matches")).size() +
                        elements_of(member_of(rule, "Services")).size())))
    return bad_input(to.mesh.budget.fault());
  for (const auto& service : elements_of(member_of(rule, "Services"))) {
    auto certificate = read_service_sds(service, port.tls);
    if (!certificate)
      return certificate.failure();
    if (host.certificate.name.empty())
      host.certificate = *certificate;
    else if (!certificate->name.empty() && *certificate != host.certificate)
      to.complain("TLS.SDS: " + certificate->name +
                  " is not used, because its host already has " +
                  host.certificate.name);
  }
  host.rules.push_back(&rule);
  return {};
}

status add_http_route(plan& to, const value& route, const gateway_port& port,
                      host_map& hosts) {
  // Skipping the route would hand its requests to less specific ones.
  if (auto ok = check_http_route(route); !ok)
    return ok;
  std::vector<std::string> hostnames;
  for (const auto& name : elements_of(member_of(route, "Hostnames")))
    if (name.is_string())
      hostnames.emplace_back(name.get_string());
  for (const auto& host :
       model::served_hosts(text_of(*port.listener, "Hostname"), hostnames))
    for (const auto& rule : elements_of(member_of(route, "Rules")))
      if (auto ok = add_rule(to, rule, port, hosts[host]); !ok)
        return ok;
  return {};
}

result<host_map> hosts_of(plan& to, const gateway_port& port, bool is_http) {
  const std::string kind = is_http ? "http-route" : "tcp-route";
  host_map hosts;
  for (const auto& route :
       elements_of(to.mesh.json("/v1/config/" + kind, mesh::need::certain))) {
    if (!is_bound(route, to.service, port))
      continue;
    if (!is_http && !hosts.empty())
      return bad_input("more than one tcp-route is bound to the listener " +
                       text_of(*port.listener, "Name"));
    auto ok = is_http ? add_http_route(to, route, port, hosts)
                      : add_rule(to, route, port, hosts["*"]);
    if (!ok)
      return named(kind + "/" + text_of(route, "Name"), ok.failure());
  }
  return hosts;
}

message tcp_filters(plan& to, const host_map& hosts) {
  auto services =
      elements_of(member_of(*hosts.begin()->second.rules.front(), "Services"));
  const auto* target = services.empty()
                           ? nullptr
                           : to.mesh.chain_of(text_of(services[0], "Name"));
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
  return forward_external_requests(to, name, routes, {port.listener});
}

status serve_hosts(plan& to, const gateway_port& port, const host_map& hosts,
                   bool is_http) {
  const int number = settings{port.listener}.port("Port");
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
  const auto& references =
      member_of(member_of(*port.listener, "TLS"), "Certificates");
  if (!elements_of(references).empty()) {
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
  const bool is_http = text_of(*port.listener, "Protocol") == "http";
  auto hosts = hosts_of(to, port, is_http);
  if (!hosts)
    return hosts.failure();
  for (const auto& [domain, host] : *hosts)
    for (const auto* rule : host.rules)
      for (const auto& service : elements_of(member_of(*rule, "Services")))
        limits[text_of(service, "Name")].add(member_of(service, "Limits"));
  return hosts->empty() ? status() : serve_hosts(to, port, *hosts, is_http);
}

std::map<int, gateway_port> usable_ports(plan& to, const value& gateway) {
  std::map<int, gateway_port> ports;
  for (const auto& listener : elements_of(member_of(gateway, "Listeners"))) {
    clear_port_routes(to, settings{&listener}.port("Port"));
    auto tls = read_api_listener(gateway, listener);
    if (!tls) {
      to.fail_closed(tls.failure().text, "the listener " +
                                             text_of(listener, "Name") +
                                             " is closed");
      continue;
    }
    auto& port = ports[settings{&listener}.port("Port")];
    port.listener = &listener;
    port.names.insert(text_of(listener, "Name"));
    port.tls = *tls;
  }
  return ports;
}

} // namespace
} // namespace api_gateway

void plan_api_gateway(plan& to) {
  if (is_entrance_closed(to))
    return;
  auto normalization =
      read_request_rules(settings{&to.mesh.entry("mesh", "mesh")}.part("HTTP"));
  if (!normalization)
    return to.fail_closed("mesh: HTTP." + normalization.failure().text,
                          "the gateway's listeners are disabled");
  to.safeguards.requests = *normalization;
  const auto& gateway =
      to.mesh.entry("api-gateway", to.service, mesh::need::certain);
  for (const auto& condition :
       elements_of(member_of(member_of(gateway, "Status"), "Conditions")))
    if (text_of(condition, "Reason") == "InvalidCertificateRef")
      to.fail_closed(text_of(condition, "Message"), "no route is bound");
  std::map<std::string, settings> limits;
  for (const auto& [number, port] : api_gateway::usable_ports(to, gateway))
    if (auto ok = add_port(to, port, limits); !ok)
      close_gateway_port(to, number, ok.failure());
  for (auto& [service, how] : limits) {
    how.add(member_of(gateway, "Defaults"));
    if (const auto* target = to.mesh.chain_of(service))
      add_clusters(to, {service, how, target}, target->protocol);
  }
}

} // namespace praetor::http::xds
