#include "actors/agent/membership/coordinate_sender.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/records/catalog/encode_coordinate.hpp"
#include "protocol/base/stagger.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind coordinate_job{
    .name = "coordinates",
    .problem = "Failed to update the network coordinate",
    .advice = "Sorting by distance is inaccurate. Check the agent token and "
              "the rate limits.",
    .level = health::severity::note,
    .must_recur = true};

// The random delay of up to one more interval spreads the nodes' updates.
void schedule_coordinate_update(coordinate_sender_ptr self, span interval) {
  self->state.context->time->remind(
      self, random_between(self->state.rng, interval, 2 * interval),
      at::tick::value);
}

span coordinate_interval_for(std::size_t pool_size) {
  auto seconds = static_cast<span::rep>(pool_size / coordinates_per_second);
  return std::max<span>(coordinate_interval, std::chrono::seconds(seconds));
}

// A client agent has no batcher, so it uses the public API of a server.
void send_coordinate_to_server(coordinate_sender_ptr self) {
  auto& context = *self->state.context;
  api_request update{.method = "PUT",
                     .target = "/v1/coordinate/update",
                     .token = context.agent_token(),
                     .node = context.node_name()};
  http::json_writer json(update.body);
  write(json, self->state.latest);
  call_api(
      self, {context.cluster}, std::move(update),
      [&jobs = context.published->jobs](const http::api_response& response) {
        // Other jobs report an outage or a denied token, and its end sooner.
        if (response.is_ok())
          jobs.succeed(coordinate_job);
        else if (response.status / 100 == 4 && response.status != 403)
          jobs.fail(coordinate_job, response.body);
        if (!response.is_ok())
          log::warn("agent: Coordinate update error: error=\"{}\"",
                    response.body);
      });
}

void send_coordinate(coordinate_sender_ptr self) {
  auto& context = *self->state.context;
  if (!self->state.has_leader)
    return;
  if (context.coordinates)
    self->send(context.coordinates, at::update::value, self->state.latest);
  else if (!context.config().server)
    send_coordinate_to_server(self);
}

void update_coordinate(coordinate_sender_ptr self) {
  request(self, self->state.context->lan, at::read::value)
      .then(
          [self](const gossip_members_ptr& pool) {
            auto own = pool->coordinates.find(pool->self);
            if (own != pool->coordinates.end())
              self->state.latest.place = own->second;
            send_coordinate(self);
            schedule_coordinate_update(
                self, coordinate_interval_for(pool->members.size()));
          },
          [self](caf::error&) {
            schedule_coordinate_update(self, coordinate_interval);
          });
}

} // namespace

coordinate_sender_actor::behavior_type
coordinate_sender(coordinate_sender_ptr self, agent_context_ptr context,
                  std::uint64_t seed) {
  auto& state = self->state;
  state.context = std::move(context);
  state.rng = prng(seed);
  state.latest.node = state.context->node_name();
  auto& config = state.context->config();
  if (!config.disable_coordinates)
    schedule_coordinate_update(self, config.dev_mode ? coordinate_interval_dev
                                                     : coordinate_interval);
  return {
      [=](at::coordinate) { return self->state.latest; },
      [=](at::lead, bool has_leader) { self->state.has_leader = has_leader; },
      [=](at::tick) { update_coordinate(self); },
  };
}

} // namespace praetor::actors
