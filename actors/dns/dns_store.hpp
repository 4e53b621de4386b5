#pragma once

// How a client agent answers DNS queries. Its copy of a service has the records
// behind every response that it gives for that service, so that an outage takes
// nothing back. The responses for other names are stored as packets.

#include "actors/dns/dns_responder.hpp"
#include "actors/lookups/store/service_need.hpp"
#include "actors/lookups/views/view_content.hpp"

namespace praetor::actors {

struct dns_need {
  service_need what = service_need::nothing;
  std::string service = {}; // the first one that could not answer
};

/// Responds unless the query needs a server.
dns_need answer_from_store(dns_responder_state& state,
                           const dns_question& question,
                           const std::string& token);

/// The records that were fetched for one query, by the name of their service.
using fetched_services = std::map<std::string, view_content_ptr, std::less<>>;

/// Gets what the query needs from a server, and responds.
void meet_need(dns_responder_ptr self, const dns_question& question,
               const std::string& token, const dns_need& need,
               fetched_services fetched = {});

} // namespace praetor::actors
