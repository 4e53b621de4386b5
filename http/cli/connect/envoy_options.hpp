#pragma once

// The flags of `connect envoy`.

#include "http/cli/connect/envoy_bootstrap.hpp"
#include "http/cli/connect/envoy_gateway.hpp"
#include "http/cli/connect/sidecars.hpp"

namespace praetor::http::cli {

struct envoy_options {
  std::string id = environment_text("CONNECT_PROXY_ID");
  std::string sidecar = environment_text("CONNECT_SIDECAR_FOR");
  std::string grpc_address =
      client::look_up(client::process_environment(), "GRPC_ADDR").value_or("");
  std::string admin = "localhost:19000";
  std::string admin_log = "/dev/null";
  std::string binary = "envoy";
  std::string grpc_ca_file =
      client::look_up(client::process_environment(), "GRPC_CACERT")
          .value_or("");
  std::string grpc_ca_path =
      client::look_up(client::process_environment(), "GRPC_CAPATH")
          .value_or("");
  std::string ready_address;
  std::uint64_t ready_port = 0;
  prometheus_listener prometheus;
  std::string prometheus_ca_file;
  std::string prometheus_ca_path;
  std::string version;
  gateway_options gateway;
  bool ignores_version = false;
  bool only_prints = false;
  bool without_config = false;
  bool is_mesh_gateway = false;
  bool logs_steps = false;
  bool omits_deprecated_tags = false;

  void declare(flag_set& flags);
  /// The error about flags that exclude or require each other, or null.
  const char* problem() const;
};

} // namespace praetor::http::cli
