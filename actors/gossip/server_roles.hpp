#pragma once

// On an enrolled host, a member counts as a server only after an authenticated
// connection has confirmed that. The LAN prober passes every member through
// this filter, so no other actor sees an unconfirmed role.

#include "protocol/gossip/output.hpp"

#include <functional>
#include <map>

namespace praetor::actors {

struct shared_state;

class server_roles {
public:
  using check = std::function<bool(const gossip::member&)>;

  /// Accepts every role.
  server_roles() = default;
  explicit server_roles(check confirms) : confirms_(std::move(confirms)) {}

  /// A server stays confirmed until its ID or its address changes.
  void observe(const gossip::member_change& change);
  /// Checks the open claims again, and returns the newly confirmed members.
  std::vector<gossip::member> review();
  /// Gives an unconfirmed server the role of a client agent.
  void correct(gossip::member& member) const;

private:
  bool is_accepted(const gossip::member& member) const;

  check confirms_;
  std::map<std::string, gossip::member> confirmed_;
  std::map<std::string, gossip::member> claimants_;
};

/// The check on a server: the member has connected with a server certificate.
bool is_connected_server(const shared_state& node,
                         const gossip::member& member);
/// The check on a client agent: a server has listed the member.
bool is_listed_server(const shared_state& node, const gossip::member& member);

} // namespace praetor::actors
