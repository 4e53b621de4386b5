#pragma once

// What a server says about its generation (protocol/raft/generation.hpp), and
// the file by which it remembers that a later one has superseded it.

#include "actors/messages/atoms.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"
#include "protocol/raft/generation.hpp"
#include "storage/disk/disk.hpp"

#include <caf/typed_actor.hpp>

namespace praetor::actors {

/// Responds to other servers with an encoded `raft::generation_report`.
using generation_source_actor =
    caf::typed_actor<caf::replies_to<at::read>::with<std::string>>;
inline constexpr auto generation_source_name = caf::atom("generation");

generation_source_actor
spawn_generation_source(caf::actor_system& system, io::loop* where,
                        node_id server, std::shared_ptr<shared_state> shared);

/// The identity of the state, if that has reached the generation of the log.
/// Generation zero has none until its feature gate opens.
std::optional<model::cluster_identity>
committed_identity(const shared_state& server, const storage::state& state);

raft::generation_report report_generation(const shared_state& server,
                                          node_id id);

/// See `generation_id::key`; 0 while it is unknown.
std::uint64_t generation_key_of(const shared_state& server,
                                const storage::state& state);

/// Whether a client agent that expects this key may use the server. The key 0
/// stands for any cluster of generation zero.
bool serves_generation(const shared_state& server, const storage::state& state,
                       std::uint64_t key);

/// In `DATA_DIR/raft`. It has the ID of the voter that has shown a later
/// generation.
inline constexpr const char* superseded_file_name = "superseded";

/// Returns an empty ID if there is no such file.
result<node_id> load_superseded(storage::disk& disk,
                                const std::string& data_dir);
/// An empty ID removes the file.
status save_superseded(storage::disk& disk, const std::string& data_dir,
                       const node_id& voter);

} // namespace praetor::actors
