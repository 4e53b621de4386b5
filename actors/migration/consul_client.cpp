#include "actors/migration/consul_client.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "actors/migration/consul_socket.hpp"
#include "http/options.hpp"
#include "protocol/base/fair/fair_queue.hpp"
#include "protocol/base/fair/fair_quota.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/migration/consul_traffic.hpp"
#include "protocol/model/query.hpp"

#include <caf/typed_response_promise.hpp>

#include <list>

namespace praetor::actors {
namespace {

// A write that is still pending this long after an election was probably
// forwarded to the former leader.
constexpr span consul_election_grace = std::chrono::seconds(1);
// Shorter than the idle timeouts of Consul and of common load balancers, which
// could otherwise close a connection just as a write is sent.
constexpr span consul_idle_max = std::chrono::seconds(20);
constexpr std::size_t consul_queue_max = 16'384; // requests per pool

struct consul_job {
  consul_request request;
  std::function<void(const consul_response&)> done;
  instant deadline;
  std::size_t attempts = 0;
  quota_lease lease;
  bool was_throttled = false;
  bool uses_record = false; // for its connection
};

struct pooled_socket {
  std::unique_ptr<consul_socket> socket;
  model::consul_connection settings;
  std::string address;
  std::unique_ptr<consul_job> job; // null while idle
  instant idle_since;
  instant abandon_at = instant::max(); // for `job`
};

struct socket_pool {
  fair_queue<consul_job> queue;
  fair_quota quota{consul_queue_max};
  model::request_pacer pacer;
  std::map<std::uint64_t, pooled_socket> sockets;
};

struct consul_client_state {
  consul_client_state() = default;
  static inline const char* name = "consul_client";

  io::loop* loop = nullptr;
  std::shared_ptr<const published_state> published;
  std::array<socket_pool, consul_pool_sizes.size()> pools;
  std::uint64_t last_socket = 0;
  std::size_t failovers = 0; // selects the address
  bool is_sweeping = false;
  model::server_monitor monitor;
  std::string consul_leader; // according to the last probe

