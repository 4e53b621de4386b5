#include "actors/agent/diagnostics/cluster_gauges.hpp"

#include "actors/serving/peering/render.hpp"
#include "http/pki/certificates.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using ca_expiries = std::vector<std::pair<const char*, std::int64_t>>;

ca_expiries expiries_of(const model::mesh_root& root) {
  ca_expiries expiries;
  auto add = [&](const char* name, const std::string& pem) {
    if (auto chain = http::parse_certificates(pem); !chain.empty())
      expiries.emplace_back(name, http::validity_of(*chain.front()).before);
  };
  add("mesh.active-root-ca.expiry", root.certificate);
  // A root with its own key has intermediates only for cross-signing.
  bool root_signs = root.intermediates.empty() ||
                    http::parse_key_pair(root.certificate, root.private_key);
  add("mesh.active-signing-ca.expiry",
      root_signs ? root.certificate : root.intermediates.front());
  return expiries;
}

// Parsing the certificates costs more than all other gauges together.
void add_ca_gauges(const model::mesh_authority_ptr& authority,
                   std::int64_t unix_seconds, gauge_list& gauges) {
  thread_local model::mesh_authority_ptr::weak_type parsed;
  thread_local ca_expiries expiries;
  if (parsed.lock() != authority) {
    parsed = authority;
    auto* root = authority->active();
    expiries = root ? expiries_of(*root) : ca_expiries();
  }
  for (auto& [name, expiry] : expiries)
    gauges.push_back({name, seconds_until(expiry, unix_seconds)});
}

void add_config_entry_gauges(const storage::mesh_table& mesh,
                             gauge_list& gauges) {
  std::map<std::string_view, std::uint64_t> counts;
  for (auto kind : model::entry_kind_names)
    counts[kind] = 0;
  for (auto& entry : mesh.entries())
    ++counts[name_of(kind_of(*entry))];
  for (auto& [kind, count] : counts)
    gauges.push_back(
        {"state.config_entries", count, {{"kind", std::string(kind)}}});
}

void add_peering_gauges(const storage::state& state, gauge_list& gauges) {
  auto peers = storage::all_peers(state);
  gauges.push_back({"state.peerings", peers.size()});
  for (auto& peer : peers) {
    auto& record = *peer->peering;
    metric_labels labels{{"peer_id", record.id}, {"peer_name", record.name}};
    gauges.push_back({"peering.exported_services",
                      listed_exports(state, record.name).size(), labels});
    gauges.push_back({"peering.imported_instances",
                      peer->catalog.records().services.size(), labels});
    // An unused token is not a failure.
    if (record.state != model::peering_state::pending)
      gauges.push_back({"peering.healthy",
                        record.state == model::peering_state::active, labels});
  }
}

} // namespace

std::uint64_t seconds_until(std::int64_t expiry, std::int64_t unix_seconds) {
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(0, expiry - unix_seconds));
}

void add_state_gauges(const storage::state& state, std::int64_t unix_seconds,
                      gauge_list& gauges) {
  auto usage = state.catalog.usage();
  std::uint64_t keys = 0;
  for (auto& shard : state.shards)
    keys += shard.size();
  gauges.push_back({"state.kv_entries", keys});
  gauges.push_back({"state.nodes", usage.nodes});
  gauges.push_back({"state.service_instances", usage.instances});
  gauges.push_back({"state.billable_service_instances", usage.billable});
  gauges.push_back({"state.services", usage.names});
  gauges.push_back({"state.sessions", state.catalog.records().sessions.size()});
  gauges.push_back({"session_ttl.active", state.catalog.ttl_session_count()});
  gauges.push_back({"raft.applied_index", state.applied});
  for (auto& [kind, count] : usage.mesh_instances)
    gauges.push_back({"state.connect_instances", count, {{"kind", kind}}});
  if (state.peerings)
    add_peering_gauges(state, gauges);
  if (!state.mesh)
    return;
  add_config_entry_gauges(*state.mesh, gauges);
  if (auto& authority = state.mesh->authority())
    add_ca_gauges(authority, unix_seconds, gauges);
}

void add_member_gauges(const gossip_members& pool, gauge_list& gauges) {
  std::uint64_t servers = 0;
  std::uint64_t clients = 0;
  std::map<std::string, std::uint64_t> by_state{
      {"alive", 0}, {"dead", 0}, {"left", 0}};
  for (auto& [name, member] : pool.members) {
    if (!gossip::is_present(member)) {
      ++by_state[member.status == gossip::member_status::failed ? "dead"
                                                                : "left"];
      continue;
    }
    ++by_state["alive"];
    ++(gossip::tag_of(member.tags, "role") == "consul" ? servers : clients);
  }
  gauges.push_back({"members.servers", servers});
  gauges.push_back({"members.clients", clients});
  gauges.push_back({"memberlist.health.score",
                    static_cast<std::uint64_t>(pool.health_score)});
  for (auto& [state, count] : by_state)
    gauges.push_back(
        {"memberlist.node.instances", count, {{"node_state", state}}});
}

} // namespace praetor::actors
