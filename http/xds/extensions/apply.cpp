#include "http/xds/extensions/apply.hpp"

#include "http/xds/envoy/cluster.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/extensions/filter_chain.hpp"
#include "http/xds/extensions/version_constraint.hpp"
#include "http/xds/message_edit.hpp"

#include <algorithm>

namespace praetor::http::xds::extensions {

using protobuf::message;

namespace {

resources& planned(plan& to, kind resource_kind) {
  return to.out.resources[static_cast<std::size_t>(resource_kind)];
}

std::string blame(const std::string& name, const error& cause) {
  return "EnvoyExtensions: \"" + name + "\": " + cause.text;
}

// -- which resources an extension concerns ------------------------------------

// Nothing for the listeners of exposed paths, which serve health checks.
std::optional<bool> is_inbound_listener(std::string_view listener) {
  // A custom public listener may lack a direction, but always has TLS.
  for (int number :
       {envoy::listener::filter_chains, envoy::listener::default_filter_chain})
    for (auto& chain : payloads_of(listener, number))
      if (!payload_of(chain, envoy::filter_chain::transport_socket).empty())
        return true;
  if (varint_of(listener, envoy::listener::traffic_direction) ==
      static_cast<unsigned>(direction::inbound))
    return {};
  return false;
}

// An upstream's overrides put a hash in front of the names of its clusters.
std::string_view without_hash(std::string_view cluster) {
  return cluster.substr(cluster.find('~') + 1);
}

// The chains by which the proxy may call the service.
std::vector<const chain*> chains_to(plan& to, const std::string& service) {
  std::vector<const chain*> chains;
  for (auto& listed : to.registration.upstreams)
    if (listed.destination_name == service)
      chains.push_back(to.mesh.upstream_of(listed, to.own).chain);
  // A transparent proxy does not list its upstreams.
  if (chains.empty() && to.own.mode == "transparent")
    chains.push_back(to.mesh.chain_of(service));
  std::erase(chains, nullptr);
  return chains;
}

// The names of the upstreams, and those of their clusters.
std::set<std::string_view> selected_names(plan& to,
                                          const property_patch& patch) {
  std::set<std::string_view> names;
  for (auto& service : patch.services) {
    names.insert(service);
    for (auto* compiled : chains_to(to, service))
      for (auto& [id, target] : compiled->targets)
        names.insert(without_hash(target.name));
  }
  return names;
}

void apply_patch(plan& to, const property_patch& patch, proxy_budget& budget) {
  // It may replace the name or the address.
  to.out.is_instance_specific |= patch.resource_kind == kind::listener;
  auto selected = selected_names(to, patch);
  for (auto& [name, content] : planned(to, patch.resource_kind)) {
    std::optional<bool> is_inbound;
    if (patch.resource_kind == kind::listener)
      is_inbound = is_inbound_listener(*content.bytes);
    else if (!name.starts_with("exposed_") &&
             !name.starts_with("jwks_cluster_"))
      is_inbound = name == "local_app" || name == "public_listener" ||
                   name.starts_with("public_listener~");
    // Listeners and routes are named SERVICE[?dc=DATACENTER][:ADDRESS:PORT].
    auto stem = name.substr(0, name.find_first_of("?:"));
    if (is_inbound == patch.is_inbound &&
        (selected.empty() || selected.contains(without_hash(stem))) &&
        budget.spend(patch.replacement.bytes().size()))
      content = revise_resource(content, patched(*content.bytes, patch));
  }
}

// -- filters ------------------------------------------------------------------

result<std::string> upstream_cluster(plan& to, const std::string& service) {
  for (auto* compiled : chains_to(to, service))
    for (auto [end, share] : compiled->shares_of(compiled->start))
      for (auto& [name, content] : planned(to, kind::cluster))
        if (share > 0 &&
            without_hash(name) ==
                without_hash(compiled->targets.at(end->target).name))
          return name;
  return bad_input("Target.Service: \"" + service +
                   "\" is not an upstream of this proxy");
}

std::string add_loopback_cluster(plan& to, const call_target& target) {
  auto name = target.local_cluster;
  for (int count = 2; planned(to, kind::cluster).contains(name); ++count)
    name = target.local_cluster + "_" + std::to_string(count);
  auto config = callout_cluster(
      name, target.address,
      target.address.host == "localhost" ? envoy::discovery_type::strict_dns
                                         : envoy::discovery_type::static_,
      target.timeout_ms > 0 ? target.timeout_ms : usual_connect_ms);
  choose_protocol(config, target.is_grpc ? "grpc" : "http");
  to.add(kind::cluster, name, config);
  return name;
}

// Returns the extension with filters that name the cluster of its target.
result<extension> bind_target(plan& to, const model::envoy_extension& item,
                              const extension& parsed) {
  if (!parsed.target)
    return parsed;
  if (parsed.target->service.empty())
    return read_extension(item, add_loopback_cluster(to, *parsed.target));
  auto name = upstream_cluster(to, parsed.target->service);
  return name ? read_extension(item, *name) : name.failure();
}

std::string extend_chain(plan& to, const std::string& encoded,
                         const extension& parsed,
                         const result<extension>& bound) {
  constexpr int number = envoy::filter_chain::filters;
  auto filters = bound ? extend_filters(payloads_of(encoded, number), *bound)
                       : bound.failure();
  if (filters)
    return with_payloads(encoded, number, *filters).bytes();
  auto fault = blame(parsed.name, filters.failure());
  if (!parsed.is_required) {
    to.complain(fault);
    return encoded;
  }
  to.fail_closed(fault, "connections that would bypass it are closed");
  return with_payloads(encoded, number, {}).bytes();
}

void extend_listeners(plan& to, const extension& parsed,
                      const result<extension>& bound, proxy_budget& budget) {
  bool is_gateway = to.registration.instance.kind != "connect-proxy";
  // If Envoy rejects such a filter, the previous listener must not serve.
  std::string guard;
  if (parsed.is_required)
    guard = parsed.name + parsed.http_filter.value_or(message()).bytes();
  for (auto& [name, content] : planned(to, kind::listener)) {
    if (!is_gateway && is_inbound_listener(*content.bytes) != parsed.is_inbound)
      continue;
    auto extend = [&](std::string_view listener, int number) {
      auto chains = payloads_of(listener, number);
      for (auto& encoded : chains) {
        auto before = encoded.size();
        encoded = budget.has_room() ? extend_chain(to, encoded, parsed, bound)
                                    : extend_chain(to, encoded, parsed,
                                                   bad_input(budget.fault()));
        budget.spend(encoded.size() - std::min(before, encoded.size()));
      }
      return with_payloads(listener, number, chains);
    };
    auto listener = extend(*content.bytes, envoy::listener::filter_chains);
    listener = extend(listener.bytes(), envoy::listener::default_filter_chain);
    content = revise_resource(content, listener, guard);
  }
}

} // namespace

void apply_all(plan& to) {
  // Separate from that of the services, which must not displace an authorizer.
  proxy_budget budget;
  auto global_count = to.mesh.global_settings().extensions.size();
  for (std::size_t i = 0; i < to.own.extensions.size(); ++i) {
    auto& item = to.own.extensions[i];
    auto parsed = read_extension(item);
    // The safeguards have closed the proxy if traffic must not bypass it.
    if (!parsed) {
      to.complain(blame(item.name, parsed.failure()));
      continue;
    }
    if (!*satisfies(to.mesh.site.envoy_version, parsed->envoy_constraint) ||
        parsed->is_for_other_release)
      continue;
    if (auto& own_kind = to.registration.instance.kind;
        own_kind != parsed->proxy_kind) {
      if (i >= global_count) // proxy-defaults is for all kinds of proxies
        extend_listeners(to, *parsed,
                         bad_input("ProxyType: does not match " + own_kind),
                         budget);
      continue;
    }
    if (parsed->patches.empty())
      extend_listeners(to, *parsed, bind_target(to, item, *parsed), budget);
    for (auto& patch : parsed->patches)
      apply_patch(to, patch, budget);
  }
  to.complain(budget.fault());
}

} // namespace praetor::http::xds::extensions
