#pragma once

#include "actors/base/clock.hpp"
#include "actors/gossip/pool_metrics.hpp"
#include "actors/gossip/seal.hpp"
#include "actors/gossip/server_roles.hpp"
#include "actors/messages/gossip_interfaces.hpp"
#include "actors/messages/gossip_port.hpp"
#include "actors/messages/gossip_status.hpp"
#include "actors/runtime/loop.hpp"
#include "protocol/gossip/core.hpp"
#include "protocol/gossip/isolation.hpp"

namespace praetor::actors {

/// Least time between two log lines about packets that do not open: a flood of
/// them must not flood the log.
inline constexpr span refused_log_interval = std::chrono::seconds(5);

/// Addresses of one join at most: half of the exchanges that can be under way.
inline constexpr std::size_t join_addresses_max = gossip::exchanges_max / 2;

/// First ticket of key requests and Consul probes, above all of the core's.
inline constexpr gossip::ticket key_tickets_begin = 1ull << 63;

/// How many members are asked at once to change their key rings, and how long
/// each may take.
inline constexpr std::size_t key_requests_max = 16;
inline constexpr span key_request_timeout = std::chrono::seconds(5);

struct gossip_prober_parts {
  gossip_prober_parts() = default;
  std::unique_ptr<gossip::core> core; // decides
  std::unique_ptr<gossip_port> port;  // sends and receives
  gossip_seal seal;
  clock* time = nullptr;
  metrics_recorder metrics;
  std::string pool = lan_pool;
  std::string log_name = "agent.server"; // before ".serf.lan" in the log
  std::uint16_t default_port = 8301;     // for addresses that name none
  /// Saves the key ring for the next start; none: it is not saved.
  std::function<status(const gossip::keyring&)> keep_keys;
  /// The keys come from the servers, and members cannot change or read them.
  bool has_managed_keys = false;
  server_roles roles;
  /// Learns whether this member is cut off or refused. Null in the WAN pool.
  std::shared_ptr<gossip_status> published;
};

/// State of one prober.
struct gossip_prober_state : gossip_prober_parts {
  gossip_prober_state() = default;
  static inline const char* name = "gossip_prober";

  /// A join of several addresses that is under way.
  struct joining {
    std::size_t pending = 0;
    gossip_joined done;
    caf::typed_response_promise<gossip_joined> promise;
  };

  /// A change of all members' key rings that is under way.
  struct key_round {
    gossip::key_request wanted;
    std::vector<gossip::member> left;
    std::size_t pending = 0;
    gossip_keys found;
    caf::typed_response_promise<gossip_keys> promise;
  };

  std::vector<gossip_listener_actor> listeners;
  /// By ticket: the round, and the name of the member that was asked.
  std::map<gossip::ticket, std::pair<std::shared_ptr<key_round>, std::string>>
      key_requests;
  /// By ticket: failed joins that wait for the response to a Consul probe.
  std::map<gossip::ticket, gossip::join_ended> consul_probes;
  std::map<gossip::ticket, caf::typed_response_promise<gossip_answer>>
      sent_reports;
  report_receiver_actor report_receiver; // null on client agents
  std::size_t pending_reports = 0;       // at that receiver
  gossip::counters judged;               // by `report_pool_health`
  gossip::isolation isolation;
  gossip::ticket next_key_ticket = key_tickets_begin;
  std::map<std::uint64_t, joining> joins;
  std::map<gossip::ticket, std::uint64_t> join_of;
  std::uint64_t next_join = 1;
  std::vector<caf::typed_response_promise<bool>> leavers;
  timer_id timer{};
  instant armed = instant::max();
  std::uint64_t refused = 0; // packets that did not open, since the last log
                             // line
  instant refused_line_due{};
  gossip::counters reported; // as metrics
};

using gossip_prober_ptr =
    io::pinned_ptr<gossip_prober_actor, gossip_prober_state>;

gossip_prober_actor::behavior_type
gossip_prober(gossip_prober_ptr self,
              std::shared_ptr<gossip_prober_parts> parts);

/// Parses "10.0.0.1", "host:8301", "[::1]:8301" or "::1".
result<gossip::endpoint> parse_endpoint(const std::string& text,
                                        std::uint16_t default_port);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::gossip_prober_parts>)
