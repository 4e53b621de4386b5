// Where this node is in the network, as its own prober has found, told to the
// servers now and then; and where the servers are, for who asks.

#include "actors/agent/agent.hpp"
#include "actors/base/log_line.hpp"
#include "actors/gossip/member_tags.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/records/encode_coordinate.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

using http::json_writer;
using http::rendered_ptr;

/// The servers of one datacenter that are there, and where they are.
struct datacenter_places {
  std::string datacenter;
  std::vector<model::node_coordinate> servers;
};

// By datacenter. In the WAN's pool names have their datacenter behind.
std::vector<datacenter_places> places_of(const gossip_members& all) {
  std::map<std::string, datacenter_places> found;
  for (auto& [name, one] : all.members) {
    auto where = tag(one, "dc");
    if (!is_server(one) || !gossip::is_present(one))
      continue;
    auto& entry = found[where];
    entry.datacenter = where;
    auto place = all.coordinates.find(name);
    if (place == all.coordinates.end())
      continue;
    auto shown = name;
    if (shown.ends_with("." + where))
      shown.resize(shown.size() - where.size() - 1);
    entry.servers.push_back({shown, "", place->second});
  }
  std::vector<datacenter_places> list;
  for (auto& [where, one] : found)
    list.push_back(std::move(one));
  return list;
}

rendered_ptr render_places(const std::vector<datacenter_places>& all,
                           bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& one : all) {
    json.begin_object();
    json.field("Datacenter", one.datacenter);
    json.field("AreaID", "wan");
    json.key("Coordinates");
    json.begin_array();
    for (auto& each : one.servers)
      write(json, each);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

// A client has a server keep it, as if somebody had asked over HTTP.
void send_to_server(agent_ptr self, const model::node_coordinate& own) {
  remote_request asked;
  asked.node = own.node;
  asked.method = "PUT";
  asked.target = "/v1/coordinate/update";
  asked.headers = {{"X-Consul-Token", own_token(self->state)}};
  json_writer json(asked.body);
  write(json, own);
  auto failed = [](const std::string& why) {
    log::warn("agent: Coordinate update error: error=\"{}\"", why);
  };
  request(self, self->state.parts->cluster, at::call::value, std::move(asked))
      .then(
          [=](const remote_reply& given) {
            if (given.failure.code != errc::ok)
              failed(given.failure.text);
            else if (given.status != 200)
              failed(given.body);
          },
          [=](caf::error& why) { failed(self->system().render(why)); });
}

void send_place(agent_ptr self) {
  auto& state = self->state;
  if (!state.core.has_leader())
    return; // nobody could take it
  model::node_coordinate own{state.local.node, "", state.place};
  if (state.parts->coordinates)
    self->send(state.parts->coordinates, at::update::value, std::move(own));
  else if (!state.parts->facts->config.server)
    send_to_server(self, own);
}

} // namespace

void tell_place_later(agent_ptr self, std::size_t members) {
  auto& state = self->state;
  // Whoever tries out things does not wait long for the first.
  bool soon = members == 0 && state.parts->facts->config.dev_mode;
  auto least = soon ? coordinate_interval_dev : coordinate_interval;
  auto scaled = std::chrono::duration_cast<span>(std::chrono::seconds(1)) *
                static_cast<span::rep>(members / coordinates_per_second);
  auto pause = std::max(least, scaled);
  // Not all at once: up to twice as long.
  auto more = state.chance.below(static_cast<std::uint64_t>(pause.count()));
  state.parts->time->remind(self, pause + span{static_cast<span::rep>(more)},
                            at::tick::value);
}

void tell_place(agent_ptr self) {
  auto& state = self->state;
  request(self, state.parts->lan, at::read::value)
      .then(
          [=](const gossip_members_ptr& all) {
            auto own = all->coordinates.find(all->self);
            if (own != all->coordinates.end())
              self->state.place = own->second;
            send_place(self);
            tell_place_later(self, all->members.size());
          },
          [=](caf::error&) { tell_place_later(self, 1); });
}

agent_reply show_datacenters(agent_ptr self, bool pretty) {
  auto& state = self->state;
  auto promise = answer_later(self);
  auto& pool = state.parts->wan ? state.parts->wan : state.parts->lan;
  request(self, pool, at::read::value)
      .then(
          [=](const gossip_members_ptr& all) mutable {
            promise.deliver(render_places(places_of(*all), pretty));
          },
          [=](caf::error& why) mutable {
            promise.deliver(http::error_reply(500, self->system().render(why)));
          });
  return promise;
}

} // namespace praetor::actors
