#pragma once

#include "actors/sim/scenario/testbed.hpp"
#include "actors/sim/world.hpp"

namespace praetor::actors::sim {

/// A world as stories see it.
class simulated_testbed : public testbed {
public:
  explicit simulated_testbed(world& where) : where_(where) {}

  network& net() override { return where_.net(); }
  timeline& time() override { return where_.time; }
  std::size_t servers() const override { return where_.size(); }
  node_view look_at(std::size_t node) override;
  std::uint64_t digest_of(std::size_t server) override;
  modify_index reached() override { return where_.checks().reached(); }
  std::string violation() override { return where_.checks().violation(); }

  bool run_for(span passing) override { return where_.run_for(passing); }
  told ask(std::size_t server, const client_step& what, span at_most) override;

  void react() override { where_.after_event(); }
  void skip(span passing) override { run_for(passing); }
  void crash(std::size_t node) override;
  std::string start(std::size_t node) override;
  void set_paused(std::size_t node, bool on) override;
  void transfer(std::size_t from, std::optional<std::size_t> to) override;
  node_clock& clock_of(std::size_t node) override;
  void change_disk(std::size_t node, const disk_step& how) override;

private:
  bool is_server(std::size_t node) const { return node < where_.size(); }

  world& where_;
};

} // namespace praetor::actors::sim
