#include "actors/agent/membership/keyring.hpp"

#include "actors/config/adoption_check.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/records/agent/keyring.hpp"
#include "http/routes/keyring.hpp"
#include "protocol/gossip/keyring.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {
namespace {

using keyring_verb = http::agent::keyring::verb_of;

// Collects the results of all pools and datacenters, and responds after the
// last.
struct keyring_operation {
  http::keyring_results results;
  std::string forwarding_error; // set if a datacenter was unreachable
  std::size_t pending = 0;
  bool lists_keys = false;
  bool pretty = false;
  reply_callback respond;

  void count_result() {
    if (--pending > 0)
      return;
    respond(forwarding_error.empty()
                ? http::render_keyring(results, lists_keys, pretty)
                : http::error_reply(500, forwarding_error));
  }
};
using keyring_operation_ptr = std::shared_ptr<keyring_operation>;

struct keyring_command {
  gossip::key_verb verb;
  const char* http_method;
};

keyring_command keyring_command_for(keyring_verb verb) {
  switch (verb) {
  case keyring_verb::list:
    return {gossip::key_verb::list, "GET"};
  case keyring_verb::install:
    return {gossip::key_verb::install, "POST"};
  case keyring_verb::use:
    return {gossip::key_verb::use, "PUT"};
  case keyring_verb::remove:
    break;
  }
  return {gossip::key_verb::remove, "DELETE"};
}

api_request
forwarded_keyring_request(const agent_context& context,
                          const authorized<http::agent::keyring>& call,
                          prng& rng) {
  api_request forwarded{.method =
                            keyring_command_for(call.request.verb).http_method,
                        .target = "/v1/operator/keyring",
                        .token = call.token,
                        .node = context.config().node_name,
                        .ticket = rng.next() | 1};
  if (call.pretty)
    forwarded.target += "?pretty";
  if (call.request.verb != keyring_verb::list)
    forwarded.body = http::encode_keyring_request(call.request.key);
  return forwarded;
}

void run_in_datacenter(caf::scheduled_actor* self,
                       const datacenters_actor& router,
                       const std::string& datacenter, api_request forwarded,
                       const keyring_operation_ptr& operation) {
  // Limits the operation to the LAN pool of the receiving datacenter.
  forwarded.headers.push_back({http::own_agents_header, "1"});
  auto slot = operation->results.remote_datacenters.size();
  operation->results.remote_datacenters.emplace_back();
  ++operation->pending;
  call_api(self, {.router = router, .datacenter = datacenter},
           std::move(forwarded),
           [operation, slot](const http::api_response& response) {
             if (response.status == 0)
               operation->forwarding_error = response.body;
             else
               operation->results.remote_datacenters[slot] = {response.status,
                                                              response.body};
             operation->count_result();
           });
}

void run_in_pool(caf::scheduled_actor* self, const agent_context& context,
                 bool is_wan, const http::agent::keyring& change,
                 const keyring_operation_ptr& operation) {
  auto slot = operation->results.pools.size();
  operation->results.pools.emplace_back().is_wan = is_wan;
  ++operation->pending;
  request(
      self, is_wan ? context.wan : context.lan, at::keys::value,
      gossip::key_request{keyring_command_for(change.verb).verb, change.key})
      .then(
          [operation, slot](const gossip_keys& reply) {
            auto& pool = operation->results.pools[slot];
            pool.members = reply.members;
            pool.member_errors = reply.failures;
            pool.keys = reply.keys;
            pool.primary_keys = reply.primary_keys;
            operation->count_result();
          },
          [self, operation, slot](caf::error& failure) {
            operation->results.pools[slot].pool_error =
                self->system().render(failure);
            operation->count_result();
          });
}

// Only servers reach the WAN pool and the other datacenters.
void run_on_server(caf::scheduled_actor* self, const agent_context& context,
                   const authorized<http::agent::keyring>& call,
                   const reply_callback& respond, prng& rng) {
  auto forwarded = forwarded_keyring_request(context, call, rng);
  if (call.request.local_only)
    forwarded.headers.push_back({http::own_agents_header, "1"});
  auto relay = [respond](const http::api_response& response) {
    if (response.status != 200)
      respond(http::error_reply(response.status == 0 ? 500 : response.status,
                                response.body));
    else if (response.body.empty())
      respond(http::empty_reply(200));
    else
      respond(http::json_reply(response.body, false));
  };
  request(self, context.lan, at::read::value)
      .then(
          [=, cluster = context.cluster](const gossip_members_ptr& pool) {
            if (pool->encrypted)
              return call_api(self, {.receiver = cluster}, forwarded, relay);
            // This agent has no keyring, so every operation would fail on it.
            respond(http::error_reply(
                500, "keyring operations must run against a server node"));
          },
          [=](caf::error& failure) {
            respond(http::error_reply(500, self->system().render(failure)));
          });
}

// The backup of another cluster does not enroll the one that restores it.
bool has_managed_gossip_keys(const agent_context& context) {
  auto table = context.published->state.newest().shared()->enrollment;
  const auto& config = context.config();
  return table && (config.tls.enrollment.is_applied ||
                   check_adoption(config, table->trust->authorities.front())
                       .has_value());
}

} // namespace

void run_keyring_operation(caf::scheduled_actor* self,
                           const agent_context& context,
                           const authorized<http::agent::keyring>& call,
                           const reply_callback& respond, prng rng) {
  auto& config = context.config();
  if (!config.server)
    return run_on_server(self, context, call, respond, rng);
  if (call.request.verb != keyring_verb::list &&
      has_managed_gossip_keys(context))
    return respond(http::error_reply(409, gossip::managed_keys_text));
  auto operation = std::make_shared<keyring_operation>();
  operation->results.datacenter = config.datacenter;
  operation->lists_keys = call.request.verb == keyring_verb::list;
  operation->pretty = call.pretty;
  operation->respond = respond;
  if (context.datacenters && !call.request.local_only) {
    auto datacenters = context.published->gossip.datacenters();
    for (auto& datacenter : *datacenters)
      if (datacenter != config.datacenter)
        run_in_datacenter(self, context.datacenters, datacenter,
                          forwarded_keyring_request(context, call, rng),
                          operation);
  }
  if (context.wan && !call.request.local_only)
    run_in_pool(self, context, true, call.request, operation);
  run_in_pool(self, context, false, call.request, operation);
}

} // namespace praetor::actors
