#pragma once

// Asks the recursors for foreign names, and for the host names in CNAME
// records.

#include "actors/dns/dns_responder.hpp"

namespace praetor::actors {

/// Sends the query over UDP, and again over TCP if the response is truncated.
/// After a failure `done` gets an empty response, possibly at once.
void resolve_host(dns_responder_state& state, client_id client,
                  const std::string& packet,
                  const std::function<void(std::string)>& done);

/// Sends the response of another node to the client, after adding the addresses
/// of a host name that it ends in.
void relay_response(dns_responder_state& state, const dns_question& question,
                    const std::string& response);

/// Forwards a query outside our domain, and the reply as it comes.
void recurse(dns_responder_state& state, const dns_question& question);

/// Whether a client agent's query goes to a recursor if the catalog lacks it.
bool may_need_recursor(const dns_responder_state& state,
                       const dns_question& question);

/// For the response of a server, which is empty after a failure.
void relay_server_response(dns_responder_state& state,
                           const dns_question& question,
                           const std::string& response);

} // namespace praetor::actors
