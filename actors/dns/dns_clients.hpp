#pragma once

#include "actors/dns/dns_responder.hpp"

namespace praetor::actors {

/// Counts a query, and calls `answer` unless it exceeds a rate limit. A query
/// belongs to its host, because the DNS token is the agent's and not the
/// client's. Only a gRPC client has a token of its own.
void admit_dns_query(dns_responder_ptr self, const dns_question& question,
                     void (*answer)(dns_responder_ptr, const dns_question&));

} // namespace praetor::actors
