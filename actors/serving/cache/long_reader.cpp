#include "actors/serving/cache/long_reader.hpp"

#include "actors/base/thread_time.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cache/job_lanes.hpp"
#include "actors/serving/clients/usage.hpp"
#include "http/replies.hpp"

#include <caf/actor_system.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <algorithm>
#include <mutex>
#include <unordered_map>

namespace praetor::actors {

// The clients of a job. Its worker reads this while more of them join.
class job_demand {
public:
  // Returns false if it is too late, because the job was canceled.
  bool join(const std::optional<presence_ref>& client) {
    const std::scoped_lock lock(mutex_);
    if (is_canceled_)
      return false;
    if (client)
      clients_.push_back(*client);
    else
      is_required_ = true;
    return true;
  }
  bool cancel_if_abandoned() {
    const std::scoped_lock lock(mutex_);
    while (!clients_.empty() && clients_.back().expired())
      clients_.pop_back();
    return is_canceled_ = !is_required_ && clients_.empty();
  }

private:
  std::mutex mutex_;
  std::vector<presence_ref> clients_;
  bool is_required_ = false;
  bool is_canceled_ = false;
};

struct pending_read {
  struct waiter {
    caf::typed_response_promise<http::rendered_ptr> promise;
    client_id client;
    quota_lease lease;
  };

  long_read job;
  job_size size = job_size::small;
  bool has_started = false;
  std::shared_ptr<job_demand> demand = std::make_shared<job_demand>();
  std::vector<waiter> waiters;
};

struct long_reader_state {
  long_reader_state() = default;
  static inline const char* name = "long_reader";

  struct reusable {
    http::rendered head; // the response without its body
    std::weak_ptr<const std::string> body;
  };
  // A shared job is queued for each of its clients, so that none of them waits
  // behind the backlog of another.
  struct queued {
    std::shared_ptr<pending_read> read;
    quota_lease lease;
  };

