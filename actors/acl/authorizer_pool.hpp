#pragma once

// Shares parsed policies and authorizers between the tokens and threads of one
// agent. Entries are keyed by the text of their rules, so they cannot become
// outdated. An entry lives as long as a token uses it.

#include "storage/state/acl/acl_access.hpp"

#include <mutex>
#include <unordered_map>

namespace praetor::actors {

/// Bounds the lookups of one permission check. The smallest policies of a token
/// with more are parsed and shared as one.
inline constexpr std::size_t policy_layers_max = 8;

struct parsed_policy;
using parsed_policies = std::vector<std::shared_ptr<const parsed_policy>>;

/// What all tokens with the same policies and identities have in common.
struct shared_rules {
  model::authorizer authorizer;
  parsed_policies policies;
  std::string own_text;     // the remaining rules
  std::uint64_t digest = 0; // the same on all servers

  /// One policy with all rules, for other agents. Comments divide it into
  /// sections, which they can share between tokens.
  std::string text() const;
};
using shared_rules_ptr = std::shared_ptr<const shared_rules>;

class authorizer_pool {
public:
  shared_rules_ptr compile(storage::token_rules rules, bool allows_by_default);
  /// Reads the result of `shared_rules::text`, or any other policy.
  result<shared_rules_ptr> parse(std::string_view text, bool allows_by_default);

private:
  template <class Value>
  class weak_table {
  public:
    std::shared_ptr<const Value> find(const std::string& key);
    /// Returns the value of another thread instead, if that was added first.
    std::shared_ptr<const Value> add(std::string key, Value value);

  private:
    std::mutex mutex_;
    std::unordered_map<std::string, std::weak_ptr<const Value>> entries_;
    std::size_t bytes_ = 0;
    std::size_t sweep_at_bytes_ = 0;
  };

  std::shared_ptr<const parsed_policy>
  parse_policies(std::span<const std::string_view> texts);
  /// `own` returns the rules of `own_text`, and is called only for a new entry.
  result<shared_rules_ptr>
  combine(parsed_policies policies, std::string own_text,
          const std::function<result<model::acl_rules>()>& own,
          bool allows_by_default);

  weak_table<parsed_policy> policies_;
  weak_table<shared_rules> combined_;
};

} // namespace praetor::actors
