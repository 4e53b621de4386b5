#pragma once

// The settings of a proxy, which come from its registration, `service-defaults`
// and `proxy-defaults`. Envoy, the built-in proxy, the CLI and
// ?merge-central-config all combine them with `effective_settings`.

#include "http/xds/settings.hpp"
#include "protocol/model/stored_types.hpp"

#include <span>

namespace praetor::http::xds {

struct proxy_settings {
  /// As in Consul, it includes the fields of `service-defaults` that have an
  /// equivalent `Config` key.
  settings config;
  std::string mode;
  model::transparent_proxy_config transparent_proxy;
  std::string mutual_tls_mode;
  std::string gateway_mode;
  model::exposure expose;
  model::access_logs_config access_logs;
  std::vector<model::envoy_extension> extensions; // the most general first
  std::optional<model::service_rate_limits> rate_limits;
  settings upstream_defaults;
  std::span<const model::upstream_settings> upstream_overrides;

  std::string protocol() const { return config.text("protocol"); }
};

proxy_settings settings_in(const model::service_proxy& proxy);
proxy_settings settings_in(const model::proxy_defaults& entry);
/// The entry has to outlive the result.
proxy_settings settings_in(const model::service_defaults& entry);

/// For each setting, the first argument that sets it decides.
proxy_settings effective_settings(proxy_settings registered,
                                  const proxy_settings& service,
                                  const proxy_settings& global);

struct upstream_options {
  settings config;
  std::string gateway_mode = {}; // empty: that of the proxy
};

/// The upstream's own settings count most, then the Overrides and the Defaults
/// of the proxy's UpstreamConfig.
upstream_options effective_settings(const model::upstream& upstream,
                                    const proxy_settings& proxy);

// The limits of a gateway for a service, as the `Config` of an upstream.
settings limits_config(const model::upstream_limits& limits);
settings limits_config(const model::ingress_service& service,
                       const model::ingress_defaults& defaults);

/// A sidecar or a gateway with its stored JSON decoded. The instance may come
/// from an agent or from the catalog.
struct proxy_registration {
  explicit proxy_registration(model::service service);

  model::service instance;
  proxy_settings own;
  std::vector<model::upstream> upstreams;
  std::string local_socket_path;
};

} // namespace praetor::http::xds
