#pragma once

// The handles and messages of gossip, which would make interfaces.hpp too long.
// The same rules hold here.

#include "actors/messages/remote_interfaces.hpp"
#include "protocol/gossip/keyring.hpp"
#include "protocol/gossip/output.hpp"
#include "protocol/model/known_members.hpp"

namespace praetor::actors {

/// A packet as it was received. Local.
struct gossip_datagram {
  gossip::endpoint from;
  std::string bytes;
};

/// Takes the answer to a stream.
class gossip_reply_port {
public:
  virtual ~gossip_reply_port() = default;
  /// Sends the answer and closes; an empty one only closes.
  virtual void send(std::string bytes) = 0;
};

/// A request that another member sent over a stream. Local.
struct gossip_call {
  gossip::endpoint from;
  std::string bytes;
  std::shared_ptr<gossip_reply_port> reply;
};

/// The outcome of a stream that we opened. Local.
struct gossip_answer {
  gossip::ticket which = 0;
  gossip::exchange_answer what;
};

/// Addresses to join: "host" or "host:port". Local.
struct gossip_join {
  std::vector<std::string> addresses;
  /// After a restart, the members to look for at their former addresses.
  std::vector<model::known_member> remembered = {};
};

/// How many addresses answered, and a line for each that did not. Local.
struct gossip_joined {
  std::size_t reached = 0;
  std::vector<std::string> failures;
};

struct gossip_force_leave {
  std::string name;
  bool prune = false; // and forget the member
};

/// All members of a pool, with this node's view of them. Local.
struct gossip_members {
  std::string self;
  std::map<std::string, gossip::member> members;
  std::map<std::string, gossip::coordinate> coordinates; // ours, too
  int health_score = 0;
  bool encrypted = false;
  std::string primary_key; // raw bytes, for auto_config; empty: none
};
using gossip_members_ptr = std::shared_ptr<const gossip_members>;

struct gossip_event {
  std::string name;
  std::string payload;
};

/// The answers of a pool's members to a change of their key rings. Local.
struct gossip_keys {
  std::size_t members = 0;                     // asked, ours included
  std::map<std::string, std::string> failures; // by member
  /// By key: how many members have it, and how many encrypt with it.
  std::map<std::string, std::size_t> keys;
  std::map<std::string, std::size_t> primary_keys;
};

/// The names of the pools.
inline constexpr auto lan_pool = "lan";
inline constexpr auto wan_pool = "wan";

/// Makes the catalogue and Raft's configuration follow the members.
using member_reconciler_actor =
    caf::typed_actor<caf::reacts_to<at::report, pool_event>,
                     /// Whether this node leads now.
                     caf::reacts_to<at::lead, bool>,
                     /// The periodic timer.
                     caf::reacts_to<at::tick>,
                     /// To itself: try again to join.
                     caf::reacts_to<at::join>,
                     /// To itself: try again to join the members known before
                     /// the restart.
                     caf::reacts_to<at::renew>>;

/// Saves the known members to disk, for the next start of this node.
using member_recorder_actor =
    caf::typed_actor<caf::reacts_to<at::report, pool_event>,
                     /// To itself: write the file.
                     caf::reacts_to<at::flush>,
                     /// The node leaves on purpose; answers once that is saved.
                     caf::replies_to<at::leave>::with<bool>>;

/// Forwards requests to other datacenters, which it finds by gossip.
using datacenter_router_actor =
    datacenters_actor::extend<caf::reacts_to<at::report, pool_event>,
                              /// To itself: try again to join.
                              caf::reacts_to<at::join>,
                              /// The periodic timer.
                              caf::reacts_to<at::tick>>;

/// Responds to a member's health report with a receipt, or with no bytes.
using report_receiver_actor = caf::typed_actor<
    caf::replies_to<at::received, gossip_datagram>::with<gossip_datagram>>;

/// This node's part in one gossip pool.
using gossip_prober_actor = caf::typed_actor<
    caf::reacts_to<at::received, gossip_datagram>,
    caf::reacts_to<at::call, gossip_call>,
    caf::reacts_to<at::report, gossip_answer>,
    /// The next deadline of the core.
    caf::reacts_to<at::tick>,
    /// Answers once each address has answered or failed.
    caf::replies_to<at::join, gossip_join>::with<gossip_joined>,
    /// Leaves the pool; answers after the members have had time to hear it.
    caf::replies_to<at::leave>::with<bool>,
    /// Marks a failed member as left. `errc::not_found`: no such member.
    caf::replies_to<at::remove, gossip_force_leave>::with<error>,
    /// All members, as of now.
    caf::replies_to<at::read>::with<gossip_members_ptr>,
    /// Sets these tags of this node. An empty value removes the tag.
    caf::replies_to<at::update, gossip::tag_map>::with<error>,
    caf::replies_to<at::fire, gossip_event>::with<error>,
    /// Asks every member, this one included, to change its key ring.
    caf::replies_to<at::keys, gossip::key_request>::with<gossip_keys>,
    /// Replaces and saves this node's keys. Members cannot change them
    /// afterwards.
    caf::replies_to<at::keys, gossip::keyring>::with<error>,
    /// Sends a health report to that address, and responds with the receipt.
    caf::replies_to<at::publish, gossip_datagram>::with<gossip_answer>,
    caf::reacts_to<at::publish, report_receiver_actor>,
    /// Adds a listener for all events; the first ones are the present members.
    caf::reacts_to<at::subscribe, gossip_listener_actor>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_datagram)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_call)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_join)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_joined)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_force_leave)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_members_ptr)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_event)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::gossip::key_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::gossip::keyring)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::gossip_keys)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::gossip::tag_map)
