#include "http/doctor/agents.hpp"

#include "http/json/members.hpp"

#include <algorithm>

namespace praetor::http::doctor {
namespace {

std::vector<health::problem_group>
problem_groups_in(const boost::json::value& response) {
  std::vector<health::problem_group> groups;
  for (const auto& item : items_of(member_of(response, "Problems"))) {
    auto level = reported_severity(item);
    groups.push_back({{level, text_of(item, "Check"), text_of(item, "What"),
                       text_of(item, "Advice"), number_of(item, "Seconds"),
                       text_of(item, "Subject"), text_of(item, "Detail")},
                      strings_of(member_of(item, "Nodes"))});
  }
  return groups;
}

// The queried agent's own list is more recent than its report.
void merge_local_problems(const boost::json::value& local,
                          health::cluster_facts& facts) {
  auto& groups = facts.fleet.groups;
  std::erase(facts.fleet.pending, facts.node);
  std::erase(facts.fleet.older, facts.node);
  for (auto& group : groups)
    std::erase(group.nodes, facts.node);
  for (auto& own : problem_groups_in(local)) {
    if (own.problem.check == "dns-token")
      continue; // `facts.dns` has the result of a live test
    auto same =
        std::ranges::find(groups, own.problem, &health::problem_group::problem);
    if (same == groups.end())
      groups.push_back(std::move(own));
    else
      same->nodes.insert(std::ranges::lower_bound(same->nodes, facts.node),
                         facts.node);
  }
}

} // namespace

health::severity reported_severity(const boost::json::value& problem) {
  for (auto level : {health::severity::error, health::severity::note})
    if (text_of(problem, "Level") == to_text(level))
      return level;
  return health::severity::warning;
}

void add_agent_reports(const boost::json::value& fleet,
                       const boost::json::value& local,
                       health::cluster_facts& facts) {
  auto& summary = facts.fleet;
  if (fleet.is_object())
    summary = {problem_groups_in(fleet),
               number_of(fleet, "Examined"),
               strings_of(member_of(fleet, "Older")),
               strings_of(member_of(fleet, "Pending")),
               strings_of(member_of(fleet, "Silent")),
               truth_of(fleet, "FilteredByACLs")};
  for (const auto& item : items_of(member_of(fleet, "Findings")))
    facts.failures.push_back({reported_severity(item),
                              text_of(item, "Check"),
                              text_of(item, "What"),
                              text_of(item, "Advice"),
                              {},
                              strings_of(member_of(item, "Nodes")),
                              strings_of(member_of(item, "Services"))});
  if (member_of(local, "Enrolled").is_bool())
    facts.setup = truth_of(local, "Enrolled") ? health::host_setup::enrolled
                                              : health::host_setup::manual;
  facts.node = text_of(local, "Node");
  facts.reported_leader = text_of(local, "ReportedLeader");
  merge_local_problems(local, facts);
  for (auto& agent : facts.agents) {
    auto is_in = [&](const auto& names) {
      return std::ranges::count(names, agent.name) > 0;
    };
    agent.has_report = agent.name == facts.node ||
                       (summary.examined > 0 && !summary.is_filtered &&
                        !is_in(summary.older) && !is_in(summary.pending) &&
                        !is_in(summary.silent));
  }
}

} // namespace praetor::http::doctor
