#pragma once

// What a host asks of the servers, and what it receives and saves.

#include "protocol/model/enrollment/records.hpp"

namespace praetor::model {

/// The longest time for which a server holds a request.
inline constexpr span host_wait_max = std::chrono::seconds(50);

struct host_request {
  std::string credential;
  /// The generation in use. The server records it, and may delay its response
  /// until there is a newer one.
  std::uint64_t generation = 0;
  span wait{};
  std::string signing_request; // PEM; empty if no certificate is needed
  std::vector<std::string> dns_names;
  std::vector<std::string> addresses;

  // Only for joining.
  std::string join_secret;
  host_role role = host_role::client;
  std::string node;
  std::string datacenter; // empty: that of the servers
  /// With these, a member that was configured by hand proves its name.
  std::string node_id;
  std::string agent_token;

  // These are optional on the wire.
  wall_ns clock = 0;
  /// If set, the servers of any other cluster respond with `errc::conflict`.
  std::string cluster_id;
  /// Asks a server without a cluster for its vote; see founding.hpp.
  bool is_candidate = false;
  bool operator==(const host_request&) const = default;
};

struct host_identity {
  host_record host;
  /// For a client agent, without `rotation` and the CAs' keys.
  cluster_trust trust;
  std::string settings; // as for auto_config
  /// The RPC and gossip addresses of the current servers.
  std::vector<std::string> servers;
  std::vector<std::string> gossip_addresses;
  std::vector<std::string> revoked_servers; // host IDs
  std::string certificate;                  // PEM, with its chain
  /// The pins of CAs that a client agent retains, but must not start to trust.
  std::vector<std::string> restored_cas;

  // The host adds these, and never sends them.
  std::string key; // PEM
  std::vector<std::string> token_addresses;
  /// True from `cluster init` until the trust is in the replicated state.
  bool is_founding = false;
  /// The generated join tokens, which the founder stores after the trust.
  std::vector<join_token_record> first_tokens;
  bool operator==(const host_identity&) const = default;
};

std::string encode_host_request(const host_request& request);
result<host_request> decode_host_request(std::string_view bytes);
std::string encode_host_identity(const host_identity& identity);
result<host_identity> decode_host_identity(std::string_view bytes);

} // namespace praetor::model
