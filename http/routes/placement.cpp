#include "http/routes/placement.hpp"

#include "http/action.hpp"

#include <concepts>

namespace praetor::http {
namespace {

template <class T, class... Listed>
concept listed_in = (std::same_as<T, Listed> || ...);

} // namespace

namespace agent {
namespace {

template <class T>
runs_on place_agent_request([[maybe_unused]] const T& request) {
  if constexpr (listed_in<T, list_proxies, problems>) {
    return request.of_all ? runs_on::server : runs_on::local_agent;
  } else if constexpr (listed_in<T, server_health>) {
    // If a server with a full disk forwarded its own report, `doctor` would see
    // the leader's disk instead.
    return request.form == health_form::own_report ? runs_on::addressed_server
                                                   : runs_on::server;
  } else if constexpr (listed_in<T, sync_external, list_external>) {
    return runs_on::leader;
  } else if constexpr (listed_in<T, fire_event, force_leave>) {
    return runs_on::gossip_member;
  } else if constexpr (listed_in<T, order_step, keyring>) {
    return runs_on::any_agent;
  } else if constexpr (listed_in<T, renew_session, status, raft_configuration,
                                 remove_peer, transfer_leadership,
                                 update_coordinate, datacenter_coordinates,
                                 order, list_watchers, leaf_certificate,
                                 authorize, set_authority, sign_intermediate,
                                 sign_csr, grpc_read>) {
    return runs_on::server;
  } else {
    static_assert(
        listed_in<T, register_service, deregister_service, register_check,
                  deregister_check, update_check, service_maintenance,
                  node_maintenance, list_services, list_checks, get_service,
                  health_by_id, health_by_name, self, members, metrics, profile,
                  host, doctor, explain_dns, reload, leave, join, list_events,
                  set_token, told, set_weights>,
        "state where this request runs");
    return runs_on::local_agent;
  }
}

} // namespace
} // namespace agent

namespace {

template <class T>
request_placement place_action([[maybe_unused]] const T& request) {
  if constexpr (listed_in<T, agent_action>) {
    return {std::visit(
        [](const auto& inner) { return agent::place_agent_request(inner); },
        request.request)};
  } else if constexpr (listed_in<T, read_action>) {
    const bool is_fresh = request.options.level != consistency::stale;
    // Only the leader knows the status of the peering streams.
    const bool shows_streams =
        request.query.kind == model::query_kind::peerings &&
        request.form == read_form::plain;
    return {is_fresh && shows_streams ? runs_on::leader : runs_on::server,
            is_fresh};
  } else if constexpr (listed_in<T, query_action, transaction_read>) {
    return {runs_on::server, request.options.level != consistency::stale};
  } else if constexpr (listed_in<T, write_action, key_restore_action,
                                 cluster_action>) {
    return {runs_on::server, true};
  } else if constexpr (listed_in<T, clients_action>) {
    const bool writes = request.verb == clients_action::verb_of::set_limit;
    return {writes ? runs_on::server : runs_on::addressed_server, writes};
  } else if constexpr (listed_in<T, snapshot_action>) {
    if (request.use == snapshot_use::tell_backups)
      return {runs_on::leader};
    if (request.reads_backups())
      return {runs_on::addressed_server};
    return {request.step.id.empty() ? runs_on::server
                                    : runs_on::transfer_owner};
  } else if constexpr (listed_in<T, peering_action, migration_action>) {
    return {runs_on::leader};
  } else if constexpr (listed_in<T, acl_action, forward_action>) {
    return {runs_on::server};
  } else if constexpr (listed_in<T, monitor_action>) {
    return {runs_on::local_agent};
  } else {
    static_assert(listed_in<T, reply_action>, "state where this action runs");
    return {runs_on::any_agent};
  }
}

} // namespace

request_placement placement_of(const action& request) {
  return std::visit([](const auto& inner) { return place_action(inner); },
                    request);
}

} // namespace praetor::http
