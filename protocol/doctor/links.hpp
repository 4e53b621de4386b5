#pragma once

// Finds the hosts that bad links have in common. One agent cannot know which
// end of a link is at fault, so a server compares the observations of all.

#include "protocol/doctor/diagnosis.hpp"

namespace praetor::health {

/// A direct gossip probe that takes longer is slow.
inline constexpr span slow_round_trip = std::chrono::milliseconds(100);

/// Links to hosts that are not in `fleet` are ignored.
std::vector<finding> judge_links(const fleet_observations& fleet,
                                 const std::set<std::string>& servers);

/// Detects paths that drop large packets, without extra connections: one report
/// in each interval is padded. If that fails, small and padded ones alternate.
class packet_size_test {
public:
  /// The size of the report that is sent to this server now.
  report_size next(const std::string& server, instant now, span interval);
  /// Returns the servers whose next report is due at once.
  std::vector<std::string> on_response(const std::string& server,
                                       bool has_arrived);
  void remove(const std::string& server) { paths_.erase(server); }
  /// The servers that only small reports reach.
  std::vector<std::string> blocked() const;

private:
  struct path {
    report_size sent = report_size::natural;
    report_size next = report_size::natural;
    int strikes = 0; // a padded report failed, and then a small one arrived
    instant last_padded = instant::min();
  };

  std::map<std::string, path> paths_;
  instant next_padding_ = instant::min();
};

} // namespace praetor::health
