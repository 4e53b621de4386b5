#include "actors/serving/clients/throttle.hpp"

#include "actors/serving/admission.hpp"
#include "actors/serving/execution.hpp"
#include "http/records/operator/client_limits.hpp"

#include <deque>
#include <fmt/format.h>

namespace praetor::actors {
namespace {

struct rejection_timer_state {
  rejection_timer_state() = default;
  static inline const char* name = "rejection_timer";
  std::deque<caf::typed_response_promise<bool>> waiting; // oldest first
};

rejection_timer_actor::behavior_type rejection_timer(
    io::pinned_ptr<rejection_timer_actor, rejection_timer_state> self,
    clock* time, bool is_brief) {
  return {[=](at::watch) {
            time->remind(self, is_brief ? brief_throttle_delay : throttle_delay,
                         at::expire::value);
            return self->state.waiting.emplace_back(
                self->make_response_promise<bool>());
          },
          [=](at::expire) {
            self->state.waiting.front().deliver(true);
            self->state.waiting.pop_front();
          }};
}

bool renews_key(const model::command& command) {
  const auto* operation = std::get_if<model::kv_operation>(&command);
  return operation != nullptr && operation->verb == model::kv_verb::renew;
}

bool is_health_request(const http::agent_action& action) {
  const auto* status = std::get_if<http::agent::status>(&action.request);
  return status != nullptr ? status->what == http::agent::status_of::leader
                           : std::holds_alternative<http::agent::update_check>(
                                 action.request);
}

// Locks, TTLs and health checks must survive a limit, and it must be possible
// to lift it from the limited host. A snapshot transfer counts only once.
bool is_never_throttled(const http::request& request,
                        const http::routed& routed) {
  if (const auto* write = std::get_if<http::write_action>(&routed.what))
    return releases_lock(write->command) || renews_key(write->command);
  if (const auto* clients = std::get_if<http::clients_action>(&routed.what))
    return clients->verb == http::clients_action::verb_of::set_limit ||
           clients->verb == http::clients_action::verb_of::list;
  const auto* local = std::get_if<http::agent_action>(&routed.what);
  return request.policy().has(http::trait::renewal) ||
         routed.placement.node == http::runs_on::transfer_owner ||
         (local != nullptr && is_health_request(*local));
}

http::rendered_ptr throttled_response(const model::client_limit& limit) {
  auto response = std::make_shared<http::rendered>(*http::error_reply(
      429, fmt::format("rate limit exceeded: an operator has limited this {} "
                       "to {} requests per second",
                       limit.id.substr(0, limit.id.find('/')), limit.rate)));
  response->headers.push_back({"Retry-After", "1"});
  return response;
}

} // namespace

bool is_management_token(const serving_parts& with, const std::string& token) {
  auto rights = rights_of(with, token);
  return rights && *rights &&
         (*rights)->allows(model::resource::acl, model::access::write);
}

bool limit_buckets::take(const storage::client_limit_ptr& limit,
                         const storage::client_limit_table& current,
                         instant now) {
  const std::scoped_lock lock(mutex_);
  if (!buckets_.contains(limit))
    std::erase_if(buckets_, [&](const auto& entry) {
      return current.find(entry.first->id) != entry.first;
    });
  auto rate = static_cast<int>(std::min(limit->rate, model::client_rate_max));
  latest_ = std::max(latest_, now);
  return buckets_.try_emplace(limit, rate, rate).first->second.take(latest_);
}

storage::client_limit_ptr exceeded_limit(const serving_parts& with,
                                         const model::author& sender,
                                         const std::string* token) {
  auto newest = with.readers->newest();
  const auto& limits = storage::client_limits_of(*newest);
  storage::client_limit_ptr limit;
  auto exceeds = [&](std::string_view prefix, std::string_view name) {
    limit = limits.find(std::string(prefix) + model::fold(name));
    return limit && (token == nullptr || !is_management_token(with, *token)) &&
           !with.throttle->buckets->take(limit, limits, with.time->now());
  };
  if (token != nullptr && with.access != nullptr &&
      exceeds(model::token_limit_prefix,
              token->empty() ? model::anonymous_token_id
                             : with.access->accessor_of(*token, *newest)))
    return limit;
  auto address = http::remote_address(sender.address);
  if (!address.empty() && exceeds(model::host_limit_prefix, address))
    return limit;
  // A server's name does not stand for the other hosts that connect to it.
  const bool is_of_node =
      address.empty() || sender.node != with.node_context->node_name;
  return is_of_node && exceeds(model::host_limit_prefix, sender.node) ? limit
                                                                      : nullptr;
}

bool delay_rejection(caf::scheduled_actor* self, const serving_parts& with,
                     client_id client, bool is_brief,
                     const std::function<void()>& reject) {
  auto& throttle = *with.throttle;
  auto lease = throttle.buckets->delayed().acquire(client);
  if (!lease)
    return false;
  auto& timer = is_brief ? throttle.brief_timer : throttle.timer;
  if (!timer)
    timer = io::spawn_on(self->system(), throttle.loop, rejection_timer,
                         with.time, is_brief);
  request(self, timer, at::watch::value)
      .then([reject, lease](bool) { reject(); },
            [reject](caf::error&) { reject(); });
  return true;
}

bool throttle_request(const open_request& call, const serving_parts& with,
                      const http::request& request, const http::routed& routed,
                      const std::string& token) {
  if (!has_client_limits(with) || is_never_throttled(request, routed))
    return false;
  auto limit = exceeded_limit(with, call.requester(), &token);
  if (!limit)
    return false;
  auto reject = if_awaited<bool>(
      call, [call, limit](bool) { call.answer(throttled_response(*limit)); });
  const auto host = call.client();
  const bool is_brief = with.throttle->buckets->delayed().held_by(host) >=
                        long_rejections_per_host_max;
  if (!delay_rejection(call.actor(), with, host, is_brief,
                       [reject] { reject(true); }))
    call.answer(throttled_response(*limit));
  else if (with.access != nullptr && with.access->must_ask(token))
    when_known(call, with, token, [] {}); // it may be a management token
  return true;
}

} // namespace praetor::actors
