#include "http/records/agent/self.hpp"

#include "http/records/acl/decode_acl.hpp"
#include "http/records/agent/members.hpp"
#include "http/records/catalog/encode_coordinate.hpp"
#include "http/replies.hpp"
#include "http/xds/versions.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/cluster_identity.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// Counters that only Serf's implementation has are reported as constants.
void write_serf_stats(json_writer& json, const serf_stats& pool) {
  json.begin_object();
  json.field("coordinate_resets", "0");
  json.field("encrypted", pool.encrypted ? "true" : "false");
  json.field("event_queue", "0");
  json.field("event_time", std::to_string(pool.event_time));
  json.field("failed", std::to_string(pool.failed));
  json.field("health_score", std::to_string(pool.health_score));
  json.field("intent_queue", "0");
  json.field("left", std::to_string(pool.left));
  // Membership has no Lamport clock, so the member count replaces it.
  json.field("member_time", std::to_string(pool.members));
  json.field("members", std::to_string(pool.members));
  json.field("query_queue", "0");
  json.field("query_time", "1");
  json.end_object();
}

std::string format_leader_contact(const raft_stats& raft) {
  if (raft.is_leader)
    return "0";
  return raft.since_leader_contact ? format_duration(*raft.since_leader_contact)
                                   : "never";
}

// Uses the format of hashicorp/raft:
// "[{Suffrage:Voter ID:... Address:10.0.0.1:8300}]".
std::string format_configuration(const std::vector<raft_stats::peer>& peers) {
  std::string text;
  for (auto& peer : peers) {
    text += text.empty() ? "{" : " {";
    text += peer.is_voter ? "Suffrage:Voter" : "Suffrage:Nonvoter";
    text += " ID:" + peer.id + " Address:" + peer.address + "}";
  }
  return "[" + text + "]";
}

void write_raft_stats(json_writer& json, const raft_stats& raft) {
  auto applied = std::to_string(raft.applied_index);
  auto servers = std::max<std::size_t>(1, raft.configuration.size());
  json.begin_object();
  json.field("applied_index", applied);
  json.field("cluster_id", number_to_hex(raft.cluster_id));
  json.field("commit_index", applied);
  json.field("fsm_pending", "0"); // committed entries are applied immediately
  json.field("generation", number_to_hex(raft.generation));
  json.field("last_contact", format_leader_contact(raft));
  json.field("last_log_index", applied);
  // A leader appends an entry at the start of its term.
  json.field("last_log_term", std::to_string(raft.current_term));
  json.field("last_snapshot_index", std::to_string(raft.snapshot_index));
  json.field("last_snapshot_term", std::to_string(raft.snapshot_term));
  json.field("latest_configuration", format_configuration(raft.configuration));
  json.field("latest_configuration_index", "0"); // always 0 in Consul too
  json.field("num_peers", std::to_string(servers - 1));
  // Clients expect the version numbers of Consul's Raft library.
  json.field("protocol_version", "3");
  json.field("protocol_version_max", "3");
  json.field("protocol_version_min", "0");
  json.field("snapshot_version_max", "1");
  json.field("snapshot_version_min", "0");
  const auto* other_state = raft.is_candidate ? "Candidate" : "Follower";
  json.field("state", raft.is_leader ? "Leader" : other_state);
  json.field("term", std::to_string(raft.current_term));
  json.end_object();
}

void write_consul_stats(json_writer& json, const self_info& info) {
  json.begin_object();
  json.field("acl", info.acls_enabled ? "enabled" : "disabled");
  if (info.raft) {
    json.field("bootstrap", info.bootstrap ? "true" : "false");
    json.field("known_datacenters", std::to_string(info.known_datacenters));
    json.field("leader", info.raft->is_leader ? "true" : "false");
    json.field("leader_addr", info.raft->leader_address);
  } else {
    json.field("known_servers", std::to_string(info.known_servers));
  }
  json.field("server", info.raft ? "true" : "false");
  json.end_object();
}

void write_agent_stats(json_writer& json, const self_info& info) {
  json.begin_object();
  json.key("agent");
  json.begin_object();
  json.field("check_monitors", std::to_string(info.checks - info.ttl_checks));
  json.field("check_ttls", std::to_string(info.ttl_checks));
  json.field("checks", std::to_string(info.checks));
  json.field("services", std::to_string(info.services));
  json.end_object();
  json.key("build");
  json.begin_object();
  json.field("praetor", info.release);
  json.field("prerelease", "");
  json.field("revision", "");
  json.field("version", info.version);
  json.field("version_metadata", "");
  json.end_object();
  json.key("consul");
  write_consul_stats(json, info);
  if (info.raft) {
    json.key("raft");
    write_raft_stats(json, *info.raft);
  }
  json.key("runtime");
  json.begin_object();
#ifdef __aarch64__
  json.field("arch", "arm64");
#else
  json.field("arch", "amd64");
#endif
  json.field("cpu_count", std::to_string(info.cpu_count));
  json.field("goroutines", std::to_string(info.threads));
  json.field("max_procs", std::to_string(info.cpu_count));
  json.field("os", "linux");
  json.field("version", "g++ " __VERSION__);
  json.end_object();
  if (info.lan) {
    json.key("serf_lan");
    write_serf_stats(json, *info.lan);
  }
  if (info.wan) {
    json.key("serf_wan");
    write_serf_stats(json, *info.wan);
  }
  json.end_object();
}

void write_xds_info(json_writer& json, const self_info& info) {
  json.begin_object();
  json.field("Port",
             info.grpc_tls_port > 0 ? info.grpc_tls_port : info.grpc_port);
  json.key("Ports"); // newer Consul clients read this instead of Port
  json.begin_object();
  json.field("Plaintext", info.grpc_port);
  json.field("TLS", info.grpc_tls_port);
  json.end_object();
  json.key("SupportedProxies");
  json.begin_object();
  json.key("envoy");
  json.begin_array();
  for (auto* version : xds::envoy_versions)
    json.string(version);
  json.end_array();
  json.end_object();
  json.end_object();
}

} // namespace

rendered_ptr render_self(const self_info& info, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.key("Config");
  json.begin_object();
  json.field("Datacenter", info.datacenter);
  json.field("PrimaryDatacenter", info.primary_datacenter);
  json.field("NodeName", info.node.name);
  json.field("NodeID", info.node.id);
  json.field("Revision", "");
  json.field("Server", info.raft.has_value());
  json.field("Version", info.version);
  json.field("BuildDate", no_time);
  json.end_object();
  json.key("DebugConfig");
  info.debug_config.write_to(json);
  json.key("Coord");
  if (info.coordinate)
    write(json, *info.coordinate);
  else
    json.null();
  json.key("Member");
  write_serf_member(json, info.member);
  json.key("Stats");
  write_agent_stats(json, info);
  json.key("Meta");
  debug::write(json, info.node.meta.value_or(model::string_map{}));
  if (info.grpc_port > 0 || info.grpc_tls_port > 0) {
    json.key("xDS");
    write_xds_info(json, info);
  }
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
