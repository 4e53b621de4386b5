#pragma once

// CAF's own carrier: BASP, by its middleman. Kept for comparison, and for tests
// of the node on another transport. It differs from `link`:
//   - both lanes are one connection, so a long transfer delays heartbeats;
//   - requests under way are limited, but not the bytes that wait;
//   - two nodes with the same process number in one network namespace
//     (containers on the host's network) mistake each other for themselves;
//   - peers are trusted to send well-formed bytes.
//
// Each node publishes one actor, its door. All messages between nodes go
// through doors and carry the name of the actor that they are for.

#include "actors/transport/carrier.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <caf/fwd.hpp>

#include <memory>
#include <vector>

namespace praetor::actors::io {

struct basp_limits {
  /// Time for one attempt to connect, and then for the handshake.
  span attempt_max = std::chrono::seconds(1);
  span handshake_max = std::chrono::seconds(2);
  span retry_min = std::chrono::milliseconds(50);
  span retry_max = std::chrono::seconds(1);
  /// Messages that may wait for a connection that is being made.
  std::size_t waiting_max = 4'096;
  /// Requests that may wait for an answer.
  std::size_t pending_max = 1u << 16;
};

struct basp_settings {
  /// Each "host:port"; port 0 takes a free one.
  std::vector<std::string> listen;
  /// Addresses by which others know this node: `reach` returns our own actors
  /// for them.
  std::vector<std::string> own_addresses;
  basp_limits limits;
};

class basp final : public carrier {
public:
  /// To be called before the actor system is made, which loads CAF's middleman.
  /// Nodes of another cluster are refused.
  static void configure(caf::actor_system_config& config,
                        const std::string& cluster);

  /// Binds at once. The system must have been configured by `configure`.
  /// Requests for an actor that is not offered yet fail.
  static result<std::unique_ptr<basp>> make(caf::actor_system& system,
                                            basp_settings settings);
  ~basp() override;

  caf::actor reach(const std::string& address, caf::atom_value name,
                   priority by) override;
  void offer(caf::atom_value name, caf::actor who) override;
  void start() override;
  void stop() override;

  /// The ports of `listen`, in that order.
  const std::vector<int>& ports() const { return ports_; }

  class door;
  class peer;

private:
  struct shared;
  explicit basp(std::shared_ptr<shared> common) : common_(std::move(common)) {}

  std::shared_ptr<shared> common_;
  std::vector<int> ports_;
};

} // namespace praetor::actors::io
