#include "actors/messages/job_board.hpp"

#include "actors/base/clock.hpp"
#include "actors/base/log_line.hpp"

namespace praetor::actors {

void log_job_failure(const job_status& job) {
  if (job.is_new_error)
    log::warn("agent: background job failed, will retry: job={} error=\"{}\"",
              job.name, job.last_error.text);
}

job_reporter job_board::reporter(const clock& time, job_reporter log_failure) {
  std::shared_ptr<job_record> record;
  return [this, &time, record,
          log_failure = std::move(log_failure)](const job_status& job) mutable {
    if (!job.has_succeeded)
      log_failure(job);
    const std::lock_guard guard(mutex_);
    if (!record) {
      std::erase_if(records_, [](auto& other) { return other.expired(); });
      record = std::make_shared<job_record>();
      record->name = job.name;
      records_.push_back(record);
    }
    if (job.has_succeeded) {
      record->last_success = time.now();
      record->failing_since.reset();
    } else {
      record->failing_since = record->failing_since.value_or(time.now());
      record->last_error = job.last_error.text;
    }
  };
}

std::vector<job_record> job_board::records() const {
  const std::lock_guard guard(mutex_);
  std::vector<job_record> copies;
  for (const auto& listed : records_)
    if (auto record = listed.lock())
      copies.push_back(*record);
  return copies;
}

} // namespace praetor::actors
