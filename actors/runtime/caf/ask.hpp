#pragma once

// Requests between actors. `request(self, whom, what...).then(done, failed)`
// does what CAF's `self->request(whom, caf::infinite, what...)` does. There,
// every pair of lambdas makes a class of its own with a dozen functions; here
// handlers are `std::function`s, and one class serves each kind of reply.

#include "actors/runtime/caf/message_match.hpp"
#include "protocol/base/assert.hpp"

#include <caf/actor_cast.hpp>
#include <caf/behavior.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/response_type.hpp>
#include <caf/scheduled_actor.hpp>

#include <functional>

namespace praetor::actors {

using on_failure = std::function<void(caf::error&)>;

/// A request whose reply consists of these values.
template <class... Reply>
class pending_reply {
public:
  using on_reply = std::function<void(const Reply&...)>;

  pending_reply(caf::scheduled_actor* self, caf::message_id id)
      : self_(self), id_(id) {}

  /// Takes both handlers: without one for failures, an error ends this actor.
  void then(on_reply done, on_failure failed) const {
    await<const Reply&...>(std::move(done), std::move(failed));
  }

  /// As `then`, for a handler that moves from the reply.
  void then_take(std::function<void(Reply&...)> done, on_failure failed) const {
    await<Reply&...>(std::move(done), std::move(failed));
  }

private:
  template <class... Parameters>
  class handlers final : public caf::detail::behavior_impl {
  public:
    handlers(std::function<void(Parameters...)>&& done, on_failure&& failed)
        : done_(std::move(done)), failed_(std::move(failed)) {}

    using behavior_impl::invoke;
    caf::match_case::result invoke(caf::detail::invoke_result_visitor& visitor,
                                   caf::type_erased_tuple& values) override {
      auto how = handler_of<Parameters...>::call(done_, visitor, values);
      return how != caf::match_case::no_match
                 ? how
                 : handler_of<caf::error&>::call(failed_, visitor, values);
    }

  private:
    std::function<void(Parameters...)> done_;
    on_failure failed_;
  };

  template <class... Parameters>
  void await(auto&& done, on_failure&& failed) const {
    caf::behavior::impl_ptr both(
        new handlers<Parameters...>(std::move(done), std::move(failed)), false);
    self_->add_multiplexed_response_handler(id_,
                                            caf::behavior(std::move(both)));
  }

  caf::scheduled_actor* self_;
  caf::message_id id_;
};

template <class Types>
struct pending_reply_of;
template <class... Reply>
struct pending_reply_of<caf::detail::type_list<Reply...>> {
  using type = pending_reply<Reply...>;
};

inline caf::message_id post_request(caf::scheduled_actor* self,
                                    caf::abstract_actor* whom,
                                    caf::mailbox_element_ptr what) {
  PRAETOR_ASSERT(whom);
  auto id = what->mid = self->new_request_id(caf::message_priority::normal);
  whom->enqueue(std::move(what), self->context());
  return id.response_id();
}

/// For a request that its sender keeps, as it may have to repeat it.
template <class Reply, class Handle>
pending_reply<Reply> request_kept(caf::scheduled_actor* self,
                                  const Handle& whom, caf::message what) {
  return {self, post_request(self, caf::actor_cast<caf::abstract_actor*>(whom),
                             caf::make_mailbox_element(self->ctrl(), {}, {},
                                                       std::move(what)))};
}

template <class Handle, class... Ts>
auto request(caf::scheduled_actor* self, const Handle& whom, Ts&&... what) {
  using sent = caf::detail::type_list<
      typename caf::detail::implicit_conversions<std::decay_t<Ts>>::type...>;
  using reply = caf::response_type_unbox<typename Handle::signatures, sent>;
  static_assert(reply::valid, "the receiver does not accept such a message");
  auto id = post_request(self, caf::actor_cast<caf::abstract_actor*>(whom),
                         caf::make_mailbox_element(self->ctrl(), {}, {},
                                                   std::forward<Ts>(what)...));
  return typename pending_reply_of<typename reply::type>::type(self, id);
}

} // namespace praetor::actors
