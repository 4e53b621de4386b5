#pragma once

// Named ACL rules, stored as immutable layers that authorizers share. If
// several layers have a rule for the same name, the first one decides.

#include "protocol/model/acl/authorizer.hpp"

#include <vector>

namespace praetor::model {

class rule_layers {
public:
  /// Adds layers below the present ones.
  void append(const rule_layers& lower);
  /// Adds a top layer with those rules that the others do not yield already.
  /// Returns their number.
  std::size_t override_with(acl_rules rules);

  /// The rule for exactly this name or prefix.
  access level_of(resource what, rule_kind kind, std::string_view name) const;
  /// The rule with the longest prefix of the name.
  access longest_prefix(resource what, std::string_view name) const;
  /// The exact rule, or else the one with the longest prefix.
  access find(resource what, std::string_view name) const;
  /// Whether an effective rule whose name has this prefix passes the test.
  bool has_rule(resource what, rule_kind kind, std::string_view prefix,
                const rule_test& test) const;

private:
  std::vector<std::shared_ptr<const acl_rules>> layers_;
};

} // namespace praetor::model
