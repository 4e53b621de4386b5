#pragma once

// The cluster's trust, join tokens and enrolled hosts as a value.

#include "protocol/model/enrollment/records.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

inline constexpr std::size_t join_tokens_max = 10'000;
inline constexpr std::size_t enrolled_hosts_max = 100'000;

using host_ptr = std::shared_ptr<const model::host_record>;
using join_token_ptr = std::shared_ptr<const model::join_token_record>;

struct enrollment_table {
  std::shared_ptr<const model::cluster_trust> trust; // never null
  radix_tree<join_token_ptr> tokens;                 // by ID
  radix_tree<host_ptr> hosts;                        // by ID; none is revoked
  radix_tree<host_ptr> revoked;                      // by ID
  /// By node name in lower case: its latest host, which may be revoked.
  radix_tree<host_ptr> names;
  radix_tree<host_ptr> revoked_servers; // a part of `revoked`
  radix_tree<host_ptr> last_revoked;    // by name
  /// Ephemeral hosts that are gone but may return. They are in no other index,
  /// and no enrolled host has their names.
  radix_tree<host_ptr> forgotten; // by ID
  radix_tree<host_ptr> forgotten_names;

  /// Adds or replaces the record in all indexes.
  void put(const model::host_record& host);
  void put(const model::join_token_record& token);
  /// For a host that the cluster has lost. Its name is free again.
  void revoke_as_replaced(model::host_record host);
  /// For a host that is not revoked.
  void erase(const model::host_record& host);
  void erase_forgotten(const std::string& id);
};

// These return null if there is no such record. A host may be revoked.
const model::cluster_trust* trust_of(const state& from);
host_ptr find_host(const state& from, std::string_view id);
host_ptr find_host_by_name(const state& from, std::string_view node);
join_token_ptr find_join_token(const state& from, std::string_view id);
host_ptr find_forgotten_host(const state& from, std::string_view id);

/// Whether the node's latest host is ephemeral. It may be forgotten.
bool is_ephemeral_node(const state& from, std::string_view node);

status check_host_record(const model::host_record& host);
/// Whether the host's join token is usable, and may take the host's name.
status check_enrollment(const state& from, const model::host_record& host);

/// An error changes nothing.
status apply_enrollment(state& on, modify_index at,
                        const model::enrollment_command& command,
                        model::change_set& changes);

/// Adds the running cluster's records to a restored state, so that a restore
/// neither locks out a host nor undoes a revocation. If the state is the
/// cluster's own of the time `saved_at`, this omits the client hosts and join
/// tokens that a restore of another cluster's backup has added since.
void carry_over_enrollment(const state& running, state& restored,
                           wall_ns saved_at = 0);

} // namespace praetor::storage
