// config.listener.v3.Listener, and the filters that its connections pass.

#include "http/json/read.hpp"
#include "http/xds/access.hpp"
#include "http/xds/access_logs.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/rbac.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/rate_limits.hpp"
#include "http/xds/routes.hpp"
#include "http/xds/stats.hpp"
#include "protocol/model/expansion_limits.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

const model::access_logs_config& access_log_settings(plan& to) {
  auto& merged = to.own.access_logs;
  if (!to.mesh.site.has_acls || merged.type != "file")
    return merged;
  auto& central = to.mesh.global_settings().access_logs;
  if (!overrides_log_file(merged, central))
    return merged;
  to.complain("Proxy.AccessLogs is ignored: with ACLs, only proxy-defaults can "
              "set the path and the format of a log file");
  return central;
}

// config.accesslog.v3.AccessLog; nothing if the proxy keeps none.
std::optional<message> access_log(plan& to) {
  auto& how = access_log_settings(to);
  if (!how.enabled)
    return {};
  if (auto fault = log_format_fault(how); !fault.empty()) {
    to.complain(fault);
    return {};
  }
  message format;
  if (auto& text = how.text_format; !text.empty()) {
    format.embed(envoy::substitution_format_string::text_format_source,
                 message().string(envoy::data_source::inline_string,
                                  text.ends_with('\n') ? text : text + "\n"));
  } else if (auto line = parse_json(or_else(how.json_format, usual_log_line));
             line && line->is_object()) {
    format.embed(envoy::substitution_format_string::json_format,
                 struct_of(line->get_object()));
  } else {
    to.complain("AccessLogs.JSONFormat: must be a JSON object");
    return {};
  }
  to.mesh.budget.spend(format.bytes().size() + how.path.size());
  auto& type = how.type;
  if (type == "file" && how.path.empty()) {
    to.complain("AccessLogs.Path: is required when Type is \"file\"");
    return {};
  }
  if (type == "file")
    return filter("access_log", "access_loggers.file.v3.FileAccessLog",
                  message()
                      .string(envoy::file_access_log::path, how.path)
                      .embed(envoy::file_access_log::log_format, format));
  static_assert(envoy::stderr_access_log::log_format ==
                envoy::stdout_access_log::log_format);
  return filter("access_log",
                type == "stderr" ? "access_loggers.stream.v3.StderrAccessLog"
                                 : "access_loggers.stream.v3.StdoutAccessLog",
                message().embed(envoy::stdout_access_log::log_format, format));
}

// Routes are told apart from the filter, so that a change takes no connection
// down.
message request_chain(plan& to, const std::string& name, const message& hosts,
                      message manager, std::string_view guard = {},
                      std::optional<std::uint64_t> headers_kb = {}) {
  auto routes = message().string(envoy::route_configuration::name, name);
  if (to.mesh.mesh_entry().validate_clusters)
    routes.wrapper(envoy::route_configuration::validate_clusters, 1);
  to.add(kind::route, name, routes.merge(hosts), guard);
  manager
      .embed(envoy::http_connection_manager::rds,
             message()
                 .embed(envoy::rds::config_source, same_stream(to.own.config))
                 .string(envoy::rds::route_config_name, name))
      .embed(envoy::http_connection_manager::http_filters,
             filter("envoy.filters.http.router",
                    "filters.http.router.v3.Router", message()))
      .embed(
          envoy::http_connection_manager::upgrade_configs,
          message().string(envoy::upgrade_config::upgrade_type, "websocket"));
  if (auto log = access_log(to))
    manager.embed(envoy::http_connection_manager::access_log, *log);
  if (auto size =
          headers_kb.value_or(to.own.config.number(headers_kb_key).value_or(0)))
    manager.wrapper(envoy::http_connection_manager::max_request_headers_kb,
                    std::min(size, request_headers_kb_max));
  if (auto given =
          to.hatch(to.own.config, "envoy_listener_tracing_json", "Tracing"))
    manager.embed(envoy::http_connection_manager::tracing, given->made);
  else if (!to.own.config.text("envoy_tracing_json").empty())
    // With 0 % sampling, Envoy continues only the traces that clients started.
    manager.embed(envoy::http_connection_manager::tracing,
                  message().embed(envoy::tracing::random_sampling, message()));
  return message().embed(envoy::filter_chain::filters,
                         filter("envoy.filters.network.http_connection_manager",
                                "filters.network.http_connection_manager.v3."
                                "HttpConnectionManager",
                                manager));
}

bool has_path_rule(const std::vector<permission>& permissions) {
  for (auto& intention : permissions)
    for (auto& rule : intention.rules)
      if (rule.what.path.how != text_pattern::form::any)
        return true;
  return false;
}

