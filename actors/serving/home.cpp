#include "actors/serving/home.hpp"

#include "actors/serving/execution.hpp"
#include "http/records/migration/consul_call.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/command_traits.hpp"
#include "protocol/model/query_descriptor.hpp"
#include "storage/state/migration/record.hpp"

namespace praetor::actors {
namespace {

// A blocking query is forwarded in slices of this length, so that it ends soon
// after its client has gone, and so that equal queries can share a request.
constexpr span forwarded_wait_max = std::chrono::seconds(20);

bool has_home_in_consul(const serving_parts& with) {
  auto newest = with.readers->newest();
  return newest->migration && newest->migration->is_consul_home();
}

bool has_write_fence(const serving_parts& with) {
  auto newest = with.readers->newest();
  return storage::is_fenced(*newest);
}

void ask_forwarder(const open_request& to, const serving_parts& with,
                   result<http::consul_call> call,
                   on_reply<http::rendered_ptr> done) {
  if (!call)
    return refuse(to, call.failure());
  if (auto& token = call->options.token;
      !token.empty() && !http::is_forwardable_token(token))
    return refuse(to, token_not_found());
  call->client = to.client(); // only Consul can verify the token
  request(to.actor(), with.consul_forwarder, at::call::value,
          std::make_shared<const http::consul_call>(*std::move(call)))
      .then(if_awaited<http::rendered_ptr>(to, std::move(done)),
            answer_failure(to));
}

void relay_to_consul(const open_request& to, const serving_parts& with,
                     result<http::consul_call> call, http::action action) {
  auto done = [to, &with, action = std::move(action)](
                  const http::rendered_ptr& response) mutable {
    // Consul reports the outcome of an agent's write only as a JSON boolean.
    if (response && response->status == 200 &&
        to.take_outcome({.accepted = response->body &&
                                     response->body->starts_with("true")}))
      return;
    if (response)
      return to.answer(response);
    std::string no_body;
    execute(to, with, std::move(action), no_body);
  };
  ask_forwarder(to, with, std::move(call), std::move(done));
}

void read_from_consul(const open_request& to, const serving_parts& with,
                      http::read_action read) {
  auto deadline = with.time->now() + read.options.wait;
  read.options.wait = std::min(read.options.wait, forwarded_wait_max);
  auto call = to_consul(read);
  auto done = [to, &with, deadline, read = std::move(read)](
                  const http::rendered_ptr& response) mutable {
    auto remaining = deadline - with.time->now();
    read.options.wait = std::max<span>(remaining, std::chrono::milliseconds(1));
    if (!response)
      return execute(to, with, std::move(read));
    if (response->index == 0 ||
        (response->status != 200 && response->status != 404))
      return to.answer(response);
    if (read.options.index > 0 && response->index <= read.options.index &&
        remaining > span{})
      return read_from_consul(to, with, std::move(read));
    auto source = source_of(with, read, *response);
    auto client = [&] { return to.client(read.options.token); };
    to.answer(with.readers->count(response, client), &source);
  };
  ask_forwarder(to, with, std::move(call), std::move(done));
}

} // namespace

bool is_read_from_consul(const storage::state& state,
                         const model::read_query& query) {
  return state.migration && state.migration->is_consul_home() &&
         has_trait(query, model::query_trait::homed);
}

bool send_home(const open_request& to, const serving_parts& with,
               const http::read_action& read) {
  if (!has_home_in_consul(with) ||
      !has_trait(read.query, model::query_trait::homed))
    return false;
  read_from_consul(to, with, read);
  return true;
}

bool send_home(const open_request& to, const serving_parts& with,
               const http::transaction_read& read) {
  if (!has_home_in_consul(with) || !model::writes_homed_data(read.what))
    return false;
  relay_to_consul(to, with, to_consul(read), read);
  return true;
}

bool send_home(const open_request& to, const serving_parts& with,
               const http::write_action& write) {
  if (!has_write_fence(with) || !model::writes_homed_data(write.command))
    return false;
  relay_to_consul(to, with, to_consul(write), write);
  return true;
}

bool send_home(const open_request& to, const serving_parts& with,
               const http::acl_action& action) {
  if (!action.origin || !has_write_fence(with))
    return false;
  relay_to_consul(to, with, to_consul(*action.origin, ""), action);
  return true;
}

bool send_renewal_home(const open_request& to, const serving_parts& with,
                       const http::agent_action& renewal) {
  if (!has_home_in_consul(with))
    return false;
  relay_to_consul(to, with, renewal_to_consul(renewal), renewal);
  return true;
}

outcome_handler retry_if_fenced(const open_request& to,
                                const serving_parts& with,
                                std::shared_ptr<http::write_action> write,
                                outcome_handler done) {
  return [to, &with, write = std::move(write),
          done = std::move(done)](const model::outcome& outcome) {
    if (outcome.failure != storage::fenced_write())
      return done(outcome);
    when_fresh(to, with, {},
               [to, &with, write] { execute(to, with, std::move(*write)); });
  };
}

bool reject_before_cutover(const open_request& to, const serving_parts& with,
                           std::string_view feature) {
  if (!has_write_fence(with))
    return false;
  refuse(to, http::unavailable_before_cutover(feature));
  return true;
}

// A migration copies every token, so a change also needs `acl:write`.
void execute(const open_request& to, const serving_parts& with,
             http::migration_action&& asked) {
  using model::access;
  using model::resource;
  auto token = asked.token;
  with_rights(
      to, with, token,
      [to, &with, action = std::move(asked)](const model::rights& who) {
        bool reads = action.verb == http::migration_action::verb_of::status;
        auto allowed = who ? require(*who, resource::operators,
                                     reads ? access::read : access::write)
                           : status();
        if (who && allowed && !reads)
          allowed = require(*who, resource::acl, access::write);
        if (!allowed)
          return refuse(to, allowed.failure());
        if (!with.migration_operator)
          return refuse(to, fail(errc::unsupported,
                                 "migrations are not available on this node"));
        auto done = [to](const http::rendered_ptr& reply) { to.answer(reply); };
        request(to.actor(), with.migration_operator, at::call::value, action)
            .then(if_awaited<http::rendered_ptr>(to, done), answer_failure(to));
      });
}

} // namespace praetor::actors
