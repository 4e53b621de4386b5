#pragma once

#include "actors/dns/dns_responder.hpp"

namespace praetor::actors {

/// Counts a query, and calls `answer` unless it exceeds a rate limit. A query
/// belongs to its host, because the DNS token is the agent's and not the
/// client's. Only a gRPC client has a token of its own.
void admit_dns_query(dns_responder_ptr self, const dns_question& question,
                     void (*answer)(dns_responder_ptr, const dns_question&));

/// Responds with SERVFAIL.
void send_failure(const dns_responder_state& state,
                  const dns_question& question);

/// For a query that waits for another node. Null if its client has too many.
quota_lease acquire_forward(dns_responder_state& state,
                            const dns_question& question);
remote_question forwarded_query(const dns_responder_state& state,
                                const dns_question& question,
                                const dns::settings& rules, std::string token);

} // namespace praetor::actors
