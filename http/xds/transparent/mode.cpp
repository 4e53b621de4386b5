// The settings of transparent mode, and permissive mutual TLS.

#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/transparent.hpp"
#include "http/xds/transparent/transparent.hpp"

namespace praetor::http::xds {

using protobuf::message;

int outbound_listener_port(const proxy_settings& proxy) {
  auto port = to_port(proxy.transparent_proxy.outbound_listener_port);
  return port != 0 ? port : default_outbound_port;
}

bool is_transparent(plan& to) {
  const auto& mode = to.own.mode;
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
  if (to.own.mutual_tls_mode != "permissive")
    return {};
  auto port = to_port(to.registration.instance.proxy->local_port);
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
