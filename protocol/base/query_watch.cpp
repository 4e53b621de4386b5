#include "protocol/base/query_watch.hpp"

#include <algorithm>

namespace praetor {

query_watch::query_watch(std::string name, watch_timing timing,
                         job_reporter report)
    : timing_(timing), report_(std::move(report)), job_{std::move(name)} {
  PRAETOR_ASSERT(!job_.name.empty() && report_ && timing_.retry > span{});
}

std::string query_watch::target(const std::string& query) const {
  return query + (query.find('?') == std::string::npos ? '?' : '&') +
         (hash_.empty() ? "index=" + std::to_string(index_) : "hash=" + hash_);
}

span query_watch::on_success(modify_index index, std::string hash) {
  index_ = index;
  hash_ = std::move(hash);
  job_ = {.name = std::move(job_.name), .has_succeeded = true};
  report_(job_);
  return blocks() ? timing_.interval : timing_.poll_interval;
}

span query_watch::on_failure(error cause, modify_index index) {
  constexpr std::uint64_t steps_max = 1000; // prevents an overflow
  index_ = index;
  hash_.clear();
  auto steps = static_cast<span::rep>(std::min(++job_.failures, steps_max));
  job_.retry_delay =
      std::min(timing_.retry * (timing_.is_quadratic ? steps * steps : steps),
               timing_.retry_max);
  job_.has_succeeded = false;
  job_.is_new_error = job_.last_error != cause;
  job_.last_error = std::move(cause);
  report_(job_);
  return job_.retry_delay;
}

void query_watch::forget_index() {
  index_ = 0;
  hash_.clear();
}

} // namespace praetor
