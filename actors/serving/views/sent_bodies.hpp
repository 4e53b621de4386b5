#pragma once

// The response bodies that a server has recently sent to agents' views, so that
// it can send the next version as a delta. Equal bodies are stored once, and a
// delta is computed once for all agents that take the same step. An agent whose
// version is no longer here gets the whole body.

#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/base/prng.hpp"
#include "protocol/base/time.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>

namespace praetor::actors {

inline constexpr std::size_t sent_bodies_bytes_max = std::size_t{32} << 20;

/// A smaller body is always sent whole.
inline constexpr std::size_t sent_body_bytes_min = 1024;

/// An agent that still watches the query sends its next fetch within this time.
inline constexpr span sent_body_lifetime = std::chrono::minutes(1);

/// How long a body is retained once a fetch waits on it: longer than the
/// default of `max_query_time` with its jitter.
inline constexpr span awaited_body_lifetime = std::chrono::minutes(11);

/// After one agent has left a version, the others have this long to follow.
inline constexpr span replaced_body_lifetime = std::chrono::seconds(30);

class sent_bodies {
public:
  using body_ptr = std::shared_ptr<const std::string>;

  struct encoding {
    std::uint64_t version = 0; // 0: the body was not retained
    body_ptr delta;            // null: send the whole body
  };

  explicit sent_bodies(std::uint64_t seed) : chance_(seed) {}

  /// Retains the version `base` for a fetch that may block.
  void retain(std::uint64_t base, const std::string& token, instant now);
  /// Encodes `body` for an agent that has the version `base`. A delta reveals
  /// parts of its base, so the base must have been sent to the same `token`.
  encoding encode(const body_ptr& body, std::uint64_t base,
                  const std::string& token, instant now, client_id client = {});
  /// A delta that `encode` would have to compute.
  struct missing_delta {
    body_ptr base_body;
    std::uint64_t version = 0; // of the new body
  };
  /// Retains `body`, so that another thread can compute its delta in advance.
  std::optional<missing_delta> prepare(const body_ptr& body, std::uint64_t base,
                                       const std::string& token, instant now,
                                       client_id client = {});
  void add_delta(std::uint64_t base, std::uint64_t version,
                 std::string_view delta);
  /// Drops the bodies that have expired or exceed the size limit.
  void trim(instant now);
  std::size_t bytes() const { return charges_.cost(); }

private:
  struct entry {
    body_ptr body;
    std::weak_ptr<const std::string> original; // the last equal body
    const std::string* address = nullptr;      // of `original`
    std::size_t hash = 0;
    std::set<std::string> tokens;
    instant expires{};
    std::uint64_t successor = 0; // the version to which `delta` leads
    body_ptr delta;
    std::size_t bytes = 0;
  };

  entry* find_sent(std::uint64_t version, const std::string& token);
  std::uint64_t intern(const body_ptr& body);
  void set_expiry(std::uint64_t version, instant expires);
  void drop(std::uint64_t version);

  prng chance_;
  std::unordered_map<std::uint64_t, entry> by_version_;
  std::unordered_map<std::size_t, std::uint64_t> by_hash_;
  std::set<std::pair<instant, std::uint64_t>> by_expiry_;
  /// All watchers of a change get the same object, which is hashed only once.
  std::unordered_map<const std::string*, std::uint64_t> by_address_;
  fair_cache<std::uint64_t> charges_; // by version
};

} // namespace praetor::actors
