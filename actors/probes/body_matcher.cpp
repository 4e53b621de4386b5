#include "actors/probes/body_matcher.hpp"

#include "actors/base/thread_time.hpp"
#include "protocol/base/assert.hpp"

#include <utility>

namespace praetor::io {
namespace {

/// The pattern's cost times the bytes, up to which the loop itself matches.
constexpr std::size_t inline_match_steps_max = 128 << 10;

} // namespace

struct body_matcher::job {
  // The pool's thread owns these four while the job is queued.
  model::text_pattern_ptr pattern;
  std::string body;
  health::body_verdict verdict;
  span pool_time{};

  uv_work_t work{};
  callback done;
  std::shared_ptr<job> while_queued; // points to this job

  static void run(uv_work_t* request) {
    auto& self = *static_cast<job*>(request->data);
    self.verdict.matches = self.pattern->matches(self.body);
  }

  static void run_on_pool(uv_work_t* request) {
    const auto began = actors::thread_cpu_time();
    run(request);
    static_cast<job*>(request->data)->pool_time =
        actors::thread_cpu_time() - began;
  }

  static void report(uv_work_t* request, int) {
    auto self = std::move(static_cast<job*>(request->data)->while_queued);
    if (auto notify = std::exchange(self->done, {}))
      notify(self->verdict);
  }
};

body_matcher::body_matcher(model::text_pattern_ptr pattern)
    : job_(std::make_shared<job>()),
      bytes_max_(health::examined_body_bytes(*pattern)) {
  job_->pattern = std::move(pattern);
  job_->work.data = job_.get();
}

body_matcher::~body_matcher() {
  job_->done = {};
  if (job_->while_queued)
    uv_cancel(reinterpret_cast<uv_req_t*>(&job_->work));
}

std::size_t body_matcher::append(std::string_view bytes) {
  PRAETOR_ASSERT(!is_matching_);
  auto space = bytes_max_ - job_->body.size();
  // Further doubling could end at almost twice the maximum.
  if (job_->body.size() + bytes.size() > bytes_max_ / 4)
    job_->body.reserve(bytes_max_);
  job_->body.append(bytes.substr(0, space));
  if (bytes.size() > space)
    job_->verdict.truncated_at = bytes_max_;
  return job_->body.capacity();
}

span body_matcher::pool_time() const {
  return job_->pool_time;
}

void body_matcher::clear() {
  PRAETOR_ASSERT(!is_matching_);
  job_->body.clear();
  job_->verdict = {};
}

void body_matcher::match(uv_loop_t* loop, callback done) {
  PRAETOR_ASSERT(!is_matching_);
  is_matching_ = true;
  job_->done = std::move(done);
  job_->while_queued = job_;
  if (job_->pattern->cost() * job_->body.size() > inline_match_steps_max &&
      uv_queue_work(loop, &job_->work, job::run_on_pool, job::report) == 0)
    return;
  job::run(&job_->work);
  job::report(&job_->work, 0);
}

} // namespace praetor::io
