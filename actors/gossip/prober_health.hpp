#pragma once

// The prober's part in `doctor`: it carries the agents' health reports, and
// reports the problems of gossip itself.

#include "actors/gossip/prober.hpp"

namespace praetor::actors {

caf::typed_response_promise<gossip_answer>
send_health_report(gossip_prober_ptr self, const gossip_datagram& report);
/// These two return false if the stream is not about a health report.
bool finish_health_report(gossip_prober_state& state,
                          const gossip_answer& response);
bool receive_health_report(gossip_prober_ptr self, const gossip_call& call,
                           const std::string& plain);

/// `failure` is null if the member has responded.
void note_stream_result(gossip_prober_state& state,
                        const gossip::exchange_failure* failure);
void report_pool_health(gossip_prober_state& state);
void report_undecryptable(const gossip::endpoint& sender);

} // namespace praetor::actors
