#include "actors/gossip/consul_probe.hpp"

#include "protocol/gossip/memberlist.hpp"

namespace praetor::actors {

bool start_consul_probe(gossip_prober_state& state,
                        const gossip::join_ended& join) {
  constexpr span timeout = std::chrono::seconds(2);
  if (join.failure != gossip::peer_closed_stream)
    return false;
  auto ticket = state.next_key_ticket++;
  state.consul_probes.emplace(ticket, join);
  state.port->exchange({ticket, join.whom,
                        std::string(gossip::memberlist_probe_bytes, '\0'),
                        timeout});
  return true;
}

std::optional<gossip::join_ended>
finish_consul_probe(gossip_prober_state& state, const gossip_answer& response) {
  auto probe = state.consul_probes.extract(response.which);
  if (!probe)
    return std::nullopt;
  auto join = std::move(probe.mapped());
  auto* failure = std::get_if<gossip::exchange_failure>(&response.what);
  if (failure && gossip::has_reached_consul(failure->text))
    join.failure = failure->text;
  else
    join.failure += "; check that the address is the gossip port of a praetor "
                    "agent with the same gossip encryption key and datacenter";
  return join;
}

} // namespace praetor::actors
