#include "actors/serving/cache/long_reader.hpp"

#include "actors/serving/cache/encode_read.hpp"
#include "http/replies.hpp"
#include "storage/state/changes.hpp"

namespace praetor::actors {
namespace {

http::rendered_ptr find(const long_reader_state& state, const long_read& what) {
  auto found = state.shared.find(what.asked->cache_key);
  if (found == state.shared.end() || found->second.version != what.version)
    return nullptr;
  auto body = found->second.body.lock();
  if (!body)
    return nullptr;
  auto answer = std::make_shared<http::rendered>(found->second.head);
  answer->body = std::move(body);
  return answer;
}

void share(long_reader_state& state, const long_read& what,
           const http::rendered& answer) {
  std::erase_if(state.shared,
                [](auto& one) { return one.second.body.expired(); });
  auto& kept = state.shared[what.asked->cache_key];
  kept = {what.version, answer, answer.body};
  kept.head.body = nullptr;
}

http::rendered_ptr read(long_reader_state& state, const long_read& what) {
  bool has_name = !what.asked->cache_key.empty();
  if (has_name)
    if (auto same = find(state, what))
      return same;
  auto answer = encode_read(*what.asked, *what.state, what.from);
  if (state.unsent)
    answer = state.unsent->count(answer, what.client);
  if (has_name && answer->body && answer->status == 200)
    share(state, what, *answer);
  return answer;
}

// A half-closed client cannot be told from one that has gone. It gets the last
// of its queued reads of the history, which are the costliest ones.
bool is_abandoned(const long_reader_state& state, const long_read& job) {
  if (!job.presence)
    return false;
  auto presence = job.presence->lock();
  auto& query = job.asked->query;
  return !presence ||
         (presence->is_half_closed && state.queue.has_items_of(job.client) &&
          (storage::is_of_journal(query) || query.delta_after));
}

caf::result<http::rendered_ptr> enqueue_long_read(long_reader_ptr self,
                                                  const long_read& job) {
  PRAETOR_ASSERT(job.asked && job.state);
  auto& state = self->state;
  auto lease = state.quota.acquire(job.client);
  if (!lease)
    return http::error_reply(503, "the limit of " +
                                      std::to_string(long_reads_max) +
                                      " queued reads is reached; retry later");
  if (state.queue.empty())
    self->send(self, at::tick::value);
  auto promise = self->make_response_promise<http::rendered_ptr>();
  state.queue.push_back(job.client, {job, promise, std::move(lease)});
  return promise;
}

// Each read has its own message, so that new clients join the queue in between.
void execute_next_read(long_reader_ptr self) {
  auto& state = self->state;
  auto next = state.queue.pop();
  next.promise.deliver(
      is_abandoned(state, next.read)
          ? http::error_reply(503, "the read was canceled because the client "
                                   "closed the connection")
          : read(state, next.read));
  if (!state.queue.empty())
    self->send(self, at::tick::value);
}

} // namespace

long_reader_actor::behavior_type long_reader(long_reader_ptr self,
                                             unsent_answers* unsent) {
  self->state.unsent = unsent;
  return {
      [=](at::read, const long_read& job) {
        return enqueue_long_read(self, job);
      },
      [=](at::tick) { execute_next_read(self); },
  };
}

} // namespace praetor::actors
