#pragma once

// Parses and writes the rules of ACL policies: HCL or JSON.

#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::model {

/// In the legacy syntax, every name is a prefix.
enum class rule_syntax : std::uint8_t { current, legacy };

/// Longer rules are rejected. A policy with ten thousand rules fits.
inline constexpr std::size_t acl_rules_bytes_max = std::size_t{512} << 10;

result<acl_rules> parse_acl_rules(std::string_view text,
                                  rule_syntax syntax = rule_syntax::current);

/// Rejects, in a policy that is about to be proposed, what `parse_acl_rules`
/// must tolerate because stored policies contain it: unknown names, repeated
/// attributes, and invalid rules. The parser reads the latter as "deny".
status check_new_rules(std::string_view text);

/// Writes rules as text that parses to the same rules.
std::string write_acl_rules(const acl_rules& rules);

/// The rules of the built-in management policy.
extern const char* const management_rules;

/// The rules that a service identity or a node identity grants.
acl_rules rules_of(const service_identity& who);
acl_rules rules_of(const node_identity& who);

/// Translates rules from the legacy syntax to the current one.
result<std::string> translate_acl_rules(std::string_view text);

} // namespace praetor::model
