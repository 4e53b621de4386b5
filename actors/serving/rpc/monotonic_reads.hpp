#pragma once

// Executes forwarded reads on a state that is no older than any that their
// sender has read before, and states which that was (messages/envelope.hpp).

#include "actors/serving/rpc/rpc_server.hpp"
#include "http/action.hpp"

namespace praetor::actors {

/// The highest log index that a response of this server can reflect so far.
modify_index served_index(const shared_state& source);

/// Whether the request must get `sent_elsewhere`.
bool declines(const serving_parts& with, const request_terms& terms);
remote_reply sent_elsewhere();

/// Seals the response. Removes its body if the sender has it.
void add_facts(const serving_parts& with, const rpc_server_state::call& ended,
               remote_reply& head, std::shared_ptr<const std::string>& body);
/// The log index for one that clients see.
modify_index log_index_of(const storage::state& state, modify_index index);

caf::typed_response_promise<remote_reply> pass_poll(rpc_server_ptr self,
                                                    const remote_request& poll);

/// Executes an action that `reads_state`, or calls `send_elsewhere` if this
/// server cannot reach `min_index`.
void execute_monotonic(rpc_server_ptr self, const open_request& to,
                       http::action&& action, modify_index min_index,
                       const std::function<void()>& send_elsewhere);

/// Responds to a probe of status_probe.hpp.
caf::typed_response_promise<remote_reply>
report_status(rpc_server_ptr self, const remote_request& probe,
              modify_index known_index);

caf::typed_response_promise<remote_packet>
resolve_monotonic(rpc_server_ptr self, const remote_question& forwarded);

} // namespace praetor::actors
