#include "protocol/doctor/diagnosis.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/releases.hpp"
#include "protocol/doctor/consequences.hpp"
#include "protocol/doctor/fleet_diagnosis.hpp"
#include "protocol/doctor/member_diagnosis.hpp"

#include <algorithm>

namespace praetor::health {
namespace {

// A write waits for the disks of a majority: more than that is felt.
constexpr double slow_save_ms = 50;
// Beyond this, heartbeats come late and leaders are replaced.
constexpr double very_slow_save_ms = 500;
// Times in logs and certificates do not match beyond these.
constexpr std::int64_t clock_skew_ms = 1'000;
constexpr std::int64_t large_clock_skew_ms = 60'000;

constexpr std::int64_t day = 24 * 60 * 60;
// Time enough to have a certificate signed.
constexpr std::int64_t certificate_seconds = 14 * day;
constexpr std::uint64_t old_backup_seconds = 2 * day;
// Of a limit, in percent.
constexpr std::uint64_t nearly_reached = 90;
constexpr std::uint64_t reached = 98;

constexpr const char* blocked_sync_advice =
    "Search the agent's log for \"blocked by ACLs\". Register each "
    "service with a token that has service:write. Only if the log names the "
    "node itself, give the agent a token with node:write: praetor acl "
    "set-agent-token agent TOKEN";

using findings = std::vector<finding>;

std::uint64_t percent_of(const usage& x) {
  PRAETOR_ASSERT(x.total > 0);
  auto share = static_cast<double>(x.used) / static_cast<double>(x.total);
  return static_cast<std::uint64_t>(100 * std::min(share, 1.0));
}

std::string time_until(std::int64_t seconds) {
  if (seconds <= 0)
    return "has expired";
  auto days = static_cast<std::uint64_t>(seconds / day);
  auto hours = static_cast<std::uint64_t>(seconds / 3600);
  return "expires in " +
         (days > 0 ? counted(days, "day") : counted(hours, "hour"));
}

void judge_usage(const std::string& check, const std::string& subject,
                 const usage& x, const std::string& advice, findings& out) {
  if (x.total == 0 || percent_of(x) < nearly_reached)
    return;
  out.push_back({percent_of(x) < reached ? severity::warning : severity::error,
                 check,
                 subject + ": " + std::to_string(percent_of(x)) +
                     "% of the limit is in use.",
                 advice});
}

void judge_apply_lag(const agent_facts& server, findings& out) {
  constexpr std::uint64_t lag_seconds_max = 5;
  if (server.apply_lag_seconds >= lag_seconds_max)
    out.push_back(
        {severity::warning, "apply-lag",
         "Server " + server.name + " is " +
             std::to_string(server.apply_lag_seconds) +
             " seconds behind in applying the Raft log.",
         "This is normal during a large delete, restore or restart. If it "
         "persists, give the server more CPU or reduce the write rate."});
}

void judge_jobs(const agent_facts& agent, findings& out) {
  constexpr std::uint64_t failing_seconds_max = 30; // outlasts an election
  for (const auto& [job, seconds] : agent.job_failing_seconds)
    if (seconds >= failing_seconds_max)
      out.push_back({severity::warning, "jobs",
                     "The background job " + job + " on " + agent.name +
                         " has been failing for " + counted(seconds, "second") +
                         ".",
                     "Check that agent's log for the cause."});
}

void judge_disk(const agent_facts& one, findings& out) {
  if (one.save_ms >= slow_save_ms)
    out.push_back(
        {one.save_ms < very_slow_save_ms ? severity::warning : severity::error,
         "disk-latency",
         "Disk writes on " + one.name + " take " +
             std::to_string(static_cast<std::uint64_t>(one.save_ms)) +
             " ms on average.",
         "Move data_dir to a dedicated or faster disk."});
  judge_usage(
      "disk-space", "Disk space on " + one.name, one.disk,
      "Free up disk space: a server with a full disk cannot accept writes.",
      out);
  if (one.has_unreadable_log)
    out.push_back(
        {severity::warning, "disk",
         "Server " + one.name + " failed to read a part of its Raft log.",
         "A Raft snapshot replaces that part. Check the server's log and "
         "disk."});
  if (one.is_snapshot_failing)
    out.push_back(
        {severity::warning, "disk",
         "Server " + one.name +
             " failed to write a Raft snapshot, so its Raft log keeps growing.",
         "Check its log. The disk needs space for another copy of the state.",
         "raft-snapshot"});
  if (one.damaged_history_files > 0)
    out.push_back(
        {severity::warning, "history",
         "Server " + one.name + " failed to read " +
             counted(one.damaged_history_files, "history file") +
             ", so its change history may be incomplete.",
         "Check its log and its disk. If other servers have the history, "
         "replace this one while one of them is the leader."});
}

void judge_certificate(const std::string& whose,
                       const std::optional<std::int64_t>& left,
                       const std::string& advice, findings& out) {
  if (left && *left < certificate_seconds)
    out.push_back({*left < day ? severity::error : severity::warning,
                   "certificates", whose + " " + time_until(*left) + ".",
                   advice});
}

void judge_agent(const agent_facts& one, findings& out) {
  if (!one.silence.empty()) {
    out.push_back({severity::error, "servers",
                   "Server " + one.name + " does not respond: " + one.silence,
                   "Check the service on that host: systemctl status praetor"});
    return;
  }
  judge_disk(one, out);
  judge_apply_lag(one, out);
  if (!one.has_report) {
    judge_jobs(one, out);
    judge_host(one, out);
  }
  if (one.blocked_records > 0)
    out.push_back({severity::warning, "acl",
                   "ACLs block " +
                       counted(one.blocked_records, "registration") + " on " +
                       one.name + " from syncing to the catalog.",
                   blocked_sync_advice});
}

// The clock in the middle is right: most servers are near it.
void judge_clocks(const std::vector<agent_facts>& agents, findings& out) {
  std::vector<std::int64_t> all;
  for (auto& one : agents)
    if (one.clock_ms)
      all.push_back(*one.clock_ms);
  if (all.size() < 2)
    return;
  std::sort(all.begin(), all.end());
  auto middle = all[(all.size() - 1) / 2];
  for (auto& one : agents) {
    if (!one.clock_ms)
      continue;
    auto ahead = *one.clock_ms - middle;
    auto apart = std::max<std::int64_t>(0, (ahead < 0 ? -ahead : ahead) -
                                               one.clock_error);
    judge_clock(one.name, ahead < 0 ? -apart : apart, out);
  }
}

// `judge_agent` reports the agents whose metrics are known.
void judge_blocked_members(const cluster_facts& facts, findings& out) {
  std::vector<std::string> blocked;
  for (auto& member : facts.members)
    if (member.is_sync_blocked && !member.has_failed &&
        std::ranges::count(facts.agents, member.name, &agent_facts::name) == 0)
      blocked.push_back(member.name);
  if (!blocked.empty())
    out.push_back({severity::warning,
                   "acl",
                   "ACLs block registrations on " + listed(blocked) +
                       " from syncing to the catalog.",
                   blocked_sync_advice,
                   {},
                   blocked});
}

void judge_unsupported(const std::vector<member_facts>& members,
                       findings& out) {
  std::vector<std::string> names;
  for (const auto& member : members)
    if (member.is_unsupported)
      names.push_back(member.name);
  std::ranges::sort(names);
  const std::string oldest = oldest_supported_release;
  if (!names.empty())
    out.push_back(
        {severity::error, "versions",
         "Members run a release older than " + oldest +
             ", which is not supported beside this one: " + listed(names) + ".",
         "If the upgraded servers have a leader, upgrade these too. "
         "Otherwise return all servers to their release and upgrade "
         "every host to " +
             oldest +
             " first, or stop all servers and upgrade them together. "
             "To remove a member that is gone, run: praetor "
             "force-leave NAME"});
}

void judge_releases(const cluster_facts& facts, findings& out) {
  std::vector<std::string> older;
  for (auto& one : facts.agents)
    if (one.is_older &&
        std::ranges::none_of(facts.members, [&](const auto& member) {
          return member.name == one.name && member.is_unsupported;
        }))
      older.push_back(one.name);
  if (!older.empty())
    out.push_back({severity::warning, "versions",
                   "Servers with an older release: " + listed(older) + ".",
                   "Upgrade them: new features stay disabled until all servers "
                   "support them."});
  else if (facts.upgrade_seconds)
    out.push_back(
        {severity::note, "versions",
         std::string("The servers can still be rolled back to ") +
             oldest_supported_release + ". The rollback window " +
             time_until(*facts.upgrade_seconds) + ".",
         "To enable the new features now and give up rollback, run: praetor "
         "operator autopilot set-config -disable-upgrade-migration=true"});
}

void judge_backups(const cluster_facts& facts, findings& out) {
  const auto& made = facts.backups;
  auto leader = std::ranges::find_if(facts.agents, &agent_facts::is_leader);
  auto where = leader == facts.agents.end() ? "" : " on " + leader->name;
  constexpr auto advice =
      "Check the backup directory or bucket on the leader (snapshot.path), "
      "and its key file if the error names that.";
  if (!made.are_made)
    out.push_back({severity::warning, "backups",
                   "Scheduled backups are not configured.",
                   "Configure them on all servers: snapshot { path = "
                   "\"/var/backups/praetor\" }"});
  else if (!made.failure.empty())
    out.push_back({severity::error, "backups",
                   "The latest backup failed" + where + ": " + made.failure,
                   advice});
  else if (made.age_seconds &&
           *made.age_seconds >
               std::max(old_backup_seconds, made.interval_seconds + day))
    out.push_back({severity::warning, "backups",
                   "The last successful backup is " +
                       counted(*made.age_seconds / day, "day") + " old.",
                   advice});
}

void judge_dns(const dns_facts& dns, const std::string& node, findings& out) {
  if (!dns.problem.empty())
    out.push_back(
        {severity::warning,
         "dns",
         "DNS on this agent answers NXDOMAIN for every service: it uses the " +
             dns.token + " token, which " + dns.problem + ".",
         "Create a token with the templated policy builtin/dns, then run: "
         "praetor acl set-agent-token dns TOKEN",
         {},
         {node}});
}

void judge_peering(const peering_facts& peering, findings& out) {
  auto subject = "The peering with " + peering.name;
  auto removal = "praetor peering delete -name=" + peering.name;
  if (peering.state == "TERMINATED") {
    out.push_back({severity::warning, "peering",
                   subject + " was deleted by the peer.",
                   "Delete it here too: " + removal});
  } else if (peering.state == "PENDING") {
    out.push_back({severity::note, "peering",
                   subject + " is not established yet.",
                   "Use its token in the peer, or revoke it: " + removal});
  } else if (peering.state == "FAILING" || !peering.failure.empty()) {
    subject += " is down";
    if (!peering.last_contact.empty())
      subject += ", and imported services are as of " + peering.last_contact;
    subject += peering.failure.empty() ? "." : ": " + peering.failure;
    out.push_back({severity::error, "peering", subject,
                   "Check that both clusters have a leader, and that the "
                   "dialer can reach the acceptor's grpc_tls port or, with "
                   "PeerThroughMeshGateways, its mesh gateways."});
  }
}

// These are notes, because an export may precede its peering, and may be meant
// for discovery only.
void judge_exports(const cluster_facts& facts, findings& out) {
  auto unknown_peers = facts.export_consumers;
  for (auto& peering : facts.peerings) {
    unknown_peers.erase(peering.name);
    for (auto& cause : peering.mesh_export_errors)
      out.push_back(
          {severity::note, "exports",
           "Failed to export to the mesh of " + peering.name + ": " + cause,
           "Correct this if the peer's proxies need the export. "
           "Service discovery works without it."});
  }
  for (auto& peer : unknown_peers)
    out.push_back(
        {severity::note, "exports",
         "Services are exported to " + peer + ", but no peering has that name.",
         "Create the peering, or correct the exported-services config entry."});
}

} // namespace

std::string counted(std::uint64_t count, const std::string& what) {
  return std::to_string(count) + " " + what + (count == 1 ? "" : "s");
}

void judge_host(const agent_facts& agent, findings& out) {
  judge_usage("descriptors", "Open files on " + agent.name, agent.descriptors,
              "Raise LimitNOFILE, or look for clients that leave connections "
              "open.",
              out);
  judge_usage("memory", "Memory on " + agent.name, agent.memory,
              "Raise the memory limit of its container or systemd unit.", out);
  judge_certificate("The TLS certificate of " + agent.name,
                    agent.certificate_seconds,
                    "Replace the certificate in cert_file, and reload the "
                    "agent (systemctl reload praetor, or SIGHUP).",
                    out);
}

void judge_clock(const std::string& node, std::int64_t ahead_ms,
                 findings& out) {
  auto apart = ahead_ms < 0 ? -ahead_ms : ahead_ms;
  if (apart >= clock_skew_ms)
    out.push_back(
        {apart < large_clock_skew_ms ? severity::warning : severity::error,
         "clocks",
         "The clock of " + node + " is " +
             counted(static_cast<std::uint64_t>(apart / 1000), "second") +
             (ahead_ms > 0 ? " ahead." : " behind."),
         "Enable NTP on that host: timedatectl set-ntp true"});
}

const char* to_text(severity level) {
  switch (level) {
  case severity::error:
    return "error";
  case severity::warning:
    return "warning";
  case severity::note:
    break;
  }
  return "note";
}

std::vector<finding> diagnose(const cluster_facts& facts) {
  findings out;
  if (auto sole = find_overriding_problem(facts))
    return {*sole};
  judge_unsupported(facts.members, out); // it may be why there is no leader
  judge_quorum(facts, out);
  for (const auto& agent : facts.agents) {
    auto first = out.size();
    judge_agent(agent, out);
    for (; first < out.size(); ++first)
      out[first].hosts = {agent.name};
  }
  judge_clocks(facts.agents, out);
  judge_members(facts, out);
  judge_lost_servers(facts, out);
  judge_node_names(facts, out);
  judge_blocked_members(facts, out);
  judge_dns(facts.dns, facts.node, out);
  judge_federation(facts.federation, out);
  judge_releases(facts, out);
  out.insert(out.end(), facts.migration.begin(), facts.migration.end());
  for (auto& peering : facts.peerings)
    judge_peering(peering, out);
  judge_exports(facts, out);
  if (facts.has_leader && !facts.is_local_only)
    judge_backups(facts, out);
  judge_certificate("The root certificate of the Connect CA",
                    facts.mesh_root_seconds,
                    "Rotate it with a new key: praetor connect ca set-config "
                    "-config-file=FILE",
                    out);
  judge_reports(facts, out);
  // These name what other findings have in common, such as a zone.
  out.insert(out.begin(), facts.failures.begin(), facts.failures.end());
  judge_coverage(facts, out);
  merge_consequences(facts, out);
  std::stable_sort(out.begin(), out.end(),
                   [](auto& a, auto& b) { return a.level < b.level; });
  return out;
}

} // namespace praetor::health
