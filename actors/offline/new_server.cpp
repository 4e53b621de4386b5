#include "actors/offline/new_server.hpp"

#include "actors/base/random.hpp"
#include "protocol/raft/generation.hpp"
#include "storage/disk/hard_state.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/disk/snapshot_state.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {

std::string counted(std::uint64_t count, const std::string& one,
                    const std::string& many) {
  return std::to_string(count) + " " + (count == 1 ? one : many);
}

std::string contents_of(const storage::state& state) {
  std::uint64_t keys = 0;
  for (auto& shard : state.shards)
    keys += shard.size();
  std::uint64_t instances = 0;
  state.catalog.each_service_from("", [&](auto&, auto&) {
    ++instances;
    return true;
  });
  model::read_query tokens;
  tokens.kind = model::query_kind::acl_list;
  auto& mesh = storage::mesh_of(state);
  return counted(keys, "key", "keys") + ", " +
         counted(state.catalog.nodes().size(), "node", "nodes") + ", " +
         counted(instances, "service instance", "service instances") + ", " +
         counted(state.catalog.sessions().size(), "session", "sessions") +
         ", " +
         counted(state.acl.find(tokens).tokens.size(), "ACL token",
                 "ACL tokens") +
         ", " +
         counted(state.queries.all().size(), "prepared query",
                 "prepared queries") +
         ", " +
         counted(mesh.entries().size(), "configuration entry",
                 "configuration entries") +
         ", " + counted(mesh.intentions().size(), "intention", "intentions");
}

status write_server(const beginning& with, const node_id& id,
                    const std::string& folder) {
  storage::posix_disk disk;
  raft::configuration alone{{id}, {}};
  if (auto ok = storage::write_state(
          disk, folder + "/snapshots",
          {with.last, with.last_term, raft::encode(alone)}, with.state);
      !ok)
    return ok;
  auto saved = storage::hard_state_files::open(disk, folder);
  if (!saved)
    return saved.failure();
  if (!with.parent)
    return saved->files.save({with.current, {}});
  return saved->files.void_members(
      with.current, {{with.current.value + 1},
                     {},
                     raft::child_generation(*with.parent, alone,
                                            std::to_string(random_seed())),
                     with.parent});
}

} // namespace praetor::actors
