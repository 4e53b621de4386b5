#include "http/doctor/report.hpp"

#include "http/client/json.hpp"
#include "http/doctor/agents.hpp"
#include "http/doctor/features.hpp"
#include "http/doctor/federation.hpp"
#include "http/doctor/marker.hpp"
#include "http/doctor/migration.hpp"
#include "http/doctor/service_failures.hpp"
#include "http/json/format.hpp"
#include "http/json/members.hpp"
#include "http/options.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/releases.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/gossip/member_incidents.hpp"

#include <algorithm>
#include <boost/json.hpp>

namespace praetor::http::doctor {
namespace json = boost::json;
namespace {

using health::agent_facts;
using health::cluster_facts;

constexpr std::uint64_t failed_status = 4; // of a member, Serf's number

result<json::value> fetch_path(const api_reader& api, const std::string& path) {
  return client::json_body(api(path));
}

bool needs_local_servers(std::string_view path) {
  return !path.starts_with("/v1/agent/") && path.find("?dc=") == path.npos;
}

bool shows_lost_leader(std::string_view path,
                       const result<client::response>& response) {
  if (!needs_local_servers(path) || !response || response->status < 500)
    return false;
  return is_no_leader(response->body) || is_no_server(response->body);
}

/// The JSON, or null after the reason was added to what is unknown.
json::value read(const api_reader& api, const char* what,
                 const std::string& path, cluster_facts& facts) {
  auto response = api(path);
  auto got = client::json_body(response);
  if (got)
    return *std::move(got);
  if (shows_lost_leader(path, response))
    return nullptr; // the quorum check reports the cause
  facts.failed_reads.push_back(
      {what, got.failure().text,
       response ? static_cast<int>(response->status) : 0,
       response && is_token_unresolved(response->body)});
  return nullptr;
}

/// For a feature that may be disabled, or that doctor's token may not read.
result<json::value> fetch_optional(const api_reader& api, const char* what,
                                   const std::string& path,
                                   cluster_facts& facts) {
  auto response = api(path);
  if (response && response->status == 403)
    facts.unexamined.emplace_back(what);
  return client::json_body(response);
}

// -- metrics ------------------------------------------------------------------

/// The gauges of an agent, whose names begin with a prefix of its settings.
class gauges {
public:
  explicit gauges(const json::value& metrics)
      : all_(items_of(member_of(metrics, "Gauges"))) {}

