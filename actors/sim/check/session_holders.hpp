#pragma once

// Applications that hold sessions on the client agents' nodes, and the
// invariant that a live node never loses a session early: a session exists for
// its TTL from the moment that an acknowledged renewal was sent.

#include "actors/sim/world.hpp"

namespace praetor::actors::sim {

class session_holders {
public:
  session_holders(world& cluster, std::uint64_t seed);

  void start();
  /// Sends no more requests. The invariant is checked until the run ends.
  void stop() { is_active_ = false; }

  std::uint64_t renewals() const { return renewals_; }

private:
  struct holder {
    node_id node;
    bool has_exact_ttl = false;
    session_id session; // empty: none
  };
  struct guarantee {
    bool has_exact_ttl = false;
    instant valid_until{};
    std::optional<instant> ended_at;
  };

  void act(holder& client);
  void act_later(holder& client);
  void create(holder& client);
  void renew(holder& client);
  void extend(const holder& client, instant sent_at);
  void audit();

  world& cluster_;
  prng rng_;
  std::vector<holder> holders_;
  std::map<session_id, guarantee> guarantees_;
  std::uint64_t sessions_created_ = 0;
  std::uint64_t renewals_ = 0;
  bool has_server_crashed_ = false;
  bool is_active_ = true;
};

} // namespace praetor::actors::sim
