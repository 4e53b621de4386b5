#pragma once

// Decides what a token may do. For a resource and a name, the exact rule
// counts, else the rule with the longest prefix, else the cluster's default
// policy. An authorizer is immutable, and its copies share the compiled rules.
//
// The state ignores the case of some names, such as those of services. A rule
// that withholds access to such a name does so for all its spellings.

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace praetor::model {

/// The access that a rule grants or a request needs. Each level includes those
/// before it, except `deny`. Only keys distinguish `list` from `read`.
enum class access : std::uint8_t { unset, deny, read, list, write };

enum class resource : std::uint8_t {
  // With names:
  agent,
  event,
  intention,
  key,
  node,
  query,
  service,
  session,
  // Without names:
  acl,
  keyring,
  operators,
  // Without a rule of their own, these follow `operators`:
  mesh,
  peering,
};
inline constexpr std::size_t named_resources = 8;
inline constexpr std::size_t resources = 13;

/// The rules of one policy, or of several merged.
struct acl_rules {
  using by_name = std::map<std::string, access, std::less<>>;
  struct named {
    by_name exact;
    by_name prefixes;
    friend bool operator==(const named&, const named&) = default;
  };
  std::array<named, named_resources> of_names;
  std::array<access, resources> plain{}; // of resources without names

  named& of(resource what) { return of_names[static_cast<std::size_t>(what)]; }
  const named& of(resource what) const {
    return of_names[static_cast<std::size_t>(what)];
  }
  friend bool operator==(const acl_rules&, const acl_rules&) = default;
};

/// Of two rules for the same name, `deny` wins, else the more generous one.
void merge(access& into, access one);
void merge(acl_rules& into, const acl_rules& from);

/// Whether the state ignores the case of this resource's names.
bool ignores_case(resource what);
/// The access to intentions that a service rule with these two fields grants.
access intention_level(access policy, access intentions);

/// The exact rules or the prefix rules of a resource.
using rule_kind = acl_rules::by_name acl_rules::named::*;
using rule_test = std::function<bool(const std::string& name, access level)>;

class authorizer {
public:
  /// `allows_by_default` decides where there is no rule. ACLs themselves are
  /// never open by default. `accessor` identifies the token in errors.
  authorizer(acl_rules rules, bool allows_by_default,
             std::string accessor = {});
  /// Like the first, but stores only the rules that differ from those of
  /// `parts`. The rules of every part must have been merged into `rules`.
  authorizer(acl_rules rules, std::span<const authorizer> parts,
             bool allows_by_default);

  /// The same permissions for another token.
  authorizer for_token(std::string accessor) const;

  const std::string& accessor() const { return accessor_; }
  /// Identifies the compiled rules within this process; never 0. Authorizers
  /// with the same ID allow the same.
  std::uint64_t id() const;
  /// The number of named rules that are not shared with a part.
  std::size_t unshared_rules() const;
  /// Tests each effective rule once, in no specific order, until one passes.
  bool has_rule(resource what, rule_kind kind, const rule_test& test) const;

  /// Intentions named "*" concern every service: reading them needs the right
  /// for any service, writing them the right for all.
  bool allows(resource what, std::string_view name, access wanted) const;
  bool allows(resource what, access wanted) const {
    return allows(what, {}, wanted);
  }
  /// Whether all keys with this prefix may be written, so no rule below it may
  /// forbid that.
  bool allows_tree(std::string_view prefix) const;
  /// Whether all keys with this prefix may be read.
  bool allows_reading_tree(std::string_view prefix) const;
  /// False if no key with this prefix may be read.
  bool allows_reading_below(std::string_view prefix) const;
  /// Whether at least one name, or every name, of the resource may be read.
  bool allows_reading_any(resource what) const;
  bool allows_reading_all(resource what) const;
  bool allows_writing_all(resource what) const;
  /// Whether some prefix of the key may be listed, which reveals its name.
  bool allows_listing_of(std::string_view key) const;
  bool allows_any_service_write() const;
  bool allows_by_default() const;
  /// Whether there is anything at all that may be written.
  bool allows_any_write() const;

private:
  bool restricts_other_spelling(resource what, std::string_view name,
                                access wanted) const;

  struct compiled;

  std::shared_ptr<const compiled> compiled_;
  std::string accessor_;
};

/// Null: ACLs are disabled, and everything is allowed.
using rights = std::shared_ptr<const authorizer>;

/// The rights of the agent's master token, which is for emergencies: it may
/// read all nodes and control the agent of this one.
authorizer agent_master_rights(const std::string& node);
/// Those, and the reads that the tokens on an enrolled host's disk allow.
authorizer agent_owner_rights(const std::string& node);

} // namespace praetor::model
