#pragma once

#include "actors/config/config.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "storage/state/store.hpp"

#include <map>

namespace praetor::actors {

/// Limits the cached leaf certificates. A new one evicts another when full.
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
  };

  /// Returns the service's certificate. Issues a new one if there is none, if
  /// renewal is due, or if the root or the DNS names have changed. Fails with
  /// `errc::unavailable` while the CA cannot sign yet.
  result<lookup> get(const std::string& service, const storage::state& state,
                     const agent_config& config, std::uint64_t now_ms);

private:
  std::map<std::string, entry> entries_; // by service name
};

} // namespace praetor::actors
