// The order of a list is the order in which invalid values in a file, and
// invalid durations in a request, are reported.

#include "http/records/definitions/definition_fields.hpp"

namespace praetor::http::schema {
namespace {

constexpr auto api_too = snake_case::files_and_api;

} // namespace

field_list service_fields(model::service_definition& definition) {
  auto& service = definition.service;
  const passthrough stored{&service.later_json};
  return {
      {"kind", "Kind", typed_string{&service.kind, "structs.ServiceKind"}},
      {"id", "ID", &service.id},
      {"name", "Name", &service.name},
      {"tags", "Tags", &service.tags},
      {"address", "Address", &service.address},
      {"tagged_addresses", "TaggedAddresses", &service.tagged_addresses,
       api_too},
      {"meta", "Meta", &service.meta},
      {"port", "Port", &service.port},
      {"socket_path", "SocketPath", &service.socket_path},
      {"locality", "Locality", stored},
      {"ports", "Ports", stored},
      {"token", "Token", &definition.token},
      {"enable_tag_override", "EnableTagOverride", &service.enable_tag_override,
       api_too},
      {"weights", "Weights", &service.weights},
      {"checks", "Checks", check_list{&definition.checks}},
      {"check", "Check", single_check{&definition.checks}},
      {"proxy", "Proxy", proxy_block{&service}},
      {"connect", "Connect", connect_block{&definition}},
  };
}

field_list check_fields(model::check_definition& check, check_scope scope) {
  const bool in_service = scope == check_scope::in_service;
  return {
      // The ID is first, because errors in durations name the check by it.
      {"id", in_service ? "CheckID" : "ID", &check.id},
      {"name", "Name", &check.name},
      {"notes", "Notes", &check.notes},
      {"service_id", "ServiceID", &check.service_id, api_too, "serviceid"},
      // In the API, a check of a service uses the token of that service.
      {"token", in_service ? "" : "Token", &check.token},
      {"status", "Status", &check.status},
      {"args", "ScriptArgs", &check.args, api_too, "scriptargs", "script_args"},
      {"http", "HTTP", &check.http},
      {"method", "Method", &check.method},
      {"header", "Header", &check.header},
      {"body", "Body", &check.body},
      {"tls_skip_verify", "TLSSkipVerify", &check.tls_skip_verify, api_too,
       "tlsskipverify"},
      {"tls_server_name", "TLSServerName", &check.tls_server_name, api_too},
      {"disable_redirects", "DisableRedirects", &check.disable_redirects,
       api_too},
      {"expect_status", "ExpectStatus", &check.expect_status, api_too},
      {"expect_body", "ExpectBody", &check.expect_body, api_too},
      {"tcp", "TCP", &check.tcp},
      {"tcp_use_tls", "TCPUseTLS", &check.tcp_use_tls, api_too},
      {"udp", "UDP", &check.udp},
      {"grpc", "GRPC", &check.grpc},
      {"grpc_use_tls", "GRPCUseTLS", &check.grpc_use_tls, api_too},
      {"h2ping", "H2PING", &check.h2ping},
      {"h2ping_use_tls", "H2PingUseTLS", &check.h2ping_use_tls, api_too},
      {"os_service", "OSService", &check.os_service},
      {"docker_container_id", "DockerContainerID", &check.docker_container_id,
       api_too, "dockercontainerid"},
      {"shell", "Shell", &check.shell},
      {"alias_node", "AliasNode", &check.alias_node},
      {"alias_service", "AliasService", &check.alias_service},
      {"interval", "Interval", &check.interval},
      {"timeout", "Timeout", &check.timeout},
      {"ttl", "TTL", &check.ttl},
      {"deregister_critical_service_after", "DeregisterCriticalServiceAfter",
       &check.deregister_after, api_too, "deregistercriticalserviceafter"},
      {"success_before_passing", "SuccessBeforePassing",
       &check.success_before_passing},
      {"failures_before_warning", "FailuresBeforeWarning",
       &check.failures_before_warning},
      {"failures_before_critical", "FailuresBeforeCritical",
       &check.failures_before_critical},
      {"tags_when_passing", "TagsWhenPassing", &check.tags_when_passing,
       api_too},
      {"output_max_size", "OutputMaxSize", &check.output_max_size},
      {"", in_service ? "ProxyHTTP" : "", ignored_string{}},
      {"", in_service ? "ProxyGRPC" : "", ignored_string{}},
  };
}

field_list address_fields(model::service_address& address) {
  return {
      {"address", "Address", &address.address},
      {"port", "Port", &address.port},
  };
}

field_list weights_fields(model::service_weights& weights) {
  return {
      {"passing", "Passing", &weights.passing},
      {"warning", "Warning", &weights.warning},
  };
}

field_list connect_fields(bool& native, std::string* sidecar_json) {
  return {
      {"native", "Native", &native},
      {"sidecar_service", "SidecarService", sidecar_block{sidecar_json},
       api_too},
  };
}

field_list proxy_fields(model::service_proxy& proxy) {
  const passthrough stored{&proxy.later_json};
  return {
      {"destination_service_name", "DestinationServiceName",
       &proxy.destination_name, api_too},
      {"destination_service_id", "DestinationServiceID", &proxy.destination_id,
       api_too},
      {"local_service_address", "LocalServiceAddress", &proxy.local_address,
       api_too},
      {"local_service_port", "LocalServicePort", &proxy.local_port, api_too},
      {"config", "Config", free_form_object{&proxy.config_json}},
      {"upstreams", "Upstreams", upstream_list{&proxy.upstreams_json}},
      {"mesh_gateway", "MeshGateway",
       mesh_gateway_block{&proxy.mesh_gateway_mode}, api_too},
      {"expose", "Expose", expose_block{&proxy.expose_json}},
      {"mode", "Mode", stored},
      {"transparent_proxy", "TransparentProxy", stored},
      {"envoy_extensions", "EnvoyExtensions", stored},
      {"access_logs", "AccessLogs", stored},
      {"local_service_socket_path", "LocalServiceSocketPath", stored},
  };
}

field_list mesh_gateway_fields(std::string& mode) {
  return {
      field{"mode", "Mode", typed_string{&mode, "structs.MeshGatewayMode"}}};
}

field_list upstream_fields(model::upstream& record) {
  auto& [type, name_space, partition, peer, name, datacenter, address, port,
         socket_path, socket_mode, config, mesh_gateway] = record;
  return {
      {"destination_type", "DestinationType", &type, api_too},
      {"destination_namespace", "DestinationNamespace", &name_space, api_too},
      {"destination_partition", "DestinationPartition", &partition, api_too},
      {"destination_peer", "DestinationPeer", &peer, api_too},
      {"destination_name", "DestinationName", &name, api_too},
      {"datacenter", "Datacenter", &datacenter},
      {"local_bind_address", "LocalBindAddress", &address, api_too},
      {"local_bind_socket_path", "LocalBindSocketPath", &socket_path, api_too},
      {"local_bind_socket_mode", "LocalBindSocketMode", &socket_mode, api_too},
      {"local_bind_port", "LocalBindPort", &port, api_too},
      {"config", "Config", free_form_object{&config.json}},
      {"mesh_gateway", "MeshGateway", mesh_gateway_block{&mesh_gateway.mode},
       api_too},
  };
}

field_list expose_fields(model::exposure& expose) {
  return {
      {"checks", "Checks", &expose.checks},
      {"paths", "Paths", expose_path_list{&expose.paths}},
  };
}

field_list expose_path_fields(model::exposed_path& record) {
  return {
      {"listener_port", "ListenerPort", &record.listener_port, api_too},
      {"local_path_port", "LocalPathPort", &record.local_path_port, api_too},
      {"path", "Path", &record.path},
      {"protocol", "Protocol", &record.protocol},
      {"", "ParsedFromCheck", &record.parsed_from_check},
  };
}

} // namespace praetor::http::schema
