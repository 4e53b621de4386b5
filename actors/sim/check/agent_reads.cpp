#include "actors/sim/check/agent_reads.hpp"

#include "actors/runtime/caf/ask.hpp"

#include <caf/event_based_actor.hpp>

namespace praetor::actors::sim {
namespace {

constexpr span agent_read_interval = std::chrono::milliseconds(100);

} // namespace

agent_reads::agent_reads(world& cluster)
    : cluster_(cluster), readers_(cluster.stations()) {}

void agent_reads::poll() {
  if (is_stopped_)
    return;
  for (auto agent = cluster_.size(); agent < cluster_.stations(); ++agent) {
    const auto& station = cluster_.net().at(agent);
    auto& client = readers_[agent];
    if (!client || client->life != station.life)
      client = std::make_shared<reader>(reader{station.life});
    if (station.is_up && !station.is_paused && !client->is_waiting)
      read(agent, client);
  }
  cluster_.time.after(agent_read_interval, [this] { poll(); });
}

// The response may arrive while the world is being destroyed, after this
// object.
void agent_reads::read(std::size_t agent,
                       const std::shared_ptr<reader>& client) {
  client->is_waiting = true;
  remote_request query;
  query.ticket = ++tickets_;
  query.method = "GET";
  query.target = "/v1/kv/r/?keys&stale";
  auto on_reply = [&checks = cluster_.checks(), agent,
                   client](const remote_reply& reply) {
    client->is_waiting = false;
    if (!reply.is_read || (reply.status != 200 && reply.status != 404))
      return;
    if (reply.source.index < client->index)
      checks.violate("agent " + std::to_string(agent) +
                     " answered a stale read at index " +
                     std::to_string(reply.source.index) +
                     " after one at index " + std::to_string(client->index));
    client->index = reply.source.index;
  };
  cluster_.net().system().spawn([=,
                                 gateway = cluster_.agent_at(agent).cluster()](
                                    caf::event_based_actor* self) {
    request(self, gateway, at::call::value, query)
        .then(on_reply, [client](caf::error&) { client->is_waiting = false; });
  });
}

} // namespace praetor::actors::sim
