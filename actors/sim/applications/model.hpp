#pragma once

// What is true outside praetor: which processes listen, what each application
// last registered or reported, and what the operator ordered on each host.

#include "actors/sim/applications/lookup.hpp"
#include "protocol/base/time.hpp"

#include <optional>
#include <vector>

namespace praetor::actors::sim::apps {

/// Something that is wrong. The shrinker preserves `rule`, but not `detail`.
struct finding {
  std::string rule;
  std::string detail;
  /// The manual allows it for as long as a floor takes to decay.
  bool awaits_decay = false;
};

struct process {
  std::string service;
  std::string address;
  std::string tag = {};
  bool is_registered = true;
  bool is_healthy = true;
  bool is_in_maintenance = false;
  /// No result of its check has been, or could be assumed to be, a failure.
  bool has_always_passed = true;
  bool failed_for_outage = false; // its last probe found no leader
  /// Kept until a probe passes after a later commit.
  std::optional<instant> failed_beside_leader_at = {};
  std::string token = {}; // of its last acknowledged registration
  /// A restore has since given the catalog a tag, which overrides this one.
  bool has_restored_tag = false;
};

struct host_condition {
  bool is_disk_full = false;
  bool is_in_maintenance = false;
  bool has_bad_definition = false;
};

struct world_model {
  std::map<instance_key, process> processes;
  std::map<std::size_t, host_condition> hosts;
  bool has_leak = false;

  bool is_serving(const instance_key& key) const;
  /// The addresses that a caller should have, without zones, floors or ACLs.
  std::set<std::string> serving_addresses(const lookup& query) const;
  /// How the catalog differs from the model.
  std::vector<finding> compare(const stored_data& data,
                               const token_rights& rights) const;
  /// Checks one change of the catalog that is not a restore.
  std::optional<finding> check_change(const stored_data& before,
                                      const stored_data& after) const;
};

std::string describe(const instance_key& key);

} // namespace praetor::actors::sim::apps
