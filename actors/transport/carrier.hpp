#pragma once

// Carries messages between nodes. Actors hold handles and need not know on
// which node another actor lives: a handle from a carrier is a proxy, and works
// with send, request and typed handles like that of a local actor.
//
// Messages may be late or lost. If a connection breaks, the end of a sequence
// may be missing. Each lane keeps the order of the messages that arrive. When a
// peer is lost, requests to it fail at once.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <caf/actor.hpp>
#include <caf/atom.hpp>
#include <caf/error.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::actors::io {

/// The two lanes to a node: a long transfer in one does not delay the
/// heartbeats in the other.
enum class priority : std::uint8_t { control, bulk };

/// In front of an address, it selects a separate, short-lived connection that
/// verifies the server but presents no certificate.
inline constexpr const char* anonymous_prefix = "anonymous@";

/// By datacenter: the "host:port" of mesh gateways that lead to its servers.
using gateway_routes = std::map<std::string, std::vector<std::string>>;

class loop;

struct placed_actor {
  loop* where = nullptr;
  caf::actor who;
};

/// Errors of requests to another node. After the last one the request may have
/// been executed; after the others it is certain that no actor there saw it.
///   caf::sec::cannot_connect_to_node  no connection to that address
///   caf::sec::remote_lookup_failed    no actor is offered there by that name
///   caf::sec::unknown_type            that node cannot decode the message
///   caf::sec::runtime_error           refused here: a queue is full, or the
///                                     message is too large
///   caf::sec::request_receiver_down   the connection, or only the answer, was
///                                     lost
class carrier {
public:
  virtual ~carrier() = default;

  /// A handle to the actor that the node at "host:port" offers by this name.
  /// Returns at once, connected or not. The carrier connects, again and again,
  /// for as long as a handle to that address is held. Any thread.
  virtual caf::actor reach(const std::string& address, caf::atom_value name,
                           priority by) = 0;

  /// Offers an actor of this node to all others. To be called before `start`.
  virtual void offer(caf::atom_value name, caf::actor who) = 0;

  /// Offers several actors under one name, which only one name may do. All
  /// messages of a node go to the same one, also on a later connection. A
  /// carrier may serve the connection of a client agent on that actor's loop.
  virtual void offer_each(caf::atom_value name, std::vector<placed_actor> all) {
    offer(name, std::move(all.front().who));
  }

  /// Changes the limit of connections from one address, if the carrier has one.
  /// Any thread.
  virtual void limit_connections(int per_client) {}

  /// Sets the routes for gateway addresses (gossip/gateway_address.hpp), the
  /// preferred gateway first. Must be called on the carrier's loop.
  virtual void set_gateways(const gateway_routes& routes) {}

  /// The round-trip time of the bulk lane to a distant node; 0 if it is near or
  /// not connected. Must be called on the carrier's loop.
  virtual span round_trip(const std::string& address) { return {}; }

  /// Why the connection to this address is down. Empty if it is up or unused.
  /// Any thread.
  virtual std::optional<error> last_failure(const std::string& address) {
    return {};
  }

  /// Starts to listen and to connect.
  virtual void start() = 0;
  /// Closes all connections, and requests under way fail. To be called before
  /// the loops stop.
  virtual void stop() = 0;
};

} // namespace praetor::actors::io
