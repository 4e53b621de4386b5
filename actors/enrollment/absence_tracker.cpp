#include "actors/enrollment/absence_tracker.hpp"

#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors {

std::vector<model::enrollment_change>
absence_tracker::review(const storage::state& state, span elapsed, wall_ns now,
                        wall_ns witnessed) {
  constexpr std::size_t batch_max = 256;
  const auto& table = *state.enrollment;
  std::vector<model::enrollment_change> changes;
  const auto earlier = std::exchange(absences_, {});
  table.hosts.each("", [&](const auto&, const auto& host) {
    if (host->forget_after == span{})
      return true;
    auto liveness = storage::member_check(state.catalog, host->node);
    if (liveness && liveness->status == model::check_status::passing)
      return true;
    auto known = earlier.find(host->id);
    auto absence = known == earlier.end() ? span{} : known->second + elapsed;
    // Gossip removes the node first, after the time that the host advertises.
    if (absence < host->forget_after || state.catalog.node(host->node) ||
        changes.size() == batch_max)
      absences_.emplace(host->id, absence);
    else
      changes.emplace_back(
          model::host_forget{host->id, std::max(now, witnessed)});
    return true;
  });
  const span retention = table.forgotten.size() > storage::enrolled_hosts_max
                             ? std::chrono::hours(24)
                             : forgotten_host_retention;
  // One wrong clock must not lock a host out.
  const auto cutoff = std::min(now, witnessed) - retention.count();
  table.forgotten.each("", [&](const auto&, const auto& host) {
    if (host->forgotten_at < cutoff && changes.size() < batch_max)
      changes.emplace_back(model::host_purge{host->id});
    return true;
  });
  return changes;
}

} // namespace praetor::actors
