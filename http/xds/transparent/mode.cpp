// The settings of transparent mode, and permissive mutual TLS.

#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/transparent.hpp"
#include "http/xds/transparent/transparent.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

// Unlike `plan::own`, this ignores keys in the free-form `Config`, which would
// bypass AllowEnablingPermissiveMutualTLS.
std::string central_setting(plan& to, const char* field) {
  return settings{&to.mesh.entry("service-defaults", to.service),
                  &to.mesh.entry("proxy-defaults", "global")}
      .text(field);
}

} // namespace

int outbound_listener_port(const settings& proxy) {
  for (const auto* block : proxy.values("TransparentProxy"))
    if (auto port = settings{block}.port("OutboundListenerPort"))
      return port;
  return default_outbound_port;
}

status check_transparent_settings(const settings& proxy) {
  if (auto mode = proxy.text("MutualTLSMode", "strict");
      mode != "strict" && mode != "permissive")
    return bad_input(R"(MutualTLSMode: must be "strict" or "permissive")");
  const auto& port =
      proxy.part("TransparentProxy").value("OutboundListenerPort");
  if (port.is_number() &&
      (whole_number(port) < 0 || whole_number(port) > UINT16_MAX))
    return bad_input(
        "TransparentProxy.OutboundListenerPort: must be between 0 and 65535");
  return {};
}

bool is_transparent(plan& to) {
  auto mode = settings{&member_of(to.registration, "Proxy")}.text(
      "Mode", central_setting(to, "Mode"));
  // Consul stores any value, and clients such as Terraform rely on that.
  if (!mode.empty() && mode != "direct" && mode != "transparent")
    to.complain(R"(Mode: must be "direct" or "transparent")");
  return mode == "transparent";
}

message original_destination_filter() {
  return message().embed(
      envoy::listener::listener_filters,
      message()
          .string(envoy::listener_filter::name,
                  "envoy.filters.listener.original_dst")
          .any(envoy::listener_filter::typed_config,
               type_name("filters.listener.original_dst.v3.OriginalDst"),
               message()));
}

message permissive_listener_fields(plan& to, const std::string& local_cluster,
                                   int public_port) {
  if (central_setting(to, "MutualTLSMode") != "permissive")
    return {};
  auto port = to.own.port("LocalServicePort");
  if (!is_transparent(to) || port == 0 || port == public_port) {
    to.complain("MutualTLSMode: permissive requires transparent mode and a "
                "LocalServicePort other than the proxy's port");
    return {};
  }
  // If Envoy rejects the return to strict mode, the listener is removed.
  to.listener_guard += "permissive";
  return original_destination_filter().embed(
      envoy::listener::filter_chains,
      forward_connections(to, local_cluster, "permissive_public_listener")
          .embed(envoy::filter_chain::filter_chain_match,
                 message().wrapper(envoy::filter_chain_match::destination_port,
                                   port)));
}

} // namespace praetor::http::xds
