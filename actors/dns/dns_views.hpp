#pragma once

// How a client agent answers with `dns_config.use_cache`. Services and nodes of
// the local datacenter come from the agent's views. Other queries go to a
// server, whose last reply is repeated while no server is reachable.

#include "actors/dns/dns_responder.hpp"

namespace praetor::actors {

/// Returns false, without any effect, if the query is for a recursor.
bool answer_from_views(dns_responder_ptr self, const dns_question& question,
                       const std::string& token);

} // namespace praetor::actors
