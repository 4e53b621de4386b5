#pragma once

#include "actors/acl/access.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors {

/// How often the leader deletes expired tokens. They are refused from the
/// moment they expire, deleted or not.
inline constexpr span token_reap_interval = std::chrono::seconds(1);

using acl_housekeeper_actor = caf::typed_actor<
    /// This node became (true) or ceased to be (false) the leader.
    caf::reacts_to<at::lead, bool>,
    /// Looks for work, and arms the next tick.
    caf::reacts_to<at::tick>>;

struct acl_housekeeper_parts {
  acl_housekeeper_parts() = default;
  cluster_client_actor cluster;
  std::shared_ptr<shared_state> readers;
  clock* time = nullptr;
  std::string master_secret; // from the configuration; empty: none
  std::string master_accessor;
  bool is_secondary = false; // then the primary creates the initial records
  bool replicates = false;
  bool has_open_discovery = false;
  std::function<wall_ns()> wall = wall_now;
};

struct acl_housekeeper_state : acl_housekeeper_parts {
  acl_housekeeper_state() = default;
  static inline const char* name = "acl_housekeeper";

  bool leads = false;
  bool proposes = false; // a proposal is under way
  bool ticks = false;
  bool is_management_token_new = false;
  /// The stored templates that were checked for isolation, with the results.
  std::map<model::acl_policy_ptr, status> audited;
};

using acl_housekeeper_ptr =
    io::pinned_ptr<acl_housekeeper_actor, acl_housekeeper_state>;

/// On the leader: creates the initial ACL records (the management policy, the
/// anonymous and the master token) and deletes expired tokens.
acl_housekeeper_actor::behavior_type
acl_housekeeper(acl_housekeeper_ptr self,
                std::shared_ptr<acl_housekeeper_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::acl_housekeeper_parts>)
