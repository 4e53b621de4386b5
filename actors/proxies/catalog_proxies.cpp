#include "actors/proxies/catalog_proxies.hpp"

#include "actors/proxies/catalog_streams.hpp"
#include "actors/proxies/stream.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/client_turns.hpp"

namespace praetor::actors {
namespace catalog_xds {
namespace {

// CAF searches an actor's pending requests linearly, and each query is one.
constexpr std::size_t feed_actors = 32;
constexpr std::size_t pending_audits_max = 1024;

struct actor_state {
  actor_state() = default;
  static inline const char* name = "catalog_proxies";

  std::shared_ptr<const catalog_proxies_parts> parts;
  std::shared_ptr<const proxy_feeds_parts> feed_parts;
  std::array<proxy_feeds_actor, feed_actors> feeds; // spawned on first use
  std::unique_ptr<catalog_streams> streams;
  timer_id timer;
  bool is_idle = true; // `timer` has the long interval
  bool is_flushing = false;
  std::size_t pending_audits = 0;
};
using self_ptr = io::pinned_ptr<catalog_proxies_actor, actor_state>;

void continue_work(self_ptr self) {
  if (self->state.streams->has_work() &&
      !std::exchange(self->state.is_flushing, true))
    io::await_turn(self, client_id{}, [=] {
      self->state.is_flushing = false;
      self->state.streams->work();
      continue_work(self);
    });
}

void schedule_tick(self_ptr self) {
  auto& state = self->state;
  auto& time = *state.parts->services->time;
  state.is_idle = state.streams->empty();
  time.cancel(state.timer);
  state.timer = time.remind(self,
                            state.is_idle ? proxy_check_interval
                                          : http::xds::stream_drain_interval,
                            at::tick::value);
}

void follow_query(self_ptr self, const plan_group& group,
                  const std::string& scope, const std::string& query,
                  bool follows) {
  auto& state = self->state;
  auto& feeds = state.feeds.at(std::hash<std::string>()(query) % feed_actors);
  if (!feeds)
    feeds = io::spawn_on(self->system(), state.parts->on, proxy_feeds,
                         state.feed_parts);
  feed_wishes wishes{caf::actor_cast<feed_reader_actor>(self),
                     group.id,
                     scope,
                     {},
                     {},
                     {},
                     group.client};
  (follows ? wishes.begun : wishes.ended).push_back(query);
  self->send(feeds, at::watch::value, std::move(wishes));
}

void resolve_token(self_ptr self, stream_key key, const std::string& token) {
  const auto& services = *self->state.parts->services;
  ask_rights(self, {services.access, services.cluster, services.datacenters},
             token, [=] {
               self->state.streams->on_resolved(key);
               continue_work(self);
             });
}

// The HTTP API denies and logs the same request as for a proxy on an agent.
void audit_denial(self_ptr self, const catalog_subscription& client,
                  const std::string& service) {
  auto& state = self->state;
  if (!state.parts->has_audit_log || state.pending_audits == pending_audits_max)
    return;
  ++state.pending_audits;
  auto api = std::make_shared<own_api>();
  api->call(
      self, state.parts->open_api,
      {.target = http::xds::identity_question(service),
       .token = client.token,
       .headers = {{client_header, client.address}}},
      [self, api](const http::api_response&) { --self->state.pending_audits; });
}

// The first review of a proxy with thousands of upstreams takes milliseconds.
void admit_stream(self_ptr self, stream_key key,
                  const catalog_subscription& client) {
  if (!io::is_contended())
    return resolve_token(self, key, client.token);
  io::await_turn(self, client.account, [=, token = client.token] {
    resolve_token(self, key, token);
  });
}

// The client may have logged in a moment ago, so a follower catches up first.
void open_stream(self_ptr self, catalog_subscription client) {
  const auto& services = *self->state.parts->services;
  // Every pod can reach this port, so the server's default token does not
  // apply.
  if (client.token.empty())
    client.token = model::anonymous_secret;
  const stream_key key{client.session->id(), client.call};
  if (!self->state.streams->add(key, client))
    return;
  if (self->state.is_idle)
    schedule_tick(self);
  if (is_fresh(services, {}))
    return admit_stream(self, key, client);
  auto reject = [=](const std::string& cause) {
    self->state.streams->close(key, http::grpc_code::resource_exhausted,
                               cause + "; try another server");
  };
  request(self, services.cluster, at::read::value, read_mode::lease)
      .then(
          [=](const read_index_reply& reply) {
            if (reply.failure.code != errc::ok)
              return reject(reply.failure.text);
            admit_stream(self, key, client);
          },
          [=](caf::error& cause) { reject(self->system().render(cause)); });
}

catalog_proxies_actor::behavior_type
run(self_ptr self, std::shared_ptr<const catalog_proxies_parts> parts) {
  auto& state = self->state;
  state.parts = std::move(parts);
  const auto& services = *state.parts->services;
  auto tokens = std::make_shared<token_pool>(services.access,
                                             services.readers->snapshots());
  state.feed_parts = std::make_shared<const proxy_feeds_parts>(
      proxy_feeds_parts{services.time, state.parts->open_api, tokens});
  auto send = [=](const catalog_reader_actor& session, catalog_update update) {
    self->send(session, at::report::value, std::move(update));
  };
  auto open_charge = [=](std::int32_t group) {
    return memory_charge(client_memory(), memory_use::stream,
                         evictor_for(self, group));
  };
  state.streams = std::make_unique<catalog_streams>(
      *state.parts, *tokens,
      catalog_streams::effects{send, std::bind_front(resolve_token, self),
                               std::bind_front(follow_query, self),
                               std::bind_front(audit_denial, self),
                               open_charge});
  schedule_tick(self);
  return {
      [=](at::watch, const catalog_subscription& client) {
        open_stream(self, client);
      },
      [=](at::unwatch, const catalog_subscription& client) {
        self->state.streams->remove({client.session->id(), client.call});
      },
      [=](at::report, const feed_news& news) {
        self->state.streams->learn(news);
        continue_work(self);
      },
      [=](at::tick) {
        self->state.streams->tick();
        schedule_tick(self);
        continue_work(self);
      },
  };
}

} // namespace
} // namespace catalog_xds

catalog_proxies_actor spawn_catalog_proxies(caf::actor_system& system,
                                            catalog_proxies_parts parts) {
  auto shared = std::make_shared<const catalog_proxies_parts>(std::move(parts));
  return io::spawn_on(system, shared->on, catalog_xds::run, shared);
}

} // namespace praetor::actors
