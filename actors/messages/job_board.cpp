#include "actors/messages/job_board.hpp"

#include "actors/base/clock.hpp"
#include "actors/base/log_line.hpp"
#include "protocol/base/public_text.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

void record_job_success(job_record& job, instant now) {
  job.last_success = now;
  job.failing_since.reset();
  job.deadline.reset();
}

void record_job_failure(job_record& job, std::string_view cause, instant now) {
  job.failing_since = job.failing_since.value_or(now);
  job.last_failure = now;
  job.deadline.reset();
  job.last_error = without_secrets(cause).substr(0, job_board::error_bytes_max);
}

// Reports that precede the first `advance` are relative to the time 0.
void shift_job_times(job_record& job, span offset) {
  job.last_failure += offset;
  for (auto* time : {&job.last_success, &job.failing_since, &job.deadline})
    if (*time)
      **time += offset;
}

} // namespace

void log_job_failure(const job_status& job) {
  if (job.is_new_error)
    log::warn("agent: background job failed, will retry: job={} error=\"{}\"",
              job.name, job.last_error.text);
}

job_record* job_board::find_or_add(const job_kind& kind,
                                   std::string_view instance) {
  std::size_t instances = 0;
  for (auto& job : owned_) {
    if (job.name != kind.name)
      continue;
    if (job.instance == instance) {
      job.kind = kind;
      return &job;
    }
    ++instances;
  }
  if (instances >= instances_max && !instance.empty())
    return nullptr;
  auto& job = owned_.emplace_back();
  job.name = kind.name;
  job.instance = instance;
  job.kind = kind;
  return &job;
}

void job_board::fail(const job_kind& kind, std::string_view cause,
                     std::string_view instance) {
  const std::lock_guard guard(mutex_);
  if (auto* job = find_or_add(kind, instance))
    record_job_failure(*job, cause, now_.value_or(instant{}));
}

// Healthy instances share one record, so that they cannot fill the board.
void job_board::succeed(const job_kind& kind, std::string_view instance) {
  const std::lock_guard guard(mutex_);
  auto now = now_.value_or(instant{});
  if (instance.empty())
    return record_job_success(*find_or_add(kind, {}), now);
  std::erase_if(owned_, [&](const auto& job) {
    return job.name == kind.name && job.instance == instance;
  });
  find_or_add(kind, {})->last_success = now;
}

void job_board::expect_report(const job_kind& kind, span limit,
                              std::string_view instance) {
  const std::lock_guard guard(mutex_);
  if (auto* job = find_or_add(kind, instance); job && !job->deadline)
    job->deadline = now_.value_or(instant{}) + limit;
}

void job_board::forget(const job_kind& kind) {
  const std::lock_guard guard(mutex_);
  std::erase_if(owned_, [&](const auto& job) { return job.name == kind.name; });
}

void job_board::set_problem(const job_kind& kind, std::string_view cause) {
  if (cause.empty())
    forget(kind);
  else
    fail(kind, cause);
}

void job_board::forget_leader_jobs() {
  const std::lock_guard guard(mutex_);
  std::erase_if(owned_,
                [](const auto& job) { return job.kind.is_leader_only; });
}

job_reporter job_board::reporter(const clock& time, const job_kind& kind,
                                 job_reporter log_failure) {
  std::shared_ptr<job_record> record;
  return [this, &time, kind, record,
          log_failure = std::move(log_failure)](const job_status& job) mutable {
    if (!job.has_succeeded)
      log_failure(job);
    const std::lock_guard guard(mutex_);
    if (!record) {
      if (watched_.size() == watched_.capacity())
        std::erase_if(watched_, [](auto& other) { return other.expired(); });
      record = std::make_shared<job_record>();
      record->name = job.name;
      record->kind = kind;
      watched_.push_back(record);
    }
    if (job.has_succeeded)
      record_job_success(*record, time.now());
    else
      record_job_failure(*record, job.last_error.text, time.now());
  };
}

job_reporter job_board::reporter(const clock& time, job_reporter log_failure) {
  return reporter(time, job_kind{}, std::move(log_failure));
}

void job_board::advance(instant now) {
  const std::lock_guard guard(mutex_);
  for (auto& job : owned_) {
    if (!now_)
      shift_job_times(job, now.time_since_epoch());
    if (auto deadline = job.deadline; deadline && now >= *deadline) {
      record_job_failure(job, "the job is hung: it has not finished in time",
                         now);
      job.deadline = deadline; // so that the failure does not expire
    }
    if (job.kind.expiry > span{} && now - job.last_failure >= job.kind.expiry)
      job.failing_since.reset();
  }
  std::erase_if(owned_, [](const auto& job) {
    return !job.instance.empty() && !job.failing_since && !job.deadline;
  });
  now_ = now;
}

std::vector<job_record> job_board::records() const {
  const std::lock_guard guard(mutex_);
  auto copies = owned_;
  for (const auto& listed : watched_)
    if (auto record = listed.lock())
      copies.push_back(*record);
  return copies;
}

job_board& process_jobs() {
  // Never destroyed, because threads may report during the exit.
  static auto* board = new job_board;
  return *board;
}

} // namespace praetor::actors
