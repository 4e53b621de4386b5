#pragma once

// During a live migration, requests for keys, sessions, ACLs and configuration
// go to the side that is their home. Each function returns true if it has taken
// the request. It executes the action again if the home changes meanwhile.

#include "actors/serving/execute.hpp"
#include "actors/writes/submit.hpp"

namespace praetor::actors {

bool send_home(const open_request& to, const serving_parts& with,
               const http::read_action& read);
bool send_home(const open_request& to, const serving_parts& with,
               const http::transaction_read& read);
bool send_home(const open_request& to, const serving_parts& with,
               const http::write_action& write);
/// Takes a login.
bool send_home(const open_request& to, const serving_parts& with,
               const http::acl_action& action);
/// Takes a session renewal.
bool send_renewal_home(const open_request& to, const serving_parts& with,
                       const http::agent_action& renewal);

/// Wraps the handler of a local write's outcome. If a rollback overtakes the
/// write in the log, the write is sent to its new home instead of failing.
outcome_handler retry_if_fenced(const open_request& to,
                                const serving_parts& with,
                                std::shared_ptr<http::write_action> write,
                                outcome_handler done);

/// Rejects the request unless praetor is the home and accepts writes.
bool reject_before_cutover(const open_request& to, const serving_parts& with,
                           std::string_view feature);

/// Whether Consul, rather than this state, has the result of the query.
bool is_read_from_consul(const storage::state& state,
                         const model::read_query& query);

} // namespace praetor::actors
