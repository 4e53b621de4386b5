#pragma once

// The replicated record of a live migration from Consul. At any moment, one
// side is the home of keys, sessions, ACLs, prepared queries and the mesh
// configuration.

#include "protocol/model/command.hpp"

namespace praetor::model {

enum class migration_phase : std::uint8_t {
  // Consul is the home:
  coexisting,
  copying,  // a cut-over copies the state while writes continue
  draining, // new writes wait, and those in flight finish
  sealed,   // no response from Consul is passed on
  // praetor is the home:
  cut_over,
  rolling_back, // writes wait
};

/// How the servers reach Consul's HTTP API. `token` and `key_pem` are secrets.
struct consul_connection {
  std::vector<std::string> addresses; // "http://HOST:PORT" or "https://..."
  std::string token;
  std::string ca_pem; // empty: the system's CAs
  std::string cert_pem;
  std::string key_pem;
  std::string server_name; // for TLS; empty: the host of the address
  bool operator==(const consul_connection&) const = default;
};

struct migration {
  consul_connection consul;
  migration_phase phase = migration_phase::coexisting;
  /// Why the last cut-over or rollback was abandoned; empty if it was not.
  std::string failure;
  /// Consul's index at the last cut-over.
  modify_index consul_index = 0;
  /// How long the last cut-over or rollback paused writes.
  span pause{};
  /// Whether this cut-over or rollback may lose what it would otherwise name
  /// in `failure`.
  bool force = false;
  /// What the steps since the last cut-over began have discarded and saved.
  std::vector<std::string> warnings;
  /// The IDs of the tokens, policies and roles that only this cluster has. It
  /// has no value until Consul's ACLs are first copied. A rollback adds digests
  /// of the config entries that it exports, because the format is fixed and
  /// unknown IDs are ignored.
  std::optional<std::vector<std::string>> own_acls;
  /// The index of the last archive that an unfinished rollback sent to Consul.
  modify_index pending_restore = 0;
  /// The lowest index of a list of keys. It stands in for the tombstones of the
  /// keys that were deleted during the cut-over, which Consul does not list.
  modify_index key_list_floor = 0;

  /// The sorted names of all client agents that a leader has seen on either
  /// side.
  std::vector<std::string> hosts;

  // Applying the log sets the remaining fields.
  std::uint64_t epoch = 0; // the number of times that the home has changed
  modify_index created = 0;
  modify_index modified = 0;

  bool is_consul_home() const { return phase < migration_phase::cut_over; }
  bool pauses_writes() const {
    return phase == migration_phase::draining ||
           phase == migration_phase::sealed ||
           phase == migration_phase::rolling_back;
  }
  bool operator==(const migration&) const = default;
};

/// In Consul, this check replaces `serfHealth` on hosts that run praetor.
inline constexpr const char* mirrored_health_check = "praetorHealth";

/// The name of the fence's ACL policy, node and session in Consul.
inline constexpr const char* consul_fence_name = "praetor-fence";

namespace topic {
inline constexpr const char* migration = "migration:";
}

/// The name in the API: "coexisting", "cut-over".
std::string_view phase_name(migration_phase phase);

std::string encode_migration(const migration& record);
result<migration> decode_migration(std::string_view bytes);

/// Stores `record` unless the stored one has changed since `record.modified`.
migration_command put_migration(const migration& record);

} // namespace praetor::model
