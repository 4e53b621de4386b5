#pragma once

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "http/records/agent/reports.hpp"

namespace praetor::actors {

struct report_query {
  std::string target; // the path and query to GET from each server
  std::string token;
  http::report_shape shape = http::report_shape::whole_body;
  bool pretty = false;
};

/// Sends the query to all servers of the datacenter, including this one, and
/// responds with their responses. Monitoring thus needs to reach only one
/// server. `rng` generates the request IDs.
void collect_server_reports(caf::scheduled_actor* self,
                            const agent_context_ptr& context, prng& rng,
                            const report_query& query,
                            const reply_callback& respond);

} // namespace praetor::actors
