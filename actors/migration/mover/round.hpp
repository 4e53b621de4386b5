#pragma once

// One round of the state mover. A round is sequential code that does all its
// I/O through `mover_io`. Each of its commands is a check-and-set on the
// migration record, so a deposed leader's round fails at its next command.

#include "actors/migration/consul_client.hpp"
#include "storage/consul/msgpack.hpp"
#include "storage/disk/disk.hpp"
#include "storage/state/migration/import.hpp"

#include <functional>

namespace praetor::actors {

/// Where this server saves the data that a step would destroy.
struct rescue_directory {
  std::shared_ptr<storage::disk> disk;
  std::string path;
  std::string node;
  bool is_temporary = false; // the server has no data directory
};

/// The functions block.
struct mover_io {
  std::function<consul_response(const consul_request&)> call;
  std::function<model::outcome(const model::command&)> propose;
  std::function<state_ptr()> local;
  std::function<instant()> now;
  std::function<void(span)> sleep;

  bool allows_by_default = false; // the default ACL policy of both sides
  rescue_directory rescue;
  /// The parts of Consul's catalog that do not move to praetor.
  std::vector<std::string> unmirrored;
  std::vector<std::string> hosts; // for the record, if it lacks any
};

/// The time limit for saving or restoring a snapshot of Consul.
inline constexpr span consul_snapshot_timeout = std::chrono::minutes(5);

class mover_round {
public:
  /// `local` must have a migration record.
  mover_round(const mover_io& io, state_ptr local);

  const mover_io& io() const { return io_; }
  /// The state after this round's last command. The next one invalidates it.
  const storage::state& local() const { return *local_; }
  model::migration record() const { return *local_->migration; }
  /// Whether another writer has changed the record during this round.
  bool is_superseded() const { return is_superseded_; }

  /// Makes requests to Consul fail once `limit` has passed.
  void limit_time(span limit) { deadline_ = io_.now() + limit; }
  void lift_time_limit() { deadline_.reset(); }
  consul_response call(consul_request request) const;

  status store(const model::migration& record);
  /// Applies the batch as one log entry.
  status commit(const storage::import_batch& batch);
  status commit_in_parts(storage::import_batch batch);
  /// Ensures that local changes get higher indexes than Consul's.
  status stay_above(modify_index consul_index);

private:
  status propose(model::migration_command::verb_of verb, std::string payload);

  const mover_io& io_;
  state_ptr local_;
  std::optional<instant> deadline_;
  bool is_superseded_ = false;
};

/// Converts a JSON response for the readers of snapshot records. Unlike the
/// decoders of our API, they keep indexes and accept unknown fields.
result<storage::msgpack_value> json_as_record(const consul_response& from);

/// The first few names and the number of the others, for a message.
std::string abridged_names(const std::vector<std::string>& names);

} // namespace praetor::actors
