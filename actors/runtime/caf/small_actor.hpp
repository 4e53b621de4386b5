#pragma once

// An actor for things that exist in thousands, such as health checkers. CAF's
// event-based actors take more than a kilobyte each, most of it for features
// that a small actor does not use: it makes no requests, monitors no actor and
// answers at once. A small actor consists of its state and the waiting
// messages; its table of handlers lives for one turn.

#include "actors/runtime/loop.hpp"

#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>
#include <caf/send.hpp>

namespace praetor::actors::io {

/// State has `static Handle::behavior_type handlers(small_ptr<...> self)`. Its
/// default constructor must make it empty, because a new state replaces the old
/// one when the actor ends.
template <class Handle, class State>
class small_actor final : public caf::monitorable_actor, public caf::resumable {
public:
  small_actor(caf::actor_config& config, loop* where)
      : monitorable_actor(config), loop_(where) {}

  State state;

  template <class To, class... Ts>
  void send(const To& whom, Ts&&... what) {
    caf::anon_send(whom, std::forward<Ts>(what)...);
  }
  /// Ends the actor after this message and clears its state.
  void quit() { setf(is_terminated_flag); }

  // -- caf::abstract_actor; any thread ----------------------------------------
  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* unit) override {
    bool is_first = exclusive_critical_section([&] {
      mailbox_.push_back(std::move(what));
      return !std::exchange(is_ready_, true);
    });
    if (!is_first)
      return;
    intrusive_ptr_add_ref(ctrl());
    if (loop_)
      loop_->exec_later(this);
    else if (unit)
      unit->exec_later(this);
    else
      home_system().scheduler().enqueue(this);
  }

  // -- caf::resumable ---------------------------------------------------------
  subtype_t subtype() const override { return loop_ ? io_actor : unspecified; }
  void intrusive_ptr_add_ref_impl() override { intrusive_ptr_add_ref(ctrl()); }
  void intrusive_ptr_release_impl() override { intrusive_ptr_release(ctrl()); }

  /// Handles the waiting messages; those that arrive meanwhile get the next
  /// turn.
  resume_result resume(caf::execution_unit* unit, std::size_t) override {
    std::vector<caf::mailbox_element_ptr> waiting;
    exclusive_critical_section([&] { waiting.swap(mailbox_); });
    for (auto& one : waiting)
      handle(one, unit);
    return exclusive_critical_section([&] {
      is_ready_ = !mailbox_.empty();
      return is_ready_ ? resume_later : awaiting_message;
    });
  }

private:
  void handle(caf::mailbox_element_ptr& one, caf::execution_unit* unit) {
    if (getf(is_terminated_flag))
      return bounce(one);
    if (handle_system_message(*one, unit, false)) {
      if (getf(is_cleaned_up_flag)) // it was told to end
        quit();
    } else {
      auto answer = State::handlers(this).unbox()(one->content());
      if (!answer)
        bounce(one, caf::make_error(caf::sec::unexpected_message));
      else if (one->mid.is_request() && one->sender)
        one->sender->enqueue(caf::strong_actor_ptr(ctrl()),
                             one->mid.response_id(), std::move(*answer), unit);
    }
    if (!getf(is_terminated_flag))
      return;
    state = State();
    cleanup(caf::exit_reason::normal, unit);
  }

  loop* loop_;
  std::vector<caf::mailbox_element_ptr> mailbox_; // guarded by CAF's own mutex
  bool is_ready_ = false; // guarded by the same; a turn is due or under way
};

template <class Handle, class State>
using small_ptr = small_actor<Handle, State>*;

/// Spawns a small actor, on a loop or on the scheduler if that is null, and
/// calls `begin` at once, on this thread.
template <class Handle, class State, class... Ts, class... Us>
Handle spawn_small(caf::actor_system& system, loop* where,
                   void (*begin)(small_ptr<Handle, State>, Ts...), Us&&... xs) {
  caf::actor_config config{where};
  auto made = caf::make_actor<small_actor<Handle, State>, Handle>(
      system.next_actor_id(), system.node(), &system, config, where);
  begin(caf::actor_cast<small_ptr<Handle, State>>(made),
        std::forward<Us>(xs)...);
  return made;
}

} // namespace praetor::actors::io
