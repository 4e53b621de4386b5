#pragma once

#include "actors/acl/access.hpp"
#include "actors/messages/acl_interfaces.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/base/prng.hpp"

#include <array>
#include <deque>

namespace praetor::actors {

/// The name under which carriers know a server's copier.
inline constexpr auto acl_copier_name = caf::atom("aclcopier");

/// Pause after a copy, so that many changes make one, and after a failure.
inline constexpr span acl_copy_pause = std::chrono::seconds(1);
inline constexpr span acl_copy_retry = std::chrono::seconds(5);

struct acl_copier_parts {
  acl_copier_parts() = default;
  std::string node;
  std::string primary;
  std::string datacenter;
  cluster_client_actor cluster;
  datacenters_actor datacenters;
  std::shared_ptr<shared_state> readers;
  std::shared_ptr<token_store> tokens;
  io::carrier* carrier = nullptr;
  clock* time = nullptr;
  std::function<wall_ns()> wall = wall_now;
  std::uint64_t seed = 1;
};

/// On the leader of a secondary datacenter: makes policies, roles and tokens
/// equal to those of the primary, apart from tokens that are valid there alone.
struct acl_copier_state : acl_copier_parts {
  acl_copier_state() = default;
  static inline const char* name = "acl_copier";

  /// Records of one kind. Each kind links to those before it.
  struct copy {
    std::uint64_t ticket = 0;         // of the pause under way
    std::optional<query_watch> watch; // once its replication has begun
    modify_index index = 0; // of the latest list; 0 if its copy is incomplete
    modify_index finished_index = 0; // `index` when the last copy finished
    std::deque<std::string> wanted;  // ids of records that differ
    std::deque<http::api_response> fetched; // records to be stored, in order
    bool is_first_batch = true;
    bool has_finished = false; // at least once, even with a failure
    status outcome;            // of the copy of that list
  };
  std::array<copy, 3> copies;
  bool leads = false;
  bool is_moving_logins = false;
  std::uint64_t round = 0; // changes with leadership: older answers are void
  std::uint64_t last_ticket = 0;
  std::string token;              // the replication token of this round
  std::uint64_t token_ticket = 0; // of the timer that compares it
  wall_ns last_success = 0;
  wall_ns last_error = 0;
  std::string last_error_message;
  prng chance{1};
};

using acl_copier_ptr = io::pinned_ptr<acl_copier_actor, acl_copier_state>;

acl_copier_actor::behavior_type
acl_copier(acl_copier_ptr self, std::shared_ptr<acl_copier_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::acl_copier_parts>)
