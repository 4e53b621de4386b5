#pragma once

// Remembers the problems of the TLS files in use, to compare new files with
// them and to report them as they come due. Any thread can use it.

#include "actors/config/tls_check.hpp"

#include <mutex>

namespace praetor::actors {

class job_board;

class certificate_guard {
public:
  /// Records and logs the problems of the files that the agent has loaded.
  void on_loaded(const agent_config& config);
  /// Fails if the files of `fresh` have a problem that those in use have not.
  status may_load(const agent_config& fresh) const;
  /// Times are Unix times in seconds.
  void report(job_board& jobs, std::int64_t now);
  /// 0 if no CA is in use.
  std::int64_t ca_expiry() const;

private:
  mutable std::mutex mutex_;
  certificate_check loaded_;
  bool has_switched_ca_ = false; // in the last reload, without an overlap
  bool is_rpc_failing_ = false;
};

} // namespace praetor::actors
