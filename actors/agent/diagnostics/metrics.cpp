#include "actors/agent/diagnostics/metrics.hpp"

#include "actors/agent/diagnostics/self_checks.hpp"
#include "actors/base/client_memory.hpp"
#include "actors/base/descriptors.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/version.hpp"
#include "actors/metrics/process.hpp"
#include "actors/serving/peering/render.hpp"
#include "http/pki/certificates.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/quota/growth.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

template <class Unit>
std::uint64_t gauge_units(span duration) {
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<Unit>(duration).count());
}

void add_runtime_gauges(const agent_context& context, gauge_list& gauges) {
  auto memory = read_own_memory();
  gauges.push_back({"runtime.alloc_bytes", memory.resident_bytes});
  // Alerts compare this with the host's memory, so it excludes address space
  // that is only reserved.
  gauges.push_back({"runtime.sys_bytes", memory.resident_bytes});
  gauges.push_back({"runtime.virtual_bytes", memory.virtual_bytes});
  gauges.push_back({"client_memory.bytes", client_memory().total()});
  gauges.push_back({"client_memory.rejections", client_memory().rejections()});
  gauges.push_back({"runtime.descriptors.open", open_descriptors()});
  gauges.push_back({"runtime.descriptors.max", descriptors_max()});
  if (auto limit = container_memory_max(); limit > 0)
    gauges.push_back({"runtime.memory_max_bytes", limit});
  std::size_t number = 0;
  for (auto* loop : context.all_loops) {
    const auto name = std::to_string(number++);
    gauges.push_back(
        {"runtime.loop." + name + ".cpu_ms",
         gauge_units<std::chrono::milliseconds>(loop->cpu_time())});
    gauges.push_back(
        {"runtime.loop." + name + ".longest_turn_us",
         gauge_units<std::chrono::microseconds>(loop->longest_turn())});
  }
  for (auto& actor : collect_actor_usage(context)) {
    gauges.push_back({"runtime.actor." + actor.name + ".busy_ms",
                      gauge_units<std::chrono::milliseconds>(actor.busy)});
    gauges.push_back(
        {"runtime.actor." + actor.name + ".mailbox", actor.queued_messages});
  }
}

void add_server_gauges(const agent_context& context, gauge_list& gauges) {
  auto leadership = context.published->raft.current_leadership();
  gauges.push_back({"raft.is_leader", leadership->is_leader ? 1u : 0u});
  auto newest = context.published->state.newest();
  // Only the leader runs their timers, and dashboards add up all servers.
  gauges.push_back(
      {"session_ttl.active",
       leadership->is_leader ? newest->catalog.ttl_session_count() : 0});
  if (context.config().server) {
    gauges.push_back({"server.isLeader", leadership->is_leader ? 1u : 0u});
    gauges.push_back(
        {"rpc.queries_blocking", context.published->blocked_queries.load()});
    gauges.push_back(
        {"raft.fsm.lag_ms", gauge_units<std::chrono::milliseconds>(
                                context.published->raft.apply_lag())});
    gauges.push_back(
        {"state.quota.used_bytes", storage::state_memory(*newest)});
    gauges.push_back({"state.quota.limit_bytes", context.published->quota.own});
    const auto& disk = context.published->disk;
    gauges.push_back({"raft.disk.read_failures", disk.read_failures()});
    gauges.push_back(
        {"raft.snapshot.failing", disk.is_snapshot_failing() ? 1u : 0u});
  }
  gauges.push_back({"raft.leader_known", leadership->leader_known ? 1u : 0u});
  if (auto disk = context.published->disk.space(); disk.total > 0) {
    gauges.push_back({"raft.disk.free_bytes", disk.free});
    gauges.push_back({"raft.disk.total_bytes", disk.total});
  }
  if (const auto& count = context.published->damaged_history_files)
    gauges.push_back({"raft.history.damaged_files", count->load()});
  // Only the leader has these, so alerts take the maximum over all servers.
  if (auto backup = context.backups->load()->last) {
    auto now = static_cast<wall_ns>(context.wall_ms() * 1'000'000);
    gauges.push_back(
        {"snapshot.backup.age_seconds", age_in_seconds(*backup, now)});
    gauges.push_back({"snapshot.backup.bytes", backup->bytes});
  }
}

// Of several jobs with the same name, the longest failure counts.
void add_job_gauges(const agent_context& context, gauge_list& gauges) {
  std::map<std::string, span> failing;
  std::map<std::string, instant> succeeded;
  auto jobs = current_jobs(context);
  auto now = context.time->now();
  for (const auto& job : jobs) {
    failing[job.name] =
        std::max(failing[job.name], now - job.failing_since.value_or(now));
    if (job.last_success)
      succeeded[job.name] = std::max(succeeded[job.name], *job.last_success);
  }
  for (const auto& [name, time] : succeeded)
    gauges.push_back({"agent.job.last_success_seconds",
                      gauge_units<std::chrono::seconds>(now - time),
                      {{"name", name}}});
  for (const auto& [name, duration] : failing)
    gauges.push_back({"agent.job.failing_seconds",
                      gauge_units<std::chrono::seconds>(duration),
                      {{"name", name}}});
}

// Gauges that describe the cluster instead of this process.

// Converts a Unix time to the value of an expiry gauge, which is 0 afterwards.
std::uint64_t seconds_until(std::int64_t expiry, std::int64_t unix_seconds) {
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(0, expiry - unix_seconds));
}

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

