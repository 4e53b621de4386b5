#pragma once

// Whose request is allowed what, on one loop. On servers of the datacenter
// that keeps access control the state says it; all others ask such a server
// and remember the answer for a while. A node without access control has none
// of this.

#include "actors/acl/authorizer_pool.hpp"
#include "actors/base/clock.hpp"
#include "actors/base/shared_cell.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/envelope.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "storage/state/acl/token_version.hpp"

#include <caf/actor_control_block.hpp>

#include <functional>
#include <memory>
#include <unordered_map>

namespace praetor::actors {

/// The secrets that this agent uses itself. Clients may set others while it
/// runs, so all threads share them.
struct own_tokens {
  std::string user;  // for requests that come without one
  std::string agent; // for what the agent does by itself; empty: `user`
  std::string agent_master;
  std::string replication;
  std::string files; // for services and checks in files; empty: `user`
  std::string dns;   // for questions; empty: `user`
};

class token_store {
public:
  using ptr = std::shared_ptr<const own_tokens>;

  explicit token_store(own_tokens first)
      : now_(std::make_shared<const own_tokens>(std::move(first))) {}

  ptr now() const { return now_.load(); }
  void set(own_tokens next) {
    now_.store(std::make_shared<const own_tokens>(std::move(next)));
  }

private:
  shared_cell<own_tokens> now_;
};

/// The secret for what the agent does by itself.
inline const std::string& agent_secret(const own_tokens& all) {
  return all.agent.empty() ? all.user : all.agent;
}

/// The secret for answers over DNS.
inline const std::string& dns_secret(const own_tokens& all) {
  return all.dns.empty() ? all.user : all.dns;
}

/// The secret for copying what the primary datacenter keeps.
inline const std::string& replication_secret(const own_tokens& all) {
  return all.replication.empty() ? agent_secret(all) : all.replication;
}

/// Beside a token's rules, servers tell its public id in this header.
inline constexpr const char* accessor_header = "X-Consul-Accessor";

/// The user of the token, if it has one.
inline constexpr const char* user_header = "X-Praetor-User";

/// Present if the token is valid in only one datacenter.
inline constexpr const char* local_token_header = "X-Praetor-Local-Token";

/// The time until the token expires, if it does, as a duration.
inline constexpr const char* lifetime_header = "X-Consul-Token-Lifetime";

/// Tokens in the cache of one loop. A full cache drops the unknown ones, and
/// then the least recently used.
inline constexpr std::size_t known_tokens_max = 16'384;

/// Longer secrets are cached by their hash. A UUID has 36 bytes.
inline constexpr std::size_t cached_secret_bytes_max = 64;

/// What happens to requests while nobody can be asked.
enum class down_policy : std::uint8_t {
  allow,
  deny,
  extend_cache, // what was known goes on to hold
};

struct access_rules {
  bool allows_by_default = true;
  bool lists_need_rights = false;
  bool has_open_discovery = false;
  std::string datacenter;
  std::string node;
  std::string owner_secret; // empty unless this is an enrolled client agent
  bool asks_others = false;
  std::string primary; // the datacenter that is asked; empty: our servers
  span ttl = std::chrono::seconds(30); // of what others have said
  down_policy while_down = down_policy::extend_cache;
  /// Whether the state has a copy of that token: then nobody is asked about
  /// it. Empty: there are no copies.
  std::function<bool(const std::string& secret)> has_copy;
  /// Whether this secondary has its own tokens and a replica of all others.
  std::function<bool()> has_all_tokens = [] { return false; };
  /// Makes the command that gives a new cluster its first records. Empty: other
  /// nodes keep them.
  std::function<model::acl_begin()> first_records;
  /// The loops share it through their copies of these settings.
  std::shared_ptr<authorizer_pool> pool = std::make_shared<authorizer_pool>();
};

access_rules make_access_rules(const agent_config& config);

class access_control {
public:
  access_control(access_rules rules, std::shared_ptr<token_store> own,
                 clock* time)
      : rules_(std::move(rules)), own_(std::move(own)), time_(time) {}

  const access_rules& rules() const { return rules_; }
  token_store::ptr own() const { return own_->now(); }
  bool is_owner(const std::string& secret) const {
    return !secret.empty() && secret == rules_.owner_secret;
  }