  job_lanes<queued> lanes;
  fair_quota quota{long_reads_max};
  unsent_answers* unsent = nullptr;
  std::shared_ptr<node_usage> usage;
  std::unordered_map<std::string, std::shared_ptr<pending_read>> pending;
  std::unordered_map<std::string, reusable> finished;
  std::size_t finished_after_sweep = 0;
};

namespace {

using long_reader_ptr =
    caf::stateful_actor<long_reader_state, long_reader_actor::base>*;

using read_worker_actor =
    caf::typed_actor<caf::replies_to<at::read>::with<http::rendered_ptr>>;

// A shared job is charged to the client that has requested it first.
read_worker_actor spawn_read_worker(caf::actor_system& system,
                                    const pending_read& read,
                                    const std::shared_ptr<node_usage>& usage) {
  auto work = [run = read.job.run, demand = read.demand,
               client = read.job.client, usage](at::read) {
    auto began = thread_cpu_time();
    auto response = run([&] { return demand->cancel_if_abandoned(); });
    if (usage)
      usage->charge_job(client, thread_cpu_time() - began);
    return response;
  };
  return system.spawn<caf::lazy_init>(
      [work]() -> read_worker_actor::behavior_type { return {work}; });
}

http::rendered_ptr find_reusable(const long_reader_state& state,
                                 const std::string& key) {
  auto found = state.finished.find(key);
  if (found == state.finished.end())
    return nullptr;
  auto response = std::make_shared<http::rendered>(found->second.head);
  response->body = found->second.body.lock();
  return response->body ? response : nullptr;
}

void add_reusable(long_reader_state& state, const std::string& key,
                  const http::rendered& response) {
  if (state.finished.size() > 2 * state.finished_after_sweep) {
    std::erase_if(state.finished,
                  [](auto& entry) { return entry.second.body.expired(); });
    state.finished_after_sweep = state.finished.size();
  }
  auto& entry = state.finished[key] = {response, response.body};
  entry.head.body = nullptr;
}

// One client's unread responses must not fail the others that share its job.
http::rendered_ptr charge_a_waiter(unsent_answers& unsent,
                                   const pending_read& read,
                                   const http::rendered_ptr& response) {
  auto charged = response;
  for (const auto& waiter : read.waiters) {
    charged = unsent.count(response, waiter.client);
    if (charged->status == response->status)
      break;
  }
  return charged;
}

// `response` is null if the job was canceled.
void complete_long_read(long_reader_state& state, pending_read& read,
                        http::rendered_ptr response) {
  auto job = std::exchange(read.job, {});
  if (auto found = state.pending.find(job.key);
      found != state.pending.end() && found->second.get() == &read)
    state.pending.erase(found);
  if (!response)
    response = http::error_reply(503, "the read was canceled");
  if (state.unsent)
    response = charge_a_waiter(*state.unsent, read, response);
  if (job.is_reusable && response->body && response->status == 200)
    add_reusable(state, job.key, *response);
  // Each loop needs its own copy, in which it stores the compressed body.
  for (auto& waiter : std::exchange(read.waiters, {}))
    waiter.promise.deliver(std::make_shared<const http::rendered>(*response));
}

void start_long_reads(long_reader_ptr self) {
  auto& state = self->state;
  while (auto next = state.lanes.start()) {
    auto read = next->read;
    if (std::exchange(read->has_started, true)) {
      state.lanes.finish(read->size);
      continue;
    }
    if (read->demand->cancel_if_abandoned()) {
      state.lanes.finish(read->size);
      complete_long_read(state, *read, nullptr);
      continue;
    }
    auto done = [self, read](const http::rendered_ptr& response) {
      self->state.lanes.finish(read->size);
      complete_long_read(self->state, *read, response);
      start_long_reads(self);
    };
    request(self, spawn_read_worker(self->system(), *read, state.usage),
            at::read::value)
        .then(done, [done](caf::error&) { done(nullptr); });
  }
}

http::rendered_ptr too_many_long_reads() {
  return http::error_reply(503, "too many large reads are queued; retry later");
}

caf::result<http::rendered_ptr> enqueue_long_read(long_reader_ptr self,
                                                  const long_read& job) {
  PRAETOR_ASSERT(job.run && !(job.is_reusable && job.key.empty()));
  auto& state = self->state;
  if (auto response = find_reusable(state, job.key))
    return response;
  auto lease = state.quota.acquire(job.client);
  if (!lease)
    return too_many_long_reads();
  auto same = state.pending.find(job.key);
  bool is_shared =
      same != state.pending.end() && same->second->demand->join(job.presence);
  auto read = is_shared ? same->second : std::make_shared<pending_read>();
  if (!is_shared) {
    read->job = job;
    read->size = job.size();
    if (state.usage) // the loop's table may drop the client before the job ends
      state.usage->charge_job(job.client, {});
    read->demand->join(job.presence);
  }
  instant now(self->clock().now().time_since_epoch());
  if (!read->has_started &&
      !state.lanes.push(read->size, job.client, {read, lease}, now,
                        is_shared || !job.presence))
    return too_many_long_reads();
  if (!job.key.empty())
    state.pending[job.key] = read;
  auto promise = self->make_response_promise<http::rendered_ptr>();
  read->waiters.push_back({promise, job.client, std::move(lease)});
  start_long_reads(self);
  return promise;
}

} // namespace

long_reader_actor spawn_long_reader(caf::actor_system& system,
                                    unsent_answers* unsent, unsigned cores,
                                    const std::shared_ptr<node_usage>& usage) {
  return system.spawn<caf::lazy_init>(
      [=](long_reader_ptr self) -> long_reader_actor::behavior_type {
        self->state.unsent = unsent;
        self->state.usage = usage;
        self->state.lanes = job_lanes<long_reader_state::queued>(cores);
        return {[self](at::read, const long_read& job) {
          return enqueue_long_read(self, job);
        }};
      });
}

} // namespace praetor::actors
