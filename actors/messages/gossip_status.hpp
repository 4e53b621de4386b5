#pragma once

// Cluster-wide facts that this node learns by gossip. Any thread can read them.
//
// Writers: `datacenter_router` sets the datacenters, and `member_reconciler`
// sets the flags. gossip/service.cpp sets the initial values at startup.

#include "actors/base/shared_cell.hpp"
#include "protocol/base/time.hpp"
#include "protocol/gossip/features.hpp"

#include <atomic>
#include <memory>
#include <string>
#include <vector>

namespace praetor::actors {

class gossip_status {
public:
  void set_datacenters(std::vector<std::string> names) {
    datacenters_.store(
        std::make_shared<const std::vector<std::string>>(std::move(names)));
  }
  /// The known datacenters: the local one first, then by round-trip time.
  std::shared_ptr<const std::vector<std::string>> datacenters() const {
    return datacenters_.load();
  }

  void set_allowed(gossip::feature_id feature, bool is_allowed) {
    auto bit = model::feature_set::bit(feature);
    if (is_allowed)
      blocked_features_.fetch_and(~bit, std::memory_order_relaxed);
    else
      blocked_features_.fetch_or(bit, std::memory_order_relaxed);
  }
  model::feature_set features() const {
    return {blocked_features_.load(std::memory_order_relaxed)};
  }
  /// False while a server lacks the feature, and for 24 hours afterwards to
  /// allow a downgrade. The feature's formats must not be written meanwhile.
  bool allows(gossip::feature_id feature) const {
    return features().allows(feature);
  }

  void set_is_upgraded(bool is_upgraded) { is_upgraded_.store(is_upgraded); }
  /// True unless all servers have begun their data with this release.
  bool is_upgraded() const { return is_upgraded_.load(); }

  void set_servers_have_acls(bool have_acls) {
    servers_have_acls_.store(have_acls, std::memory_order_relaxed);
  }
  /// A client agent may have ACLs disabled although its servers enforce them.
  bool servers_have_acls() const {
    return servers_have_acls_.load(std::memory_order_relaxed);
  }

  /// The size of the LAN pool as of the last anti-entropy run.
  mutable std::atomic<std::size_t> lan_members{1};
  /// The LAN prober publishes the result of `gossip::isolation`.
  std::atomic<instant> cut_off_at{instant::max()};
  /// The pool has rejected this agent's name or ID, as that of a cloned host.
  std::atomic<bool> is_refused{false};

private:
  shared_cell<std::vector<std::string>> datacenters_{
      std::make_shared<const std::vector<std::string>>()};
  std::atomic<unsigned> blocked_features_{0};
  std::atomic<bool> servers_have_acls_{false};
  std::atomic<bool> is_upgraded_{false};
};

} // namespace praetor::actors
