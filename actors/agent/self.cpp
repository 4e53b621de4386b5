// /v1/agent/self and /v1/agent/members.

#include "actors/agent/debug_config.hpp"
#include "actors/agent/named_settings.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/service.hpp"

#include "http/pattern.hpp"
#include "http/records/encode_coordinate.hpp"
#include "http/replies.hpp"
#include "http/xds/versions.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/filter/filter.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/disk/snapshot_file.hpp"

#include <filesystem>

namespace praetor::actors {
namespace {

using http::json_writer;
using http::rendered_ptr;

// Serf's numbers.
int number_of(gossip::member_status status) {
  switch (status) {
  case gossip::member_status::alive:
    return 1;
  case gossip::member_status::leaving:
    return 2;
  case gossip::member_status::left:
    return 3;
  case gossip::member_status::failed:
    return 4;
  }
  return 0;
}

// As Serf tells it, the numbers of its protocol included.
void write_member(json_writer& json, const model::member& one) {
  json.begin_object();
  json.field("Name", one.name);
  json.field("Addr", one.address);
  json.field("Port", one.port);
  json.key("Tags");
  debug::write(json, one.tags);
  json.field("Status", one.status);
  json.field("ProtocolMin", 1);
  json.field("ProtocolMax", 5);
  json.field("ProtocolCur", 2);
  json.field("DelegateMin", 2);
  json.field("DelegateMax", 5);
  json.field("DelegateCur", 4);
  json.end_object();
}

// This node as it shows itself.
model::member own_member(const agent_facts& facts, bool wan) {
  auto& config = facts.config;
  auto self = wan ? make_wan_identity(config, facts.node.id)
                  : make_identity(config, facts.node.id);
  model::member one;
  one.name = facts.node.name + (wan ? "." + facts.config.datacenter : "");
  one.address = std::move(self.at.host);
  one.port = self.at.port;
  one.tags = std::move(self.tags);
  return one;
}

// The logical times that Serf keeps of a pool. Only events have one here; the
// one of members counts those who ever joined.
struct pool_times {
  std::uint64_t events = 1;
  std::uint64_t members = 1;
};

// Serf's numbers of a pool. Coordinates are never reset, and nothing waits to
// be handed to the agent.
void write_pool_stats(json_writer& json, const gossip_members& pool,
                      const pool_times& times) {
  int failed = 0, left = 0;
  for (auto& [name, one] : pool.members) {
    failed += one.status == gossip::member_status::failed ? 1 : 0;
    left += one.status == gossip::member_status::left ? 1 : 0;
  }
  json.begin_object();
  json.field("coordinate_resets", "0");
  json.field("encrypted", pool.encrypted ? "true" : "false");
  json.field("event_queue", "0");
  json.field("event_time", std::to_string(times.events));
  json.field("failed", std::to_string(failed));
  json.field("health_score", std::to_string(pool.health_score));
  json.field("intent_queue", "0");
  json.field("left", std::to_string(left));
  json.field("member_time", std::to_string(times.members));
  json.field("members", std::to_string(pool.members.size()));
  json.field("query_queue", "0");
  json.field("query_time", "1");
  json.end_object();
}

// How long ago the leader was heard of, as Raft's statistics have it.
std::string contact_of(const published_state& readers, clock& time) {
  if (readers.who_leads()->is_leader)
    return "0";
  auto last = readers.last_contact();
  return last == instant{} ? "never" : format_duration(time.now() - last);
}

// The servers as Raft's own log prints them:
// "[{Suffrage:Voter ID:... Address:10.0.0.1:8300}]".
std::string configuration_of(const storage::state& state,
                             const std::vector<std::string>& peers) {
  std::map<std::string, std::string> known; // by address
  for (auto& one : state.catalog.instances("consul"))
    if (auto node = state.catalog.node(one->node)) {
      bool is_voter = !one->meta || !one->meta->contains("non_voter") ||
                      one->meta->at("non_voter") != "true";
      known[host_and_port(node->address, one->port)] =
          "Suffrage:" + std::string(is_voter ? "Voter" : "Nonvoter") +
          " ID:" + node->id;
    }
  std::string text;
  for (auto& address : peers) {
    auto found = known.find(address);
    text += text.empty() ? "{" : " {";
    text += found == known.end() ? "Suffrage:Voter ID:" : found->second;
    text += " Address:" + address + "}";
  }
  return "[" + text + "]";
}

storage::snapshot_name newest_snapshot(const agent_config& config) {
  if (config.dev_mode)
    return {};
  storage::posix_disk disk;
  auto all = storage::list_snapshots(disk, config.data_dir + "/raft/snapshots");
  return all && !all->empty() ? all->front() : storage::snapshot_name();
}

void write_raft_stats(json_writer& json, const agent_parts& parts) {
  auto& readers = *parts.readers;
  auto leads = readers.who_leads();
  auto newest = readers.newest();
  auto applied = std::to_string(newest->applied);
  auto peers = std::max<std::size_t>(1, leads->peer_addresses.size());
  auto snapshot = newest_snapshot(parts.facts->config);
  json.begin_object();
  json.field("applied_index", applied);
  json.field("commit_index", applied);
  json.field("fsm_pending", "0"); // what is committed is applied at once
  json.field("last_contact", contact_of(readers, *parts.time));
  json.field("last_log_index", applied);
  // A leader begins its term with an entry.
  json.field("last_log_term", std::to_string(leads->in_term));
  json.field("last_snapshot_index", std::to_string(snapshot.index.value));
  json.field("last_snapshot_term", std::to_string(snapshot.in_term.value));
  json.field("latest_configuration",
             configuration_of(*newest, leads->peer_addresses));
  json.field("latest_configuration_index", "0"); // as Consul
  json.field("num_peers", std::to_string(peers - 1));
  // The numbers of Consul's Raft, as in the settings.
  json.field("protocol_version", "3");
  json.field("protocol_version_max", "3");
  json.field("protocol_version_min", "0");
  json.field("snapshot_version_max", "1");
  json.field("snapshot_version_min", "0");
  json.field("state", leads->is_leader ? "Leader" : "Follower");
  json.field("term", std::to_string(leads->in_term));
  json.end_object();
}

std::size_t count_threads() {
  std::error_code failed;
  std::filesystem::directory_iterator all("/proc/self/task", failed);
  return failed ? 1 : static_cast<std::size_t>(std::distance(begin(all), {}));
}

void write_stats(json_writer& json, const agent_state& state,
                 const known_pools& pools) {
  auto& facts = *state.parts->facts;
  auto leads = state.parts->readers->who_leads();
  int ttls = 0;
  for (auto& [id, one] : state.local.checks)
    ttls += one.definition.ttl() > span{} ? 1 : 0;
  auto checks = static_cast<int>(state.local.checks.size());
  json.begin_object();
  json.key("agent");
  json.begin_object();
  json.field("check_monitors", std::to_string(checks - ttls));
  json.field("check_ttls", std::to_string(ttls));
  json.field("checks", std::to_string(checks));
  json.field("services", std::to_string(state.local.services.size()));
  json.end_object();
  json.key("build");
  json.begin_object();
  json.field("prerelease", "");
  json.field("revision", "");
  json.field("version", facts.version);
  json.end_object();
  json.key("consul");
  json.begin_object();
  json.field("acl", facts.config.acl.enabled ? "enabled" : "disabled");
  if (facts.config.server) {
    json.field("bootstrap", facts.config.bootstrap ? "true" : "false");
    auto datacenters = state.parts->readers->datacenters();
    json.field("known_datacenters",
               std::to_string(std::max<std::size_t>(1, datacenters->size())));
    json.field("leader", leads->is_leader ? "true" : "false");
    json.field("leader_addr", leads->leader_address);
  } else {
    json.field("known_servers", std::to_string(leads->peer_addresses.size()));
  }
  json.field("server", facts.config.server ? "true" : "false");
  json.end_object();
  if (facts.config.server) {
    json.key("raft");
    write_raft_stats(json, *state.parts);
  }
  json.key("runtime");
  json.begin_object();
  json.field("arch", "amd64");
  json.field("cpu_count", std::to_string(usable_cores()));
  // What runs side by side here are threads.
  json.field("goroutines", std::to_string(count_threads()));
  json.field("max_procs", std::to_string(usable_cores()));
  json.field("os", "linux");
  json.field("version", "g++ " __VERSION__);
  json.end_object();
  if (pools.lan) {
    json.key("serf_lan");
    auto events = state.events.find({});
    write_pool_stats(json, *pools.lan,
                     {events.empty() ? 1 : events.back()->time + 1,
                      pools.lan->members.size()});
  }
  if (pools.wan) {
    json.key("serf_wan");
    write_pool_stats(json, *pools.wan, {1, pools.wan->members.size()});
  }
  json.end_object();
}

void write_proxies(json_writer& json, const port_settings& ports) {
  json.begin_object();
  json.field("Port", ports.grpc_tls > 0 ? ports.grpc_tls : ports.grpc);
  json.key("Ports"); // where later releases look it up
  json.begin_object();
  json.field("Plaintext", ports.grpc);
  json.field("TLS", ports.grpc_tls);
  json.end_object();
  json.key("SupportedProxies");
  json.begin_object();
  json.key("envoy");
  json.begin_array();
  for (auto* one : http::xds::envoy_versions)
    json.string(one);
  json.end_array();
  json.end_object();
  json.end_object();
}

} // namespace

rendered_ptr render_self(const agent_state& state, const known_pools& pools,
                         bool pretty) {
  auto& facts = *state.parts->facts;
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.key("Config");
  json.begin_object();
  json.field("Datacenter", facts.config.datacenter);
  json.field("NodeName", facts.node.name);
  json.field("NodeID", facts.node.id);
  json.field("Revision", "");
  json.field("Server", facts.config.server);
  json.field("Version", facts.version);
  json.end_object();
  json.key("DebugConfig");
  write_debug_config(json, facts);
  json.key("Coord");
  http::write(json, state.place);
  json.key("Member");
  auto member = own_member(facts, false);
  // Some tags change while the agent runs.
  if (pools.lan)
    if (auto own = pools.lan->members.find(pools.lan->self);
        own != pools.lan->members.end())
      member.tags = gossip::unpack_tags(own->second.tags).value_or(member.tags);
  write_member(json, member);
  json.key("Stats");
  write_stats(json, state, pools);
  json.key("Meta");
  debug::write(json, *facts.node.meta);
  if (facts.config.ports.grpc > 0 || facts.config.ports.grpc_tls > 0) {
    json.key("xDS");
    write_proxies(json, facts.config.ports);
  }
  json.end_object();
  return http::json_reply(std::move(body), pretty);
}

namespace {

rendered_ptr render_members(const std::vector<model::member>& all,
                            const std::string& filter, bool pretty) {
  auto by = model::parse_filter(filter, model::record_kind::member,
                                http::compile_pattern);
  if (!by)
    return http::error_reply(500, by.failure().text);
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& one : all)
    if (model::matches(*by, one))
      write_member(json, one);
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

} // namespace

rendered_ptr render_members(const agent_state& state, const std::string& filter,
                            bool pretty) {
  std::vector<model::member> all;
  auto& facts = *state.parts->facts;
  if (facts.config.server)
    all.push_back(own_member(facts, true));
  return render_members(all, filter, pretty);
}

rendered_ptr render_members(const gossip_members& known,
                            const std::string& filter, bool pretty,
                            const model::rights& who) {
  std::vector<model::member> all;
  for (auto& [name, one] : known.members) {
    if (who && !who->allows(model::resource::node, name, model::access::read))
      continue;
    auto tags = gossip::unpack_tags(one.tags);
    all.push_back({name, one.at.host, one.at.port,
                   tags ? *tags : gossip::tag_map(), number_of(one.status)});
  }
  return render_members(all, filter, pretty);
}

} // namespace praetor::actors
