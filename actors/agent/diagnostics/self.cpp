#include "actors/agent/diagnostics/self.hpp"

#include "actors/agent/diagnostics/debug_config.hpp"
#include "actors/agent/membership/members.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/version.hpp"
#include "actors/config/node_settings.hpp"
#include "protocol/model/cluster_identity.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/disk/snapshot_file.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>
#include <filesystem>

namespace praetor::actors {
namespace {

http::serf_stats pool_stats(const gossip_members& pool,
                            std::uint64_t event_time) {
  http::serf_stats stats;
  stats.members = pool.members.size();
  for (auto& [name, member] : pool.members) {
    stats.failed += member.status == gossip::member_status::failed ? 1 : 0;
    stats.left += member.status == gossip::member_status::left ? 1 : 0;
  }
  stats.event_time = event_time;
  stats.health_score = pool.health_score;
  stats.encrypted = pool.encrypted;
  return stats;
}

// Only the peers' addresses are published; the catalog has their IDs.
std::vector<http::raft_stats::peer>
describe_raft_peers(const storage::catalog_table& catalog,
                    const std::vector<std::string>& addresses) {
  std::map<std::string, http::raft_stats::peer> by_address;
  for (auto& service : storage::server_instances(catalog))
    if (auto node = catalog.node(service->node)) {
      auto& peer = by_address[host_and_port(node->address, service->port)];
      auto& meta = service->meta;
      peer.id = node->id;
      peer.is_voter = !meta || !meta->contains("non_voter") ||
                      meta->at("non_voter") != "true";
    }
  std::vector<http::raft_stats::peer> peers;
  peers.reserve(addresses.size());
  for (auto& address : addresses)
    peers.emplace_back(by_address[address]).address = address;
  return peers;
}

storage::snapshot_name newest_snapshot_file(const agent_config& config) {
  if (config.dev_mode)
    return {};
  storage::posix_disk disk;
  auto snapshots =
      storage::list_snapshots(disk, config.data_dir + "/raft/snapshots");
  return snapshots && !snapshots->empty() ? snapshots->front()
                                          : storage::snapshot_name();
}

http::raft_stats collect_raft_stats(const agent_context& context) {
  auto leadership = context.published->raft.current_leadership();
  auto state = context.published->state.newest();
  auto last_contact = context.published->raft.last_contact();
  auto snapshot = newest_snapshot_file(context.config());
  http::raft_stats stats;
  stats.is_leader = leadership->is_leader;
  stats.leader_address = leadership->leader_address;
  stats.current_term = leadership->in_term;
  stats.applied_index = state->applied;
  stats.cluster_id = state->identity ? state->identity->id.cluster : 0;
  stats.generation = context.published->raft.generation().value_or(0);
  stats.snapshot_index = snapshot.index.value;
  stats.snapshot_term = snapshot.in_term.value;
  if (last_contact != instant{})
    stats.since_leader_contact = context.time->now() - last_contact;
  stats.configuration =
      describe_raft_peers(state->catalog, leadership->peer_addresses);
  // A voter without a leader campaigns until there is one.
  stats.is_candidate =
      !leadership->leader_known &&
      std::ranges::any_of(stats.configuration, [&](const auto& peer) {
        return peer.is_voter && peer.id == context.info->node.id;
      });
  return stats;
}

std::size_t count_threads() {
  std::error_code failure;
  std::filesystem::directory_iterator tasks("/proc/self/task", failure);
  return failure ? 1
                 : static_cast<std::size_t>(std::distance(begin(tasks), {}));
}

} // namespace

http::self_info describe_self(const agent_context& context,
                              const self_inputs& inputs) {
  auto& config = context.config();
  http::self_info info;
  info.node = inputs.local.node;
  info.datacenter = config.datacenter;
  info.primary_datacenter = config.primary_datacenter;
  info.version = context.info->version;
  info.release = product_version;
  info.debug_config = describe_config(
      {*context.current_config(), context.info->version, context.info->node});
  if (!config.disable_coordinates)
    info.coordinate = inputs.coordinate.place;
  info.member = local_member(*context.info, false);
  if (auto& lan = inputs.lan) {
    info.lan = pool_stats(*lan, inputs.event_time);
    // The prober has the current tags, some of which change at runtime.
    if (auto own = lan->members.find(lan->self); own != lan->members.end())
      info.member.tags =
          gossip::unpack_tags(own->second.tags).value_or(info.member.tags);
  }
  if (inputs.wan)
    info.wan = pool_stats(*inputs.wan, 1); // the WAN pool has no user events
  info.services = inputs.local.service_ids.size();
  info.checks = inputs.local.checks;
  info.ttl_checks = inputs.local.ttl_checks;
  info.acls_enabled = config.acl.enabled;
  info.bootstrap = config.bootstrap;
  info.known_datacenters =
      std::max<std::size_t>(1, context.published->gossip.datacenters()->size());
  info.known_servers =
      context.published->raft.current_leadership()->peer_addresses.size();
  if (config.server)
    info.raft = collect_raft_stats(context);
  info.cpu_count = usable_cores();
  info.threads = count_threads();
  info.grpc_port = config.ports.grpc;
  info.grpc_tls_port = config.ports.grpc_tls;
  return info;
}

} // namespace praetor::actors
