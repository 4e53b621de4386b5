#pragma once

#include "actors/base/clock.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/gossip/pool_join.hpp"
#include "actors/messages/certificate_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/gossip/features.hpp"
#include "protocol/raft/autopilot.hpp"
#include "protocol/raft/generation.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>

namespace praetor::storage {
class disk;
} // namespace praetor::storage

namespace praetor::actors {

struct server;

/// How often the leader compares Raft's configuration with the members.
inline constexpr span autopilot_interval = std::chrono::seconds(1);

/// How often the leader compares all members with the catalogue. In between it
/// follows single changes (Consul's interval).
inline constexpr span reconcile_interval = std::chrono::seconds(60);

/// Members that one message compares with the catalogue; the rest follows with
/// the next ones. Session renewals wait meanwhile.
inline constexpr std::size_t reconciled_at_once_max = 1024;

/// An operator's removal is recorded before it is carried out. The record of a
/// server that is still in Raft after this time is dropped: the removal failed.
inline constexpr span removal_time_max = std::chrono::seconds(30);

/// How often a server that may have another log is asked for its generation.
inline constexpr span claim_interval = std::chrono::seconds(1);

/// How often the log says that a server belongs to another cluster.
inline constexpr span stranger_report_interval = std::chrono::minutes(1);

/// How long a leader waits for a node of the catalog that gossip has not
/// reported, until the node counts as failed. Agents retry every 30 s.
inline constexpr span unlisted_failure_time = std::chrono::seconds(75);

/// How long a server waits for members that it knew before, until it removes
/// their nodes and requires tokens without them.
inline constexpr span member_return_time_max = std::chrono::minutes(5);

struct member_reconciler_parts {
  member_reconciler_parts() = default;
  std::string node_name;
  node_id id;
  std::string datacenter;
  cluster_client_actor cluster;
  raft_peer_actor raft;     // none: a client agent
  bootstrapper_actor joins; // none: no other servers, or a client agent
  /// Of a client that has to get a certificate first: hears of the servers
  /// instead of `cluster`.
  certificate_keeper_actor certificates;
  gossip_prober_actor prober;                  // none: no other nodes
  pool_join wanted;                            // LAN addresses to join
  std::vector<model::known_member> remembered; // from before the restart
  std::string data_dir;
  /// The voter whose later generation has stopped this server, if any.
  node_id superseded_by;
  std::function<status(const node_id&)> save_superseded = [](const auto&) {
    return status();
  };
  /// The recovered generations that have run while this one had a leader, as
  /// lines of hex digits. They are copies, and never stop this server.
  std::string known_copies;
  std::function<status(const std::string&)> save_copies = [](const auto&) {
    return status();
  };
  std::shared_ptr<shared_state> readers;
  clock* time = nullptr;
  io::carrier* carrier = nullptr; // none: all servers are of this cluster
  /// Since when all servers support each feature.
  gossip::feature_watches upgrades;
  std::function<void(const gossip::feature&, std::int64_t)> save_since =
      [](const gossip::feature&, std::int64_t) {};
  std::function<std::uint64_t()> wall_ms = wall_now_ms;
  bool is_enrolled = false;
};

/// What a server has said of its log over the server link.
struct server_claim {
  std::optional<raft::log_relation> relation;
  instant due{};        // when to ask again
  instant report_due{}; // of the next log line about it

  bool is_foreign() const { return relation >= raft::log_relation::later; }
};

/// Reports the servers' addresses to the node's other actors. On the leader,
/// also makes the catalogue's nodes and Raft's configuration follow the
/// members.
struct member_reconciler_state : member_reconciler_parts {
  member_reconciler_state() = default;
  static inline const char* name = "member_reconciler";

