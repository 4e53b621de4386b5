#pragma once

// Stands in for the HTTP sessions that `own_api` opens.

#include "actors/messages/interfaces.hpp"
#include "tests/support/actor_world.hpp"

namespace praetor::tests {

class fake_api {
public:
  explicit fake_api(actor_world& world) : world_(world) {}

  std::vector<actors::remote_request> requests;
  int opened = 0;
  int closed = 0;

  actors::http_session_actor open() {
    ++opened;
    return world_.stand_in<actors::http_session_actor>(
        [this](caf::event_based_actor* self) {
          return caf::message_handler{
              [this, self](actors::at::call,
                           const actors::remote_request& call) {
                requests.push_back(call);
                auto promise = self->make_response_promise();
                pending_[call.target.substr(0, call.target.find('?'))] = {
                    caf::actor_cast<caf::actor>(self), promise};
                return promise;
              },
              [this](actors::at::closed) { ++closed; }};
        });
  }

  /// Responds to the latest request for `path`. Status 0 is a closed session.
  void respond(const std::string& path, int status, const std::string& body,
               modify_index index) {
    actors::remote_reply reply;
    reply.status = status;
    reply.body = body;
    reply.source.index = index;
    if (status == 0)
      reply.failure = fail(errc::unavailable, body);
    auto call = pending_.at(path);
    world_.inside(call.first, [&] { call.second.deliver(reply); });
  }

private:
  actor_world& world_;
  std::map<std::string, std::pair<caf::actor, caf::response_promise>> pending_;
};

} // namespace praetor::tests
