#include "actors/migration/server_context.hpp"

#include "actors/base/random.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/records/migration/consul_call.hpp"
#include "http/replies.hpp"
#include "protocol/model/migration/fence.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <caf/typed_response_promise.hpp>

namespace praetor::actors {
namespace {

// Longer than Consul holds a request during an election, which is 7 s.
constexpr span forward_timeout = std::chrono::seconds(15);
// Longer than a cut-over may pause writes, and shorter than agents wait.
constexpr span forward_hold_max = std::chrono::seconds(30);
constexpr span forward_poll_interval = std::chrono::milliseconds(500);
// A lagging replica must not turn a successful write into a failure.
constexpr span replica_wait_max = std::chrono::seconds(5);
constexpr std::size_t forwarded_calls_max = 65'536;

struct forwarded_call {
  consul_call_ptr call;
  /// Equal blocking queries share one call.
  std::vector<caf::typed_response_promise<http::rendered_ptr>> clients;
  std::string sharing_key;
  std::shared_ptr<const model::migration> sent_under;
  http::rendered_ptr response; // from Consul
  /// What the clients get when `timer` expires.
  http::rendered_ptr on_timeout;
  timer_id timer{};
  bool is_held = false;
  bool is_poll = false;
  bool was_retried = false;

  bool is_write() const {
    return call->kind != http::consul_call::kind_of::read;
  }
};

using forwarder_handle =
    consul_forwarder_actor::extend<caf::reacts_to<at::publish, state_update>,
                                   caf::reacts_to<at::expire, std::uint64_t>>;

class consul_forwarder {
public:
  consul_forwarder() = default;
  static inline const char* name = "consul_forwarder";
  using self_ptr = io::pinned_ptr<forwarder_handle, consul_forwarder>;

  static forwarder_handle::behavior_type run(self_ptr self,
                                             migration_server_context context,
                                             migration_operator_actor commands);

private:
  using call_id = std::uint64_t;

  forwarded_call* find(call_id id) {
    auto found = calls_.find(id);
    return found == calls_.end() ? nullptr : &found->second;
  }
  void begin(const consul_call_ptr& call,
             caf::typed_response_promise<http::rendered_ptr> client);
  void advance_when_fresh(call_id id);
  void advance(call_id id);
  void send(call_id id);
  void on_response(call_id id, const consul_response& response);
  void respond(call_id id);
  void sync(bool of_catalog, const std::function<void()>& then);
  void finish_after(call_id id, span delay, http::rendered_ptr response);
  void finish(call_id id, const http::rendered_ptr& response);
  void fail_call(call_id id, const error& failure);
  on_failure fail_on_error(call_id id);
  void on_state_update();

