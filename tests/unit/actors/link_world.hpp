#pragma once

// Nodes for the tests of `link`, each with a carrier on a free port and, if
// wished, an actor that answers there.

#include "actors/transport/link.hpp"
#include "tests/unit/actors/carrier_world.hpp"

namespace praetor::tests {

inline constexpr auto by_name = caf::atom("echo");

inline actors::io::link_settings settings_of(const std::string& name,
                                             int port = 0) {
  actors::io::link_settings made;
  made.listen = {"127.0.0.1:" + std::to_string(port)};
  made.cluster = "dc1";
  made.node = name;
  made.incarnation = 1;
  // Failures shall show soon; nothing here waits for these times but by them.
  made.limits.retry_max = std::chrono::milliseconds(100);
  return made;
}

class world_node {
public:
  explicit world_node(actors::io::link_settings settings) {
    auto made = actors::io::link::make(system, on, std::move(settings));
    REQUIRE(made);
    carrier = *std::move(made);
  }
  ~world_node() {
    carrier->stop();
    on.stop();
    carrier.reset();
    system.await_actors_before_shutdown(false);
  }

  void start() {
    on.start();
    carrier->start();
  }
  void offer_echo() { carrier->offer(by_name, system.spawn(echo)); }
  std::string address() const {
    return "127.0.0.1:" + std::to_string(carrier->ports().front());
  }

  carrier_config config;
  caf::actor_system system{config};
  actors::io::loop on{system};
  std::unique_ptr<actors::io::link> carrier;
};

inline std::unique_ptr<world_node>
start_echo(actors::io::link_settings settings) {
  auto made = std::make_unique<world_node>(std::move(settings));
  made->offer_echo();
  made->start();
  return made;
}

inline std::unique_ptr<world_node> echo_node(const std::string& name,
                                             int port = 0) {
  return start_echo(settings_of(name, port));
}

} // namespace praetor::tests
