#include "protocol/base/backup_copies.hpp"

namespace praetor {
namespace {

// What would expire if the newest of `others` were saved among `own`.
backup_times expired_together(backup_times own, const backup_times& others,
                              wall_ns time_max,
                              const backup_retention& retention) {
  const auto after_newest = others.upper_bound(time_max);
  if (after_newest == others.begin())
    return {};
  own.insert(others.begin(), others.end());
  return expired_backups(std::move(own), *std::prev(after_newest), retention);
}

} // namespace

backup_times backups_to_copy(const backup_times& own,
                             const backup_times& offered, wall_ns time_max,
                             const backup_retention& retention) {
  auto all = offered;
  all.insert(own.begin(), own.end());
  const auto expired = expired_together({}, all, time_max, retention);
  std::erase_if(all, [&](wall_ns time) {
    return own.contains(time) || expired.contains(time);
  });
  return all;
}

backup_times expired_copies(const backup_times& own, const backup_times& leader,
                            wall_ns time_max,
                            const backup_retention& retention) {
  // A backup replaces older ones only once it has arrived.
  auto arrived = leader;
  std::erase_if(arrived, [&](wall_ns time) { return !own.contains(time); });
  auto expired = expired_together(own, arrived, time_max, retention);
  std::erase_if(expired, [&](wall_ns time) { return leader.contains(time); });
  return expired;
}

} // namespace praetor
