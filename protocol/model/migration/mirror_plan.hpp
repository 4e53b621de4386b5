#pragma once

// Plans the writes that make Consul's catalog and praetor's agree on one node.
//
// A node with an agent belongs to the side where that agent is alive, and the
// other side has a copy. An external node can be written on either side, so its
// records are merged.

#include "protocol/model/command.hpp"

#include <set>

namespace praetor::model {

enum class mirror_side : std::uint8_t { consul, praetor };

/// The node meta key of a copy. Its value names the side of the original.
inline constexpr const char* mirror_meta_key = "praetor-mirror";

/// Replaces `serfHealth` in praetor's copy of a host that runs Consul, because
/// a leader deregisters nodes that have `serfHealth` and are not members.
inline constexpr const char* consul_health_check = "consulHealth";

/// Begins the output of that check while Consul cannot be read.
inline constexpr std::string_view stale_note =
    "Stale: not updated from Consul since ";

bool is_copy_from(mirror_side origin, const node& record);

/// A node with its services and checks by ID.
struct node_records {
  model::node node;
  std::map<std::string, service> services;
  std::map<std::string, check> checks;
};

/// Removes the checks of services whose IDs would pass for the node's agent.
void drop_false_agent_checks(node_records& records);

struct mirror_input {
  std::optional<node_records> consul;
  std::optional<node_records> praetor;
  /// `mirror_plan::merged` of the last plan that was executed completely.
  std::optional<node_records> base;
  mirror_side home = mirror_side::consul;
  /// Another original node has this node's ID. A copy with that ID would count
  /// as a rename, and delete the other node.
  bool is_id_taken = false;
  bool is_live_consul_member = false;
  /// The JSON fields that this release of Consul has rejected as unknown.
  std::set<std::string> unknown_fields;
};

struct mirror_write {
  mirror_side target = mirror_side::consul;
  command change; // a catalog_register or a catalog_deregister
  /// For the removal of a node, its ModifyIndex when the plan was made.
  modify_index node_index = 0;
};

struct mirror_plan {
  std::vector<mirror_write> writes;   // to execute in order
  std::optional<node_records> merged; // of an external node
  /// Both sides have a live agent with this name, so neither is overwritten.
  bool has_two_agents = false;
  /// Consul must forget its former member first. Otherwise, its leader keeps
  /// failing or deregistering the copy.
  bool replaces_consul_member = false;
  /// The records to overwrite may come from an agent that has just started, and
  /// whose leader has not added `serfHealth` yet.
  bool may_overwrite_agent = false;
};

mirror_plan plan_mirror(const mirror_input& input);

/// Takes a rejected service out of `plan.merged`, so that the node's other
/// records can still be merged. Returns false if the write concerns the node.
bool exclude_from_base(mirror_plan& plan, const mirror_input& input,
                       const mirror_write& rejected);

/// Ends the mirroring: removes copies of agents, and keeps external nodes on
/// both sides without the mark.
mirror_plan plan_mirror_cleanup(const mirror_input& input);

} // namespace praetor::model
