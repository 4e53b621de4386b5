#pragma once

// The state of a loop of blocking queries, without I/O. The owner sends a
// query, records its outcome here, and waits for the returned delay.

#include "protocol/base/ids.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <functional>

namespace praetor {

/// The outcome of the latest attempt of a background job.
struct job_status {
  std::string name;
  bool has_succeeded = false;
  std::uint64_t failures = 0; // consecutive
  error last_error{errc::ok, {}};
  bool is_new_error = false; // the previous attempt did not fail this way
  span retry_delay{};
};

/// Is called after each success and each failure.
using job_reporter = std::function<void(const job_status&)>;

struct watch_timing {
  span interval{}; // between queries, so that a burst of changes causes one
  /// Replaces `interval` if the next query cannot block.
  span poll_interval = interval;
  /// Is multiplied by the number of consecutive failures, or by its square.
  span retry{};
  span retry_max = retry;
  bool is_quadratic = false;
};

class query_watch {
public:
  query_watch(std::string name, watch_timing timing, job_reporter report);

  /// Appends the `index` or `hash` parameter to a path and query. The index 0
  /// is included, because some responses have an index only if the query has.
  std::string target(const std::string& query) const;
  bool blocks() const { return index_ != 0 || !hash_.empty(); }
  modify_index index() const { return index_; }
  const job_status& job() const { return job_; }

  /// Accepts a lower index too, because a snapshot may have been restored.
  span on_success(modify_index index, std::string hash = {});
  /// The next query does not block, so that a recovery is noticed at once.
  /// A response that cannot be decoded stays so until its `index` changes.
  span on_failure(error cause, modify_index index = 0);
  /// Makes the next query return at once.
  void forget_index();

private:
  watch_timing timing_;
  job_reporter report_;
  job_status job_;
  modify_index index_ = 0;
  std::string hash_;
};

} // namespace praetor
