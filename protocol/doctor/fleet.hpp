#pragma once

// A server's table of the latest report of each live member.

#include "protocol/doctor/agent_report.hpp"

#include <functional>
#include <map>
#include <memory>

namespace praetor::health {

struct problem_group {
  agent_problem problem; // with the longest duration
  std::vector<std::string> nodes;
};

struct fleet_summary {
  std::vector<problem_group> groups;
  std::uint64_t examined = 0;
  // The members that were not examined:
  std::vector<std::string> older;   // they lack `reports_tag`
  std::vector<std::string> pending; // their first report is not overdue yet
  std::vector<std::string> silent;
  bool is_filtered = false; // ACLs hide some members
};

struct dated_observations {
  instant at;
  std::shared_ptr<const observations> seen; // never null
};
using fleet_observations = std::map<std::string, dated_observations>;

class fleet_table {
public:
  /// Each member can use an equal share.
  static constexpr std::size_t text_bytes_max = 32 << 20;
  static constexpr std::size_t groups_max = 200;
  static constexpr std::size_t groups_per_check_max = 20;

  void add_member(const std::string& node, std::string node_id,
                  bool sends_reports, instant now);
  void remove_member(const std::string& node);
  /// Rejects a report unless its name and ID are those of a member.
  bool accept(agent_report report, instant now);

  /// Grows with the pool, so that a server gets about 50 reports per second.
  span interval() const;
  /// Counts the members that are silent or report more than notes.
  std::uint64_t count_troubled(instant now) const;
  /// Has an entry for each member, which is empty if its report is overdue.
  fleet_observations observed(instant now) const;
  fleet_summary
  summarize(instant now,
            const std::function<bool(const std::string&)>& may_read) const;

private:
  struct entry {
    std::string node_id;
    bool sends_reports = false;
    bool has_reported = false;
    instant updated{};
    span interval{}; // that the member was given
    std::vector<agent_problem> problems;
    std::size_t bytes = 0;
    std::shared_ptr<const observations> seen = {}; // null if empty
  };

  bool is_overdue(const entry& member, instant now) const;

  std::map<std::string, entry> members_;
  std::size_t bytes_ = 0;
};

} // namespace praetor::health
