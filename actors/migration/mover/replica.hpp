#pragma once

// The leader's replica of Consul's ACLs and configuration. It polls the indexes
// of Consul's tables, because no blocking query covers all config entries and
// only snapshots have the CA's key.

#include "actors/migration/mover/round.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "storage/consul/state.hpp"

namespace praetor::actors {

struct consul_snapshot {
  http::archive_facts facts;
  /// Consul's `state.bin` without the keys, as the base of a rollback.
  std::string other_records;
  storage::consul_state content;
};

/// The highest index in each group of Consul's tables.
struct consul_indexes {
  modify_index acls = 0;
  modify_index configuration = 0;
  modify_index keys = 0; // and sessions
  modify_index catalog = 0;
};

class consul_replica {
public:
  /// Copies the ACLs and configuration if they have changed in Consul.
  status update(mover_round& round);
  /// Copies them from a new snapshot, which it returns.
  result<consul_snapshot> reload(mover_round& round, bool has_keys = true);
  /// What was copied last. `applied` is an index up to which it is complete.
  const storage::state& source() const { return source_; }
  /// Makes the next `update` start from a snapshot.
  void invalidate() { copied_.reset(); }
  /// The records in Consul that praetor skips or cannot honor, each with the
  /// cause. The mirror reports those of the catalog.
  const std::vector<std::string>& unsupported() const { return unsupported_; }

  /// Reading indexes or a snapshot keeps the local index above Consul's.
  result<consul_indexes> read_indexes(mover_round& round);
  result<consul_snapshot> read_snapshot(mover_round& round,
                                        bool has_keys = true);

private:
  status update_acls(mover_round& round, modify_index index);
  void assess_acls(const storage::acl_table& table,
                   const storage::skipped_acls& skipped);
  status store(mover_round& round, modify_index acl_index);
  /// Calls an endpoint that Consul's configuration may disable.
  result<modify_index> read_index(const mover_round& round,
                                  const std::string& target);

  storage::state source_; // without keys
  std::optional<consul_indexes> copied_;
  struct data_loss {
    modify_index migration; // its `created` index
    consul_indexes indexes;
  };
  /// Set while the last snapshot shows that Consul has lost its configuration.
  std::optional<data_loss> loss_;
  std::vector<std::string> unsupported_;
  std::vector<std::string> unsupported_in_snapshot_; // without ACLs
  /// A skipped record is read again, in case its error was temporary.
  instant acl_retry_ = instant::max();
  std::map<std::string, instant> disabled_until_; // by request target
};

/// `consul` with the ACL records that only this cluster has.
storage::state with_own_acls(const mover_round& round, storage::state consul);

} // namespace praetor::actors
