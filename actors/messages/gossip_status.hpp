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
  /// True if a server runs the first release, or may be downgraded to it.
  bool has_older_servers() const {
    return !allows(gossip::feature_id::later_records);
  }

  void set_predates_local_logins(bool predates) {
    predates_local_logins_.store(predates);
  }
  /// True if this datacenter was upgraded from a release without that feature.
  bool predates_local_logins() const { return predates_local_logins_.load(); }

  void set_wan_features(model::feature_set features) {
    wan_blocked_features_.store(features.blocked, std::memory_order_relaxed);
  }
  /// The features that the servers of all other datacenters know. They
  /// replicate tokens, but ignore the templates that they do not know.
  model::feature_set wan_features() const {
    return {wan_blocked_features_.load(std::memory_order_relaxed)};
  }

  void set_enforces_agent_tokens(bool enforces) {
    enforces_agent_tokens_.store(enforces, std::memory_order_relaxed);
  }
  /// True if the servers apply ACLs to the requests that agents send on their
  /// own behalf (protocol/gossip/agent_tokens.hpp).
  bool enforces_agent_tokens() const {
    return enforces_agent_tokens_.load(std::memory_order_relaxed);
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
  std::atomic<bool> enforces_agent_tokens_{false};
  std::atomic<unsigned> wan_blocked_features_{0};
  std::atomic<bool> predates_local_logins_{false};
};

} // namespace praetor::actors
