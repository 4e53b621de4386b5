#pragma once

#include <set>
#include <string>

namespace praetor::actors {

/// Whether a host asks `server` without its certificate, which the server may
/// reject. Odd rounds always present it; `responders` have accepted it since
/// the last odd round began.
inline bool retries_anonymously(int round, const std::string& server,
                                const std::set<std::string>& responders) {
  // After longer than an election, the responders may be locked out themselves.
  constexpr int election_rounds = 6;
  return round > 0 && round % 2 == 0 && !responders.contains(server) &&
         (responders.empty() || round > election_rounds);
}

} // namespace praetor::actors
