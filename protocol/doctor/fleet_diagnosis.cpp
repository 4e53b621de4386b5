#include "protocol/doctor/fleet_diagnosis.hpp"

#include "protocol/base/errors.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/doctor/empty_lookups.hpp"
#include "protocol/doctor/request_window.hpp"

#include <algorithm>
#include <set>

namespace praetor::health {
namespace {

constexpr const char* doctor_token_advice =
    "Use a token with operator = \"read\", agent_prefix \"\", "
    "service_prefix \"\" "
    "and node_prefix \"\" { policy = \"read\" }.";

// The text always names its origin, whatever the agent has sent.
std::string describe_group(const problem_group& group) {
  auto text = group.problem.what;
  auto nodes = listed(group.nodes);
  auto at = text.find(hosts_marker);
  if (at == std::string::npos)
    text = nodes + ": " + text;
  for (; at != std::string::npos;
       at = text.find(hosts_marker, at + nodes.size()))
    text.replace(at, hosts_marker.size(), nodes);
  if (group.problem.check == "lookups" && !group.problem.subject.empty())
    text += ": " + group.problem.subject;
  if (group.problem.check == permissions_check &&
      !group.problem.subject.empty())
    text += ". It lacks " + group.problem.subject;
  if (auto minutes = group.problem.seconds / 60; minutes > 1)
    text += " (for " + std::to_string(minutes) + " minutes)";
  if (nodes.ends_with(" more"))
    text += " (all hosts: GET /v1/operator/agents)";
  if (!group.problem.detail.empty())
    text += ". " + group.problem.detail;
  return printable(text);
}

// The same error may be frequent on one host and rare on another.
std::vector<problem_group> merge_levels(std::vector<problem_group> groups) {
  std::ranges::stable_sort(
      groups, {}, [](const auto& group) { return group.problem.level; });
  std::vector<problem_group> merged;
  for (auto& group : groups) {
    auto same = std::ranges::find_if(merged, [&](const problem_group& other) {
      return other.problem.check == "requests" &&
             other.problem.what == group.problem.what;
    });
    if (same != merged.end())
      same->nodes.insert(same->nodes.end(), group.nodes.begin(),
                         group.nodes.end());
    else if (!group.nodes.empty())
      merged.push_back(std::move(group));
  }
  return merged;
}

// A status 500 is often the client's own mistake. If the client's agent reports
// it, the server that has only responded is not named as well.
std::vector<problem_group> without_echoes(std::vector<problem_group> groups) {
  std::set<std::string> echoes;
  for (const auto& group : groups)
    if (group.problem.check == "requests")
      echoes.insert(group.problem.what + std::string(forwarded_suffix));
  std::erase_if(groups, [&](const problem_group& group) {
    return echoes.contains(group.problem.what);
  });
  return groups;
}

// The rules for these jobs have more details than the job's record.
bool restates(const agent_problem& problem, const finding& known) {
  if (known.level > problem.level)
    return false;
  if (!known.job.empty())
    return known.job == problem.check;
  return known.check == problem.check &&
         (known.check == "rpc" || known.check == "backups" ||
          known.check == "peering");
}

const char* advice_for_failed_read(const cluster_facts& facts,
                                   const failed_read& read) {
  if (read.status == 429)
    return "Retry, or raise limits.request_limits or limits.rpc_rate.";
  if (!facts.connection_failure.empty())
    return "This agent cannot resolve tokens without a server. Run doctor on a "
           "server, as the owner of an enrolled host's data directory, or with "
           "the acl.tokens.agent_recovery token.";
  if (read.is_token_unresolved)
    return "The primary datacenter cannot be reached to resolve the token. "
           "Check retry_join_wan or primary_gateways.";
  if (read.status == 403)
    return doctor_token_advice;
  return "Retry, or run doctor on another server.";
}

} // namespace

std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t names_max = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), names_max); ++i)
    text += (i == 0 ? "" : ", ") + names[i];
  if (names.size() > names_max)
    text += " and " + std::to_string(names.size() - names_max) + " more";
  return text;
}

