#include "actors/serving/http/audited.hpp"

#include "actors/acl/ask_rights.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/replies.hpp"
#include "protocol/base/uuid.hpp"

#include <caf/send.hpp>

#include <cstdio>

namespace praetor::actors {
namespace {

/// Proxies write this status into their logs when a client did not wait.
constexpr int client_left = 499;

using on_holder = std::function<void(const http::token_holder&)>;
/// Told why a request must not go on, if so.
using on_line = std::function<void(const error* refusal)>;

// Only has to differ from all others: the system's random numbers, by which
// secrets are drawn, would cost as much as the write.
std::string draw_id(prng& chance) {
  std::string digits;
  for (int i = 0; i < 2; ++i) {
    char half[17];
    std::snprintf(half, sizeof half, "%016llx",
                  static_cast<unsigned long long>(chance.next()));
    digits += half;
  }
  return to_uuid(std::move(digits));
}

std::unique_ptr<audit_note> make_note(const http_session_state& state) {
  auto made = std::make_unique<audit_note>();
  made->facts.id = draw_id(state.services->chance);
  made->facts.came = wall_now();
  if (state.stream)
    made->facts.client = state.stream->peer_address();
  return made;
}

audit_request line_of(const http_services& services,
                      const active_request& active,
                      const http::rendered* answer) {
  return {http::audit_line(*active.request, active.audit->facts,
                           *services.node_context, wall_now(), answer),
          services.time->now(), services.audit->place};
}

// Whether no further line is taken, which thereby is lost.
bool is_crowded(const http_services& services) {
  if (services.audit->place.use_count() <= audit_lines_max)
    return false;
  services.measured->count(audit_loss_metric, services.time->now());
  return true;
}

// Calls `then` when the line is written, or lost.
void write_line(http_session_ptr self, const http::rendered* answer,
                on_line then) {
  auto& state = self->state;
  auto& trail = *state.services->audit;
  auto fail_with = [&trail, then](std::string why) {
    auto refusal = fail(errc::unavailable, std::move(why));
    then(trail.is_enforced ? &refusal : nullptr);
  };
  if (is_crowded(*state.services))
    return fail_with(std::to_string(audit_lines_max) +
                     " entries are already waiting to be written");
  auto number = state.request_id;
  auto resume = [self, number](const std::function<void()>& act) {
    if (!self->state.is_active(number))
      return;
    act();
    self->state.request_responder->go_on();
  };
  request(self, trail.writer, at::save::value,
          line_of(*state.services, state.active(), answer))
      .then(
          [=, &trail](const audit_receipt& got) {
            bool is_refused = trail.is_enforced && got.refusal.code != errc::ok;
            resume([&] { then(is_refused ? &got.refusal : nullptr); });
          },
          [=](caf::error&) {
            resume([&] { fail_with("the audit log writer has stopped"); });
          });
}

http::token_holder holder_of(const model::acl_token_ptr& token) {
  if (!token)
    return {};
  return {token->accessor, token->description, token->made, token->user};
}

// A server is asked whose the token is: the state here does not say it.
void ask_holder(http_session_ptr self, const std::string& token,
                on_holder then) {
  auto& services = *self->state.services;
  auto* access = services.access;
  auto number = self->state.request_id;
  auto learn = [=, &services](const http::api_response& response) {
    bool is_told = response.is_ok();
    auto who =
        is_told ? http::read_holder(response.body) : http::token_holder();
    auto& known = services.audit->holders;
    if (known.size() >= known_tokens_max)
      known.clear();
    if (token.size() <= cached_secret_bytes_max)
      known[token] = {who, services.time->now() +
                               (is_told ? access->rules().ttl : holder_doubt)};
    if (!self->state.is_active(number))
      return;
    then(who);
    self->state.request_responder->go_on();
  };
  ask_keeper(self, {access, services.cluster, services.datacenters},
             {.target = "/v1/acl/token/self", .token = token}, learn);
}

void find_holder(http_session_ptr self, const std::string& token,
                 const on_holder& then) {
  auto& services = *self->state.services;
  auto* access = services.access;
  if (!access)
    return then({});
  if (!token.empty() && token == access->own()->agent_master)
    return then(
        {"agent-recovery:" + access->rules().node, "Agent Recovery Token"});
  if (access->is_owner(token))
    return then({"agent-owner:" + access->rules().node, "Agent Owner Token"});
  if (access->is_known_here(token)) {
    auto newest = services.readers->newest();
    return then(holder_of(newest->acl.token_of_secret(
        token.empty() ? std::string(model::anonymous_secret) : token)));
  }
  if (token.empty())
    return then({model::anonymous_token_id, "Anonymous Token"});
  auto& known = services.audit->holders;
  auto found = known.find(token);
  if (found != known.end() && found->second.until > services.time->now())
    return then(found->second.who);
  ask_holder(self, token, then);
}

} // namespace

void audit_write(http_session_ptr self, const std::string& token,
                 std::function<void()> execute_write) {
  self->state.active().audit = make_note(self->state);
  auto begin = [self, execute_write = std::move(execute_write)] {
    self->state.active().audit->stage = audit_stage::executing;
    execute_write();
  };
  find_holder(self, token, [=](const http::token_holder& holder) {
    self->state.active().audit->facts.who = holder;
    if (!self->state.services->audit->is_enforced)
      return begin();
    write_line(self, nullptr, [=](const error* failure) {
      if (!failure)
        return begin();
      auto& state = self->state;
      // The log has just failed, so the rejection gets no entry.
      state.active().audit->stage = audit_stage::finished;
      state.request_responder->answer(
          state.request_id,
          http::error_reply(
              503, "request rejected: failed to write the audit log: " +
                       failure->text),
          nullptr);
    });
  });
}

bool needs_audit_entry(const http_services& services,
                       const active_request& active,
                       const http::rendered& response) {
  if (!services.audit ||
      (active.audit && active.audit->stage == audit_stage::finished))
    return false;
  return http::is_audited(*active.request, response.status);
}

void audit_response(http_session_ptr self, const std::string& token,
                    const http::rendered_ptr& response,
                    std::function<void(const http::rendered_ptr&)> send) {
  auto& active = self->state.active();
  bool is_holder_known = active.audit != nullptr;
  if (!is_holder_known)
    active.audit = make_note(self->state);
  active.audit->stage = audit_stage::logging_response;
  auto write = [=, send = std::move(send)](const http::token_holder& holder) {
    self->state.active().audit->facts.who = holder;
    write_line(self, response.get(), [=](const error* failure) {
      self->state.active().audit->stage = audit_stage::finished;
      if (!failure || response->status >= 400)
        return send(response);
      send(http::error_reply(
          503, "request executed, but failed to write the audit log: " +
                   failure->text));
    });
  };
  if (http::is_login(*active.request, response->status) && response->body)
    write(http::read_holder(*response->body));
  else if (is_holder_known)
    write(http::token_holder(active.audit->facts.who));
  else
    find_holder(self, token, write);
}

void audit_disconnect(const http_services& services,
                      const active_request& active) {
  if (!active.audit || active.audit->stage != audit_stage::executing ||
      is_crowded(services))
    return;
  auto response = http::error_reply(
      client_left, "the client disconnected before the response was sent");
  caf::anon_send(services.audit->writer, at::save::value,
                 line_of(services, active, response.get()));
}

} // namespace praetor::actors
