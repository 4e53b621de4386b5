#pragma once

// Decides how an enrolled host keeps its identity current: which server it
// queries, when it retries and renews, and when it connects anonymously. The
// caller does the I/O and the cryptography.
//
// One attempt is `plan`, `accept` and `finish`, or `fail` at any point.

#include "protocol/base/prng.hpp"
#include "protocol/model/enrollment/identity.hpp"

#include <map>
#include <set>

namespace praetor::model {

inline constexpr span refresh_pause_max = std::chrono::seconds(8);

struct refresh_attempt {
  std::string server; // empty: this agent itself
  bool is_anonymous = false;
  bool requests_certificate = false;
  std::uint64_t generation = 0;
  span wait{};
};

/// The time until the next attempt.
struct refresh_pause {
  span delay{};
  bool begins_round = false; // through all known servers
};

/// What gossip says of a member.
enum class server_sighting : std::uint8_t { none, claimed, confirmed };

/// A host never forgets a revoked server, even if a restore does.
void add_revoked_servers(host_identity& identity,
                         const std::vector<std::string>& host_ids);

class identity_refresh {
public:
  identity_refresh() = default;
  /// The first attempt requests a certificate, since the address may be new.
  identity_refresh(host_identity identity, std::uint64_t seed)
      : identity_(std::move(identity)), rng_(seed) {}

  const host_identity& identity() const { return identity_; }

  /// The addresses of the join tokens and of `retry_join`, as far as resolved.
  void set_fallback_servers(std::vector<std::string> addresses) {
    fallback_ = std::move(addresses);
  }
  /// Returns a pause that replaces the current attempt if an outage is over.
  std::optional<refresh_pause> observe_member(const std::string& name,
                                              const std::string& address,
                                              server_sighting sighting);

  /// Also precedes the first attempt.
  refresh_pause choose_next_server();
  refresh_attempt plan(instant now, wall_ns wall) const;
  /// Takes a server's response, except for the certificate. Fails if that is
  /// older than the host's identity, so that a rotation is never undone.
  status accept(const refresh_attempt& attempt,
                const result<host_identity>& response, bool is_outdated);
  /// The accepted identity is saved and in use.
  refresh_pause finish(bool is_outdated);
  refresh_pause fail(const error& cause);

  bool is_renewal_due(instant now, wall_ns wall) const;
  /// `expiry` is in seconds since 1970.
  void set_certificate(std::string certificate, std::string key,
                       std::int64_t expiry, instant now);

  bool is_connected() const { return rounds_ == 0; }
  /// Whether all known servers have failed, so that others must be discovered.
  bool is_searching() const { return rounds_ > 1; }
  /// Gossip does not find the servers by itself on the first start, or after
  /// they have changed their addresses or their keys.
  bool must_join_gossip() const { return live_.empty() || has_missed_keys_; }
  /// For `doctor`; empty while all is well.
  const std::string& problem() const { return problem_; }
  /// For the log, which it does not flood: it changes rarely.
  const std::string& warning() const { return warning_; }

private:
  bool is_server() const { return identity_.host.role == host_role::server; }
  bool is_restored(const cluster_trust& received) const;
  span time_until_renewal(instant now, wall_ns wall) const;
  void begin_round();
  void prefer(std::vector<std::string> addresses);

  host_identity identity_;
  std::uint64_t confirmed_ = 0; // the last generation that was fully applied
  bool needs_certificate_ = true;
  instant renewed_at_;
  std::int64_t expiry_ = 0;

  std::string server_;
  std::vector<std::string> untried_; // the next one is last
  std::vector<std::string> fallback_;
  std::map<std::string, std::string> live_; // other servers' addresses, by name
  std::map<std::string, std::string> claimed_;
  int rounds_ = 0; // since the last success
  /// The servers that have accepted the certificate since an odd round began.
  std::set<std::string> responders_;
  /// Restored servers answer probes, although they do not know this member.
  bool has_missed_keys_ = false;

  std::string problem_;
  std::string warning_;
  bool is_rejected_ = false;
  prng rng_{0};
};

} // namespace praetor::model
