#pragma once

// Another node answers a forwarded query without recursors, so its response can
// end in a CNAME. The agent of the client then adds the addresses.

#include "dns/answer.hpp"

namespace praetor::dns {

/// The query for the addresses that the response lacks; empty if it lacks none
/// that a recursor could supply.
std::string query_for_chain_end(std::string_view query,
                                std::string_view response,
                                const settings& rules);

/// The response, extended by a recursor's response to `query_for_chain_end`.
std::string complete_chain(std::string_view query, transport via,
                           const settings& rules, std::string_view response,
                           std::string_view resolved);

} // namespace praetor::dns
