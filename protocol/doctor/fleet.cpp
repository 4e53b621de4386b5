#include "protocol/doctor/fleet.hpp"

#include <algorithm>
#include <tuple>

namespace praetor::health {
namespace {

// Merges equal problems. Beyond the limits, it retains only the nodes and the
// severity, so that no member can hide that another one has a problem.
class problem_grouper {
public:
  void add(const agent_problem& problem, const std::string& node,
           std::uint64_t age_seconds) {
    auto& group = group_of(problem);
    // A client's own agent knows more about it than the server behind it.
    if (problem.detail.size() > group.problem.detail.size())
      group.problem.detail = problem.detail;
    if (problem.seconds > 0)
      group.problem.seconds =
          std::max(group.problem.seconds, problem.seconds + age_seconds);
    if (group.nodes.empty() || group.nodes.back() != node)
      group.nodes.push_back(node);
  }

  std::vector<problem_group> take() {
    std::vector<problem_group> all;
    all.reserve(groups_.size() + excess_.size());
    for (auto& [key, group] : groups_)
      all.push_back(std::move(group));
    for (auto& [level, group] : excess_)
      all.push_back({{level, "agents", "There are further problems on {hosts}.",
                      "Fix the listed problems first, or run doctor there."},
                     std::move(group.nodes)});
    return all;
  }

private:
  using text = std::string_view;
  using group_key = std::tuple<severity, text, text, text, text>;

  problem_group& group_of(const agent_problem& problem) {
    const group_key key{problem.level, problem.check, problem.what,
                        problem.advice, problem.subject};
    if (auto found = groups_.find(key); found != groups_.end())
      return found->second;
    if (groups_.size() >= fleet_table::groups_max ||
        ++per_check_[problem.check] > fleet_table::groups_per_check_max)
      return excess_[problem.level];
    return groups_[key] = {problem, {}};
  }

  std::map<group_key, problem_group> groups_;
  std::map<text, std::size_t> per_check_;
  std::map<severity, problem_group> excess_;
};

} // namespace

void fleet_table::add_member(const std::string& node, std::string node_id,
                             bool sends_reports, instant now) {
  auto known = members_.find(node);
  if (known != members_.end() && known->second.node_id == node_id &&
      known->second.sends_reports == sends_reports)
    return;
  remove_member(node);
  members_[node] = {std::move(node_id), sends_reports, false, now, {}, {}, 0};
}

void fleet_table::remove_member(const std::string& node) {
  if (auto removed = members_.extract(node))
    bytes_ -= removed.mapped().bytes;
}

bool fleet_table::accept(agent_report report, instant now) {
  auto found = members_.find(report.node);
  if (found == members_.end() || found->second.node_id != report.node_id)
    return false;
  auto& member = found->second;
  bytes_ -= member.bytes;
  member = {std::move(report.node_id), true, true, now, interval(), {}, 0};
  auto share =
      std::min(text_bytes_max / members_.size(), text_bytes_max - bytes_);
  for (auto& problem : report.problems) {
    auto bytes = sizeof problem + problem.check.size() + problem.what.size() +
                 problem.advice.size() + problem.subject.size() +
                 problem.detail.size();
    if (member.bytes + bytes > share) {
      member.problems.push_back({problem.level, "agents",
                                 "There are further problems on {hosts}.",
                                 "Run doctor there."});
      break;
    }
    member.bytes += bytes;
    member.problems.push_back(std::move(problem));
  }
  if (report.seen != observations())
    member.seen = std::make_shared<const observations>(std::move(report.seen));
  bytes_ += member.bytes;
  return true;
}

span fleet_table::interval() const {
  constexpr span per_member = std::chrono::milliseconds(20);
  return std::clamp(per_member * static_cast<span::rep>(members_.size()),
                    report_interval_min, report_interval_max);
}

bool fleet_table::is_overdue(const entry& member, instant now) const {
  return member.sends_reports &&
         now - member.updated > 3 * std::max(member.interval, interval());
}

std::uint64_t fleet_table::count_troubled(instant now) const {
  std::uint64_t count = 0;
  for (const auto& [node, member] : members_)
    if (is_overdue(member, now) ||
        (!member.problems.empty() &&
         member.problems.front().level != severity::note))
      ++count;
  return count;
}

fleet_observations fleet_table::observed(instant now) const {
  const auto none = std::make_shared<const observations>();
  fleet_observations all;
  for (const auto& [node, member] : members_)
    all.insert(
        all.end(),
        {node,
         {member.updated,
          member.seen && !is_overdue(member, now) ? member.seen : none}});
  return all;
}

fleet_summary fleet_table::summarize(
    instant now,
    const std::function<bool(const std::string&)>& may_read) const {
  fleet_summary summary;
  problem_grouper grouper;
  for (const auto& [node, member] : members_) {
    if (!may_read(node)) {
      summary.is_filtered = true;
    } else if (!member.sends_reports) {
      summary.older.push_back(node);
    } else if (is_overdue(member, now)) {
      summary.silent.push_back(node);
    } else if (!member.has_reported) {
      summary.pending.push_back(node);
    } else {
      ++summary.examined;
      auto age = (now - member.updated) / std::chrono::seconds(1);
      for (const auto& problem : member.problems)
        grouper.add(problem, node, static_cast<std::uint64_t>(age));
    }
  }
  summary.groups = grouper.take();
  return summary;
}

} // namespace praetor::health
