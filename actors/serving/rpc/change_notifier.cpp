#include "actors/serving/rpc/change_notifier.hpp"

#include "protocol/lookups/notifier.hpp"

namespace praetor::actors {

struct change_notifier_state {
  change_notifier_state() = default;
  static inline const char* name = "change_notifier";

  clock* time = nullptr;
  std::unique_ptr<notices::notifier> core;
  std::unordered_map<notices::notifier::ticket,
                     caf::typed_response_promise<remote_reply>>
      polls;
  notices::notifier::ticket tickets = 0;
  bool is_tick_planned = false;
  // As of the last state:
  storage::radix_tree<model::acl_token_ptr> tokens;
  modify_index rules_index = 0;
  bool is_migrating = false;
};

namespace {

using change_notifier_ptr =
    io::pinned_ptr<change_notifier_actor, change_notifier_state>;

constexpr std::string_view poll_target = "/v1/status/peers";
constexpr const char* poll_header = "X-Praetor-Poll";
constexpr const char* report_type = "notices-1";
// Hashing more names would hold up the loop.
constexpr std::size_t noticed_changes_max = 200'000;

void send_reports(change_notifier_ptr self) {
  auto& state = self->state;
  for (const auto& [ticket, report] : state.core->take_reports())
    state.polls.extract(ticket).mapped().deliver(remote_reply{
        .status = 200, .content_type = report_type, .body = encode(report)});
  if (state.core->sessions() > 0 && !std::exchange(state.is_tick_planned, true))
    state.time->remind(self, std::chrono::seconds(1), at::tick::value);
}

void notice_changes(change_notifier_state& state, const state_update& update) {
  const auto& current = *update.state;
  const auto& changes = *update.changes;
  auto& core = *state.core;
  const auto& indexes = current.acl.indexes();
  const auto rules_index = std::max(indexes.policies, indexes.roles);
  auto notice = [&](notices::topic id) { core.on_change(id, current.applied); };
  const bool is_migrating = current.migration != nullptr;
  if (std::exchange(state.is_migrating, is_migrating) != is_migrating ||
      changes.everything ||
      changes.keys.size() + changes.topics.size() > noticed_changes_max) {
    core.reset(current.applied);
  } else {
    notices::each_topic(changes, notice);
    if (rules_index != state.rules_index)
      notice(notices::rules_topic());
    state.tokens.each_change(
        current.acl.tokens(), [&](auto&, auto* before, auto* after) {
          for (const auto* token : {before, after})
            if (token)
              notice(notices::token_topic((*token)->secret));
        });
    core.advance(current.applied);
  }
  state.tokens = current.acl.tokens();
  state.rules_index = rules_index;
}

caf::typed_response_promise<remote_reply>
begin_poll(change_notifier_ptr self, const remote_request& request,
           modify_index min_position) {
  auto& state = self->state;
  auto promise = self->make_response_promise<remote_reply>();
  auto poll = notices::decode_poll(request.body);
  // During a live migration, data also changes in Consul.
  if (!poll || state.is_migrating) {
    promise.deliver(remote_reply{.status = 400});
    return promise;
  }
  state.polls.emplace(++state.tickets, promise);
  state.core->on_poll(state.tickets, *poll, min_position,
                      client_at({}, request.node), state.time->now());
  send_reports(self);
  return promise;
}

} // namespace

remote_request make_poll_request(const notices::poll& poll, std::string node) {
  remote_request request{.node = std::move(node),
                         .method = "GET",
                         .target = std::string(poll_target),
                         .headers = {{poll_header, "1"}},
                         .body = encode(poll)};
  request.plan.sent_for = poll.waits ? request_plan::purpose::waiting_poll
                                     : request_plan::purpose::poll;
  return request;
}

bool is_poll(const remote_request& request) {
  return request.target == poll_target &&
         !forwarded_header(request, poll_header).empty();
}

std::optional<notices::report> report_in(const remote_reply& reply) {
  return reply.content_type == report_type ? notices::decode_report(reply.body)
                                           : std::nullopt;
}

change_notifier_actor spawn_change_notifier(caf::actor_system& system,
                                            io::loop_ref where,
                                            const state_applier_actor& source,
                                            std::size_t bytes_max) {
  auto start = [=, time = where.time](change_notifier_ptr self) {
    self->state.time = time;
    self->state.core = std::make_unique<notices::notifier>(bytes_max);
    caf::anon_send(source, at::watch::value,
                   caf::actor_cast<state_listener_actor>(self));
    return change_notifier_actor::behavior_type{
        [self](at::call, const remote_request& request, modify_index index) {
          return begin_poll(self, request, index);
        },
        [self](at::publish, const state_update& update) {
          notice_changes(self->state, update);
          send_reports(self);
        },
        [self](at::tick) {
          self->state.is_tick_planned = false;
          self->state.core->expire(self->state.time->now());
          send_reports(self);
        }};
  };
  return io::spawn_main(system, where.loop, start);
}

} // namespace praetor::actors