// Adds the record counts and the remaining lifetimes of the mesh's CAs.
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

// Adds the metrics prefix to the names and drops what the filter blocks.
template <class Metric>
std::vector<Metric> prefix_and_filter(const agent_context& context,
                                      std::vector<Metric> metrics) {
  auto config = context.current_config();
  auto& telemetry = config->telemetry;
  for (auto& metric : metrics)
    metric.name = telemetry.metrics_prefix + "." + metric.name;
  std::erase_if(
      metrics, [&](auto& metric) { return !is_shown(telemetry, metric.name); });
  return metrics;
}

std::vector<http::metric_series>
read_series(const agent_context& context, metric_kind kind, bool include_idle) {
  std::vector<http::metric_series> series;
  for (auto& metric :
       context.metrics->all(kind, context.time->now(), include_idle))
    series.push_back(
        {metric.name, {}, metric.recent, metric.total, metric.latest});
  return series;
}

} // namespace

gauge_list collect_gauges(const agent_context& context,
                          const local_summary& local, const gossip_members& lan,
                          const gossip::recent_failures& member_failures) {
  gauge_list gauges = {
      {"acl.blocked_records", local.acl_blocked_records},
      {"agent.checks", local.checks},
      {"agent.checks.critical", local.critical_checks},
      {"agent.checks.passing", local.passing_checks},
      {"agent.checks.warning", local.warning_checks},
      {"agent.services", local.service_ids.size()},
      {"praetor.version", 1, {{"version", product_version}}},
      {"version", 1, {{"version", api_version}, {"pre_release", ""}}},
      {"xds.server.streams", context.proxies->streams()},
      {"xds.server.streamsUnauthenticated", context.proxies->anonymous()},
      {"xds.server.streams_rejecting", context.proxies->rejecting()},
  };
  if (auto load = context.proxies->catalog_load(); load.share > 0) {
    gauges.push_back({"xds.server.idealStreamsMax", load.share});
    gauges.push_back({"xds.server.plans", load.plans});
    gauges.push_back({"xds.server.streams_catalog", load.streams});
    gauges.push_back({"xds.server.streams_waiting", load.waiting});
  }
  // A client agent's state has only its own records, which would be misleading.
  if (context.config().server) {
    auto state = context.published->state.newest();
    add_state_gauges(*state, context.unix_seconds(), gauges);
  }
  add_member_gauges(lan, gauges);
  add_server_gauges(context, gauges);
  add_runtime_gauges(context, gauges);
  add_job_gauges(context, gauges);
  if (auto expiry = context.certificate_expiry(); expiry > 0)
    gauges.push_back({"agent.tls.cert.expiry",
                      seconds_until(expiry, context.unix_seconds())});
  if (auto expiry = context.ca_expiry(); expiry > 0)
    gauges.push_back(
        {"agent.tls.ca.expiry", seconds_until(expiry, context.unix_seconds())});
  for (auto& [member, count] : member_failures.counts(context.time->now()))
    gauges.push_back({member_failures_gauge, count, {{"member", member}}});
  // Servers of another cluster in the pool make this cluster unhealthy. The
  // Raft peer, which sets the gauge, cannot see them.
  const bool has_strangers =
      !context.published->raft.foreign_servers()->servers.empty();
  for (auto& [name, value] : context.metrics->held())
    gauges.push_back(
        {name, name == "autopilot.healthy" && has_strangers ? 0 : value});
  std::stable_sort(gauges.begin(), gauges.end(),
                   [](auto& a, auto& b) { return a.name < b.name; });
  return gauges;
}

http::metrics_snapshot recent_metrics(const agent_context& context,
                                      gauge_list gauges) {
  auto timers = read_series(context, metric_kind::timer, false);
  add_labeled_route_timers(context.current_config()->telemetry, timers);
  return {prefix_and_filter(context, std::move(gauges)),
          prefix_and_filter(context,
                            read_series(context, metric_kind::counter, false)),
          prefix_and_filter(context, std::move(timers))};
}

http::metrics_snapshot cumulative_metrics(const agent_context& context,
                                          gauge_list gauges) {
  auto timers = read_series(context, metric_kind::timer, true);
  for (auto& timer : timers)
    label_route_timer(timer.name, timer.labels);
  return {prefix_and_filter(context, std::move(gauges)),
          prefix_and_filter(context,
                            read_series(context, metric_kind::counter, true)),
          prefix_and_filter(context, std::move(timers))};
}

std::vector<http::process_value> process_values() {
  std::vector<http::process_value> values;
  for (auto& metric : read_process_metrics())
    values.push_back({metric.name, metric.type, metric.value});
  return values;
}

std::vector<http::actor_usage>
collect_actor_usage(const agent_context& context) {
  std::map<std::string, io::actor_load> totals;
  // The exact load of a loop can be read only on that loop's thread.
  for (auto* loop : context.all_loops)
    for (auto& [name, load] :
         loop == context.loop ? loop->loads() : loop->recent_loads()) {
      auto& total = totals[name];
      total.busy += load.busy;
      total.waiting += load.waiting;
      total.actors += load.actors;
    }
  std::vector<http::actor_usage> usage;
  usage.reserve(totals.size());
  for (auto& [name, total] : totals)
    usage.push_back({name, total.busy, total.waiting, total.actors});
  return usage;
}

} // namespace praetor::actors
