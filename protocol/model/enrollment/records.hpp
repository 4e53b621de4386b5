#pragma once

// The replicated records of `praetor cluster`, and the changes to them. They
// contain secrets, so no API, history or log may show them as a whole.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace praetor::model {

struct enrollment_command;

inline constexpr span host_certificate_ttl_default = std::chrono::hours(72);
inline constexpr span host_certificate_ttl_min = std::chrono::seconds(3);
inline constexpr span host_certificate_ttl_max = std::chrono::hours(365 * 24);

inline constexpr span join_token_ttl_max = std::chrono::hours(10 * 365 * 24);
/// Outlasts a reboot.
inline constexpr span forget_after_default = std::chrono::minutes(10);

inline constexpr std::size_t agent_cas_max = 16;
inline constexpr std::size_t cluster_gossip_keys_max = 16;

enum class host_role : std::uint8_t { client, server };
const char* to_text(host_role role);

/// A CA for agent certificates. It is unrelated to the CA of the mesh.
struct agent_ca {
  std::string pin;         // SHA-256 of its public key, in hex
  std::string certificate; // PEM
  std::string key;         // PEM
  bool operator==(const agent_ca&) const = default;
};

struct cluster_trust {
  std::string cluster_id;
  /// Increases with every change, even across restores.
  std::uint64_t generation = 1;
  /// All are trusted, and the first one signs. Never empty. One without a key
  /// comes from a backup, and is trusted only for client agents.
  std::vector<agent_ca> authorities;
  /// The signing CA and its predecessors in PEM, each signed by the next. With
  /// these, a host that knows only an earlier CA can verify a server.
  std::vector<std::string> lineage;
  /// Raw bytes; the first one encrypts. An adopted cluster may have none.
  std::vector<std::string> gossip_keys;
  span certificate_ttl = host_certificate_ttl_default;
  /// The encoded progress of rotations.
  std::string rotation;
  bool operator==(const cluster_trust&) const = default;
};

struct join_token_record {
  std::string id;
  std::string secret_hash;
  host_role role = host_role::client;
  std::string description;
  wall_ns created_at = 0;
  wall_ns expires_at = 0;
  std::uint64_t uses_max = 0; // 0: unlimited
  std::uint64_t uses = 0;
  bool is_revoked = false;
  /// If set, its hosts are ephemeral: forgotten after this time of absence.
  span forget_after{};
  bool operator==(const join_token_record&) const = default;
};

/// An ACL token that exists for as long as its host is enrolled.
struct host_token {
  std::string accessor;
  std::string secret; // empty: the host has no such token
  bool operator==(const host_token&) const = default;
};

struct host_record {
  std::string id; // a hash of the host's credential
  std::string node;
  std::string datacenter;
  host_role role = host_role::client;
  std::string join_token_id; // empty after `cluster init`
  host_token agent_token;
  host_token dns_token;
  host_token admin_token; // servers only
  /// The newest `cluster_trust` that the host has saved and uses.
  std::uint64_t generation = 0;
  wall_ns enrolled_at = 0;
  wall_ns revoked_at = 0; // 0: not revoked
  /// Its revocation leaves the name free, as when another host took that.
  bool is_replaced = false;
  span forget_after{};      // from its join token
  wall_ns forgotten_at = 0; // 0: not forgotten
  bool operator==(const host_record&) const = default;
};

/// Fails with `errc::conflict` if the cluster has a `cluster_trust` already.
struct trust_create {
  cluster_trust trust;
  std::optional<host_record> founder;
};
/// Fails with `errc::conflict` unless the generation is the next one.
struct trust_update {
  cluster_trust trust;
};
struct join_token_create {
  join_token_record token;
};
struct join_token_revoke {
  std::string id;
};
/// Uses the host's join token once. Repeating it changes nothing.
struct host_enroll {
  host_record host;
  /// The ID of the host that had the name when the server checked it.
  std::string replaces;
};
struct host_confirm {
  std::string id;
  std::uint64_t generation = 0;
};
/// Also deletes the host's ACL tokens. Repeating it changes nothing.
struct host_revoke {
  std::string id;
  wall_ns now = 0;
};

// The following changes do nothing if the host is not in the expected state.

/// Deletes an ephemeral host's ACL tokens, and frees its name.
struct host_forget {
  std::string id;
  wall_ns now = 0;
};
/// Undoes `host_forget`, for a host that was only cut off.
struct host_readmit {
  std::string id;
};
/// Deletes the record of a forgotten host, which then cannot return.
struct host_purge {
  std::string id;
};
/// Lets existing join tokens take the host's name after its revocation.
struct host_release_name {
  std::string id;
};

/// The positions are stored: only append.
using enrollment_change =
    std::variant<trust_create, trust_update, join_token_create,
                 join_token_revoke, host_enroll, host_confirm, host_revoke,
                 host_forget, host_readmit, host_purge, host_release_name>;

enrollment_command to_command(const enrollment_change& change);
result<enrollment_change> decode_enrollment_change(std::string_view bytes);

/// The pins of the CAs without a key. Not for a client agent's copy of the
/// trust, which has no keys at all.
std::vector<std::string> restored_ca_pins(const cluster_trust& trust);
bool trusts_ca(const cluster_trust& trust, const std::string& pin);

status check_certificate_ttl(span ttl);
status check_forget_after(span absence);
status check_host_name(std::string_view node);
status check_trust(const cluster_trust& trust);
/// The error says whether the token is revoked, expired or used up.
status check_usable(const join_token_record& token, wall_ns now);

} // namespace praetor::model
