#include "actors/agent/mesh/leaf_cache.hpp"

#include "http/ca/providers.hpp"
#include "http/pki/intermediate.hpp"
#include "protocol/base/fair/fair_quota.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

namespace praetor::actors {
namespace {

constexpr std::size_t pending_leaves_max = 1024;
// Vault signs in order, so this bounds how long one client delays the others.
constexpr std::ptrdiff_t pending_leaves_per_client_max = 128;
constexpr std::uint64_t leaf_retry_ms = 2000;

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
  std::vector<std::string> names;
  for (auto domain : {config.domain, config.alt_domain}) {
    domain.resize(domain.find_last_not_of('.') + 1);
    if (domain.empty())
      continue;
    names.push_back("*.ingress." + domain);
    names.push_back("*.ingress." + config.datacenter + "." + domain);
  }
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
                                           client_id client,
                                           const storage::state& state,
                                           const agent_config& config,
                                           std::uint64_t now_ms, instant now) {
  auto& ca = storage::mesh_of(state).authority();
  auto* root = ca ? ca->active() : nullptr;
  if (!root)
    return fail(errc::unavailable, "CA is uninitialized and unable to sign "
                                   "certificates yet: no root certificate");
  if (service.find('/') != service.npos && service != model::mesh_gateway_leaf)
    return fail(errc::bad_input,
                "SPIFFE ID is not in the expected format: spiffe://" +
                    ca->trust_domain() + "/ns/default/dc/" + config.datacenter +
                    "/svc/" + service);
  // After a root rotation, a secondary datacenter cannot sign until it has a
  // new intermediate. Until then the cached certificate stays in use.
  bool can_sign = http::ca::can_sign(*ca);
  auto dns_names = ingress_dns_names(service, state, config);
  auto* cached = entries_.find(service);
  if (cached && now_ms < cached->renew_at_ms &&
      (!can_sign ||
       (cached->root_id == root->id && cached->dns_names == dns_names)))
    return lookup{cached, true};
  if (!can_sign)
    return fail(errc::unavailable, http::no_intermediate_text);
  if (http::ca::uses_vault(*ca))
    return order_from_vault({ca, service, std::move(dns_names), client}, now_ms,
                            now);
  if (auto ok = limit_.take(ca->config_json, client, now); !ok) {
    if (cached && std::cmp_less(now_ms / 1000, cached->leaf.valid_before))
      return lookup{cached, true};
    return ok.failure();
  }
  auto settings = http::read_authority_settings(ca->config_json);
  if (!settings)
    return settings.failure();
  auto leaf =
      http::issue_leaf({*ca, config.datacenter, service, settings->leaf_ttl,
                        static_cast<std::int64_t>(now_ms / 1000), dns_names});
  if (!leaf)
    return leaf.failure();
  return lookup{&store({ca, service, std::move(dns_names), client},
                       *std::move(leaf), state),
                false};
}

leaf_cache::entry& leaf_cache::store(const order& ordered,
                                     http::issued_leaf leaf,
                                     const storage::state& state) {
  constexpr std::size_t usual_leaf_bytes_max = 8192;
  auto* previous = entries_.find(ordered.service);
  auto index = previous ? previous->index + 1 : 1;
  // Evicting first keeps the new entry valid for the caller.
  entries_.trim(cached_leaves_max - 1);
  auto& renewed =
      entries_.put(ordered.service, ordered.client,
                   1 + (leaf.certificate.size() / usual_leaf_bytes_max));
  renewed.index = std::max(index, storage::newest_index(state));
  renewed.leaf = std::move(leaf);
  renewed.root_id = ordered.ca->active()->id;
  renewed.dns_names = ordered.dns_names;
  renewed.renew_at_ms = leaf_renewal_ms(renewed.leaf);
  return renewed;
}

bool leaf_cache::may_order(const order& ordered) const {
  auto is_own = [&](auto& pending) { return pending.second == ordered.client; };
  return pending_.size() < pending_leaves_max &&
         !pending_.contains(ordered.service) &&
         std::ranges::count_if(pending_, is_own) <
             pending_leaves_per_client_max;
}

result<leaf_cache::lookup>
leaf_cache::order_from_vault(order ordered, std::uint64_t now_ms, instant now) {
  auto* cached = entries_.find(ordered.service);
  auto failed = failures_.find(ordered.service);
  bool has_failed = failed != failures_.end();
  if ((!has_failed || now_ms >= failed->second.retry_at_ms) &&
      may_order(ordered) &&
      limit_.take(ordered.ca->config_json, ordered.client, now)) {
    pending_.emplace(ordered.service, ordered.client);
    orders_.push_back(std::move(ordered));
  }
  if (cached && std::cmp_less(now_ms / 1000, cached->leaf.valid_before))
    return lookup{cached, true, !has_failed};
  if (has_failed)
    return failed->second.failure;
  return fail(errc::unavailable,
              "Vault has not signed the certificate yet; retry the request");
}

void leaf_cache::complete(const order& ordered,
                          const result<http::issued_leaf>& leaf,
                          const storage::state& state, std::uint64_t now_ms) {
  pending_.erase(ordered.service);
  failures_.erase(ordered.service);
  if (!leaf) {
    while (!failures_.empty() &&
           failures_.size() >=
               cached_leaves_max / request_units(ordered.service.size()))
      failures_.erase(failures_.begin());
    failures_[ordered.service] = {leaf.failure(), now_ms + leaf_retry_ms};
    return;
  }
  // Vault backdates certificates, so a short-lived one could be due at once.
  auto& renewed = store(ordered, *leaf, state);
  renewed.renew_at_ms = std::max(renewed.renew_at_ms, now_ms + leaf_retry_ms);
}

} // namespace praetor::actors