  self_ptr self_ = nullptr;
  migration_server_context context_;
  migration_operator_actor commands_;
  std::map<call_id, forwarded_call> calls_;
  std::map<std::string, call_id> shared_calls_;
  // IDs are also tickets, which must differ from those of the bridge.
  call_id last_id_ = random_seed() / 2;
  std::size_t watches_ = 0;                      // in `consul_pool::watches`
  std::shared_ptr<const model::migration> seen_; // null unless subscribed
};

void consul_forwarder::begin(
    const consul_call_ptr& call,
    caf::typed_response_promise<http::rendered_ptr> client) {
  auto id = ++last_id_;
  const auto& options = call->options;
  std::string key;
  if (options.index > 0 && options.level != http::consistency::consistent) {
    key = call->target(true) + ' ' + options.token;
    if (auto [shared, is_new] = shared_calls_.emplace(key, id); !is_new)
      return calls_.at(shared->second).clients.push_back(std::move(client));
  }
  calls_[id] = {call, {std::move(client)}, std::move(key)};
  if (calls_.size() > forwarded_calls_max)
    return fail_call(id, fail(errc::unavailable,
                              "the limit of " +
                                  std::to_string(forwarded_calls_max) +
                                  " requests forwarded to Consul is reached"));
  finish_after(
      id, forward_hold_max + (options.index > 0 ? options.wait : span{}),
      http::error_reply(500, "failed to forward the request to Consul: "
                             "timed out; see 'praetor migrate status'"));
  // A read changes nothing, so the check after its response is enough.
  if (calls_.at(id).is_write())
    advance_when_fresh(id);
  else
    advance(id);
}

void consul_forwarder::advance_when_fresh(call_id id) {
  const auto* pending = find(id);
  if (!pending)
    return;
  auto level = pending->call->options.level;
  if (level == http::consistency::stale)
    return advance(id);
  // An acknowledgement must not depend on clocks, as a lease does.
  bool needs_quorum = (pending->is_write() && pending->response) ||
                      level == http::consistency::consistent;
  request(self_, context_.cluster, at::read::value,
          needs_quorum ? read_mode::quorum : read_mode::lease)
      .then(
          [this, id](const read_index_reply& reply) {
            if (reply.failure.code == errc::ok)
              advance(id);
            else
              fail_call(id, reply.failure);
          },
          fail_on_error(id));
}

void consul_forwarder::advance(call_id id) {
  using model::forward_step;
  auto* pending = find(id);
  if (!pending)
    return;
  auto record = context_.record();
  if (record && !seen_) {
    seen_ = record;
    self_->send(context_.applier, at::watch::value,
                caf::actor_cast<state_listener_actor>(self_));
  }
  auto step = pending->response
                  ? step_after_response(*pending->sent_under, record.get(),
                                        pending->is_write())
                  : step_before_sending(record.get(), pending->is_write());
  pending->is_held = step == forward_step::wait;
  switch (step) {
  case forward_step::wait:
    return;
  case forward_step::send:
    pending->sent_under = record;
    return send(id);
  case forward_step::execute_locally:
    return finish(id, nullptr);
  case forward_step::respond:
    return respond(id);
  case forward_step::in_doubt:
    return fail_call(id, fail(errc::in_doubt, "the state has left Consul"));
  }
}

void consul_forwarder::send(call_id id) {
  const auto& call = *calls_.at(id).call;
  bool is_watch =
      call.options.index > 0 &&
      watches_ <
          consul_pool_sizes[static_cast<std::size_t>(consul_pool::watches)];
  consul_request outgoing{.method = call.method,
                          .target = call.target(is_watch),
                          .body = call.body,
                          .token = call.options.token,
                          .timeout = forward_timeout,
                          .ticket = id,
                          .client = call.client};
  if (is_watch) {
    ++watches_;
    outgoing.pool = consul_pool::watches;
    outgoing.timeout += call.options.wait;
  } else if (call.options.index > 0) {
    outgoing.pool = consul_pool::polls;
    calls_.at(id).is_poll = true;
  }
  if (call.session) {
    auto newest = context_.shared->state.newest();
    outgoing.body = http::consul_session_body(
        *call.session,
        storage::member_check(newest->catalog, call.session->node) != nullptr);
  }
  context_.metrics->count("migration.forward.requests", context_.loop->now());
  request(self_, context_.consul, at::call::value, std::move(outgoing))
      .then(
          [this, id, is_watch](const consul_response& response) {
            watches_ -= is_watch ? 1 : 0;
            on_response(id, response);
          },
          fail_on_error(id));
}

void consul_forwarder::on_response(call_id id,
                                   const consul_response& response) {
  auto* pending = find(id);
  if (!pending)
    return;
  if (response.failure.code != errc::ok) {
    bool has_moved =
        !has_same_home(*pending->sent_under, context_.record().get());
    if (has_moved &&
        (!pending->is_write() || response.failure.code != errc::in_doubt))
      return finish(id, nullptr);
    return fail_call(id, response.failure);
  }
  // The mirror may not have copied a new host or check yet.
  if (pending->call->session && response.status == 500 &&
      (response.body->find("Missing ") != std::string::npos ||
       response.body->find("critical state") != std::string::npos) &&
      !std::exchange(pending->was_retried, true))
    return sync(true, [this, id] { advance_when_fresh(id); });
  http::rendered received;
  received.status = response.status;
  received.headers = response.headers;
  received.body = response.body;
  received.index = response.index;
  pending->response = from_consul(*pending->call, std::move(received));
  advance_when_fresh(id);
}

void consul_forwarder::respond(call_id id) {
  const auto& pending = calls_.at(id);
  const auto& call = *pending.call;
  auto response = pending.response;
  if (pending.is_poll && response->index > 0 &&
      response->index <= call.options.index)
    return finish_after(id, std::min(forward_poll_interval, call.options.wait),
                        response);
  if (call.kind != http::consul_call::kind_of::replicated_write ||
      response->status != 200)
    return finish(id, response);
  finish_after(id, replica_wait_max, response);
  sync(false, [this, id, response] { finish(id, response); });
}

// Waits for the leader's bridge, which reports its failures in the status.
void consul_forwarder::sync(bool of_catalog,
                            const std::function<void()>& then) {
  using verb = http::migration_action::verb_of;
  auto resume = [then](const auto&) { then(); };
  auto record = context_.record();
  if (!record || context_.shared->raft.is_leader())
    return request(self_, commands_, at::call::value,
                   http::migration_action{of_catalog ? verb::sync_catalog
                                                     : verb::sync_replica})
        .then(resume, resume);
  call_api(self_, {context_.cluster},
           {.method = "PUT",
            .target = of_catalog ? "/v1/internal/migration/sync-catalog"
                                 : "/v1/internal/migration/sync-replica",
            .token = record->consul.token,
            .ticket = ++last_id_},
           resume);
}

void consul_forwarder::finish_after(call_id id, span delay,
                                    http::rendered_ptr response) {
  auto& pending = calls_.at(id);
  if (pending.on_timeout)
    context_.loop->cancel(pending.timer);
  pending.on_timeout = std::move(response);
  pending.timer = context_.loop->remind(self_, delay, at::expire::value, id);
}

void consul_forwarder::finish(call_id id, const http::rendered_ptr& response) {
  auto entry = calls_.extract(id);
  if (!entry)
    return;
  auto& ended = entry.mapped();
  shared_calls_.erase(ended.sharing_key);
  if (ended.on_timeout)
    context_.loop->cancel(ended.timer);
  // Each client gets a copy, because `compressed` is not thread-safe.
  for (auto& client : ended.clients)
    client.deliver(response ? std::make_shared<const http::rendered>(*response)
                            : response);
}

void consul_forwarder::fail_call(call_id id, const error& failure) {
  const auto* pending = find(id);
  if (!pending)
    return;
  context_.metrics->count("migration.forward.errors", context_.loop->now());
  // Lock clients tolerate only status 500 as a temporary failure.
  finish(id, http::error_reply(
                 500, pending->is_write() && pending->response
                          ? "failed to confirm the write: " + failure.text +
                                "; it may have been applied"
                          : failure.text));
}

on_failure consul_forwarder::fail_on_error(call_id id) {
  return [this, id](caf::error& failure) {
    fail_call(id, fail(errc::internal, self_->system().render(failure)));
  };
}

void consul_forwarder::on_state_update() {
  auto record = context_.record();
  if (!seen_ || std::exchange(seen_, record) == record)
    return;
  if (!record)
    self_->send(context_.applier, at::unwatch::value,
                caf::actor_cast<state_listener_actor>(self_));
  std::vector<call_id> held;
  for (const auto& [id, pending] : calls_) {
    if (pending.is_held)
      held.push_back(id);
    else if (pending.sent_under && !pending.response &&
             !has_same_home(*pending.sent_under, record.get()))
      self_->send(context_.consul, at::unwatch::value, id);
  }
  for (auto id : held)
    advance(id);
}

forwarder_handle::behavior_type
consul_forwarder::run(self_ptr self, migration_server_context context,
                      migration_operator_actor commands) {
  self->state.self_ = self;
  self->state.context_ = std::move(context);
  self->state.commands_ = std::move(commands);
  return {
      [=](at::call, const consul_call_ptr& call) {
        auto promise = self->make_response_promise<http::rendered_ptr>();
        self->state.begin(call, promise);
        return promise;
      },
      [=](at::publish, const state_update&) { self->state.on_state_update(); },
      [=](at::expire, std::uint64_t id) {
        if (const auto* pending = self->state.find(id))
          self->state.finish(id, pending->on_timeout);
      },
  };
}

} // namespace

consul_forwarder_actor
spawn_consul_forwarder(const migration_server_context& context,
                       const migration_operator_actor& commands) {
  return io::spawn_on(*context.system, context.loop, consul_forwarder::run,
                      context, commands);
}

} // namespace praetor::actors
