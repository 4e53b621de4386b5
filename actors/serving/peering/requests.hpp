#pragma once

// Executes the HTTP requests about peerings. Followers forward them to the
// leader, which runs the streams.

#include "actors/serving/execute.hpp"

namespace praetor::actors {

void execute(const open_request& to, const serving_parts& with,
             http::peering_action&& change);

/// Responds to a read of `query_kind::peerings`, or blocks it. The stream
/// status changes without an index, so these responses are never cached.
void read_peerings(const open_request& to, const serving_parts& with,
                   http::read_action read);

/// Takes over a blocking query whose wait has ended with `result`. Returns
/// false if the caller should send that result itself.
bool resume_peering_read(const open_request& to, const serving_parts& with,
                         const http::read_action& read,
                         const http::rendered& result);

} // namespace praetor::actors
