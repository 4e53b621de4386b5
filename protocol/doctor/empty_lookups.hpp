#pragma once

// ACLs filter a list instead of denying it, so a missing permission looks like
// missing data. This finds the clients that get nothing, again and again.
// Denied writes count too, because some programs retry them without a word.

#include "protocol/doctor/agent_report.hpp"
#include "protocol/model/acl/authorizer.hpp"

#include <map>
#include <memory>

namespace praetor::health {

/// The subject of such a problem has the rules that the client lacks.
inline constexpr const char* permissions_check = "permissions";

enum class lookup_target : std::uint8_t {
  none,
  service,  // the instances or checks of one
  services, // their names
  checks,
  node,
  nodes,
  keys, // below a prefix
  service_write,
  session_write,
  key_write,
};

struct empty_lookup {
  lookup_target target = lookup_target::none;
  std::string name = {};
  std::string secret = {}; // after applying the default token
  bool sends_token = false;
  /// ACLs have removed the results. Servers do not tell anonymous clients.
  bool is_confirmed = false;
  std::string address = {};
  std::string program = {};
};

/// The rules without which the lookup has no result. There are none if ACLs
/// only narrow a list.
std::vector<std::string> missing_rules(const empty_lookup& lookup,
                                       const model::authorizer& rights);

/// Whether the subject of this problem names keys.
bool names_keys(const agent_problem& problem);

class empty_lookups {
public:
  static constexpr std::size_t lookups_max = 128;
  static constexpr std::size_t client_lookups_max = 16;
  /// A blocking query repeats its lookup for as long as it holds this.
  using waiter = std::shared_ptr<const void>;
  /// Hashes of the client, and of what it asks for.
  using key = std::pair<std::uint64_t, std::uint64_t>;

  /// Counts an empty result. If this returns an object, the caller fills it.
  empty_lookup* count(key id, instant now);
  /// Notes a blocking query. Null unless it concerns a recent empty result.
  waiter wait(key id, lookup_target target, instant now);
  void forget(key id) { lookups_.erase(id); }
  bool empty() const { return lookups_.empty(); }

  /// Drops what has ended. Returns the tokens whose rights are needed, each at
  /// most once in the interval.
  std::vector<std::string> advance(instant now, span interval);
  /// Null rights: the token does not exist, which its client is told.
  void set_rights(const std::string& secret, model::rights rights);
  std::vector<agent_problem> problems(const std::string& node) const;

private:
  struct entry {
    empty_lookup lookup;
    instant first;
    instant last;
    span longest_pause{};
    std::uint64_t rounds = 1; // a burst of requests is one
    waiter waiters = std::make_shared<char>();
    waiter other_waiters = std::make_shared<char>(); // of the same client
    instant last_watched{};
    bool is_harmless = false;

    void repeat(instant now);
    bool is_persistent() const;
  };
  struct token {
    instant due;
    model::rights rights;
  };

  bool make_room(std::uint64_t client);
  const model::authorizer* rights_of(const empty_lookup& lookup) const;

  std::map<key, entry> lookups_;
  std::map<std::string, token> tokens_; // by secret
};

} // namespace praetor::health