// The fields of an HttpConnectionManager that prepare a request for intentions
// and for the service.
message normalization_of(const request_rules& rules, bool merges,
                         const client_rules& clients = {}) {
  message fields;
  // The service learns who calls, and believes no header of the client.
  if (clients.is_forwarded)
    fields.varint(envoy::http_connection_manager::forward_client_cert_details,
                  envoy::forward_client_cert_details::forward_only);
  else if (!rules.removes_client_certificate || !clients.peer_domain.empty())
    fields
        .varint(envoy::http_connection_manager::forward_client_cert_details,
                envoy::forward_client_cert_details::sanitize_set)
        .embed(envoy::http_connection_manager::set_current_client_cert_details,
               message().boolean(envoy::set_current_client_cert_details::uri,
                                 true));
  // Otherwise "/a/../secret" and "//secret" would pass a rule about paths.
  fields
      .wrapper(envoy::http_connection_manager::normalize_path,
               rules.normalizes_path)
      .boolean(envoy::http_connection_manager::merge_slashes, merges)
      .varint(envoy::http_connection_manager::path_with_escaped_slashes_action,
              rules.escaped_slashes);
  if (rules.underscores != 0)
    fields.embed(
        envoy::http_connection_manager::common_http_protocol_options,
        message().varint(
            envoy::http_protocol_options::headers_with_underscores_action,
            rules.underscores));
  return fields;
}

message guard_requests(plan& to, const guarded_service& wanted) {
  auto action = message(wanted.action)
                    .string(envoy::route_action::cluster, wanted.cluster);
  add_timeout(action, wanted.how.protocol(),
              wanted.how.config.number("local_request_timeout_ms"));
  if (auto idle = wanted.how.config.number("local_idle_timeout_ms"))
    action.duration_ms(envoy::route_action::idle_timeout, *idle);
  auto rules = message().embed(
      envoy::rbac_per_route::rbac,
      message().embed(envoy::http_rbac_filter::rules,
                      rules_of(to, wanted.permissions, true, wanted.clients)));
  message host;
  // The intentions for a peer need the header, so it is removed after them.
  if (wanted.requests.removes_client_certificate &&
      !wanted.clients.peer_domain.empty())
    host.string(envoy::virtual_host::request_headers_to_remove,
                client_certificate_header);
  // Routes change at once, while connections stay with their old listener,
  // which may not merge slashes yet.
  if (merges_slashes(wanted))
    host.embed(envoy::virtual_host::routes,
               message()
                   .embed(envoy::route::match,
                          message().embed(envoy::route_match::safe_regex,
                                          regex(".*//.*")))
                   .embed(envoy::route::direct_response,
                          message().varint(
                              envoy::direct_response_action::status, 403)));
  auto limits = read_instance_limits(wanted.how.rate_limits, action);
  if (!limits) {
    to.complain(limits.failure().text);
    limits = instance_limits();
  }
  host.merge(limits->host).merge(one_route({}, action));
  host.map_entry(
      envoy::virtual_host::typed_per_filter_config, access_filter,
      protobuf::pack_any(type_name("filters.http.rbac.v3.RBACPerRoute"),
                         rules.bytes()));
  auto normalization =
      normalization_of(wanted.requests, merges_slashes(wanted), wanted.clients);
  to.listener_guard += wanted.name + normalization.bytes();
  message manager;
  manager
      .string(envoy::http_connection_manager::stat_prefix, wanted.stat_prefix)
      .merge(grpc_filters(wanted.how.protocol()))
      .merge(jwt::add_verification(to, wanted.permissions))
      // Nobody is permitted anything but by the routes.
      .embed(envoy::http_connection_manager::http_filters,
             filter(access_filter, "filters.http.rbac.v3.RBAC",
                    message().embed(envoy::http_rbac_filter::rules, message())))
      .merge(limits->manager)
      .merge(normalization);
  return request_chain(to, wanted.name, virtual_host(wanted.name, {"*"}, host),
                       manager, rules.bytes(),
                       wanted.how.config.number(headers_kb_key));
}

} // namespace

message rules_of(plan& to, const std::vector<permission>& permissions,
                 bool sees_requests, const client_rules& clients) {
  bool is_peer = !clients.peer_domain.empty();
  model::expansion_budget budget(model::limit_on::rbac_bytes);
  if (sees_requests && !budget.spend(request_rule_bytes(permissions)))
    to.fail_closed(budget.check("the intentions").failure().text,
                   "all clients of their service are denied");
  return access_rules(
      {is_peer ? clients.peer_domain : to.mesh.trust()->trust_domain,
       budget.is_exceeded() ? &deny_everybody : &permissions,
       to.mesh.site.allows_by_default, sees_requests,
       is_peer && sees_requests});
}

bool merges_slashes(const guarded_service& wanted) {
  return wanted.requests.merges_slashes.value_or(
      has_path_rule(wanted.permissions));
}

const std::vector<permission>&
enforceable(plan& to, const std::string& service,
            const std::vector<permission>& permissions,
            const std::string& fault) {
  if (!fault.empty()) {
    to.fail_closed(fault, "all clients of " + service + " are denied");
    return deny_everybody;
  }
  return permissions;
}

