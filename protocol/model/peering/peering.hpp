#pragma once

// The replicated records of cluster peering.

#include "protocol/base/result.hpp"
#include "protocol/model/records.hpp"

namespace praetor::model {

enum class peering_state : std::uint8_t {
  pending,      // a token was generated
  establishing, // a token was used
  active,
  failing,
  terminated, // the peer has deleted the peering
};
inline constexpr auto peering_state_last = peering_state::terminated;

/// The name in the API, such as "ACTIVE".
const char* peering_state_name(peering_state state);

/// The API never shows these. A dialer has only the active secret.
struct peering_secrets {
  std::string establishment; // in the token
  std::string pending;       // issued to the dialer, but not used yet
  std::string active;
  bool operator==(const peering_secrets&) const = default;
};

struct peering {
  std::string id;
  std::string name;
  string_map meta;
  peering_state state = peering_state::pending;
  peering_secrets secrets;
  std::string remote_datacenter;
  /// When the peer was last heard from, as of the last change of `state`.
  wall_ns last_contact = 0;
  // From the token, so only a dialer has them:
  std::string peer_id;
  std::vector<std::string> peer_roots; // PEM
  std::string peer_server_name;
  std::vector<std::string> server_addresses;
  std::vector<std::string> manual_addresses;
  modify_index created = 0;
  modify_index modified = 0;
  /// On the acceptor: `hello::generation` of the latest stream.
  std::uint64_t dialer_generation = 0;

  bool is_dialer() const { return !peer_id.empty(); }
  bool operator==(const peering&) const = default;
};
using peering_ptr = std::shared_ptr<const peering>;

/// The mesh CA of a peer.
struct trust_bundle {
  std::string trust_domain;
  std::vector<std::string> roots; // PEM
  bool operator==(const trust_bundle&) const = default;
};
using trust_bundle_ptr = std::shared_ptr<const trust_bundle>;

/// Requires a DNS label in lower case, as Consul does.
status check_peer_name(std::string_view name);

/// Marks a record as imported, by the member `PeerName` of its `later_json`.
void set_peer_name(std::string& later_json, const std::string& peer);
/// The peer from which a record was imported; empty for a local record.
std::string_view peer_of(const node& record);
std::string_view peer_of(const service& record);
std::string_view peer_of(const check& record);

/// The name of an imported service in the table of virtual IPs.
std::string imported_name(std::string_view peer, std::string_view service);
bool is_imported_name(std::string_view name);

} // namespace praetor::model
