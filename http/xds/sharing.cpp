#include "http/xds/sharing.hpp"

#include "http/uri.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/message_edit.hpp"
#include "http/xds/plan.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/ip_address.hpp"

#include <algorithm>

namespace praetor::http::xds {

std::optional<model::service> common_part(const model::service& proxy) {
  if (proxy.kind != "connect-proxy" ||
      (!proxy.address.empty() && !parse_ip_address(proxy.address)))
    return {};
  model::service common;
  common.kind = proxy.kind;
  common.port = proxy.port;
  auto fields = *proxy.proxy;
  fields.destination_id.clear();
  common.proxy = std::move(fields);
  return common;
}

std::string sharing_key(const model::service& common) {
  const auto& [service, id, address, port, gateway_mode, config, upstreams,
               expose, later] = *common.proxy;
  std::string encoded;
  byte_writer fields(encoded);
  fields.svarint(common.port);
  fields.svarint(port);
  for (const auto* text : {&service, &id, &address, &gateway_mode, &config,
                           &upstreams.text, &expose.text, &later.text})
    fields.bytes(*text);
  return blake2b_256(encoded);
}

resource_set with_address(const configuration& common,
                          const std::string& address) {
  auto own = common.resources;
  auto& listeners = own.at(static_cast<std::size_t>(kind::listener));
  for (const auto& [stem, port] : common.own_listeners) {
    auto planned = listeners.extract(listener_name(stem, any_address, port));
    if (!planned)
      continue; // it did not fit the budget
    auto name = listener_name(stem, address, port);
    auto renamed =
        with_payloads(*planned.mapped().bytes, envoy::listener::name, {name});
    listeners[name] =
        revise_resource(planned.mapped(),
                        with_payloads(renamed.bytes(), envoy::listener::address,
                                      {address_of(address, port).bytes()}));
  }
  return own;
}

bool is_common_query(std::string_view query, const std::string& datacenter) {
  constexpr std::array paths = {
      "/v1/agent/connect/ca/roots", "/v1/config/mesh/",
      "/v1/config/proxy-defaults/", "/v1/config/service-resolver/",
      "/v1/discovery-chain/",       "/v1/health/connect/"};
  auto parameters = query.substr(std::min(query.find('?'), query.size()));
  return (parameters.empty() ||
          parameters == "?dc=" + encode_query(datacenter)) &&
         std::ranges::any_of(
             paths, [&](auto* path) { return query.starts_with(path); });
}

} // namespace praetor::http::xds
