#pragma once

// What an Envoy is started with: who it is, and where it gets everything else.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <optional>
#include <string>

namespace praetor::http::cli {

/// An address where something listens: a port, or a socket in a file.
struct listening_place {
  std::string address;
  int port = 0;
  std::string path; // not empty: a unix socket
};

/// Options of the listener at `envoy_prometheus_bind_addr`.
struct prometheus_listener {
  std::string scrape_path = "/metrics";
  std::string backend_port; // on 127.0.0.1; empty: Envoy's admin API
  std::string cert_file;    // empty: no TLS
  std::string key_file;
  std::string ca_pem;
};

struct envoy_bootstrap {
  std::string proxy;   // the id of its registration
  std::string service; // for which it stands
  listening_place agent;
  listening_place admin;
  std::string admin_log = "/dev/null";
  std::string token;
  /// With TLS to the agent: whom to trust, as PEM; and the files of a
  /// certificate, if the agent wants one.
  std::string authorities;
  std::string certificate_file;
  std::string key_file;
  boost::json::value config; // of the proxy, as it is registered
  prometheus_listener prometheus;
  std::string datacenter;
  std::string telemetry_socket; // empty: no telemetry collector
  bool omits_deprecated_tags = false;
};

/// For Envoy's API version 3. Of the proxy's configuration, what concerns
/// statistics and what is added as it is counts here.
result<boost::json::value> make_bootstrap(const envoy_bootstrap& from);
/// The bootstrap's `stats_config`.
boost::json::object stats_config_of(const envoy_bootstrap& proxy);

/// "HOST:PORT"; the host stays as it is, and may be empty.
result<listening_place> split_place(const std::string& text, int port_min = 1);
/// The address of a name, or the address itself.
std::optional<std::string> resolve_host(const std::string& host);

/// "127.0.0.1:8502", "http://localhost:8502" or "unix:///path". Envoy wants
/// addresses, so names are resolved.
result<listening_place> parse_place(const std::string& text, int port_min = 1);

} // namespace praetor::http::cli