  socket_pool& pool_of(consul_pool kind) {
    return pools[static_cast<std::size_t>(kind)];
  }
  const std::string& address_in(const model::consul_connection& consul) const {
    return consul.addresses[failovers % consul.addresses.size()];
  }
};

using consul_client_self = io::pinned_ptr<
    consul_client_actor::extend<
        caf::reacts_to<at::received, std::uint64_t, consul_response>,
        caf::reacts_to<at::tick>>,
    consul_client_state>;

void fail_consul_job(consul_job& job, bool was_sent, const std::string& cause) {
  bool is_in_doubt = was_sent && job.request.method != "GET";
  job.done(consul_response{
      .failure = {
          is_in_doubt ? errc::in_doubt : errc::unavailable,
          "failed to reach Consul: " + cause +
              (is_in_doubt ? "; the write may have been applied" : "")}});
}

// Returns an idle or a new connection, or null if the pool is exhausted.
pooled_socket* acquire_socket(consul_client_self self, socket_pool& pool,
                              const consul_request& next) {
  auto& state = self->state;
  const auto& settings = *next.connection;
  const auto& address = state.address_in(settings);
  for (auto& [id, pooled] : pool.sockets)
    if (!pooled.job && pooled.address == address && pooled.settings == settings)
      return &pooled;
  std::erase_if(pool.sockets, [](auto& entry) { return !entry.second.job; });
  if (pool.sockets.size() >=
      consul_pool_sizes[static_cast<std::size_t>(next.pool)])
    return nullptr;
  auto id = ++state.last_socket;
  auto receive = [send = sender_to(self), id,
                  loop = state.loop](consul_response response) {
    send(at::received::value, id, std::move(response));
    loop->drain();
  };
  auto& pooled = pool.sockets[id];
  pooled.socket =
      std::make_unique<consul_socket>(*state.loop, settings, address, receive);
  pooled.settings = settings;
  pooled.address = address;
  return &pooled;
}

void start_queued_jobs(consul_client_self self, socket_pool& pool) {
  auto now = self->state.loop->now();
  while (!pool.queue.empty() && pool.pacer.may_send(now)) {
    // `migrate start` may have changed the addresses since the last attempt.
    if (auto record = self->state.published->newest().shared()->migration;
        record && pool.queue.front().uses_record)
      pool.queue.front().request.connection = {record, &record->consul};
    auto* pooled = acquire_socket(self, pool, pool.queue.front().request);
    if (!pooled)
      break;
    pool.pacer.on_sent(now);
    pooled->abandon_at = instant::max();
    pooled->job = std::make_unique<consul_job>(pool.queue.pop());
    auto token = pooled->job->request.token.value_or(pooled->settings.token);
    // Without a token, Consul would use its agent's default token.
    pooled->socket->submit(pooled->job->request,
                           token.empty() ? model::anonymous_secret : token);
  }
  if ((!pool.sockets.empty() || !pool.queue.empty()) &&
      !std::exchange(self->state.is_sweeping, true))
    self->state.loop->remind(self, model::consul_traffic_tick, at::tick::value);
}

void avoid_address(consul_client_state& state, const pooled_socket& failed) {
  // A request for one particular server must not redirect the other requests.
  if (failed.settings.addresses.size() > 1 &&
      state.address_in(failed.settings) == failed.address)
    ++state.failovers;
}

void requeue_consul_job(socket_pool& pool, consul_job job) {
  auto client = job.request.client;
  pool.queue.push_front(client, std::move(job));
}

void retry_or_fail(socket_pool& pool, const pooled_socket& failed,
                   consul_job job, const std::string& cause) {
  bool was_sent = failed.socket->has_sent();
  if ((was_sent && job.request.method != "GET") ||
      ++job.attempts > failed.settings.addresses.size())
    return fail_consul_job(job, was_sent, failed.address + ": " + cause);
  // A second full wait would exceed the deadline. Consul uses the first value.
  if (was_sent && job.request.pool == consul_pool::watches)
    job.request.target.insert(job.request.target.find('?') + 1, "wait=1s&");
  requeue_consul_job(pool, std::move(job));
}

void slow_down_bridge(consul_client_state& state,
                      const consul_response& throttled) {
  span retry_after{};
  for (const auto& [name, text] : throttled.headers)
    if (auto seconds = http::parse_uint(text);
        seconds && model::equal_folded(name, "Retry-After"))
      retry_after =
          std::chrono::seconds(std::min<std::uint64_t>(*seconds, INT32_MAX));
  for (auto kind : {consul_pool::mirror, consul_pool::replica})
    state.pool_of(kind).pacer.on_throttled(state.loop->now(), retry_after);
}

void on_socket_response(consul_client_state& state, socket_pool& pool,
                        std::uint64_t id, const consul_response& response) {
  auto& pooled = pool.sockets.at(id);
  auto job = std::move(pooled.job);
  if (response.failure.code == errc::ok) {
    PRAETOR_ASSERT(job);
    // The server may be cut off from the rest of its cluster.
    if (response.status >= 500 && response.body->ends_with("No cluster leader"))
      avoid_address(state, pooled);
    pooled.idle_since = state.loop->now();
    if (!response.is_throttled() || job->request.pool > consul_pool::replica)
      return job->done(response);
    slow_down_bridge(state, response);
    job->was_throttled = true;
    return requeue_consul_job(pool, std::move(*job));
  }
  if (job) {
    avoid_address(state, pooled);
    retry_or_fail(pool, pooled, std::move(*job), response.failure.text);
  }
  pool.sockets.erase(id);
}

void abort_consul_jobs(consul_client_self self, const std::string& cause,
                       const std::function<bool(const consul_job&)>& selects) {
  for (auto& pool : self->state.pools) {
    pool.queue.remove_if([&](consul_job& job) {
      if (!selects(job))
        return false;
      bool is_limited =
          job.was_throttled || !pool.pacer.may_send(self->state.loop->now());
      fail_consul_job(
          job, false,
          cause + (is_limited ? " because of Consul's rate limit (status 429)"
                              : " while waiting for a connection"));
      return true;
    });
    std::erase_if(pool.sockets, [&](const auto& entry) {
      const auto& pooled = entry.second;
      if (!pooled.job || !selects(*pooled.job))
        return false;
      fail_consul_job(*pooled.job, pooled.socket->has_sent(),
                      pooled.address + ": " + cause);
      return true;
    });
    start_queued_jobs(self, pool);
  }
}

// Reads start again, and writes fail unless they complete within `grace`.
void abandon_requests(consul_client_state& state, span grace) {
  for (auto& pool : state.pools)
    for (auto& [id, pooled] : pool.sockets) {
      if (!pooled.job || pooled.settings.addresses.size() == 1)
        continue;
      // A rollback needs the outcome of its restore.
      if (const auto& sent = pooled.job->request; sent.method == "GET")
        pooled.abandon_at = state.loop->now();
      else if (sent.target != "/v1/snapshot")
        pooled.abandon_at = state.loop->now() + grace;
    }
}

void queue_probe(consul_client_state& state, model::consul_connection server,
                 const std::string& address) {
  // Servers can disagree about the leader.
  bool is_current = address == state.address_in(server);
  server.addresses = {address};
  auto done = [&state, address, is_current](const consul_response& response) {
    state.monitor.end_probe(address, response.status != 0, state.loop->now());
    if (!is_current || !response.is_ok() ||
        response.body->find(':') == std::string::npos)
      return;
    // Requests that a follower has forwarded to a frozen leader hang too.
    auto former = std::exchange(state.consul_leader, *response.body);
    if (!former.empty() && former != state.consul_leader)
      abandon_requests(state, consul_election_grace);
  };
  consul_request probe{.pool = consul_pool::probes,
                       .target = "/v1/status/leader",
                       .connection = std::make_shared<model::consul_connection>(
                           std::move(server))};
  auto deadline = state.loop->now() + probe.timeout;
  requeue_consul_job(state.pool_of(consul_pool::probes),
                     {std::move(probe), done, deadline});
}

void monitor_servers(consul_client_state& state) {
  auto now = state.loop->now();
  auto record = state.published->newest().shared()->migration;
  auto is_in_use = [&](const socket_pool& pool) {
    return &pool != &state.pool_of(consul_pool::probes) &&
           !pool.sockets.empty();
  };
  if (!record || record->consul.addresses.size() < 2 ||
      std::ranges::none_of(state.pools, is_in_use))
    return state.consul_leader.clear();
  if (state.pool_of(consul_pool::mirror).pacer.is_paused(now))
    return;
  const auto& addresses = record->consul.addresses;
  const auto& current = state.address_in(record->consul);
  for (const auto& address :
       state.monitor.start_probes(addresses, current, now))
    queue_probe(state, record->consul, address);
  if (auto next = state.monitor.replacement(current, now)) {
    log::warn("agent.migration: Consul does not respond at {}, using {}",
              current, *next);
    state.failovers = static_cast<std::size_t>(
        std::ranges::find(addresses, *next) - addresses.begin());
    abandon_requests(state, {});
  }
}

void sweep_sockets(consul_client_self self) {
  auto& state = self->state;
  auto now = state.loop->now();
  state.is_sweeping = false;
  monitor_servers(state);
  for (auto& pool : state.pools)
    std::erase_if(pool.sockets, [&](const auto& entry) {
      const auto& pooled = entry.second;
      if (pooled.job && pooled.abandon_at <= now) {
        retry_or_fail(pool, pooled, std::move(*pooled.job),
                      "the server or its leader stopped responding");
        return true;
      }
      if (pooled.job && pooled.job->deadline <= now)
        avoid_address(state, pooled);
      return !pooled.job && now - pooled.idle_since > consul_idle_max;
    });
  abort_consul_jobs(self, "timed out",
                    [&](const consul_job& job) { return job.deadline <= now; });
}

void enqueue_consul_job(consul_client_self self, consul_job job) {
  auto& pool = self->state.pool_of(job.request.pool);
  auto record = self->state.published->newest().shared()->migration;
  if (!job.request.connection && !record)
    return fail_consul_job(job, false, "no migration is in progress");
  job.uses_record = !job.request.connection;
  if (job.uses_record)
    job.request.connection = {record, &record->consul};
  auto client = job.request.client;
  job.lease = pool.quota.acquire(client);
  if (!job.lease)
    return fail_consul_job(job, false,
                           "the limit of " + std::to_string(consul_queue_max) +
                               " queued requests is reached");
  job.deadline = self->state.loop->now() + job.request.timeout;
  pool.queue.push_back(client, std::move(job));
  start_queued_jobs(self, pool);
}

std::remove_pointer_t<consul_client_self>::behavior_type
consul_client(consul_client_self self, io::loop* loop,
              std::shared_ptr<const published_state> published) {
  self->state.loop = loop;
  self->state.published = std::move(published);
  return {
      [=](at::call, consul_request& next) {
        auto promise = self->make_response_promise<consul_response>();
        auto done = [promise](const consul_response& response) mutable {
          promise.deliver(response);
        };
        enqueue_consul_job(self, {std::move(next), done});
        return promise;
      },
      [=](at::unwatch, std::uint64_t ticket) {
        abort_consul_jobs(self, "canceled", [&](const consul_job& job) {
          return ticket != 0 && job.request.ticket == ticket;
        });
      },
      [=](at::retire) {
        abort_consul_jobs(self, "canceled", [](const consul_job& job) {
          return job.request.pool <= consul_pool::replica;
        });
      },
      [=](at::received, std::uint64_t id, const consul_response& response) {
        for (auto& pool : self->state.pools)
          if (pool.sockets.contains(id)) {
            on_socket_response(self->state, pool, id, response);
            start_queued_jobs(self, pool);
          }
      },
      [=](at::tick) { sweep_sockets(self); },
  };
}

} // namespace

// A leader that is over its limit responds with status 503.
bool consul_response::is_throttled() const {
  return status == 429 ||
         (status == 503 && body->find("rate limit") != std::string::npos);
}

// Consul uses status 500 for both.
bool consul_response::is_rejection() const {
  if (status < 300 || status > 500 || status == 403 || is_throttled())
    return false;
  constexpr std::array outages = {
      "cluster leader", "Raft leader", "leadership",    "not the leader",
      "getting client", "EOF",         "i/o ",          "read tcp",
      "write tcp",      "broken pipe", "connection re", "keepalive",
      "write timeout",  "timed out",   "shutdown",      "stream closed",
      "Not ready",      "rate limit"};
  return std::ranges::none_of(outages, [&](const char* text) {
    return body->find(text) != std::string::npos;
  });
}

std::string consul_response::error_text() const {
  constexpr std::size_t excerpt_bytes = 200;
  if (failure.code != errc::ok)
    return failure.text;
  return "Consul responded with status " + std::to_string(status) + ": " +
         printable(body->substr(0, excerpt_bytes));
}

consul_client_actor
spawn_consul_client(caf::actor_system& system, io::loop& loop,
                    std::shared_ptr<const published_state> state) {
  return io::spawn_on(system, &loop, consul_client, &loop, std::move(state));
}

} // namespace praetor::actors
