#pragma once

// The kinds of Consul's records: the first byte of each record in a snapshot,
// and of each command in the log. Consul never gives a number twice, so a kind
// that is unknown here is one of a later release.

#include <cstdint>
#include <map>
#include <string>

namespace praetor::storage {

enum class consul_kind : std::uint8_t {
  registration = 0,
  deregistration = 1, // only in the log
  kv = 2,
  session = 3,
  legacy_acl = 4,
  tombstone = 5,
  coordinates = 6,
  prepared_query = 7,
  transaction = 8, // only in the log
  autopilot = 9,
  acl_bootstrap = 11,
  intention = 12,
  authority_root = 13, // in the log: any change of the authority
  authority_keys = 14,
  authority_configuration = 15,
  index = 16,
  acl_token = 17,
  acl_token_removal = 18,
  acl_policy = 19,
  acl_policy_removal = 20,
  leaf_count = 21, // only in the log
  config_entry = 22,
  acl_role = 23,
  acl_role_removal = 24,
  acl_binding_rule = 25,
  acl_binding_rule_removal = 26,
  acl_auth_method = 27,
  acl_auth_method_removal = 28,
  chunking = 29,
  federation_state = 30,
  system_metadata = 31,
  virtual_ip = 32,
  free_virtual_ip = 33,
  service_kind = 34,
  peering = 35,
  log_checkpoint = 41, // only in the log
  census = 44,
};

/// Rules that say what a login may do, by a method that is not there.
inline constexpr const char* lone_rules =
    "ACL binding rules whose auth method is missing";

/// Those with conditions on single requests, on peers, or on JSON Web Tokens.
inline constexpr const char* intricate_intentions =
    "intentions that depend on more than service names";

inline constexpr const char* records_of_peers =
    "nodes, services and checks of peered clusters";
inline constexpr const char* records_of_tenants =
    "records in other namespaces or partitions";

/// Whether such records only hold Consul's own bookkeeping, so that operators
/// lose nothing with them.
bool is_consul_bookkeeping(consul_kind kind);

/// Records that one of both programs has no place for, by what operators know
/// them as.
using left_out_counts = std::map<std::string, std::uint64_t>;

/// What operators know a kind as, for those that are left out.
std::string name_of_consul_kind(unsigned kind);

} // namespace praetor::storage
