#pragma once

// Answers of the state as HTTP answers: status, JSON, headers.

#include "http/action.hpp"

namespace praetor::http {

/// The bytes of a read's answer, without what differs between connections.
rendered_ptr render(const read_action& asked, const model::read_answer& answer);

/// The same for what the mesh is told to do.
rendered_ptr render(const read_action& asked, const model::mesh_answer& found,
                    modify_index index);

/// Who got a lock is told the index of that change. No later holder of any lock
/// gets a lower number, even if the key was removed in between.
inline constexpr const char* fence_header = "X-Praetor-Fence";

/// The answer of a write from what became of its command.
rendered_ptr render(const write_response_spec& spec,
                    const model::outcome& outcome);

rendered_ptr render(const query_action& asked, const model::query_found& found);
rendered_ptr render(const query_action& asked,
                    const model::prepared_query& explained);
/// Why there is nothing to execute or explain.
rendered_ptr query_failure(const query_action& asked, const error& why);

/// The answer of a transaction of reads.
rendered_ptr render(const transaction_read& asked,
                    const model::outcome& outcome);

/// The response to send: the answer with the headers that all of a route's
/// answers carry, in the coding that the client accepts.
response finish(const request& asked, const node_context& node,
                const rendered_ptr& answer, const read_source* source,
                bool matched);

} // namespace praetor::http
