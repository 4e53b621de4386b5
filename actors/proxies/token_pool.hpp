#pragma once

// Every pod has its own login token. Tokens with provably equal permissions
// form a scope, whose shared queries can use any of them. The pool belongs to
// the loop that executes these queries.

#include "actors/acl/access.hpp"
#include "actors/messages/published_state.hpp"

#include <map>

namespace praetor::actors {

/// A second scope of all tokens that may read every service and node.
inline constexpr const char* catalog_readers = "readers";

/// A token with the permissions that it had when it was resolved.
struct scoped_token {
  std::uint64_t serial = 0;
  std::string secret;
  std::string scope = {};
  model::rights rights = {}; // null without ACLs
  /// Null if only the primary datacenter has it. It then shares nothing.
  model::acl_token_ptr record = {};
  std::uint64_t rules = 0; // identifies `rights`
  bool reads_catalog = false;
};
using scoped_token_ptr = std::shared_ptr<const scoped_token>;

class token_pool {
public:
  /// `access` is null without ACLs.
  token_pool(access_control* access,
             std::shared_ptr<const published_state> state)
      : access_(access), state_(std::move(state)) {}

  /// Resolves the token, and lends it until `remove`.
  result<scoped_token_ptr> add(const std::string& secret);
  void remove(const scoped_token& token);

  /// False once the token has expired or was deleted, or once it or its
  /// permissions have changed.
  bool is_current(const scoped_token& token);
  /// A current token of the scope, or null.
  scoped_token_ptr borrow(const std::string& scope);

private:
  result<scoped_token> resolve(const std::string& secret);

  access_control* access_;
  state_reader state_;
  std::uint64_t serials_ = 0;
  std::map<std::pair<std::string, std::uint64_t>, scoped_token_ptr> by_scope_;
};

} // namespace praetor::actors
