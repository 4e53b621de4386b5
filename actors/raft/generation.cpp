#include "actors/raft/generation.hpp"

namespace praetor::actors {
namespace {

struct generation_source_state {
  generation_source_state() = default;
  static inline const char* const name = "generation_source";
};

} // namespace

generation_source_actor
spawn_generation_source(caf::actor_system& system, io::loop* where,
                        node_id server, std::shared_ptr<shared_state> shared) {
  auto source =
      [server = std::move(server), shared = std::move(shared)](
          io::pinned_ptr<generation_source_actor, generation_source_state> self)
      -> generation_source_actor::behavior_type {
    self->set_default_handler(caf::drop);
    return {
        [=](at::read) { return encode(report_generation(*shared, server)); }};
  };
  return io::spawn_on(system, where, std::move(source));
}

std::optional<model::cluster_identity>
committed_identity(const shared_state& server, const storage::state& state) {
  if (!state.identity ||
      state.identity->id.generation != server.raft.generation())
    return std::nullopt;
  return *state.identity;
}

raft::generation_report report_generation(const shared_state& server,
                                          node_id id) {
  const auto state = server.state.newest();
  // In this order, an identity implies its generation.
  auto identity = committed_identity(server, *state);
  return {std::move(id), server.raft.generation(), std::move(identity),
          *server.raft.server_homes()};
}

std::uint64_t generation_key_of(const shared_state& server,
                                const storage::state& state) {
  return model::generation_id{state.identity ? state.identity->id.cluster : 0,
                              server.raft.generation().value_or(0)}
      .key();
}

bool serves_generation(const shared_state& server, const storage::state& state,
                       std::uint64_t key) {
  return key == 0 ? server.raft.generation().value_or(0) == 0
                  : key == generation_key_of(server, state);
}

result<node_id> load_superseded(storage::disk& disk,
                                const std::string& data_dir) {
  const auto path = data_dir + "/raft/" + superseded_file_name;
  auto voter = disk.read_all(path, raft::node_id_bytes_max);
  if (voter)
    return voter->empty() ? node_id("unknown") : *voter;
  if (voter.failure().code == errc::not_found)
    return node_id();
  return named(path, voter.failure());
}

status save_superseded(storage::disk& disk, const std::string& data_dir,
                       const node_id& voter) {
  const auto directory = data_dir + "/raft";
  if (!voter.empty())
    return storage::replace_file(disk, directory, superseded_file_name, voter);
  if (auto ok = disk.remove(directory + "/" + superseded_file_name); !ok)
    return ok.failure().code == errc::not_found ? status() : ok;
  return disk.sync_directory(directory);
}

} // namespace praetor::actors
