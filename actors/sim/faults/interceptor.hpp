#pragma once

// Intercepts the messages to another actor. Answers go directly to the sender.

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include <functional>

namespace praetor::actors::sim {

class door : public caf::monitorable_actor {
public:
  using pass = std::function<void(caf::mailbox_element_ptr)>;
  door(caf::actor_config& config, pass what)
      : monitorable_actor(config), pass_(std::move(what)) {}
  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit*) override {
    pass_(std::move(what));
  }

private:
  pass pass_;
};

template <class Handle, class Door = door>
Handle make_door(caf::actor_system& system, door::pass what) {
  caf::actor_config config;
  return caf::actor_cast<Handle>(caf::make_actor<Door, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config, std::move(what)));
}

} // namespace praetor::actors::sim
