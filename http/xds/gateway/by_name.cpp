#include "http/xds/gateway/by_name.hpp"

#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/listener.hpp"

namespace praetor::http::xds {

using protobuf::message;

message for_server_name(const std::string& name, message chain) {
  return message().embed(
      envoy::listener::filter_chains,
      chain.embed(
          envoy::filter_chain::filter_chain_match,
          message().string(envoy::filter_chain_match::server_names, name)));
}

cluster gateway_cluster(plan& to, const std::string& name,
                        const instances& places,
                        const model::service_resolver& resolver) {
  cluster wanted{name, {&places}};
  wanted.connect_ms = to_milliseconds(resolver.connect_timeout);
  if (wanted.connect_ms == 0)
    wanted.connect_ms = to.own.config.number("connect_timeout_ms").value_or(0);
  wanted.how = to.own.upstream_defaults;
  wanted.how.inherit(to.own.config.part("limits"));
  wanted.balancer = &or_empty(resolver.load_balancer);
  return wanted;
}

cluster passthrough_gateway_cluster(plan& to, const std::string& name,
                                    const instances& places,
                                    const model::service_resolver& resolver) {
  auto wanted = gateway_cluster(to, name, places, resolver);
  if (wanted.balancer->is_hash_based())
    wanted.balancer = nullptr;
  return wanted;
}

message remote_keepalive(const plan& to) {
  const std::string prefix = "envoy_gateway_remote_tcp_";
  if (!to.own.config.flag(prefix + "enable_keepalive"))
    return {};
  message keepalive;
  for (auto [key, field] :
       {std::pair("keepalive_probes", envoy::tcp_keepalive::keepalive_probes),
        std::pair("keepalive_time", envoy::tcp_keepalive::keepalive_time),
        std::pair("keepalive_interval",
                  envoy::tcp_keepalive::keepalive_interval)})
    if (auto number = to.own.config.number(prefix + key).value_or(0))
      keepalive.wrapper(field, number);
  return message().embed(
      envoy::cluster::upstream_connection_options,
      message().embed(envoy::upstream_connection_options::tcp_keepalive,
                      keepalive));
}

} // namespace praetor::http::xds
