#include "actors/serving/body_gate.hpp"

#include "actors/serving/execution.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "http/routes/bodies.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {
namespace {

// Stands for a request whose body may not come in: an answer refuses it.
class body_gate final : public responder {
public:
  body_gate(http_session_ptr self, std::function<void()> resume)
      : self_(self), resume_(std::move(resume)) {}

  caf::scheduled_actor* actor() const override { return self_; }
  bool is_awaited(std::uint64_t number) const override {
    return self_->state.judging && self_->state.judged == number;
  }
  void answer(std::uint64_t, const http::rendered_ptr& what,
              const http::read_source*) override {
    self_->state.judging = false;
    self_->state.connection->refuse_body(
        {what->status, what->body ? *what->body : std::string()});
  }
  void wait(std::uint64_t, std::shared_ptr<const http::read_action>) override {
    PRAETOR_ASSERT(false); // nothing was asked for yet
  }
  model::author requester(std::uint64_t) const override { return {}; }
  void go_on() override { resume_(); }

private:
  http_session_ptr self_;
  std::function<void()> resume_;
};

// Nobody is refused by rights that may be outdated.
void decide_on_body(http_session_ptr self, const open_request& to,
                    const std::string& token, bool is_newest) {
  auto& state = self->state;
  auto& with = *state.services;
  auto newest = with.readers->newest();
  auto who =
      with.access ? with.access->rights_here(token, *newest) : model::rights();
  auto ok = http::may_send_body(*state.connection->awaits_leave(), who,
                                *with.node_context);
  if (!ok && !is_newest) {
    auto again = [=] { decide_on_body(self, to, token, true); };
    if (!with.access->rules().asks_others)
      return when_fresh(to, with, {}, again);
    with.access->doubt(token);
    return when_known(to, with, token, again);
  }
  if (!ok)
    return refuse(to, ok.failure());
  state.judging = false;
  state.connection->take_body();
}

} // namespace

std::unique_ptr<responder> make_body_gate(http_session_ptr self,
                                          std::function<void()> resume) {
  return std::make_unique<body_gate>(self, std::move(resume));
}

void judge_body(http_session_ptr self) {
  auto& state = self->state;
  auto* head = state.connection->awaits_leave();
  if (!head || state.judging)
    return;
  auto& services = *state.services;
  state.judging = true;
  open_request to{state.gate.get(), ++state.judged};
  if (http::is_write(*head) && services.may_write &&
      !services.may_write(state.stream->peer_address()))
    return to.answer(http::error_reply(403, write_restricted));
  auto token = services.access ? token_for(services, *head) : std::string();
  when_known(to, services, token,
             [=] { decide_on_body(self, to, token, !services.access); });
}

} // namespace praetor::actors
