// Registrations that are valid, but almost never intended.

#include "protocol/base/ip_address.hpp"
#include "protocol/model/stored_types.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/review/review.hpp"

#include <algorithm>

namespace praetor::storage {
namespace registration_review {
namespace {

using health::severity;
using names = std::set<std::string>;

// Loopback and wildcard addresses lead each caller to its own host.
bool is_host_local(const std::string& address) {
  auto parsed = parse_ip_address(address, leading_zeros::allowed);
  if (!parsed)
    return model::equal_folded(address, "localhost");
  const auto ip = parsed->unmapped();
  const auto first_set = ip.view().find_first_not_of('\0');
  return first_set == std::string_view::npos ||
         (ip.is_v4() ? ip.bytes[0] == 127
                     : first_set == ip.size - 1 && ip.bytes.back() == 1);
}

// Such as "10.0.0.1:80", "http://web" or an unexpanded "${IP}".
bool is_malformed(const std::string& address) {
  return std::ranges::count(address, ':') == 1 ||
         address.find_first_of("/ \t\n${") != std::string::npos;
}

std::string describe(const model::service& instance) {
  return instance.name + " on " + instance.node;
}

void review_addresses(const catalog_table& catalog,
                      const review_context& context, review_findings& out) {
  std::size_t agents = 0;
  bool spans_hosts = false;
  for (const auto& node : catalog.nodes())
    if (member_check(catalog, node->name)) {
      ++agents;
      spans_hosts |= !is_host_local(node->address);
    }
  // The application behind a sidecar should listen only on loopback.
  std::set<const model::service*> proxied;
  for (const auto& proxy : catalog.proxies())
    proxied.insert(catalog.owner_of(*proxy).get());
  names local;
  names malformed;
  catalog.each_service_from("", [&](const auto&, const auto& instance) {
    const auto node = catalog.node(instance->node);
    if (!node || !instance->socket_path.empty() || !context.may_read(*instance))
      return true;
    const auto& address =
        instance->address.empty() ? node->address : instance->address;
    if (is_malformed(address))
      malformed.insert(describe(*instance));
    else if (agents > 1 && (spans_hosts || address != node->address) &&
             is_host_local(address) && !proxied.contains(instance.get()))
      local.insert(describe(*instance) + " (" + address + ")");
    return true;
  });
  add_listing({spans_hosts ? severity::warning : severity::note,
               "registrations",
               "Other hosts are given a loopback or wildcard address for",
               "Register an address that other hosts can reach, or none to use "
               "the node's."},
              local, out);
  add_listing({severity::warning, "registrations",
               "The address is neither an IP address nor a host name for",
               "Register only the host in Address, and the port in Port."},
              malformed, out);
}

void review_outliers(const catalog_table& catalog,
                     const review_context& context, review_findings& out) {
  names unchecked;
  names portless;
  catalog.instance_counts().services().each("", [&](const auto& name,
                                                    const auto&) {
    auto all = catalog.instances(name);
    std::erase_if(all, [&](auto& other) { return !context.may_read(*other); });
    auto add_minority = [&](names& found, auto lacks) {
      const auto count = std::ranges::count_if(all, lacks);
      if (count > 0 && 2 * count <= std::ssize(all))
        found.insert(describe(**std::ranges::find_if(all, lacks)));
    };
    add_minority(unchecked, [&](const auto& instance) {
      return catalog.checks_of_instance(*instance).empty();
    });
    add_minority(portless, [](const auto& instance) {
      return instance->port == 0 && instance->socket_path.empty();
    });
    return true;
  });
  add_listing(
      {severity::note, "registrations",
       "Instances without a health check, unlike others of their service",
       "Add the check, or they get traffic even while they are down."},
      unchecked, out);
  add_listing({severity::note, "registrations",
               "Instances without a port, unlike others of their service",
               "Register the port, or their SRV records are unusable."},
              portless, out);
}

// A config entry may send the traffic elsewhere.
bool has_mesh_destination(const state& current, const std::string& name) {
  using enum model::entry_kind;
  for (auto kind : {service_resolver, service_splitter, service_router})
    if (mesh_of(current).find(kind, name))
      return true;
  return !current.catalog.connect_instances(name).empty() ||
         !gateway_instances(current, terminating_gateway, name).empty();
}

void review_upstreams(const state& current, const review_context& context,
                      review_findings& out) {
  std::set<std::string_view> decoded; // replicas have equal upstreams
  std::map<std::string, std::string> callers;
  for (const auto& proxy : current.catalog.proxies()) {
    const auto& upstreams = proxy->proxy->upstreams_json;
    if (!context.may_read(*proxy) || !decoded.insert(upstreams.text).second)
      continue;
    for (const auto& upstream : upstreams.decode())
      if (upstream.destination_type != "prepared_query" &&
          upstream.destination_peer.empty() &&
          upstream.destination_name != "*" &&
          (upstream.datacenter.empty() ||
           upstream.datacenter == context.datacenter) &&
          context.may_read(model::resource::service, upstream.destination_name))
        callers.emplace(upstream.destination_name, connect_target(*proxy));
  }
  health::finding finding{
      severity::warning, "upstreams",
      "Upstreams without any instance in the mesh",
      "Register them with a sidecar, or correct the callers' upstreams."};
  names missing;
  for (const auto& [name, caller] : callers)
    if (!has_mesh_destination(current, name)) {
      finding.services.push_back(model::fold(name));
      missing.insert((name + " (called by ").append(caller) + ")");
    }
  add_listing(std::move(finding), missing, out);
}

} // namespace
} // namespace registration_review

void review_registrations(const state& current, const review_context& context,
                          review_findings& out) {
  registration_review::review_addresses(current.catalog, context, out);
  registration_review::review_outliers(current.catalog, context, out);
  registration_review::review_upstreams(current, context, out);
}

} // namespace praetor::storage
