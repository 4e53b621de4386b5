#include "actors/agent/mesh/leaf_cache.hpp"

#include "http/pki/intermediate.hpp"
#include "storage/state/mesh_reads.hpp"

namespace praetor::actors {
namespace {

// Renews after two thirds of the lifetime, which leaves clients time to reload.
std::uint64_t leaf_renewal_ms(const http::issued_leaf& leaf) {
  auto lifetime = leaf.valid_before - leaf.valid_after;
  return static_cast<std::uint64_t>(leaf.valid_after + lifetime * 2 / 3) * 1000;
}

// Clients outside the mesh verify an ingress gateway by its DNS names.
std::vector<std::string> ingress_dns_names(const std::string& service,
                                           const storage::state& state,
                                           const agent_config& config) {
  auto* gateway = storage::mesh_of(state).body<model::ingress_gateway>(
      model::entry_kind::ingress_gateway, service);
  if (!gateway || !gateway->listeners)
    return {};
  auto domain =
      config.domain.substr(0, config.domain.find_last_not_of('.') + 1);
  std::vector<std::string> names = {
      "*.ingress." + domain, "*.ingress." + config.datacenter + "." + domain};
  for (auto& listener : *gateway->listeners)
    if (listener.services)
      for (auto& upstream : *listener.services)
        if (upstream.hosts)
          for (auto& host : *upstream.hosts)
            if (host != "*")
              names.push_back(host.substr(0, host.find(':')));
  return names;
}

} // namespace

result<leaf_cache::lookup> leaf_cache::get(const std::string& service,
                                           const storage::state& state,
                                           const agent_config& config,
                                           std::uint64_t now_ms) {
  auto& ca = storage::mesh_of(state).authority();
  auto* root = ca ? ca->active() : nullptr;
  if (!root)
    return fail(errc::unavailable, "CA is uninitialized and unable to sign "
                                   "certificates yet: no root certificate");
  if (service.find('/') != service.npos)
    return fail(errc::bad_input,
                "SPIFFE ID is not in the expected format: spiffe://" +
                    ca->trust_domain() + "/ns/default/dc/" + config.datacenter +
                    "/svc/" + service);
  // After a root rotation, a secondary datacenter cannot sign until it has a
  // new intermediate. Until then the cached certificate stays in use.
  bool can_sign = !root->private_key.empty();
  auto dns_names = ingress_dns_names(service, state, config);
  auto cached = entries_.find(service);
  if (cached != entries_.end() && now_ms < cached->second.renew_at_ms &&
      (!can_sign || (cached->second.root_id == root->id &&
                     cached->second.dns_names == dns_names)))
    return lookup{&cached->second, true};
  if (!can_sign)
    return fail(errc::unavailable, http::no_intermediate_text);
  auto settings = http::read_authority_settings(ca->config_json);
  if (!settings)
    return settings.failure();
  auto leaf =
      http::issue_leaf({*ca, config.datacenter, service, settings->leaf_ttl,
                        static_cast<std::int64_t>(now_ms / 1000), dns_names});
  if (!leaf)
    return leaf.failure();
  if (cached == entries_.end() && entries_.size() >= cached_leaves_max)
    entries_.erase(entries_.begin());
  auto& renewed = entries_[service];
  renewed.index = std::max(renewed.index + 1, storage::newest_index(state));
  renewed.leaf = *std::move(leaf);
  renewed.root_id = root->id;
  renewed.dns_names = std::move(dns_names);
  renewed.renew_at_ms = leaf_renewal_ms(renewed.leaf);
  return lookup{&renewed, false};
}

} // namespace praetor::actors
