#include "actors/gossip/pool_metrics.hpp"

namespace praetor::actors {

void measure_pool(const metrics_recorder& metrics,
                  const gossip::counters& current, gossip::counters& reported) {
  using gossip::counters;
  constexpr std::array names = {
      std::pair("memberlist.degraded.probe", &counters::probes_degraded),
      std::pair("memberlist.msg.alive", &counters::alive_claims),
      std::pair("memberlist.msg.dead", &counters::dead_claims),
      std::pair("memberlist.msg.suspect", &counters::suspect_claims),
      std::pair("memberlist.udp.sent", &counters::bytes_out),
  };
  for (auto [name, counter] : names)
    metrics.count(name, current.*counter - reported.*counter);
  if (current.probes_answered != reported.probes_answered)
    metrics.time("memberlist.probeNode", current.last_round_trip);
  reported = current;
}

} // namespace praetor::actors
