#include "actors/probes/body_matcher.hpp"

#include "actors/base/thread_time.hpp"
#include "protocol/base/assert.hpp"

#include <map>
#include <optional>
#include <utility>

namespace praetor::io {
namespace {

/// The pattern's cost times the bytes, up to which the loop itself matches.
constexpr std::size_t inline_match_steps_max = 128 << 10;

} // namespace

struct body_matcher::job {
  // The matches of one client that wait behind its match in the pool. Without
  // ACLs all checks have one client, so cheap matches overtake costly ones: the
  // order is that in which they would end if they shared a thread equally.
  struct backlog {
    using queue = std::multimap<std::uint64_t, job*>;
    queue waiting; // by the value of `steps_each` at that end
    std::uint64_t steps_each = 0;
  };
  static thread_local std::map<std::pair<uv_loop_t*, client_id>, backlog>
      backlogs;

  // The pool's thread owns these four while the job is queued.
  model::text_pattern_ptr pattern;
  std::string body;
  health::body_verdict verdict;
  span pool_time{};

  uv_work_t work{};
  callback done;
  std::shared_ptr<job> while_queued; // points to this job
  std::pair<uv_loop_t*, client_id> owner;
  std::optional<backlog::queue::iterator> place; // while it is in the backlog

  std::uint64_t steps() const { return pattern->cost() * body.size(); }

  void submit() {
    place.reset();
    // This fails only without a function to run.
    uv_queue_work(owner.first, &work, run_on_pool, leave_pool);
  }

  static void leave_pool(uv_work_t* request, int) {
    const auto& self = *static_cast<job*>(request->data);
    auto& [waiting, steps_each] = backlogs.at(self.owner);
    steps_each += self.steps() / (waiting.size() + 1);
    if (waiting.empty())
      backlogs.erase(self.owner);
    else
      waiting.extract(waiting.begin()).mapped()->submit();
    report(request);
  }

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

  static void report(uv_work_t* request) {
    auto self = std::move(static_cast<job*>(request->data)->while_queued);
    if (auto notify = std::exchange(self->done, {}))
      notify(self->verdict);
  }
};

thread_local decltype(body_matcher::job::backlogs) body_matcher::job::backlogs;

body_matcher::body_matcher(model::text_pattern_ptr pattern)
    : job_(std::make_shared<job>()),
      bytes_max_(health::examined_body_bytes(*pattern)) {
  job_->pattern = std::move(pattern);
  job_->work.data = job_.get();
}

body_matcher::~body_matcher() {
  job_->done = {};
  if (const auto& place = job_->place) {
    job::backlogs[job_->owner].waiting.erase(*place);
    job_->while_queued.reset();
  } else if (job_->while_queued) {
    uv_cancel(reinterpret_cast<uv_req_t*>(&job_->work));
  }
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

void body_matcher::match(uv_loop_t* loop, client_id client, callback done) {
  PRAETOR_ASSERT(!is_matching_);
  is_matching_ = true;
  job_->done = std::move(done);
  job_->while_queued = job_;
  if (job_->steps() <= inline_match_steps_max) {
    job::run(&job_->work);
    job::report(&job_->work);
    return;
  }
  job_->owner = {loop, client};
  auto [own, is_first] = job::backlogs.try_emplace(job_->owner);
  auto& [waiting, steps_each] = own->second;
  if (is_first)
    job_->submit();
  else
    job_->place = waiting.emplace(steps_each + job_->steps(), job_.get());
}

} // namespace praetor::io