  std::optional<std::uint64_t> find(const std::string& name) const {
    for (const auto& one : all_)
      if (text_of(one, "Name").ends_with("." + name))
        return number_of(one, "Value");
    return {};
  }
  std::uint64_t of(const std::string& name) const {
    return find(name).value_or(0);
  }
  std::map<std::string, std::uint64_t> by_label(const std::string& name,
                                                const char* label) const {
    std::map<std::string, std::uint64_t> found;
    for (const auto& one : all_)
      if (text_of(one, "Name").ends_with("." + name))
        found[text_of(member_of(one, "Labels"), label)] =
            number_of(one, "Value");
    return found;
  }
  std::vector<json::value> labels_of(const std::string& name) const {
    std::vector<json::value> labels;
    for (const auto& gauge : all_)
      if (text_of(gauge, "Name").ends_with("." + name))
        labels.push_back(member_of(gauge, "Labels"));
    return labels;
  }

private:
  std::vector<json::value> all_;
};

void add_metrics(const json::value& metrics, agent_facts& to) {
  constexpr double microseconds = 1000; // in a millisecond
  gauges all(metrics);
  to.save_ms = static_cast<double>(all.of("raft.disk.save_us")) / microseconds;
  to.disk.total = all.of("raft.disk.total_bytes");
  to.disk.used =
      to.disk.total - std::min(to.disk.total, all.of("raft.disk.free_bytes"));
  to.damaged_history_files = all.of("raft.history.damaged_files");
  to.apply_lag_seconds = all.of("raft.fsm.lag_ms") / 1000;
  to.has_unreadable_log = all.of("raft.disk.read_failures") > 0;
  to.is_snapshot_failing = all.of("raft.snapshot.failing") > 0;
  to.descriptors = {all.of("runtime.descriptors.open"),
                    all.of("runtime.descriptors.max")};
  to.memory = {all.of("runtime.alloc_bytes"),
               all.of("runtime.memory_max_bytes")};
  if (auto left = all.find("agent.tls.cert.expiry"))
    to.certificate_seconds = static_cast<std::int64_t>(*left);
  to.is_leader = all.of("raft.is_leader") > 0;
  to.blocked_records = all.of("acl.blocked_records");
  to.failures = all.by_label("serf.member.failures", "member");
  to.job_failing_seconds = all.by_label("agent.job.failing_seconds", "name");
  for (const auto& labels : all.labels_of("serf.member.lost"))
    to.lost_servers.insert(text_of(labels, "member"));
  for (const auto& labels : all.labels_of("serf.member.name_conflict"))
    to.name_conflicts[text_of(labels, "member")].insert(
        {text_of(labels, "address"), text_of(labels, "claimant")});
}

// -- facts --------------------------------------------------------------------

agent_facts server_from(const json::value& told) {
  agent_facts out;
  out.name = text_of(told, "Address");
  if (out.name.empty())
    out.name = "(unknown)";
  auto status = number_of(told, "Status");
  if (status != 200) {
    out.silence = text_of(told, "Error");
    return out;
  }
  const auto& report = member_of(told, "Report");
  if (auto name = text_of(report, "Name"); !name.empty())
    out.name = name;
  auto milliseconds = [](const json::value& from, std::string_view name) {
    return static_cast<std::int64_t>(number_of(from, name));
  };
  auto asked = milliseconds(told, "AskedUnixMs");
  auto took = milliseconds(told, "AnsweredUnixMs") - asked;
  out.clock_ms = milliseconds(report, "UnixMs") - (asked + took / 2);
  constexpr std::uint64_t startup_seconds = 15;
  out.has_just_started = member_of(report, "UptimeSeconds").is_number() &&
                         number_of(report, "UptimeSeconds") < startup_seconds;
  out.clock_error = took / 2 + 1;
  add_metrics(member_of(report, "Metrics"), out);
  return out;
}

health::member_facts member_facts_from(const json::value& told) {
  const auto& tags = member_of(told, "Tags");
  auto status = number_of(told, "Status");
  bool is_server = text_of(tags, "role") == "consul";
  auto host = text_of(told, "Addr");
  auto expect = parse_uint(text_of(tags, "expect"));
  return {text_of(told, "Name"),
          is_server,
          status == failed_status,
          text_of(tags, "acls") == "1",
          is_unsupported_release(text_of(tags, "praetor")),
          !text_of(tags, gossip::sync_blocked_tag).empty(),
          expect ? *expect : 0,
          (host.find(':') == host.npos ? host : "[" + host + "]") + ":" +
              text_of(tags, "port"),
          !is_server && text_of(tags, "ephemeral") == "1"};
}

health::backup_facts backups_from(const json::value& told) {
  health::backup_facts out;
  out.are_made = truth_of(told, "Enabled");
  out.interval_seconds = number_of(told, "IntervalSeconds");
  out.failure = text_of(member_of(told, "Failure"), "Reason");
  if (const auto& last = member_of(told, "Last"); last.is_object())
    out.age_seconds = number_of(last, "AgeSeconds");
  return out;
}

std::vector<health::voter_facts> voters_from(const json::value& told) {
  std::vector<health::voter_facts> out;
  for (const auto& one : fields_of(member_of(told, "Servers")))
    if (auto status = text_of(one.value(), "Status");
        status == "leader" || status == "voter")
      out.push_back(
          {text_of(one.value(), "Name"), truth_of(one.value(), "Healthy")});
  return out;
}

std::optional<std::int64_t> mesh_root_end(const json::value& told) {
  for (const auto& root : items_of(member_of(told, "Roots")))
    if (auto end = parse_rfc3339(text_of(root, "NotAfter"));
        end && truth_of(root, "Active"))
      return *end / 1'000'000'000;
  return {};
}

void add_peerings(const api_reader& api, cluster_facts& facts) {
  auto peerings = fetch_optional(api, "peerings", "/v1/peerings", facts);
  if (!peerings)
    return;
  for (const auto& peering : items_of(*peerings)) {
    const auto& stream = member_of(peering, "StreamStatus");
    auto contact = parse_rfc3339(text_of(stream, "LastReceive"));
    facts.peerings.push_back(
        {text_of(peering, "Name"), text_of(peering, "State"),
         contact ? format_time(*contact / 1'000'000'000) : "",
         printable(text_of(stream, "LastError"))});
    for (const auto& cause : strings_of(member_of(stream, "MeshExportErrors")))
      facts.peerings.back().mesh_export_errors.push_back(printable(cause));
  }
  if (auto entry = fetch_path(api, "/v1/config/exported-services/default"))
    for (const auto& service : items_of(member_of(*entry, "Services")))
      for (const auto& consumer : items_of(member_of(service, "Consumers")))
        if (auto peer = text_of(consumer, "Peer"); !peer.empty())
          facts.export_consumers.insert(printable(peer));
}

void add_leader_facts(const api_reader& api, const json::value& members,
                      cluster_facts& facts) {
  auto autopilot = read(api, "autopilot", autopilot_path, facts);
  auto raft = fetch_path(api, raft_configuration_path);
  for (const auto& [which, use, is_final] :
       features_of(members, autopilot, raft ? *raft : json::value())) {
    if (use.without.empty() && !use.is_on(seconds_now()))
      facts.upgrade_seconds = use.from - seconds_now();
    for (auto& agent : facts.agents)
      agent.is_older |= std::ranges::count(use.without, agent.name) > 0;
  }
  facts.voters = voters_from(
      read(api, "server health", "/v1/operator/autopilot/state", facts));
  auto backups = read(api, "backups", "/v1/snapshot/backups", facts);
  facts.backups = backups_from(backups);
  facts.backups.are_made |= !backups.is_object(); // nothing is known
  if (auto report = fetch_path(api, migration_path))
    facts.migration = migration_findings(*report);
  facts.failures =
      failure_findings(read(api, "service health", failures_path, facts));
  add_peerings(api, facts);
  facts.federation = gather_federation(api, members, [&] {
    return read(api, "federation states", "/v1/internal/federation-states",
                facts);
  });
  // Without a service mesh there is an error instead.
  if (auto got = fetch_path(api, "/v1/connect/ca/roots"))
    if (auto end = mesh_root_end(*got))
      facts.mesh_root_seconds = *end - seconds_now();
}

// A client agent is asked about itself, too.
void add_client(const api_reader& api, cluster_facts& facts) {
  auto self = read(api, "agent configuration", "/v1/agent/self", facts);
  const auto& config = member_of(self, "Config");
  if (!config.is_object() || truth_of(config, "Server"))
    return;
  auto& one = facts.agents.emplace_back();
  one.name = text_of(config, "NodeName");
  one.is_server = false;
  add_metrics(read(api, "agent metrics", "/v1/agent/metrics", facts), one);
}

void add_dns_facts(const api_reader& api, cluster_facts& facts) {
  auto dns = fetch_path(api, "/v1/agent/dns");
  if (dns && truth_of(*dns, "Enabled"))
    facts.dns = {text_of(*dns, "Token"), text_of(*dns, "TokenProblem")};
}

void match_servers_to_members(cluster_facts& facts) {
  for (auto& agent : facts.agents)
    for (auto& member : facts.members) {
      if (member.is_server && !agent.silence.empty() &&
          member.server_address == agent.name)
        agent.name = member.name;
      if (agent.has_just_started && member.name == agent.name)
        member.has_failed = false; // gossip has not noticed its return yet
    }
}

// WAN gossip takes up to minutes to notice a failure.
void add_primary(const api_reader& api, const std::string& name,
                 cluster_facts& facts) {
  if (name.empty() ||
      std::ranges::count(facts.federation.unreachable, name) > 0)
    return;
  auto response = api(leader_path + ("?dc=" + encode_query(name)));
  if (response && response->status < 500 && !response->body.starts_with("\"\""))
    return;
  const auto cause = !response ? "it does not respond"
                     : response->status == 200
                         ? "it has no leader"
                         : client::explanation_of(*response);
  facts.failures.push_back(
      {health::severity::error, "primary",
       "The primary datacenter " + printable(name) +
           " is unavailable: " + cause,
       "Run doctor there, and check the WAN connection. Until it returns, "
       "global ACLs and config entries cannot change."});
}

result<cluster_facts> read_facts(const api_reader& api, bool is_client_owner) {
  auto leader = api(leader_path);
  if (!leader)
    return leader.failure();
  // A client agent that finds no server answers with an error.
  bool has_servers = leader->status == 200;
  bool has_leader = has_servers && !leader->body.starts_with("\"\"");
  cluster_facts facts;
  facts.has_leader = has_leader;
  if (!has_servers && leader->status < 500) {
    facts.rejection = {
        "", printable(leader->body.substr(0, leader->body.find('\n'))),
        static_cast<int>(leader->status)};
    return facts;
  }
  if (!has_servers && !is_no_leader(leader->body))
    facts.connection_failure = printable(leader->body);
  auto local = read(api, "agent jobs", "/v1/agent/jobs", facts);
  if (!facts.failed_reads.empty() && facts.failed_reads.back().status == 404)
    return fail(errc::unsupported,
                std::string("the agent is Consul, or a release before ") +
                    oldest_supported_release);
  // Each further request would wait for a server to resolve its token.
  if (!facts.connection_failure.empty() && !facts.failed_reads.empty())
    return facts;
  if (is_client_owner && has_servers)
    if (auto servers = api("/v1/operator/servers"))
      facts.is_local_only = servers->status == 403;
  const bool reads_servers = has_servers && !facts.is_local_only;
  if (reads_servers)
    for (const auto& one :
         items_of(read(api, "server status", "/v1/operator/servers", facts)))
      facts.agents.push_back(server_from(one));
  auto members = read(api, "members", "/v1/agent/members", facts);
  for (const auto& one : items_of(members))
    if (number_of(one, "Status") != left_status)
      facts.members.push_back(member_facts_from(one));
  match_servers_to_members(facts);
  auto fleet = reads_servers
                   ? read(api, "agent reports", "/v1/operator/agents", facts)
                   : nullptr;
  if (has_leader && reads_servers)
    add_leader_facts(api, members, facts);
  if (reads_servers)
    add_primary(api, text_of(local, "RemotePrimary"), facts);
  add_client(api, facts);
  // Without a leader, the DNS token may seem to have no permissions.
  if (has_leader)
    add_dns_facts(api, facts);
  add_agent_reports(fleet, local, facts);
  return facts;
}

} // namespace

// The leader can be lost between any two requests. Each further request to the
// servers would then wait for rpc_hold_timeout, so it is not sent.
result<cluster_facts> gather(const api_reader& api, bool is_client_owner) {
  std::optional<client::response> leader_error;
  auto guarded = [&](const std::string& path) -> result<client::response> {
    if (leader_error && needs_local_servers(path))
      return *leader_error;
    auto response = api(path);
    if (shows_lost_leader(path, response))
      leader_error = *response;
    return response;
  };
  auto facts = read_facts(guarded, is_client_owner);
  if (facts && leader_error)
    facts->has_leader = false;
  if (facts && leader_error && is_no_server(leader_error->body))
    facts->connection_failure = printable(leader_error->body);
  return facts;
}

std::string to_json(const std::vector<health::finding>& found) {
  auto encode = [](const health::finding& finding) {
    return json::object{{"Level", to_text(finding.level)},
                        {"Check", finding.check},
                        {"What", finding.what},
                        {"Advice", finding.advice}};
  };
  std::multimap<health::severity, json::object> by_level;
  for (const auto& cause : found)
    by_level.emplace(cause.level, encode(cause));
  // Scripts select findings by their check, so merging must not remove one.
  for (const auto& cause : found)
    for (const auto& effect : cause.effects)
      by_level.emplace(effect.level, encode(effect))->second["Cause"] =
          cause.check;
  json::array all;
  for (auto& [level, finding] : by_level)
    all.push_back(std::move(finding));
  return indented(all, "    ");
}

result<std::string> doctor_report(const api_reader& api) {
  auto facts = gather(api);
  if (!facts)
    return facts.failure();
  return to_json(health::diagnose(*facts));
}

} // namespace praetor::http::doctor
