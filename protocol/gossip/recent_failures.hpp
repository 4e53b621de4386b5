#pragma once

// How often each member failed lately: one that comes back again and again
// flaps.

#include "protocol/base/time.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace praetor::gossip {

class recent_failures {
public:
  static constexpr span memory = std::chrono::hours(1);
  /// Of one member: more say nothing new.
  static constexpr std::size_t kept_max = 100;

  void note(const std::string& member, instant now) {
    std::erase_if(known_,
                  [&](auto& one) { return now - one.second.back() >= memory; });
    auto& times = known_[member];
    if (times.size() == kept_max)
      times.erase(times.begin());
    times.push_back(now);
  }

  bool has_failed_since(const std::string& member, instant since) const {
    auto found = known_.find(member);
    return found != known_.end() && found->second.back() >= since;
  }

  /// The members that failed within the hour before `now`.
  std::map<std::string, std::size_t> counts(instant now) const {
    std::map<std::string, std::size_t> found;
    for (auto& [member, times] : known_)
      for (auto at : times)
        if (now - at < memory)
          ++found[member];
    return found;
  }

private:
  std::map<std::string, std::vector<instant>> known_; // the newest time last
};

} // namespace praetor::gossip
