#include "actors/agent/components.hpp"

#include "actors/agent/membership/keyring.hpp"
#include "actors/agent/membership/members.hpp"
#include "actors/agent/mesh/authority.hpp"
#include "actors/agent/mesh/replicator.hpp"

#include <caf/send.hpp>

namespace praetor::actors {

agent_components::agent_components(caf::scheduled_actor* agent,
                                   agent_context_ptr context,
                                   std::uint64_t seed)
    : agent_(agent), context_(std::move(context)), rng_(seed) {
  auto spawn = [this](auto behavior, auto... args) {
    auto component = io::spawn_main(agent_->system(), context_->loop, behavior,
                                    context_, std::move(args)...);
    agent_->link_to(component);
    return component;
  };
  auto owner = caf::actor_cast<agent_actor>(agent->ctrl());
  connect_ca_ = spawn(connect_ca);
  coordinate_sender_ = spawn(coordinate_sender, context_->seed);
  operator_commands_ = spawn(operator_commands, owner);
  user_events_ = spawn(user_events, owner, operator_commands_);
  diagnostics_ = spawn(
      diagnostics, diagnostics_sources{owner, coordinate_sender_, user_events_},
      rng_.next());
  troubleshooter_ = spawn_troubleshooter(agent_->system(), context_);
  agent_->link_to(troubleshooter_);
  if (context_->config().server && context_->rpc_server) {
    external_dispatcher_ =
        spawn_external_dispatcher(agent_->system(), context_);
    agent_->link_to(external_dispatcher_);
  }
  if (context_->config().checks_policy.runs_external) {
    external_runner_ = spawn_external_runner(agent_->system(), context_);
    agent_->link_to(external_runner_);
  }
  if (context_->config().server && context_->datacenters &&
      !is_primary_datacenter(*context_))
    spawn(mesh_replicator, rng_.next());
}

void agent_components::on_leader(bool has_leader) const {
  caf::anon_send(connect_ca_, at::lead::value, has_leader);
  caf::anon_send(coordinate_sender_, at::lead::value, has_leader);
}

void agent_components::stop_probes() const {
  if (external_runner_)
    caf::anon_send(external_runner_, at::stop::value);
}

struct agent_components::router {
  using routed = std::optional<agent_reply>;
  template <class T, class... Ts>
  static constexpr bool is_any = (std::is_same_v<T, Ts> || ...);

  agent_components& components;
  const http::agent_action& action;

  template <class Request>
  authorized<Request> call(const Request& request) const {
    return {request, action.pretty, action.token, action.who, action.by};
  }

  agent_reply make_promise() const {
    return components.agent_->make_response_promise<http::rendered_ptr>();
  }

  // Forwards the request to an actor.
  template <class Handle, class Request>
  routed to(const Handle& component, const Request& api_request) const {
    auto promise = make_promise();
    request(components.agent_, component, call(api_request))
        .then(reply_callback_for(promise),
              [promise](caf::error& failure) mutable {
                promise.deliver(std::move(failure));
              });
    return promise;
  }

  // Runs a stateless handler in the agent's actor.
  template <class Handler, class Request, class... Args>
  routed run(Handler handle, const Request& request, Args... args) const {
    auto promise = make_promise();
    handle(components.agent_, *components.context_, call(request),
           reply_callback_for(promise), args...);
    return promise;
  }

  routed operator()(const http::agent::list_proxies& request) const {
    return request.of_all ? to(components.operator_commands_, request)
                          : std::nullopt;
  }

  routed operator()(const http::agent::members& request) const {
    return run(list_members, request);
  }
  routed operator()(const http::agent::join& request) const {
    return run(join_gossip_pool, request);
  }
  routed operator()(const http::agent::force_leave& request) const {
    return run(force_leave, request);
  }
  routed operator()(const http::agent::datacenter_coordinates& request) const {
    return run(list_server_coordinates, request);
  }
  routed operator()(const http::agent::keyring& request) const {
    return run(run_keyring_operation, request, prng(components.rng_.next()));
  }

  template <class Request>
  routed operator()(const Request& request) const {
    namespace api = http::agent;
    if constexpr (is_any<Request, api::leaf_certificate, api::authorize,
                         api::set_authority, api::sign_intermediate,
                         api::sign_csr>)
      return to(components.connect_ca_, request);
    else if constexpr (is_any<Request, api::fire_event, api::list_events>)
      return to(components.user_events_, request);
    else if constexpr (is_any<Request, api::order, api::order_step>)
      return to(components.operator_commands_, request);
    else if constexpr (is_any<Request, api::self, api::host, api::metrics,
                              api::profile, api::server_health,
                              api::list_watchers, api::problems>)
      return to(components.diagnostics_, request);
    else if constexpr (is_any<Request, api::doctor, api::explain_dns>)
      return to(components.troubleshooter_, request);
    else if constexpr (is_any<Request, api::sync_external, api::list_external>)
      return components.external_dispatcher_
                 ? to(components.external_dispatcher_, request)
                 : std::nullopt;
    else
      return std::nullopt;
  }
};

std::optional<agent_reply>
agent_components::route(const http::agent_action& action) {
  return std::visit(router{*this, action}, action.request);
}

} // namespace praetor::actors
