#pragma once

// The servers' last replies to the DNS queries that no view serves, for use
// while no server is reachable. A `scope` separates the replies for different
// ACL tokens.

#include "dns/answer.hpp"
#include "protocol/base/time.hpp"

#include <optional>
#include <string>
#include <unordered_map>

namespace praetor::actors {

/// A flood of different queries starts the cache anew.
inline constexpr std::size_t dns_replies_kept_max = 4096;

class dns_cache {
public:
  /// Keeps a reply that settles the query; SERVFAIL and the like are not kept.
  void keep(const std::string& scope, const std::string& query,
            dns::transport via, const std::string& reply, instant now);
  /// The last reply to the same query, with the id of this one. Nothing when
  /// there is none or it is older than `age_max`; 0: any age will do.
  std::optional<std::string> find(const std::string& scope,
                                  const std::string& query, dns::transport via,
                                  instant now, span age_max) const;

private:
  struct kept {
    std::string reply;
    instant at;
  };

  std::unordered_map<std::string, kept> replies_;
};

} // namespace praetor::actors
