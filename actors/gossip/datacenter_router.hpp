#pragma once

#include "actors/base/clock.hpp"
#include "actors/gossip/pool_join.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors {

/// How often servers of ours that are missing from the WAN pool are joined to
/// it, and the datacenters are sorted by round-trip time.
inline constexpr span flood_interval = std::chrono::seconds(10);

/// Datacenters that are known at once; further ones cannot be reached.
inline constexpr std::size_t datacenters_max = 256;

struct datacenter_router_parts {
  datacenter_router_parts() = default;
  std::string datacenter;     // ours
  std::string acl_primary;    // empty unless this is a secondary with ACLs
  gossip_prober_actor wan;    // the pool of all datacenters' servers
  gossip_prober_actor lan;    // our own pool, whose servers join the WAN
  pool_join wanted;           // WAN addresses to join
  bool uses_gateways = false; // for the servers that do so too
  /// If set, a datacenter counts only after it has responded over TLS.
  bool is_enrolled = false;
  /// Servers of other datacenters that were known before the restart.
  std::vector<model::known_member> remembered;
  std::shared_ptr<shared_state> readers; // where the datacenters' names are
                                         // published
  clock* time = nullptr;
  /// Makes the client of one datacenter, which is then sent the list of its
  /// servers.
  std::function<cluster_client_actor()> make_way;
};

/// Follows the servers of all datacenters by gossip in the WAN pool, and
/// forwards requests to them.
struct datacenter_router_state : datacenter_router_parts {
  datacenter_router_state() = default;
  static inline const char* name = "datacenter_router";

  struct way {
    cluster_client_actor cluster;
    server_list servers; // as last sent to `cluster`
    bool has_responded = false;
    bool is_probing = false;
  };

  std::map<std::string, gossip::member> members;       // of the WAN, by name
  std::map<std::string, gossip::member> locals;        // servers of the LAN
  std::map<std::string, way> ways;                     // by datacenter
  std::map<std::uint64_t, cluster_client_actor> asked; // requests under way, by
                                                       // ticket
  bool rejoins = false; // `remembered` are being joined
};

using datacenter_router_ptr =
    io::pinned_ptr<datacenter_router_actor, datacenter_router_state>;

datacenter_router_actor::behavior_type
datacenter_router(datacenter_router_ptr self,
                  std::shared_ptr<datacenter_router_parts> parts);

/// The datacenters of these members except ours, nearest first: by the median
/// of the estimated round trips to their servers, then by name.
std::vector<std::string> datacenters_by_distance(const gossip_members& pool,
                                                 const std::string& ours);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::datacenter_router_parts>)
