#pragma once

// What tokens and roles may be given: policies, roles, and the identities of
// services and nodes.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/template_flags.hpp"

#include <boost/json/object.hpp>

namespace praetor::http::cli {

/// What the flags grant.
struct grants {
  std::vector<std::string> policy_ids;
  std::vector<std::string> policy_names;
  std::vector<std::string> role_ids;
  std::vector<std::string> role_names;
  std::vector<std::string> services; // "web" or "web:dc1,dc2"
  std::vector<std::string> nodes;    // "n1:dc1"

  /// Only tokens have roles. With `appends`, the flags begin with "append-".
  void declare(flag_set& to, bool has_roles, bool appends = false);
  bool has_policies() const {
    return !policy_ids.empty() || !policy_names.empty();
  }
  bool has_roles() const { return !role_ids.empty() || !role_names.empty(); }
  bool empty() const;
};

/// The templated policies that the flags grant.
struct template_grants {
  template_source replacing;
  template_source appended;
  boost::json::object variables = {};
  bool is_update = false;

  void declare(call& c);
  bool empty() const { return replacing.empty() && appended.empty(); }
  /// Updates `TemplatedPolicies` of a token or role.
  status apply(boost::json::object& record) const;
};

/// Which of the record's own grants stay beside the new ones.
struct kept_grants {
  bool policies = false;
  bool roles = false;
  bool services = false;
  bool nodes = false;
};

/// Adds the grants to the token or role. The error is the whole message.
status add_grants(const client::client& api, const grants& what,
                  const kept_grants& kept, boost::json::object& to);

} // namespace praetor::http::cli
