// An ingress gateway leads external clients to the services that the listeners
// of its config entry name.

#include "http/xds/gateway/public_listener.hpp"
#include "http/xds/routes.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The listener's element for a service, or else its wildcard; null if the entry
// is newer than the list of linked services and has neither.
const model::ingress_service*
ingress_service_of(const model::ingress_listener& listener,
                   const std::string& service) {
  const model::ingress_service* found = nullptr;
  for (const auto& listed : or_empty(listener.services))
    if (listed.name == service || (listed.name == "*" && found == nullptr))
      found = &listed;
  return found;
}

// Envoy rejects a domain that is in two virtual hosts, so those in `taken` are
// skipped.
std::vector<std::string> ingress_domains(const std::string& service,
                                         const std::set<std::string>& hosts,
                                         int port,
                                         std::set<std::string>& taken) {
  std::vector<std::string> domains;
  auto add = [&](const std::string& domain) {
    if (is_printable_host(domain) && taken.insert(model::fold(domain)).second)
      domains.push_back(domain);
  };
  if (hosts.empty())
    add(service + ".ingress.*");
  for (const auto& host : hosts) {
    add(host);
    if (host != "*" && host.find(':') == host.npos)
      add(host + ":" + std::to_string(port));
  }
  return domains;
}

void add_ingress_listener(plan& to, const model::ingress_gateway& gateway,
                          const model::ingress_listener& fields,
                          const std::vector<std::string>& services,
                          std::set<std::string>& with_clusters) {
  const int port = fields.port;
  if (port <= 0 || port > UINT16_MAX)
    return to.complain("Listeners: Port must be in the range 1-65535");
  clear_port_routes(to, port);
  auto tls = read_ingress_listener(gateway, fields);
  if (!tls)
    return close_gateway_port(to, port, tls.failure());
  auto protocol = or_else(fields.protocol, "tcp");
  public_listener listener(protocol, port, tls->rules);
  auto name = listener.name();
  message shared_hosts; // of the services without a certificate of their own
  std::set<std::string> taken;
  for (const auto& service : services) {
    const auto* listed = ingress_service_of(fields, service);
    const auto* target = to.mesh.chain_of(service);
    if (listed == nullptr || target == nullptr ||
        has_requests(target->protocol) != has_requests(protocol))
      continue;
    if (!to.mesh.budget.has_room(service))
      continue;
    if (with_clusters.insert(service).second)
      add_clusters(to,
                   {service,
                    {limits_config(*listed, or_empty(gateway.defaults))},
                    target},
                   target->protocol);
    if (!has_requests(protocol)) {
      listener.serve({"*"}, forward_to_chain(to, *target),
                     default_certificates(*tls));
      continue;
    }
    std::set<std::string> hosts;
    for (const auto& host : or_empty(listed->hosts))
      hosts.insert(model::fold(host));
    auto domains = ingress_domains(service, hosts, port, taken);
    if (domains.empty())
      continue;
    auto host = virtual_host(service, domains,
                             upstream_routes(to.mesh, *target, protocol),
                             {{&or_empty(listed->request_headers)},
                              {&or_empty(listed->response_headers)}});
    if (!to.mesh.budget.spend(host.bytes().size()))
      break;
    auto certificate = *read_service_sds(listed->tls, *tls);
    auto own_name = listener.name() + "_" + service;
    if (certificate.name.empty())
      shared_hosts.merge(host);
    else
      listener.serve(hosts,
                     forward_requests(to, own_name, host, own_name, protocol),
                     {certificate});
  }
  if (!shared_hosts.bytes().empty())
    listener.serve({"*"},
                   forward_requests(to, port_routes_name(port, tls->is_enabled),
                                    shared_hosts, name, protocol),
                   default_certificates(*tls));
  listener.add_to(to);
}

} // namespace

void plan_ingress_gateway(plan& to) {
  if (is_entrance_closed(to))
    return;
  std::map<int, std::vector<std::string>> services_by_port;
  for (const auto& link : to.mesh.links_of(to.service))
    services_by_port[link.port].push_back(link.service);
  const auto& gateway = to.mesh.entry<model::ingress_gateway>(to.service);
  // The last listener of a service decides the settings of its clusters.
  const auto& listeners = or_empty(gateway.listeners);
  std::set<std::string> with_clusters;
  std::for_each(listeners.rbegin(), listeners.rend(), [&](auto& listener) {
    add_ingress_listener(to, gateway, listener, services_by_port[listener.port],
                         with_clusters);
  });
}

} // namespace praetor::http::xds