  std::map<std::string, gossip::member> members; // by name
  /// Those that are servers of our datacenter: a few among thousands.
  std::map<std::string, gossip::member> server_members;
  /// The names of servers that left and were pruned from the members while they
  /// were still in Raft. Autopilot would otherwise take them for failed.
  std::map<node_id, std::string> pruned_servers;
  /// Members whose claim to be a server is not confirmed (server_roles.hpp).
  std::map<std::string, gossip::member> claimants;
  /// Members that the leader leaves out of the catalog; see `is_unenrolled`.
  std::set<std::string> unenrolled;
  /// An address at which each server has run since this one started: the one
  /// that the log records, or that another voter has seen, or else the first.
  raft::server_homes homes;
  /// When ordinary suspicion would end, by the name of a failed member.
  std::map<std::string, instant> unconfirmed_failures;
  std::optional<node_id> being_added; // to Raft, by this leader
  server_list servers;                // as last reported
  bool leads = false;
  std::set<std::string> dirty; // members whose catalogue record is to be
                               // updated
  instant reconcile_due{};
  /// What the others know of this server by its tags.
  std::map<std::string, std::string> told = {{"disk", ""}};
  bool changing = false; // a change of Raft's configuration is under way
  /// Servers in Raft whose removal is recorded, and since when.
  std::map<node_id, instant> being_removed;
  /// By ID and address, because a copy of a server has its ID.
  std::map<std::pair<node_id, std::string>, server_claim> claims;
  /// Agents of the catalog that gossip has not reported, by their names in
  /// lower case, and for how long this server has led without them.
  std::map<std::string, span> unlisted;
  bool has_tried_sample = false; // of `remembered`
  instant members_due{};         // when the wait for `remembered` ends
  /// As of the last search for revoked members.
  std::uint64_t trust_generation = 0;
  modify_index restore_index = 0;
};

using member_reconciler_ptr =
    io::pinned_ptr<member_reconciler_actor, member_reconciler_state>;

member_reconciler_actor::behavior_type
member_reconciler(member_reconciler_ptr self,
                  std::shared_ptr<member_reconciler_parts> parts);

// -- server_addresses.cpp

/// Reports the present servers, if they have changed.
void tell_servers(member_reconciler_ptr self);

// -- seen_servers.cpp

std::vector<raft::seen_server>
seen_servers(const member_reconciler_state& state,
             const storage::catalog_table& catalog);
void note_pruned_server(member_reconciler_state& state,
                        const gossip::member_change& change);
void review_pruned_servers(member_reconciler_state& state);

// -- upgrade.cpp

/// Publishes which feature gates are open.
void follow_upgrade(member_reconciler_ptr self);

// -- unlisted_nodes.cpp

/// Adds the agents of the catalog that are not members to `unlisted`.
void find_unlisted(member_reconciler_state& state);
/// Counts one tick of a leader. Returns the nodes whose records must change
/// because the wait for them is over.
std::vector<storage::member_view> age_unlisted(member_reconciler_state& state);

// -- revoked_members.cpp

/// Whether the node's host is revoked, or is being revoked.
bool is_barred_from_raft(const storage::state& state, const std::string& name);
/// Returns whether the member is revoked. Once it is down, prunes it.
bool evict_if_revoked(member_reconciler_ptr self, const storage::state& state,
                      const gossip::member& member);
/// After a change of the trust or a restore, schedules the removal of revoked
/// hosts from the catalog.
void mark_revoked_members(member_reconciler_state& state);

// -- unenrolled_members.cpp

/// Whether this cluster is enrolled, and only gossip says that the member
/// belongs to it. Such a member must not affect the catalog.
bool is_unenrolled(const member_reconciler_state& state,
                   const gossip::member& member);
/// On the leader, moves accepted members to `dirty` and reports the others.
void review_unenrolled(member_reconciler_state& state);

// -- other_generations.cpp

/// By its tag alone. Such a server must not be forced to leave, or its own
/// cluster would remove it from Raft.
bool is_of_other_generation(const member_reconciler_state& state,
                            const gossip::member& member);
/// Lets the server remember on this disk that it was superseded, and which
/// generations are only copies.
void watch_for_recovery(member_reconciler_parts& parts, const server& core,
                        const std::string& data_dir,
                        std::shared_ptr<storage::disk> disk);
/// Adds `generation_tag` to the changes of this server's tags.
void add_generation_tag(const member_reconciler_state& state,
                        gossip::tag_map& changes);
/// For each change of a member; see `homes`.
void note_home(member_reconciler_state& state, const gossip::member& member);
/// Asks the servers that may have another log, and calls `heard` for each
/// answer. Reports them, and stops this server if one has superseded it.
void review_generations(member_reconciler_ptr self,
                        const std::function<void()>& heard);
/// Marks the servers that are not to be added, because they have another log or
/// have not shown theirs yet.
void mark_other_generations(const member_reconciler_state& state,
                            const std::vector<raft::known_server>& known,
                            std::vector<raft::seen_server>& seen);
/// Keeps such servers out of the catalog, where clients would find them.
/// Returns false if the member's node must stay as it is.
bool hide_other_generation(const member_reconciler_state& state,
                           const gossip::member& member,
                           storage::member_view& view);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::member_reconciler_parts>)