std::string listener_name(const std::string& name, const std::string& address,
                          int port) {
  return name + ":" + address + ":" + std::to_string(port);
}

void add_listener(plan& to, const std::string& name, const std::string& address,
                  int port, direction where, const message& rest,
                  unsigned socket_mode) {
  auto whole = listener_name(name, address, port);
  auto bound = bindable_address(address);
  if (!bound)
    return to.complain("failed to add listener: " + whole +
                       ": Envoy listens only on IP addresses");
  constexpr std::size_t socket_path_bytes_max = 107;
  if (bound->size() > socket_path_bytes_max || bound->find('\0') != bound->npos)
    return to.complain(
        "failed to add listener: " + name +
        ": the socket path must have at most 107 bytes, and no NUL");
  // A gateway repeats its filter chains for each of its addresses.
  if (to.added_bytes > 2 * model::limit_on::proxy_bytes.max &&
      !to.mesh.budget.spend(to.added_bytes))
    return;
  message made;
  made.string(envoy::listener::name, whole)
      .embed(envoy::listener::address, address_of(*bound, port, socket_mode))
      .merge(rest)
      .varint(envoy::listener::traffic_direction, static_cast<unsigned>(where));
  // Connections that no filter chain takes.
  if (auto log = access_log(to);
      log && !to.own.access_logs.disable_listener_logs)
    made.embed(envoy::listener::access_log,
               log->embed(envoy::access_log::filter,
                          message().embed(
                              envoy::access_log_filter::response_flag_filter,
                              message().string(
                                  envoy::response_flag_filter::flags, "NR"))));
  to.add(kind::listener, whole, made, to.listener_guard);
}

message forward_connections(plan& to, const std::string& cluster,
                            const std::string& statistics) {
  auto made = message()
                  .string(envoy::tcp_proxy::stat_prefix, statistics)
                  .explicit_string(envoy::tcp_proxy::cluster, cluster);
  if (auto log = access_log(to))
    made.embed(envoy::tcp_proxy::access_log, *log);
  return message().embed(envoy::filter_chain::filters,
                         filter("envoy.filters.network.tcp_proxy",
                                "filters.network.tcp_proxy.v3.TcpProxy", made));
}

message forward_requests(plan& to, const std::string& name,
                         const message& hosts, const std::string& statistics,
                         std::string_view protocol) {
  return request_chain(
      to, name, hosts,
      grpc_filters(protocol).string(envoy::http_connection_manager::stat_prefix,
                                    statistics));
}

message forward_external_requests(plan& to, const std::string& name,
                                  const message& hosts,
                                  std::optional<std::uint64_t> headers_kb) {
  auto rules = to.safeguards.requests;
  rules.removes_client_certificate = true; // external clients have none
  return request_chain(
      to, name, hosts,
      normalization_of(rules, rules.merges_slashes.value_or(false))
          .string(envoy::http_connection_manager::stat_prefix, name),
      {}, headers_kb);
}

message guard_connections(plan& to, const std::vector<permission>& permissions,
                          const client_rules& clients) {
  for (auto& intention : permissions)
    if (intention.requires_jwt)
      to.fail_closed("JWT: requires an HTTP protocol",
                     "connections from " + intention.source + " are denied");
  auto rules = rules_of(to, permissions, false, clients);
  to.listener_guard += rules.bytes();
  return message().embed(
      envoy::filter_chain::filters,
      filter("envoy.filters.network.rbac", "filters.network.rbac.v3.RBAC",
             message()
                 .embed(envoy::network_rbac_filter::rules, rules)
                 .string(envoy::network_rbac_filter::stat_prefix,
                         "connect_authz")));
}

message guard_service(plan& to, const guarded_service& wanted) {
  if (!has_requests(wanted.how.protocol()) &&
      has_instance_limits(wanted.how.rate_limits))
    to.complain("RateLimits: requires an HTTP protocol");
  message chain;
  if (auto most =
          wanted.how.config.number("max_inbound_connections").value_or(0))
    chain.embed(
        envoy::filter_chain::filters,
        filter("envoy.filters.network.connection_limit",
               "filters.network.connection_limit.v3.ConnectionLimit",
               message()
                   .string(envoy::connection_limit::stat_prefix, wanted.name)
                   .wrapper(envoy::connection_limit::max_connections, most)));
  if (has_requests(wanted.how.protocol()))
    chain.merge(guard_requests(to, wanted));
  else
    chain.merge(guard_connections(to, wanted.permissions, wanted.clients))
        .merge(forward_connections(to, wanted.cluster, wanted.stat_prefix));
  return chain.embed(envoy::filter_chain::transport_socket,
                     mutual_tls_server(to, wanted.certificate, wanted.clients));
}

} // namespace praetor::http::xds
