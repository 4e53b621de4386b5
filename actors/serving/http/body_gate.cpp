#include "actors/serving/http/http_session.hpp"

#include "actors/serving/execution.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "http/routes/bodies.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {
namespace {

// Represents a request whose body is unread. Any response rejects the body.
class body_gate final : public responder {
public:
  body_gate(http_session_ptr self, std::function<void()> resume)
      : self_(self), resume_(std::move(resume)) {}

  caf::scheduled_actor* actor() const override { return self_; }
  bool is_awaited(std::uint64_t id) const override {
    return self_->state.is<authorizing_body>() && self_->state.request_id == id;
  }
  void answer(std::uint64_t, const http::rendered_ptr& response,
              const http::read_source*) override {
    self_->state.activity.emplace<awaiting_request>();
    self_->state.connection->refuse_body(
        {response->status, response->body ? *response->body : std::string()});
  }
  void wait(std::uint64_t, std::shared_ptr<const http::read_action>) override {
    PRAETOR_ASSERT(false); // only a routed request can block
  }
  model::author requester(std::uint64_t) const override { return {}; }
  void go_on() override { resume_(); }

private:
  http_session_ptr self_;
  std::function<void()> resume_;
};

// The local ACLs may be stale, so a denial is final only if `is_acl_current`.
// Otherwise the ACLs are refreshed and checked once more.
void decide_on_body(http_session_ptr self, const open_request& handle,
                    const std::string& token, bool is_acl_current) {
  auto& state = self->state;
  auto& services = *state.services;
  auto newest = services.readers->newest();
  auto permissions = services.access
                         ? services.access->rights_here(token, *newest)
                         : model::rights();
  auto ok = http::may_send_body(*state.connection->awaits_leave(), permissions,
                                *services.node_context);
  if (!ok && !is_acl_current) {
    auto retry = [=] { decide_on_body(self, handle, token, true); };
    if (!services.access->rules().asks_others)
      return when_fresh(handle, services, {}, retry);
    services.access->doubt(token);
    return when_known(handle, services, token, retry);
  }
  if (!ok)
    return refuse(handle, ok.failure());
  state.activity.emplace<awaiting_request>();
  state.connection->take_body();
}

} // namespace

std::unique_ptr<responder> make_body_gate(http_session_ptr self,
                                          std::function<void()> resume) {
  return std::make_unique<body_gate>(self, std::move(resume));
}

void authorize_body(http_session_ptr self) {
  auto& state = self->state;
  auto* head = state.connection->awaits_leave();
  if (!head || !state.is<awaiting_request>())
    return;
  auto& services = *state.services;
  state.activity.emplace<authorizing_body>();
  open_request handle{state.body_responder.get(), ++state.request_id};
  if (http::is_write(*head) && services.may_write &&
      !services.may_write(state.stream->peer_address()))
    return handle.answer(http::error_reply(403, write_restricted));
  auto token = services.access ? token_for(services, *head) : std::string();
  when_known(handle, services, token, [self, handle, token] {
    decide_on_body(self, handle, token, !self->state.services->access);
  });
}

} // namespace praetor::actors
