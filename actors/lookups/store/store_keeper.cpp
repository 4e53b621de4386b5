#include "actors/lookups/store/store_keeper.hpp"

#include "actors/base/sender.hpp"
#include "actors/lookups/store/store_fetch.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/rpc/change_notifier.hpp"

namespace praetor::actors {

struct store_keeper_state {
  store_keeper_state() = default;
  static inline const char* name = "store_keeper";

  const serving_parts* with = nullptr;
  timer_id timer;
};

namespace {

using store_keeper_ptr = io::pinned_ptr<store_keeper_actor, store_keeper_state>;

constexpr job_kind saved_answers_job{
    .name = "saved-answers",
    .problem = "Failed to keep the saved answers current",
    .advice = "They would be outdated in an outage. Check the servers' load "
              "and rate limits with: praetor operator clients",
    .grace = std::chrono::minutes(2),
    .expiry = std::chrono::minutes(1),
    .must_recur = true};

void run_store_work(store_keeper_ptr self);

void report_upkeep(const char* part, const std::string& failure) {
  if (failure.empty())
    process_jobs().succeed(saved_answers_job, part);
  else
    process_jobs().fail(saved_answers_job, failure, part);
}

void send_poll(store_keeper_ptr self, notices::poll poll) {
  const auto& with = *self->state.with;
  auto rpc = make_poll_request(poll, with.node_context->node_name);
  rpc.ticket = with.chance.next() | 1U;
  auto done = [self, &with, sent = std::move(poll)](const remote_reply& reply) {
    const auto report = report_in(reply);
    if (sent.number == 1)
      report_upkeep("notices", report && report->position == 0
                                   ? "the server lacks the memory"
                                   : reply.failure.text);
    with.store->on_report(sent, report,
                          report || reply.failure.code != errc::ok,
                          with.time->now());
    run_store_work(self);
  };
  request(self, with.cluster, at::call::value, std::move(rpc))
      .then(done, [](caf::error&) {}); // the node is stopping
}

void send_refreshes(store_keeper_ptr self, store_work& work) {
  const auto& with = *self->state.with;
  for (auto& [read, rpc] : work.reads) {
    rpc.ticket = with.chance.next() | 1U;
    // Other datacenters and prepared queries have their own findings.
    auto done = [&with,
                 is_local = read.request.about.topic != notices::topic::none](
                    const remote_reply& reply, const view_snapshot*) {
      with.count_request("cache.refresh");
      if (is_local)
        report_upkeep("reads", reply.status >= 429
                                   ? "status " + std::to_string(reply.status)
                                   : reply.failure.text);
    };
    fetch_through_store(
        self,
        std::make_shared<store_fetch>(store_fetch{
            with.store.get(), with.time, with.cluster, std::move(read), done}),
        std::move(rpc));
  }
  for (auto& item : work.queries) {
    auto done = [&with,
                 read = std::move(item.first)](const remote_packet& reply) {
      with.store->complete(read, reply, false, with.time->now());
      with.count_request("cache.refresh");
    };
    request(self, with.cluster, at::resolve::value, std::move(item.second))
        .then(done, [](caf::error&) {}); // the node is stopping
  }
}

void run_store_work(store_keeper_ptr self) {
  const auto& with = *self->state.with;
  const auto now = with.time->now();
  auto work =
      with.store->take_work(with.readers->source().gossip.lan_members, now);
  with.time->cancel(self->state.timer);
  if (work.next != instant::max())
    self->state.timer = with.time->remind(self, std::max(work.next, now) - now,
                                          at::tick::value);
  send_refreshes(self, work);
  if (work.poll)
    send_poll(self, *std::move(work.poll));
}

} // namespace

store_keeper_actor spawn_store_keeper(caf::actor_system& system, io::loop* loop,
                                      const serving_parts& with) {
  auto start = [&with](store_keeper_ptr self) {
    self->state.with = &with;
    with.store->set_waker([send = sender_to(self)] { send(at::tick::value); });
    self->send(self, at::tick::value);
    return store_keeper_actor::behavior_type{
        [self](at::tick) { run_store_work(self); }};
  };
  return io::spawn_main(system, loop, start);
}

} // namespace praetor::actors
