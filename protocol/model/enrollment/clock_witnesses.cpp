#include "protocol/model/enrollment/clock_witnesses.hpp"

#include <algorithm>

namespace praetor::model {

void clock_witnesses::report(const std::string& host_id, wall_ns clock,
                             instant now) {
  constexpr std::size_t readings_max = 15;
  if (clock <= 0)
    return;
  std::erase_if(readings_,
                [&](const reading& old) { return old.host_id == host_id; });
  if (readings_.size() == readings_max)
    readings_.erase(readings_.begin());
  readings_.push_back({host_id, clock, now});
}

wall_ns clock_witnesses::reached(instant now) const {
  // Hosts report at least once a minute.
  constexpr span age_max = std::chrono::minutes(3);
  std::vector<wall_ns> clocks;
  for (const auto& entry : readings_)
    if (now - entry.received_at <= age_max)
      clocks.push_back(entry.clock);
  std::ranges::sort(clocks);
  return clocks.empty() ? 0 : clocks[clocks.size() / 2];
}

} // namespace praetor::model
