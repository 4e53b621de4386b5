// Connects `gossip::own_cluster` to the agent. Enrolled clusters do not need
// it, because each has its own gossip key and CA.

#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"
#include "protocol/agent/cluster_history.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors {

void persist_own_cluster(member_reconciler_parts& parts,
                         const std::string& directory) {
  constexpr const char* name = "own_cluster";
  constexpr std::size_t bytes_max = 64U << 10;
  if (auto saved =
          storage::posix_disk().read_all(directory + "/" + name, bytes_max))
    parts.own_cluster = gossip::own_cluster(*saved);
  parts.save_own_cluster = [directory](const std::string& content) {
    storage::posix_disk disk;
    process_jobs().report(data_dir_job,
                          storage::replace_file(disk, directory, name, content),
                          name);
  };
}

server_list usable_servers(member_reconciler_state& state) {
  std::set<std::string> excluded;
  if (!state.raft && !state.is_enrolled) {
    const auto before = state.own_cluster.encode();
    excluded =
        state.own_cluster.exclude(state.server_members, state.time->now());
    if (const auto after = state.own_cluster.encode(); after != before)
      state.save_own_cluster(after);
  }
  std::map<node_id, server_record> by_id;
  // The bootstrapper connects to the claimants, which confirms real servers.
  for (const auto* members : {&state.server_members, &state.claimants})
    for (const auto& [name, server] : *members)
      if (gossip::is_present(server) && !excluded.contains(name))
        by_id.emplace(tag(server, "id"), record_of(server));
  server_list usable;
  for (auto& [id, record] : by_id)
    usable.servers.push_back(std::move(record));
  return usable;
}

void add_voters_tag(const member_reconciler_state& state,
                    gossip::tag_map& changes) {
  const auto own = state.members.find(state.node_name);
  if (state.is_enrolled || own == state.members.end())
    return;
  const auto cluster = state.readers->raft.current_leadership();
  std::vector<node_id> voters;
  for (const auto& [id, server] : cluster->servers)
    if (server.is_voter)
      voters.push_back(id);
  if (voters.empty())
    return;
  const auto newest = state.readers->state.newest();
  const auto* key = praetor::agent::confirmation_key;
  changes[gossip::voters_tag] = gossip::encode_voters(
      voters,
      newest->restored > 0 || newest->shard_for(key).get(key) != nullptr);
  // Feature gates depend on the other tags.
  if (gossip::pack_tags(gossip::merge_tags(own->second.tags, changes)).size() >
      gossip::tags_bytes_max)
    changes[gossip::voters_tag].clear();
}

} // namespace praetor::actors
