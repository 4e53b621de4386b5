// config.listener.v3.Listener, and the filters that its connections pass.

#include "http/xds/access.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/routes.hpp"

namespace praetor::http::xds {
namespace {

// The members have the names that readers of Consul's access logs look for.
constexpr const char* usual_log_line = R"json({
  "start_time": "%START_TIME%", "duration": "%DURATION%",
  "protocol": "%PROTOCOL%", "method": "%REQ(:METHOD)%",
  "authority": "%REQ(:AUTHORITY)%",
  "path": "%REQ(X-ENVOY-ORIGINAL-PATH?:PATH)%",
  "request_id": "%REQ(X-REQUEST-ID)%", "user_agent": "%REQ(USER-AGENT)%",
  "response_code": "%RESPONSE_CODE%", "response_flags": "%RESPONSE_FLAGS%",
  "response_code_details": "%RESPONSE_CODE_DETAILS%",
  "connection_termination_details": "%CONNECTION_TERMINATION_DETAILS%",
  "bytes_received": "%BYTES_RECEIVED%", "bytes_sent": "%BYTES_SENT%",
  "downstream_remote_address": "%DOWNSTREAM_REMOTE_ADDRESS%",
  "downstream_peer": "%DOWNSTREAM_PEER_URI_SAN%",
  "upstream_cluster": "%UPSTREAM_CLUSTER%", "upstream_host": "%UPSTREAM_HOST%"
})json";

// config.accesslog.v3.AccessLog; nothing if the proxy keeps none.
std::optional<message> access_log(plan& to) {
  auto how = to.own.part("AccessLogs");
  if (!how.flag("Enabled"))
    return {};
  message format;
  if (auto text = how.text("TextFormat"); !text.empty()) {
    format.put(5, message().text(3, text.ends_with('\n') ? text : text + "\n"));
  } else if (auto line = parse_json(how.text("JSONFormat", usual_log_line));
             line && line->is_object()) {
    format.put(2, struct_of(line->get_object()));
  } else {
    to.complain("AccessLogs.JSONFormat: must be a JSON object");
    return {};
  }
  auto type = how.text("Type");
  if (type == "file" && how.text("Path").empty()) {
    to.complain("AccessLogs.Path: is required when Type is \"file\"");
    return {};
  }
  if (type == "file")
    return filter("access_log", "access_loggers.file.v3.FileAccessLog",
                  message().text(1, how.text("Path")).put(5, format));
  return filter("access_log",
                type == "stderr" ? "access_loggers.stream.v3.StderrAccessLog"
                                 : "access_loggers.stream.v3.StdoutAccessLog",
                message().put(1, format));
}

// Routes are told apart from the filter, so that a change takes no connection
// down.
message request_chain(plan& to, const std::string& name, const message& hosts,
                      message manager, std::string_view guard = {}) {
  to.add(kind::route, name, message().text(1, name).merge(hosts), guard);
  manager.put(3, message().put(1, same_stream()).text(2, name))
      .put(5, filter("envoy.filters.http.router",
                     "filters.http.router.v3.Router", message()))
      .put(23, message().text(1, "websocket"));
  if (auto log = access_log(to))
    manager.put(13, *log);
  if (auto size = to.own.number("max_request_headers_kb").value_or(0))
    manager.wrapped(29, std::min(size, request_headers_kb_max));
  if (auto given = to.hatch(to.own, "envoy_listener_tracing_json", "Tracing"))
    manager.put(7, given->made);
  else if (!to.own.text("envoy_tracing_json").empty())
    manager.put(7, message().put(4, message())); // what clients have begun
  return message().put(3,
                       filter("envoy.filters.network.http_connection_manager",
                              "filters.network.http_connection_manager.v3."
                              "HttpConnectionManager",
                              manager));
}

message rules_of(plan& to, const std::vector<permission>& permissions,
                 bool sees_requests) {
  return access_rules({to.mesh.trust()->trust_domain, &permissions,
                       to.mesh.agent.allows_by_default, sees_requests});
}

bool has_path_rule(const std::vector<permission>& permissions) {
  for (auto& intention : permissions)
    for (auto& rule : intention.rules)
      if (rule.what.path.how != text_pattern::form::any)
        return true;
  return false;
}

bool merges_slashes(const guarded_service& wanted) {
  return wanted.requests.merges_slashes.value_or(
      has_path_rule(wanted.permissions));
}

