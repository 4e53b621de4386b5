#pragma once

// What the applications, the operator and the judge of one run share.

#include "actors/sim/applications/ledger.hpp"
#include "actors/sim/applications/model.hpp"
#include "actors/sim/applications/orders.hpp"
#include "actors/sim/applications/report.hpp"
#include "actors/sim/applications/wire.hpp"
#include "actors/sim/faults/faults.hpp"
#include "protocol/base/stagger.hpp"

namespace praetor::actors::sim::apps {

using namespace std::chrono_literals;

inline constexpr std::uint64_t quota_bytes = 1'500'000;

/// The holder of a series of tokens, which rotations continue.
enum class account : std::uint8_t {
  frontend,
  monitor,
  batch, // holds locks, and reads rarely
  resolver,
  deployer,
  files,
  agent, // its serial is the number of the host
  root,
  visitor, // its only token expires
};

std::string secret_of(account holder, std::size_t serial = 0);

template <class Items>
auto pick(prng& rng, const Items& items) {
  return *std::next(std::begin(items), rng.below(std::size(items)));
}

struct site {
  world& cluster;
  prng rng; // events use the storm's generator instead
  ledger past = {};
  world_model model = {};
  order_book orders = {};
  caller_report report = {};
  /// The crashes of each client agent, without its orderly stops.
  std::map<std::size_t, std::size_t> crashes = {};

  instant now() const { return cluster.time.now(); }
  std::size_t pick_host(prng& generator) const {
    return pick(generator, model.hosts).first;
  }
  /// Beside a leak, a service with a tenth of the quota can grow this far.
  bool has_room() const { return past.stored_bytes < quota_bytes * 102 / 100; }
  /// As a store of secrets would give it: the latest one that exists.
  std::string token_of(account holder) const;
  /// Fails the run.
  void note(const char* invariant, const finding& wrong);
  /// Stops a client agent as a signal does, and starts it after the delay.
  void restart_agent(std::size_t host, span delay);
};

} // namespace praetor::actors::sim::apps
