// An ingress gateway leads external clients to the services that the listeners
// of its config entry name.

#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "http/xds/gateway/public_listener.hpp"
#include "http/xds/routes.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The listener's element for a service, or else its wildcard; null if the entry
// is newer than the list of linked services and has neither.
boost::json::value ingress_service_of(const boost::json::value& listener,
                                      const std::string& service) {
  boost::json::value found;
  for (const auto& listed : elements_of(member_of(listener, "Services")))
    if (auto name = text_of(listed, "Name");
        name == service || (name == "*" && found.is_null()))
      found = listed;
  // An unset MaxFailures is shown as 0, which must not hide the default.
  if (const auto& check = member_of(found, "PassiveHealthCheck");
      check.is_object() && number_of(check, "MaxFailures") == 0)
    found.get_object()["PassiveHealthCheck"].get_object().erase("MaxFailures");
  return found;
}

std::set<std::string> ingress_hosts_of(const boost::json::value& service) {
  std::set<std::string> hosts;
  for (const auto& host : elements_of(member_of(service, "Hosts")))
    if (host.is_string())
      hosts.insert(model::fold(host.get_string()));
  return hosts;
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

void add_ingress_listener(plan& to, const boost::json::value& gateway,
                          const boost::json::value& fields,
                          const std::vector<std::string>& services,
                          std::set<std::string>& with_clusters) {
  const int port = settings{&fields}.port("Port");
  if (port == 0 || number_of(fields, "Port") > UINT16_MAX)
    return to.complain("Listeners: Port must be in the range 1-65535");
  clear_port_routes(to, port);
  auto tls = read_ingress_listener(gateway, fields);
  if (!tls)
    return close_gateway_port(to, port, tls.failure());
  auto protocol = settings{&fields}.text("Protocol", "tcp");
  public_listener listener(protocol, port, tls->rules);
  auto name = listener.name();
  message shared_hosts; // of the services without a certificate of their own
  std::set<std::string> taken;
  for (const auto& service : services) {
    auto listed = ingress_service_of(fields, service);
    const upstream target{service,
                          {&listed, &member_of(gateway, "Defaults")},
                          to.mesh.chain_of(service)};
    if (listed.is_null() || target.chain == nullptr ||
        has_requests(target.chain->protocol) != has_requests(protocol))
      continue;
    if (!to.mesh.budget.has_room(service))
      continue;
    if (with_clusters.insert(service).second)
      add_clusters(to, target, target.chain->protocol);
    if (!has_requests(protocol)) {
      listener.serve({"*"}, forward_to_chain(to, *target.chain),
                     default_certificates(*tls));
      continue;
    }
    auto hosts = ingress_hosts_of(listed);
    auto domains = ingress_domains(service, hosts, port, taken);
    if (domains.empty())
      continue;
    auto host = virtual_host(service, domains,
                             upstream_routes(to.mesh, *target.chain, protocol),
                             target.how);
    if (!to.mesh.budget.spend(host.bytes().size()))
      break;
    auto certificate = *read_service_sds(listed, *tls);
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
  std::map<std::uint64_t, std::vector<std::string>> services_by_port;
  for (const auto& link : elements_of(to.mesh.json(
           "/v1/catalog/gateway-services/" + encode_name(to.service))))
    services_by_port[number_of(link, "Port")].push_back(
        text_of(member_of(link, "Service"), "Name"));
  const auto& gateway = to.mesh.entry("ingress-gateway", to.service);
  // The last listener of a service decides the settings of its clusters.
  auto listeners = elements_of(member_of(gateway, "Listeners"));
  std::set<std::string> with_clusters;
  std::for_each(listeners.rbegin(), listeners.rend(), [&](auto& listener) {
    add_ingress_listener(to, gateway, listener,
                         services_by_port[number_of(listener, "Port")],
                         with_clusters);
  });
}

} // namespace praetor::http::xds
