#pragma once

// An ACL record that is not imported may have contained a deny rule, so the
// records that depend on it must grant nothing.

#include "storage/consul/findings.hpp"
#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// The legacy rules of a token whose policy or role was skipped.
extern const char* const denied_token_rules;

class skipped_acls {
public:
  /// `kind` is "token", "policy", "role", "binding rule" or "auth method".
  /// `record` may be an entry of one of Consul's lists.
  void add(const std::string& kind, const msgpack_value& record,
           const std::string& cause);
  /// Denies the dependent tokens everything, and removes the dependent roles,
  /// and the other binding rules of a skipped rule's auth method.
  void deny_dependents(acl_table& table) const;
  const finding_list& findings() const { return findings_; }

private:
  std::set<std::string> ids_;
  std::set<std::string> auth_methods_;
  finding_list findings_;
};

/// For example, "ACL policy web". It never contains a secret.
std::string acl_label(const std::string& kind, const msgpack_value& record);

} // namespace praetor::storage
