#include "actors/enrollment/record_times.hpp"

#include <algorithm>

namespace praetor::actors {

wall_ns revocation_time(const storage::enrollment_table& table, wall_ns now,
                        wall_ns witnessed) {
  // It must follow the existing records. Those that are ahead of every clock
  // were written with a wrong one.
  const auto plausible_max = std::max(now, witnessed);
  auto time = std::min(now, witnessed);
  auto follow = [&](wall_ns earlier) {
    if (earlier < plausible_max)
      time = std::max(time, earlier + 1);
  };
  for (const auto& token : table.tokens.values(""))
    follow(token->created_at);
  for (const auto& host : table.hosts.values(""))
    follow(host->enrolled_at);
  return time;
}

wall_ns token_creation_time(const storage::enrollment_table& table, wall_ns now,
                            wall_ns witnessed) {
  constexpr span skew_max = std::chrono::minutes(5);
  // A later time would delete tokens that have not expired.
  constexpr span advance_max = std::chrono::hours(30 * 24);
  auto time = now;
  if (witnessed > 0 && now - witnessed > skew_max.count())
    time = witnessed;
  for (const auto& host : table.last_revoked.values(""))
    if (!host->is_replaced && host->revoked_at < now + advance_max.count())
      time = std::max(time, host->revoked_at + 1);
  return time;
}

} // namespace praetor::actors
