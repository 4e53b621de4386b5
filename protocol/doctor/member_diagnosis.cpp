#include "protocol/doctor/member_diagnosis.hpp"

#include "protocol/doctor/fleet_diagnosis.hpp"

#include <algorithm>

namespace praetor::health {

void judge_quorum(const cluster_facts& facts, std::vector<finding>& out) {
  if (!facts.has_leader)
    return out.push_back(explain_missing_leader(facts));
  std::vector<std::string> ill;
  std::vector<std::string> starting;
  for (const auto& voter : facts.voters) {
    auto agent =
        std::ranges::find(facts.agents, voter.name, &agent_facts::name);
    const bool is_starting =
        agent != facts.agents.end() && agent->has_just_started;
    if (!voter.is_healthy)
      (is_starting ? starting : ill).push_back(voter.name);
  }
  if (!starting.empty())
    out.push_back({severity::note, "quorum",
                   "Servers that have just started and are catching up: " +
                       listed(starting) + ".",
                   "Wait for them before you stop another server."});
  auto healthy = facts.voters.size() - ill.size();
  bool may_lose_one = healthy > facts.voters.size() / 2 + 1;
  if (!ill.empty())
    out.push_back(
        {may_lose_one ? severity::warning : severity::error,
         "quorum",
         "Unhealthy servers: " + listed(ill) +
             (may_lose_one
                  ? "."
                  : ". If one more server fails, the cluster loses quorum."),
         std::string("Start them or check their logs. If one is permanently "
                     "gone, run: ") +
             removal_command(facts.setup),
         {},
         ill});
  else if (!facts.voters.empty() && !may_lose_one)
    out.push_back({severity::warning, "quorum",
                   "The cluster has " + counted(healthy, "voting server") +
                       " and cannot tolerate a server failure.",
                   "Run three or five servers."});
}

void judge_members(const cluster_facts& facts, std::vector<finding>& out) {
  std::vector<std::string> failed, departed, without_acls;
  std::size_t with_acls = 0;
  for (auto& member : facts.members) {
    if (member.has_failed)
      (member.is_ephemeral ? departed : failed).push_back(member.name);
    else if (member.has_acls)
      ++with_acls;
    else
      without_acls.push_back(member.name);
  }
  if (!failed.empty())
    out.push_back(
        {severity::warning,
         "members",
         "Failed members: " + listed(failed) + ".",
         facts.has_leader
             ? std::string("Restart them, or check their network") +
                   (facts.setup == host_setup::manual ? " and gossip key"
                                                      : "") +
                   ". If one is permanently gone, run: " +
                   removal_command(facts.setup)
             : "Restart them. Removing servers does not restore quorum.",
         {},
         failed});
  if (!departed.empty())
    out.push_back(
        {severity::note,
         "ephemeral-hosts",
         "Ephemeral hosts that do not respond: " + listed(departed) + ".",
         "They will be forgotten. If they still run, check their network.",
         {},
         departed});
  if (with_acls > 0 && !without_acls.empty())
    out.push_back(
        {severity::error, "acl",
         "ACLs are disabled on " + listed(without_acls) +
             ", but enabled on other members.",
         "Set acl { enabled = true } on these agents and restart them."});
  // One failure is a restart that took long.
  constexpr std::uint64_t flapping_failures = 3;
  std::map<std::string, std::uint64_t> failures;
  for (auto& agent : facts.agents)
    for (auto& [name, count] : agent.failures)
      failures[name] = std::max(failures[name], count);
  for (auto& [name, count] : failures)
    if (count >= flapping_failures &&
        std::ranges::count(facts.members, name, &member_facts::name) > 0)
      out.push_back({severity::warning,
                     "flapping",
                     "Member " + name + " failed and rejoined " +
                         counted(count, "time") + " within an hour.",
                     "Check that host for packet loss, CPU saturation or agent "
                     "restarts. Behind NAT or a port mapping, check "
                     "advertise_addr and advertise_ports.",
                     {},
                     {name}});
}

// Autopilot removes a failed server, which then looks like one that has left.
void judge_lost_servers(const cluster_facts& facts, std::vector<finding>& out) {
  std::set<std::string> lost;
  for (auto& agent : facts.agents)
    lost.insert(agent.lost_servers.begin(), agent.lost_servers.end());
  std::uint64_t expected = 3;
  for (auto& member : facts.members) {
    lost.erase(member.name);
    expected = std::max(expected, member.bootstrap_expect);
  }
  if (lost.empty())
    return;
  bool are_replaced =
      facts.voters.size() >= expected && facts.voters.size() % 2 == 1;
  out.push_back({are_replaced ? severity::note : severity::warning,
                 "servers",
                 "Servers that failed and were removed from the cluster: " +
                     listed({lost.begin(), lost.end()}) + ".",
                 std::string("Restart or replace them. To forget one that will "
                             "not return, run: ") +
                     removal_command(facts.setup, true),
                 {},
                 {lost.begin(), lost.end()}});
}

void judge_node_names(const cluster_facts& facts, std::vector<finding>& out) {
  std::map<std::string, std::set<std::string>> conflicts;
  for (auto& agent : facts.agents)
    for (auto& [name, addresses] : agent.name_conflicts)
      conflicts[name].insert(addresses.begin(), addresses.end());
  for (auto& [name, addresses] : conflicts)
    out.push_back({severity::error, "node-names",
                   "Node name conflict: " + name +
                       " is used by the agents at " +
                       listed({addresses.begin(), addresses.end()}) + ".",
                   "Give each agent a unique node_name and node ID, and "
                   "restart it. If one "
                   "has replaced the other, run: praetor force-leave NODE"});
}

} // namespace praetor::health
