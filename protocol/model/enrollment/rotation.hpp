#pragma once

// Decides the steps of key rotations and host revocations, without I/O.
//
// All progress is part of `cluster_trust`, so any leader can continue. A phase
// begins only after every live host has confirmed the previous one. Live hosts
// are thus at most one phase apart, and adjacent phases accept each other.

#include "protocol/model/enrollment/records.hpp"

#include <functional>

namespace praetor::model {

inline constexpr std::size_t pending_revocations_max = 256;
/// Time for a server to redirect its client agents before it is removed.
inline constexpr span revocation_drain_time = std::chrono::seconds(2);
/// How long a phase of a forced rotation waits for client agents.
inline constexpr span forced_phase_time = std::chrono::seconds(10);

/// The values are stored.
enum class rotation_phase : std::uint8_t {
  idle,
  installing, // hosts accept the new keys
  activating, // hosts use them
  retiring,   // hosts reject the old keys
};
const char* to_text(rotation_phase phase);

struct rotated_keys {
  bool ca = false;
  bool gossip = false;
  bool any() const { return ca || gossip; }
};

struct rotation_progress {
  rotation_phase phase = rotation_phase::idle;
  std::uint64_t generation = 0; // with which the latest phase began
  rotated_keys running;
  rotated_keys pending;
  bool is_forced = false;
  std::vector<std::string> revoking; // host IDs

  bool is_done() const {
    return !running.any() && !pending.any() && revoking.empty();
  }
};
rotation_progress rotation_of(const cluster_trust& trust);

struct surveyed_host {
  std::string node;
  host_role role = host_role::client;
  std::uint64_t generation = 0;
  bool is_alive = false;
};

struct surveyed_server {
  std::string raft_id;
  std::string host_id; // empty if it is not enrolled
  bool is_voter = false;
  bool is_healthy = false;
  bool is_leader = false;
};

struct rotation_survey {
  std::vector<surveyed_host> hosts;     // without the revoked ones
  std::vector<surveyed_server> servers; // the Raft configuration
  std::vector<host_record> revoking;    // of `rotation_progress::revoking`
  std::vector<std::string> absent;      // client agents without a catalog node
  /// Says which agents a rotation would lock out; empty if none.
  std::string obstacle;
  span waited{};   // since this leader first saw the current generation
  wall_ns now = 0; // the time to record for a revocation
};

/// The names of the hosts that have not confirmed the latest phase.
struct unconfirmed_hosts {
  std::vector<std::string> awaited;
  std::vector<std::string> missing; // down; they catch up when they return
};
unconfirmed_hosts find_unconfirmed(const rotation_progress& progress,
                                   const rotation_survey& survey);

/// The first few names, and the number of the others.
std::string abbreviate_hosts(std::vector<std::string> names);

// These two return the next trust, or the same one for a repeated request.
result<cluster_trust> request_rotation(const cluster_trust& trust,
                                       const rotation_survey& survey,
                                       rotated_keys keys, bool force);
result<cluster_trust> request_revocation(const cluster_trust& trust,
                                         const rotation_survey& survey,
                                         const host_record& host);

/// For client agents that were revoked directly: schedules a new gossip key.
cluster_trust rekey_after_revocations(const cluster_trust& trust);

/// Why requested work cannot begin; empty if it can.
std::string rotation_blocker(const rotation_progress& progress,
                             const rotation_survey& survey);

/// The operations that need cryptography.
struct rotation_crypto {
  std::function<result<agent_ca>()> make_ca;
  std::function<status(cluster_trust&, std::string_view pin)> activate_ca;
  std::function<result<std::string>()> make_gossip_key;
};

struct rotation_step {
  enum class kind : std::uint8_t { wait, propose, transfer_to, remove_server };
  kind action = kind::wait;
  std::string raft_id = {};
  enrollment_change change = {};
};

/// The leader's next step, which is safe to repeat or to lose.
result<rotation_step> next_rotation_step(const cluster_trust& trust,
                                         const rotation_survey& survey,
                                         const rotation_crypto& crypto);

/// When the leader replaces a CA by itself: after 90 % of its lifetime, but at
/// most a year before it expires.
std::int64_t ca_rotation_time(std::int64_t not_before, std::int64_t not_after);

/// For this long, the same backup can be restored again without a new join.
inline constexpr span restored_ca_time = std::chrono::hours(24);

struct rotation_triggers {
  // In seconds since 1970.
  std::int64_t ca_due_at = 0;
  std::int64_t own_clock = 0;
  std::int64_t witnessed = 0; // by other hosts; 0 if by none
  bool have_all_confirmed = false;
  span waited{}; // as in `rotation_survey`
};

/// The keys that an idle leader replaces by itself. Fails if only its own clock
/// says that the CA expires soon.
result<rotated_keys> automatic_rotation(const cluster_trust& trust,
                                        const rotation_triggers& triggers);

} // namespace praetor::model
