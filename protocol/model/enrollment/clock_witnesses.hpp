#pragma once

// The clocks that other enrolled hosts have recently reported to a server, as a
// check on its own. A false report starts no rotation and extends no token.

#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <string>
#include <vector>

namespace praetor::model {

class clock_witnesses {
public:
  void report(const std::string& host_id, wall_ns clock, instant now);
  /// A time that at least half of the hosts have reached; 0 without reports.
  wall_ns reached(instant now) const;

private:
  struct reading {
    std::string host_id;
    wall_ns clock = 0;
    instant received_at;
  };
  std::vector<reading> readings_; // the oldest is first
};

} // namespace praetor::model
