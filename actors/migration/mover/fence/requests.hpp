#pragma once

#include "actors/migration/mover/round.hpp"

#include <boost/json/value.hpp>

namespace praetor::actors {

/// Sends a request of the fence to Consul, and parses the response. The failure
/// is `errc::not_found` if the record does not exist, and `errc::conflict` if a
/// transaction was rolled back.
result<boost::json::value> fence_request(const mover_round& round,
                                         const std::string& method,
                                         const std::string& path,
                                         const boost::json::value& body = {});

/// Success, also if the record does not exist.
status unless_absent(const result<boost::json::value>& response);

/// One rejected record does not stop the fence, but an unreachable Consul does,
/// and so does a rollback, because writes pause while it waits.
status may_continue_fence(const mover_round& round, const status& so_far);

} // namespace praetor::actors