// The fields of an HttpConnectionManager that prepare a request for intentions
// and for the service.
message normalization_of(const guarded_service& wanted) {
  constexpr unsigned sanitize_and_set = 3;
  auto& rules = wanted.requests;
  message fields;
  // The service learns who calls, and believes no header of the client.
  if (!rules.removes_client_certificate)
    fields.number(16, sanitize_and_set).put(17, message().flag(5, true));
  // Otherwise "/a/../secret" and "//secret" would pass a rule about paths.
  fields.wrapped(30, rules.normalizes_path)
      .flag(33, merges_slashes(wanted))
      .number(45, rules.escaped_slashes);
  if (rules.underscores != 0)
    fields.put(35, message().number(5, rules.underscores));
  return fields;
}

message guard_requests(plan& to, const guarded_service& wanted) {
  auto action = message(wanted.action).text(1, wanted.cluster);
  add_timeout(action, wanted.how.text("protocol"),
              wanted.how.number("local_request_timeout_ms"));
  if (auto idle = wanted.how.number("local_idle_timeout_ms"))
    action.milliseconds(24, *idle);
  auto rules = message().put(
      2, message().put(1, rules_of(to, wanted.permissions, true)));
  message host;
  // Routes change at once, while connections stay with their old listener,
  // which may not merge slashes yet.
  if (merges_slashes(wanted))
    host.put(3, message()
                    .put(1, message().put(10, regex(".*//.*")))
                    .put(7, message().number(1, 403)));
  host.merge(one_route({}, action));
  host.entry(15, access_filter,
             message()
                 .text(1, type_name("filters.http.rbac.v3.RBACPerRoute"))
                 .put(2, rules));
  auto normalization = normalization_of(wanted);
  to.listener_guard += wanted.name + normalization.bytes();
  message manager;
  manager
      .text(2, wanted.name)
      // Nobody is permitted anything but by the routes.
      .put(5, filter(access_filter, "filters.http.rbac.v3.RBAC",
                     message().put(1, message())))
      .merge(normalization);
  return request_chain(to, wanted.name, virtual_host(wanted.name, {"*"}, host),
                       manager, rules.bytes());
}

} // namespace

const std::vector<permission>&
enforceable(plan& to, const std::string& service,
            const std::vector<permission>& permissions,
            const std::string& fault) {
  if (!fault.empty()) {
    to.fail_closed(fault, "all clients of " + service + " are denied");
    return deny_everybody;
  }
  for (auto& intention : permissions)
    if (intention.requires_jwt)
      to.fail_closed("JWT: not supported",
                     "requests for which the intention " + intention.source +
                         " => " + service + " requires a JWT are denied");
  return permissions;
}

void add_listener(plan& to, const std::string& name, const std::string& address,
                  int port, direction where, const message& rest,
                  unsigned socket_mode) {
  auto whole = name + ":" + address + ":" + std::to_string(port);
  message made;
  made.text(1, whole)
      .put(2, address_of(address, port, socket_mode))
      .merge(rest)
      .number(16, static_cast<unsigned>(where));
  // Connections that no filter chain takes.
  if (auto log = access_log(to);
      log && !to.own.part("AccessLogs").flag("DisableListenerLogs"))
    made.put(22, log->put(2, message().put(9, message().text(1, "NR"))));
  to.add(kind::listener, whole, made, to.listener_guard);
}

message forward_connections(plan& to, const std::string& cluster,
                            const std::string& statistics) {
  auto made = message().text(1, statistics).put(2, std::string_view(cluster));
  if (auto log = access_log(to))
    made.put(5, *log);
  return message().put(3,
                       filter("envoy.filters.network.tcp_proxy",
                              "filters.network.tcp_proxy.v3.TcpProxy", made));
}

message forward_requests(plan& to, const std::string& name,
                         const message& hosts, const std::string& statistics) {
  return request_chain(to, name, hosts, message().text(2, statistics));
}

message guard_connections(plan& to,
                          const std::vector<permission>& permissions) {
  auto rules = rules_of(to, permissions, false);
  to.listener_guard += rules.bytes();
  return message().put(
      3, filter("envoy.filters.network.rbac", "filters.network.rbac.v3.RBAC",
                message().put(1, rules).text(3, "connect_authz")));
}

message guard_service(plan& to, const guarded_service& wanted) {
  message chain;
  if (auto most = wanted.how.number("max_inbound_connections").value_or(0))
    chain.put(3, filter("envoy.filters.network.connection_limit",
                        "filters.network.connection_limit.v3.ConnectionLimit",
                        message().text(1, wanted.name).wrapped(2, most)));
  if (has_requests(wanted.how.text("protocol")))
    chain.merge(guard_requests(to, wanted));
  else
    chain.merge(guard_connections(to, wanted.permissions))
        .merge(forward_connections(to, wanted.cluster, wanted.name));
  return chain.put(6, mutual_tls_server(to, wanted.certificate));
}

} // namespace praetor::http::xds
