#pragma once

// Saves the data that a step of the migration is about to destroy or abandon,
// on the leader's disk. The step fails if the files are not durable.

#include "actors/migration/mover/round.hpp"

namespace praetor::actors {

struct lost_data {
  /// `after` is the version to save. Without it, a deletion is lost.
  std::vector<model::change> records;
  std::vector<std::string> other_labels;

  bool is_empty() const { return records.empty() && other_labels.empty(); }
  std::vector<std::string> labels() const;
};

/// The keys, sessions, prepared queries, config entries, intentions, auth
/// methods and binding rules.
lost_data application_data(const storage::state& state);

enum class rescue_source : std::uint8_t { praetor, consul, last_consul_copy };

/// Writes a list of the data, its keys for `kv import`, and a snapshot of the
/// source. Returns a text that names the data and the files.
result<std::string> rescue(const mover_round& round, const std::string& step,
                           const lost_data& data, rescue_source source);

/// Calls `rescue`, and stores `intro` with its text among the record's
/// warnings, so that the operator sees it even if the step is interrupted.
status rescue_and_warn(mover_round& round, const std::string& step,
                       const std::string& intro, const lost_data& data,
                       rescue_source source);

/// Keeps the snapshot with the highest index, in case Consul is lost before the
/// cut-over. Decoding consumes the archive, so it is staged first, and replaces
/// the previous copy only if it proves valid. Failures are only logged. The
/// name is empty if nothing was staged.
std::string stage_consul_copy(const mover_round& round, modify_index index,
                              const std::deque<std::string>& archive);
void settle_consul_copy(const mover_round& round, const std::string& name,
                        bool is_valid);
/// Whether Consul's index has ever fallen below that of the copy.
bool has_copy_from_before_loss(const mover_round& round);
/// Fails with `errc::not_found` if this server has no such snapshot.
result<storage::state> read_consul_copy(const mover_round& round);

} // namespace praetor::actors