finding explain_missing_leader(const cluster_facts& facts) {
  if (!facts.connection_failure.empty())
    return {severity::error,
            "rpc",
            "This agent cannot reach the servers, so they and the other agents "
            "were not examined: " +
                facts.connection_failure,
            connection_advice(facts.connection_failure, facts.setup),
            {},
            {facts.node}};
  auto leader = facts.reported_leader;
  std::string connection_error;
  std::size_t servers = 0;
  std::size_t silent = 0;
  std::size_t stopped = 0; // a partition usually causes timeouts instead
  for (const auto& agent : facts.agents) {
    servers += agent.is_server ? 1 : 0;
    silent += agent.silence.empty() ? 0 : 1;
    stopped += is_connection_refused(agent.silence) ? 1 : 0;
    if (!agent.silence.empty())
      connection_error = agent.silence;
    if (agent.is_leader)
      leader = agent.name;
  }
  auto quorum = servers / 2 + 1;
  auto gossiping = static_cast<std::size_t>(
      std::ranges::count_if(facts.members, [](const auto& member) {
        return member.is_server && !member.has_failed;
      }));
  const auto* no_leader = "The cluster has no leader and cannot accept writes.";
  if (leader.empty() && stopped > 0 && servers - stopped < quorum &&
      gossiping > 0 && gossiping < quorum)
    return {
        severity::error, "quorum", no_leader,
        "Start enough servers to form a quorum. If they are running, a "
        "firewall rejects this server. Only if they are permanently lost, stop "
        "the other servers, copy their data directories, and run this command, "
        "which may lose recent writes: praetor recover DATA_DIR..."};
  if (!leader.empty())
    return {severity::error, "quorum",
            "The queried server has no leader, but " + printable(leader) +
                " has recently reported that it is the leader.",
            "Run doctor there. " +
                connection_advice(connection_error, facts.setup)};
  if (silent > 0 && servers - silent < quorum)
    return {severity::error, "quorum",
            "The queried server has no leader and cannot reach a quorum of "
            "servers. They may be down, or have a leader without it.",
            "Run doctor on the other servers. Start them or repair the "
            "connection. If they are permanently lost, see docs/recovery.md."};
  return {severity::error, "quorum", no_leader,
          "Check that a majority of the servers run and can reach one another. "
          "A new cluster needs bootstrap_expect servers."};
}

std::optional<finding> find_overriding_problem(const cluster_facts& facts) {
  if (const auto& read = facts.rejection)
    return finding{
        severity::error, "rejected-requests",
        "This agent rejects requests with status " +
            std::to_string(read->status) +
            ", so nothing was examined: " + read->cause,
        read->status == 429
            ? "Run doctor on another host to find the busy client. Stop it, or "
              "raise limits.request_limits, limits.rpc_rate or "
              "limits.http_max_conns_per_client."
            : "Check the address and its scheme, and the agent's http_config."};
  for (const auto& group : facts.fleet.groups)
    if (group.problem.check == "revoked" &&
        std::ranges::count(group.nodes, facts.node) > 0)
      return finding{severity::error, "revoked", describe_group(group),
                     printable(group.problem.advice)};
  return {};
}

void judge_reports(const cluster_facts& facts, std::vector<finding>& out) {
  const auto known = out;
  for (const auto& group : without_echoes(merge_levels(facts.fleet.groups))) {
    const auto& problem = group.problem;
    if (std::ranges::any_of(
            known, [&](const auto& other) { return restates(problem, other); }))
      continue;
    // Any member can write this text, so it must not pass for doctor's own.
    const bool is_own = std::ranges::count(group.nodes, facts.node) > 0;
    out.push_back(
        {problem.level,
         printable(problem.check),
         describe_group(group),
         (is_own ? "" : "The agent suggests: ") + printable(problem.advice),
         {},
         group.nodes});
    // A program that gets nothing comes before the risks in the setup.
    if (problem.check == permissions_check)
      std::rotate(out.begin(), out.end() - 1, out.end());
    else if (!problem.subject.empty())
      (problem.check == "lookups" ? out.back().services
                                  : out.back().hosts) = {problem.subject};
  }
}

void judge_coverage(const cluster_facts& facts, std::vector<finding>& out) {
  auto add = [&](severity level, const std::vector<std::string>& names,
                 const std::string& reason, const char* advice) {
    if (!names.empty())
      out.push_back({level,
                     "unexamined",
                     "Not examined, because " + reason + ": " +
                         printable(listed(names)) + ".",
                     advice,
                     {},
                     names});
  };
  add(severity::warning, facts.fleet.silent,
      "their health reports do not arrive",
      "Run doctor on those hosts. Check that the agent responds, and that it "
      "can reach the servers' gossip port over TCP.");
  add(severity::note, facts.fleet.pending, "they have not reported yet",
      "Run doctor again shortly.");
  add(severity::note, facts.unexamined, "the token may not read them",
      "Use a token with operator = \"read\" and peering = \"read\".");
  if (facts.is_local_only)
    add(severity::note, {"the servers and the other agents"},
        "the owner of a client agent may not read them",
        "Run doctor on a server.");
  if (facts.fleet.is_filtered)
    add(severity::warning, {"some agents"}, "the token may not read them",
        doctor_token_advice);
  for (const auto& read : facts.failed_reads)
    out.push_back(
        {facts.connection_failure.empty() ? severity::warning : severity::note,
         "access", "Failed to read " + read.subject + ": " + read.cause,
         advice_for_failed_read(facts, read)});
}

} // namespace praetor::health
