#pragma once

// The servers' last replies to the DNS queries that no view serves, for use
// while no server is reachable. A `scope` separates the replies for different
// ACL tokens.

#include "dns/answer.hpp"
#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/base/time.hpp"

#include <optional>
#include <string>
#include <vector>

namespace praetor::actors {

/// Holds about 20,000 replies of the usual size.
inline constexpr std::size_t dns_cache_bytes_max = std::size_t{16} << 20;

/// Replies to one query from which the weights of its addresses are estimated.
inline constexpr std::size_t dns_weight_samples_max = 128;

class dns_cache {
public:
  /// Keeps a reply that settles the query; SERVFAIL and the like are not kept.
  void keep(const std::string& scope, const std::string& query,
            dns::transport via, const std::string& reply, instant now,
            client_id client, bool is_weighted);
  /// The last reply to the same query, with the id of this one. Nothing when
  /// there is none or it is older than `age_max`; 0: any age will do.
  std::optional<std::string> find(const std::string& scope,
                                  const std::string& query, dns::transport via,
                                  instant now, span age_max);

private:
  struct kept {
    std::string reply;
    instant at;
    /// Address records have no weights, so repeated replies take turns with
    /// the addresses that the servers have put first.
    std::vector<ip_address> first_addresses = {};
    std::size_t repeats = 0;
  };

  fair_cache<std::string, kept> replies_;
};

} // namespace praetor::actors
