#pragma once

// The request that an actor is answering, as those see it who carry it out.

#include "actors/messages/client_presence.hpp"
#include "http/records/render.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/model/stamp.hpp"
#include "protocol/tracing/request_notes.hpp"

#include <caf/scheduled_actor.hpp>

namespace praetor::actors {

/// An actor that gets requests: an HTTP session, or the RPC server.
class responder {
public:
  virtual ~responder() = default;
  /// Who sends messages on behalf of its requests.
  virtual caf::scheduled_actor* actor() const = 0;
  /// False once the request was answered, or whoever sent it is gone.
  virtual bool is_awaited(std::uint64_t number) const = 0;
  virtual void answer(std::uint64_t number, const http::rendered_ptr& what,
                      const http::read_source* source) = 0;
  /// Concludes a write whose sender wants the outcome itself. False: the sender
  /// needs an HTTP response, and still waits.
  virtual bool take_outcome(std::uint64_t, const model::outcome&) {
    return false;
  }
  /// The write may take effect from now on, so it must not be repeated.
  virtual void begin_write(std::uint64_t) {}
  /// Whether the request has had no effect, and `redirect` can handle it.
  virtual bool can_redirect(std::uint64_t) const { return false; }
  /// Takes the request from this lagging follower, for the leader to execute.
  virtual void redirect(std::uint64_t) {}
  /// Has `blocking_queries` answer when that changes, or its time is over.
  virtual void wait(std::uint64_t number,
                    std::shared_ptr<const http::read_action> asked) = 0;
  /// Who sent a request, as far as that is known without its token.
  virtual model::author requester(std::uint64_t number) const = 0;
  /// The verified token of a request, or else its address.
  virtual client_id account(std::uint64_t) const { return {}; }
  /// The datacenter for which the primary handles an ACL request; empty: its
  /// own.
  virtual std::string acl_datacenter(std::uint64_t) const { return {}; }
  /// Called after an answer that came in a later turn than its request.
  virtual void go_on() {}
  /// What is noted of the request for its trace; null: there will be none.
  virtual tracing::request_notes* notes(std::uint64_t) { return nullptr; }
  /// By default, all requests come from one connection.
  virtual presence_ref presence(std::uint64_t) { return presence_; }

private:
  std::shared_ptr<client_presence> presence_ =
      std::make_shared<client_presence>();
};

/// One request of a responder, by its number there. It may be answered at
/// once or later, but only within the turns of the responder's actor.
struct open_request {
  responder* from = nullptr;
  std::uint64_t number = 0;

  caf::scheduled_actor* actor() const { return from->actor(); }
  bool is_awaited() const { return from->is_awaited(number); }
  void answer(const http::rendered_ptr& what,
              const http::read_source* source = nullptr) const {
    from->answer(number, what, source);
  }
  bool take_outcome(const model::outcome& outcome) const {
    return from->take_outcome(number, outcome);
  }
  void begin_write() const { from->begin_write(number); }
  bool can_redirect() const { return from->can_redirect(number); }
  void redirect() const { from->redirect(number); }
  void wait(std::shared_ptr<const http::read_action> asked) const {
    from->wait(number, std::move(asked));
  }
  model::author requester() const { return from->requester(number); }
  /// Pass the request's token only if it is known to be valid.
  client_id client(std::string_view token = {}) const {
    auto sender = requester();
    return client_of(token, sender.address, sender.node);
  }
  client_id account() const { return from->account(number); }
  presence_ref presence() const { return from->presence(number); }
  std::string acl_datacenter() const { return from->acl_datacenter(number); }
  void go_on() const { from->go_on(); }
  tracing::request_notes* notes() const { return from->notes(number); }
};

} // namespace praetor::actors
