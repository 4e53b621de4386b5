#pragma once

// Keys with a time to live, and sessions that end exactly. Their ends are in
// the replicated state, by the cluster's clock (protocol/raft/ttl_clock.hpp),
// so the next leader goes on counting. The leader has one timer, for the
// earliest end, and proposes the removal of all that is overdue. What was
// renewed earlier in the log has a later end by then, and stays.

#include "actors/leader/session_expirer.hpp"
#include "actors/writes/submit.hpp"
#include "protocol/model/stamp.hpp"

namespace praetor::actors {

/// The most keys and sessions that one command ends, so that it does not hold
/// up those behind it.
inline constexpr std::size_t ends_at_once = 1'000;

/// How long the leader waits when the log has refused a removal.
inline constexpr span end_retry = std::chrono::seconds(1);

/// While a TTL runs, the log gets a reading of the leader's clock this often.
/// A server that has caught up with the log is behind by no more than that.
inline constexpr span ttl_reading_interval = std::chrono::seconds(10);

/// Proposes a command of the leader itself.
void propose_as_leader(session_expirer_ptr self, model::command command,
                       outcome_handler done, on_failure lost = {});

void start_ttl_clock(session_expirer_state& state, std::string path,
                     log_index last);

/// Adjusts the clock to entries that were applied, or to a restored state.
void follow_ttl_clock(session_expirer_state& state, const state_update& update);

/// The command with the time now as the beginning of its time to live.
result<proposal> with_time(session_expirer_state& state,
                           model::logged_command command);

/// Sets the timer for the earliest end in that state.
void watch_ends(session_expirer_ptr self, const storage::state& now);

/// Ends what is overdue.
void end_overdue(session_expirer_ptr self);

/// A renewal whose client has waited this long for the response is repeated, so
/// that the wait does not use up the TTL.
inline constexpr span renewal_delay_max = std::chrono::milliseconds(100);

/// Renews a session that ends exactly, without a response.
void propose_renewal(session_expirer_ptr self, const session_id& id);

/// A restore brings back old deadlines. Renews the sessions whose clients have
/// renewed them since the snapshot.
void renew_after_restore(session_expirer_ptr self, const state_update& update);

/// Renews a session that ends exactly, and answers once all servers know.
void renew_exactly(session_expirer_ptr self, const session_id& id,
                   caf::typed_response_promise<read_index_reply> promise);

} // namespace praetor::actors
