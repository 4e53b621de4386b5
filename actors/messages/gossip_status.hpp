#pragma once

// Cluster-wide facts that this node learns by gossip. Any thread can read them.
//
// Writers: `datacenter_router` sets the datacenters, and `member_reconciler`
// sets the two flags. gossip/service.cpp sets the initial values at startup.

#include "actors/base/shared_cell.hpp"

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

  void set_older_servers(bool present) {
    older_servers_.store(present, std::memory_order_relaxed);
  }
  /// True while a server runs the first release, and for 24 hours afterwards to
  /// allow a downgrade. Formats which that release cannot read must not be
  /// written meanwhile (protocol/gossip/features.hpp).
  bool has_older_servers() const {
    return older_servers_.load(std::memory_order_relaxed);
  }

  void set_enforces_agent_tokens(bool enforces) {
    enforces_agent_tokens_.store(enforces, std::memory_order_relaxed);
  }
  /// True if the servers apply ACLs to the requests that agents send on their
  /// own behalf (protocol/gossip/agent_tokens.hpp).
  bool enforces_agent_tokens() const {
    return enforces_agent_tokens_.load(std::memory_order_relaxed);
  }

private:
  shared_cell<std::vector<std::string>> datacenters_{
      std::make_shared<const std::vector<std::string>>()};
  std::atomic<bool> older_servers_{false};
  std::atomic<bool> enforces_agent_tokens_{false};
};

} // namespace praetor::actors
