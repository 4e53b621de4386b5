#pragma once

// The applications of one run, from their first start to the convergence after
// the last fault. See README.md.

#include "actors/sim/applications/report.hpp"
#include "actors/sim/faults/faults.hpp"

namespace praetor::actors::sim {

class week {
public:
  /// Gives the nodes default-deny ACLs, zones and a small quota.
  static void configure(world_options& options);

  week(world& cluster, std::uint64_t seed);
  ~week();
  week(const week&) = delete;
  week& operator=(const week&) = delete;

  /// Returns once all applications work, or a check has failed.
  void start();
  std::vector<storm_event> events();
  /// Ends all faults, after which every caller must get the right picture.
  void check_convergence();
  const caller_report& report() const;

private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

} // namespace praetor::actors::sim
