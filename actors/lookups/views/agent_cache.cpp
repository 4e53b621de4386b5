#include "actors/lookups/views/agent_cache.hpp"

#include "actors/lookups/views/subscription_merger.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "http/replies.hpp"

namespace praetor::actors {

struct locked_views {
  locked_views(view_settings settings, std::uint64_t seed)
      : table(std::move(settings), seed) {}

  std::mutex mutex; // guards everything here
  view_table table;
};

struct agent_cache_state {
  agent_cache_state() = default;
  static inline const char* name = "agent_cache";

  struct client {
    std::string key;
    caf::typed_response_promise<view_result> promise;
  };

  std::shared_ptr<locked_views> views;
  clock* time = nullptr;
  cluster_client_actor cluster;
  datacenters_actor datacenters;
  std::shared_ptr<metrics_registry> metrics;
  std::unordered_map<std::uint64_t, client> clients; // by ticket
  subscription_merger subscriptions;
  timer_id timer;
  instant timer_due = instant::max();
  std::pair<std::size_t, std::size_t> reported; // views and bytes
};

namespace {

using agent_cache_ptr = io::pinned_ptr<agent_cache_actor, agent_cache_state>;

void send_view_fetch(agent_cache_ptr self, view_output::fetch fetch);

http::api_response view_update(const view_result& update) {
  return {.status = 200,
          .index = update.source.value_or(http::read_source()).index,
          .headers = {{view_protocol::rights_header,
                       std::to_string(update.rights)}},
          .records = update.content->response()->records};
}

void start_view_fetch(agent_cache_ptr self, view_output::fetch fetch) {
  auto& subscriptions = self->state.subscriptions;
  if (fetch.merge_key.empty())
    return send_view_fetch(self, std::move(fetch));
  // This message arrives after the other views' replies to the same change.
  if (!subscriptions.has_unsent())
    self->send(self, at::flush::value);
  subscriptions.add(std::move(fetch));
}

void cancel_view_fetch(agent_cache_ptr self, std::uint64_t ticket) {
  auto& state = self->state;
  auto unused = state.subscriptions.cancel(ticket);
  if (unused && state.datacenters)
    self->send(state.datacenters, at::unwatch::value, *unused);
  else if (unused)
    self->send(state.cluster, at::unwatch::value, *unused);
}

// Applies `input` to the table under its lock, then executes the output.
void update_views(agent_cache_ptr self,
                  const std::function<void(view_table&, instant)>& input) {
  auto& state = self->state;
  auto& table = state.views->table;
  auto now = state.time->now();
  std::unique_lock lock(state.views->mutex);
  input(table, now);
  auto output = table.take_output();
  auto deadline = table.next_deadline();
  std::pair usage{table.size(), table.bytes()};
  lock.unlock();
  for (auto& fetch : output.fetches)
    start_view_fetch(self, std::move(fetch));
  for (auto ticket : output.canceled)
    cancel_view_fetch(self, ticket);
  for (const auto& [listener, update] : output.updates)
    (*listener)(view_update(update));
  for (auto& [ticket, response] : output.results)
    if (auto client = state.clients.extract(ticket))
      client.mapped().promise.deliver(std::move(response));
  if (deadline < state.timer_due) {
    state.time->cancel(state.timer);
    state.timer_due = deadline;
    state.timer = state.time->remind(self, std::max(deadline - now, span{}),
                                     at::tick::value);
  }
  if (std::exchange(state.reported, usage) != usage) {
    state.metrics->hold("cache.entries_count", usage.first);
    state.metrics->hold("cache.bytes", usage.second);
  }
}

void send_view_fetch(agent_cache_ptr self, view_output::fetch fetch) {
  auto& state = self->state;
  auto on_reply = [self, key = std::move(fetch.key),
                   ticket = fetch.request.ticket](const remote_reply& reply) {
    if ((reply.failure.code != errc::ok || reply.status >= 500) &&
        !self->state.datacenters)
      self->state.metrics->count("client.rpc.failed", self->state.time->now());
    update_views(self, [&](view_table& table, instant now) {
      self->state.subscriptions.split(
          key, ticket, reply,
          [&](const auto&... part) { table.on_reply(part..., now); });
    });
  };
  auto on_error = [self, on_reply](caf::error& cause) {
    remote_reply reply;
    reply.failure = fail(errc::unavailable, self->system().render(cause));
    on_reply(reply);
  };
  state.metrics->count(state.datacenters ? "rpc.cross-dc" : "client.rpc",
                       state.time->now());
  auto pending = state.datacenters
                     ? request(self, state.datacenters, at::call::value,
                               fetch.datacenter, std::move(fetch.request))
                     : request(self, state.cluster, at::call::value,
                               std::move(fetch.request));
  pending.then(on_reply, on_error);
}

view_result view_error(int status, std::string text) {
  view_result failure;
  failure.content = std::make_shared<const view_content>(
      http::error_reply(status, std::move(text)));
  return failure;
}

caf::typed_response_promise<view_result>
add_view_client(agent_cache_ptr self, const view_query& query) {
  auto promise = self->make_response_promise<view_result>();
  auto& clients = self->state.clients;
  if (clients.size() >= view_clients_max) {
    promise.deliver(view_error(429, "too many blocking queries: the limit of " +
                                        std::to_string(view_clients_max) +
                                        " is reached"));
    return promise;
  }
  clients[query.request.ticket] = {query.key, promise};
  update_views(self, [&](view_table& table, instant now) {
    table.add_client(query, now);
  });
  return promise;
}

void remove_view_client(agent_cache_ptr self, std::uint64_t ticket) {
  auto client = self->state.clients.extract(ticket);
  if (!client)
    return;
  client.mapped().promise.deliver(view_error(500, "the request was canceled"));
  update_views(self, [&](view_table& table, instant now) {
    table.remove_client(client.mapped().key, ticket, now);
  });
}

agent_cache_actor::behavior_type run_agent_cache(agent_cache_ptr self) {
  return {
      [=](at::read, const view_query& query) {
        return add_view_client(self, query);
      },
      [=](at::unwatch, std::uint64_t ticket) {
        remove_view_client(self, ticket);
      },
      [=](at::tick) {
        self->state.timer_due = instant::max();
        update_views(self, &view_table::advance);
      },
      [=](at::flush) {
        for (auto& fetch : self->state.subscriptions.take())
          send_view_fetch(self, std::move(fetch));
      },
  };
}

} // namespace

agent_cache::agent_cache(caf::actor_system& system, io::loop* loop,
                         const serving_parts& with, view_settings settings,
                         std::uint64_t seed)
    : views_(std::make_shared<locked_views>(std::move(settings), seed)) {
  auto start = [views = views_, time = with.time, cluster = with.cluster,
                datacenters = with.datacenters,
                metrics = with.measured](agent_cache_ptr self) {
    self->state.views = views;
    self->state.time = time;
    self->state.cluster = cluster;
    self->state.datacenters = datacenters;
    self->state.metrics = metrics;
    return run_agent_cache(self);
  };
  actor_ = io::spawn_main(system, loop, start);
}

std::optional<view_result> agent_cache::find(const view_query& query,
                                             instant now) const {
  if (query.mode == view_mode::shared)
    return std::nullopt;
  std::lock_guard lock(views_->mutex);
  return views_->table.find(query, now);
}

} // namespace praetor::actors
