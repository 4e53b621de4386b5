#pragma once

#include "actors/certificates/signing_limit.hpp"
#include "actors/config/config.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "protocol/base/fair/fair_cache.hpp"
#include "storage/state/store.hpp"

#include <map>

namespace praetor::actors {

/// Limits the cached leaf certificates. One with long names counts several
/// times.
inline constexpr std::size_t cached_leaves_max = 16'384;

/// Issues and caches the leaf certificates of services.
class leaf_cache {
public:
  struct entry {
    http::issued_leaf leaf;
    modify_index index = 0;
    std::string root_id;
    std::uint64_t renew_at_ms = 0;      // Unix time
    std::vector<std::string> dns_names; // only ingress gateways have any
  };
  struct lookup {
    const entry* current; // valid until the next call of `get`
    bool is_hit;
    bool is_renewing = false; // Vault is about to replace the certificate
  };
  /// A certificate to be signed.
  struct order {
    model::mesh_authority_ptr ca;
    std::string service;
    std::vector<std::string> dns_names;
    client_id client{};
  };

  /// Returns the service's certificate. Issues a new one if there is none, if
  /// renewal is due, or if the root or the DNS names have changed. Fails with
  /// `errc::unavailable` while the CA cannot sign yet.
  result<lookup> get(const std::string& service, client_id client,
                     const storage::state& state, const agent_config& config,
                     std::uint64_t now_ms, instant now);

  /// The certificates that `get` needs from Vault. The caller passes each
  /// outcome to `complete`. Meanwhile, `get` returns the old one until it
  /// expires.
  std::vector<order> take_orders() { return std::exchange(orders_, {}); }
  void complete(const order& ordered, const result<http::issued_leaf>& leaf,
                const storage::state& state, std::uint64_t now_ms);

  /// Certificates that are not cached count against the same limit.
  signing_limit& limit() { return limit_; }

private:
  struct attempt {
    error failure;
    std::uint64_t retry_at_ms = 0; // Unix time
  };

  bool may_order(const order& ordered) const;
  entry& store(const order& ordered, http::issued_leaf leaf,
               const storage::state& state);
  result<lookup> order_from_vault(order ordered, std::uint64_t now_ms,
                                  instant now);

  signing_limit limit_{0};
  std::vector<order> orders_;
  std::map<std::string, client_id> pending_; // incomplete orders, by service
  std::map<std::string, attempt> failures_;  // by service name
  fair_cache<std::string, entry> entries_;   // by service name
};

} // namespace praetor::actors
