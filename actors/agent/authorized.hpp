#pragma once

// How API requests reach the agent's components. Only the agent has their
// handles, and it forwards a request only after the ACL check.

#include "actors/messages/interfaces.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/client_turns.hpp"
#include "http/replies.hpp"
#include "protocol/base/fair/fair_quota.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_response_promise.hpp>

namespace praetor::actors {

/// An API request that has passed the agent's ACL check.
template <class Request>
struct authorized {
  Request request;
  bool pretty = false;
  std::string token;    // for passing the request on to other servers
  model::rights rights; // for filtering results; null if ACLs are disabled
  model::author author;

  client_id client() const {
    return client_of(rights ? token : "", author.address, author.node);
  }
};

/// The signature of a component that serves `Request`.
template <class Request>
using serves = typename caf::replies_to<authorized<Request>>::template with<
    http::rendered_ptr>;

using agent_reply = caf::typed_response_promise<http::rendered_ptr>;

/// Sends the response to an API request. Must be called exactly once.
using reply_callback = std::function<void(const http::rendered_ptr&)>;

inline reply_callback reply_callback_for(agent_reply promise) {
  return [promise =
              std::move(promise)](const http::rendered_ptr& response) mutable {
    promise.deliver(response);
  };
}

/// Makes the message handler for `serves<Request>` from a function that may
/// respond at once or later.
template <class Self, class Request>
auto api_handler(Self self, void (*handle)(Self, const authorized<Request>&,
                                           const reply_callback&)) {
  return [self, handle](const authorized<Request>& call) {
    agent_reply promise =
        self->template make_response_promise<http::rendered_ptr>();
    io::bill_message(call.client());
    handle(self, call, reply_callback_for(promise));
    return promise;
  };
}

/// Responds with status 500 if a request to another actor fails.
inline on_failure respond_with_error(caf::scheduled_actor* self,
                                     reply_callback respond) {
  return [self, respond = std::move(respond)](caf::error& failure) {
    respond(http::error_reply(500, self->system().render(failure)));
  };
}

} // namespace praetor::actors

template <class Request>
struct caf::allowed_unsafe_message_type<praetor::actors::authorized<Request>>
    : std::true_type {};