  /// What a secret allows; none: that of the anonymous token.
  result<model::rights> rights_of(const std::string& secret,
                                  const storage::state& state);
  /// The same for what concerns this agent alone: it has a token of its own
  /// for that, which works without any server.
  result<model::rights> rights_here(const std::string& secret,
                                    const storage::state& state);
  /// The public id of a token whose rights are known; empty: there is none.
  std::string accessor_of(const std::string& secret,
                          const storage::state& state) const;
  /// The accessor and the user of a token whose permissions are known.
  std::pair<std::string, std::string>
  identify(const std::string& secret, const storage::state& state) const;
  /// Nothing if the token is not resolved here.
  std::optional<token_grant> grant_of(const std::string& secret,
                                      const storage::state& state);
  /// When the token's permissions last changed after its creation. 0 if they
  /// have not, or if the token is not in the state.
  modify_index edit_index(const std::string& secret,
                          const storage::state& state);
  /// Moves whenever rights may have changed.
  std::uint64_t version(const storage::state& state) const {
    return acl_version(state) + changes_;
  }
  /// Like `version`, but ignores changes of the token records in the state.
  std::uint64_t version_without_tokens(const storage::state& state) const {
    const auto& indexes = state.acl.indexes();
    return std::max({indexes.policies, indexes.roles, state.restored}) +
           changes_;
  }
  /// Never decreases. A restore can lower the ACL table's own index, or bring
  /// another table with the same index.
  static modify_index acl_version(const storage::state& state) {
    return std::max(state.acl.changed(), state.restored);
  }

  // -- of those who ask others ------------------------------------------------
  /// Whether somebody has to be asked before `rights_of`.
  bool must_ask(const std::string& secret) const;
  /// What they said: rules as text. `errc::denied`: there is no such token;
  /// any other failure: nobody could be asked.
  void learn(const std::string& secret, const result<std::string>& rules,
             std::string accessor = {}, std::optional<span> lifetime = {},
             std::string user = {}, bool is_local = false);
  /// The secret for another datacenter: none if the primary has reported that
  /// the token is local. `datacenter_router` recognizes only stored tokens.
  std::string for_other_datacenter(const std::string& secret) const {
    const auto* entry = find(secret);
    return entry != nullptr && entry->is_local ? std::string() : secret;
  }
  /// Has them asked again: what they said may be outdated.
  void doubt(const std::string& secret);
  /// Whether the state says what the token allows.
  bool is_known_here(const std::string& secret) const {
    return !rules_.asks_others ||
           (rules_.has_copy &&
            (rules_.has_copy(secret) || was_own_token(secret)));
  }
  /// The rules as others said them last.
  result<std::string> told_rules(const std::string& secret) const;
  /// A hash of these rules; 0 if there are none.
  std::size_t told_rules_hash(const std::string& secret) const;
  /// The time until a token that others have resolved expires, if it does.
  std::optional<span> lifetime_of(const std::string& secret) const;

  /// An `api_caller`, for logins; null: logins are left to others.
  const caf::strong_actor_ptr& caller() const { return caller_; }
  /// `means` is what that actor works with, and ends with this.
  void set_caller(caf::strong_actor_ptr who, std::shared_ptr<void> means) {
    caller_ = std::move(who);
    caller_means_ = std::move(means);
  }

private:
  struct known {
    std::uint64_t version = 0; // of the last state that `records` matched
    storage::token_version records;
    shared_rules_ptr rules; // keeps them in the pool
    wall_ns expires = 0;
    instant until{};                    // what others said
    std::size_t text_hash = 0;          // the same
    std::string accessor;               // the same
    std::string user;                   // the same
    bool is_local = false;              // the same
    bool is_told = false;               // the response had rules
    bool is_own = false;                // see `model::is_own_token`
    std::string unparsed_rules;         // those, if they have an error
    std::optional<instant> valid_until; // of a token that expires
    result<model::rights> who = model::rights();
    mutable std::uint64_t used_at = 0; // a value of `lookups_`
  };

  const known* find(const std::string& secret) const;
  known* find(const std::string& secret);
  void evict();
  bool was_own_token(const std::string& secret) const {
    const auto* entry = find(secret);
    return entry != nullptr && entry->is_own;
  }
  known& insert(const std::string& secret);
  bool has_expired(const known& entry) const {
    return entry.valid_until && *entry.valid_until <= time_->now();
  }

  access_rules rules_;
  std::shared_ptr<token_store> own_;
  clock* time_;
  std::unordered_map<std::string, known> known_;
  mutable std::uint64_t lookups_ = 0;
  std::uint64_t changes_ = 0; // of what others said
  caf::strong_actor_ptr caller_;
  std::shared_ptr<void> caller_means_;
};

} // namespace praetor::actors
