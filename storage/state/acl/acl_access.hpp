#pragma once

// ACL checks against the replicated state: the rules behind a token's secret,
// and whether they allow a command. The results of queries are filtered by
// protocol/model/acl/permitted.hpp.

#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// The rules of a token and its roles. Policies are left unparsed, because many
/// tokens share them.
struct token_rules {
  std::vector<model::acl_policy_ptr> policies; // may repeat
  /// Merged from identities, templated policies and legacy rules.
  model::acl_rules own;
  wall_ns expires = 0; // 0: never
};

/// Whether the token may be used in that datacenter. A local token is valid in
/// one only.
bool is_valid_in(const model::acl_token& token, std::string_view datacenter,
                 std::string_view stored_in);

/// The rules for use in `datacenter`. Without a secret, the anonymous token
/// counts. Policies for other datacenters are left out, and their local tokens
/// are not found. `stored_in` is the datacenter of the table, if it is another.
result<token_rules> rules_of(const acl_table& table, const std::string& secret,
                             const std::string& datacenter, wall_ns now,
                             std::string_view stored_in = {});

/// Names the datacenter in a command that writes a local token. A new token
/// belongs to `requested_in`; an update or a clone keeps that of its source.
void assign_datacenter(model::command& command, const acl_table& table,
                       const std::string& requested_in);

/// The records of one node that a token may read, by the rules of the API. Null
/// rights: all of them. Empty if the node does not exist or may not be read.
model::node_info visible_node(const catalog_table& catalog,
                              const std::string& name,
                              const model::authorizer* who);

/// Facts that the caller knows and the state may not show yet.
struct known_facts {
  /// The catalogue has the node that `skip_node_update` leaves as it is.
  bool has_node = false;
  /// The command is an agent's anti-entropy, not a request to the catalog API.
  bool is_from_agent = false;
  /// An agent may register any service on a node that its token may write.
  bool has_open_discovery = false;
};

/// The outcome of a command that is not allowed, with an error for the whole or
/// for some operations of a transaction. Nothing if it may be applied.
std::optional<model::outcome> refused(const state& on,
                                      const model::authorizer& who,
                                      const model::command& command,
                                      const known_facts& known = {});

} // namespace praetor::storage
