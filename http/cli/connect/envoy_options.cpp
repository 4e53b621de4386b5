#include "http/cli/connect/envoy_options.hpp"

#include "http/scope.hpp"

namespace praetor::http::cli {
namespace {

void declare_listener_flags(envoy_options& options, flag_set& flags) {
  flags.text(
      "envoy-ready-bind-address", options.ready_address,
      "Address at which Envoy serves /ready. Requires -envoy-ready-bind-port.");
  flags.number(
      "envoy-ready-bind-port", options.ready_port,
      "Port at which Envoy serves /ready. Requires -envoy-ready-bind-address.");
  auto& prometheus = options.prometheus;
  flags.text("prometheus-scrape-path", prometheus.scrape_path,
             "Path of the metrics on the Prometheus listener, which "
             "envoy_prometheus_bind_addr in the proxy config enables. Defaults "
             "to /metrics.");
  flags.text("prometheus-backend-port", prometheus.backend_port,
             "Port on 127.0.0.1 whose /stats/prometheus the Prometheus "
             "listener serves instead of Envoy's own metrics.");
  flags.text("prometheus-cert-file", prometheus.cert_file,
             "Certificate file that enables TLS on the Prometheus listener. "
             "Requires a key and a CA.");
  flags.text("prometheus-key-file", prometheus.key_file,
             "Private key file of the Prometheus listener.");
  flags.text("prometheus-ca-file", options.prometheus_ca_file,
             "CA file for verifying the optional client certificates on the "
             "Prometheus listener.");
  flags.text("prometheus-ca-path", options.prometheus_ca_path,
             "Directory of CA files to use instead of -prometheus-ca-file.");
}

const char* listener_flags_problem(const envoy_options& options) {
  if (options.ready_address.empty() != (options.ready_port == 0))
    return "-envoy-ready-bind-address and -envoy-ready-bind-port must be "
           "specified together";
  if (options.ready_port > UINT16_MAX)
    return "-envoy-ready-bind-port must be between 1 and 65535";
  const auto& prometheus = options.prometheus;
  if (!prometheus.scrape_path.starts_with('/'))
    return "-prometheus-scrape-path must begin with a slash";
  bool lacks_ca =
      options.prometheus_ca_file.empty() && options.prometheus_ca_path.empty();
  if (prometheus.cert_file.empty() != lacks_ca ||
      prometheus.key_file.empty() != lacks_ca)
    return "TLS for Prometheus metrics requires -prometheus-cert-file, "
           "-prometheus-key-file, and -prometheus-ca-file or "
           "-prometheus-ca-path";
  return nullptr;
}

} // namespace

void envoy_options::declare(flag_set& flags) {
  flags.text("proxy-id", id, "Service ID of the proxy on the local agent.");
  flags.text("sidecar-for", sidecar,
             "ID of the local service instance whose sidecar proxy to run.");
  flags.text(
      "grpc-addr", grpc_address,
      "Address of the agent's gRPC (xDS) port: HOST:PORT, https://HOST:PORT "
      "or unix://PATH. Defaults to the port that the agent reports.");
  flags.text("grpc-ca-file", grpc_ca_file,
             "CA file for verifying the agent's gRPC port. Enables TLS unless "
             "-grpc-addr begins with http://. For an https:// address, "
             "defaults to -ca-file.");
  flags.text("grpc-ca-path", grpc_ca_path,
             "Directory of CA files to use instead of -grpc-ca-file.");
  flags.text("admin-bind", admin,
             "Address of Envoy's admin API, which gives full control of the "
             "proxy without authentication. Defaults to localhost:19000.");
  flags.text("admin-access-log-path", admin_log,
             "Access log file of Envoy's admin API. Defaults to /dev/null.");
  flags.text("envoy-binary", binary,
             "Path of the Envoy binary. Defaults to envoy in PATH.");
  flags.boolean(
      "bootstrap", only_prints,
      "Print the bootstrap configuration as JSON instead of starting Envoy.");
  flags.boolean("no-central-config", without_config,
                "Ignore the proxy's Proxy.Config and the proxy-defaults "
                "entry when generating the bootstrap configuration.");
  flags.add("namespace",
            {.help = "Only \"default\" is accepted: namespaces are a Consul "
                     "Enterprise feature.",
             .placeholder = "string",
             .set = [](const std::string& name) {
               return is_default_scope(name)
                          ? status()
                          : bad_input(
                                "namespaces are a Consul Enterprise feature");
             }});
  gateway.declare(flags);
  flags.boolean("mesh-gateway", is_mesh_gateway,
                "Deprecated: use -gateway=mesh.");
  flags.boolean("expose-servers", gateway.exposes_servers,
                "Let this mesh gateway carry the traffic between the servers "
                "of WAN-federated datacenters. Requires -register.");
  flags.text("envoy-version", version,
             "Envoy version to check for compatibility. Defaults to the "
             "output of envoy --version.");
  flags.boolean("ignore-envoy-compatibility", ignores_version,
                "Start Envoy even if it is older than the supported versions.");
  flags.boolean("enable-config-gen-logging", logs_steps,
                "Log the steps of generating the bootstrap configuration to "
                "standard error.");
  flags.boolean("omit-deprecated-tags", omits_deprecated_tags,
                "Omit the metric tags that Consul 1.9 deprecated.");
  declare_listener_flags(*this, flags);
}

const char* envoy_options::problem() const {
  auto& gateway = this->gateway.kind;
  bool registers = this->gateway.registers;
  bool exposes_servers = this->gateway.exposes_servers;
  if (is_mesh_gateway && !gateway.empty())
    return "The mesh-gateway flag is deprecated and cannot be used alongside "
           "the gateway flag";
  bool is_mesh = is_mesh_gateway || gateway == "mesh";
  if (exposes_servers && !is_mesh)
    return "'-expose-servers' can only be used for mesh gateways";
  if (exposes_servers && !registers)
    return "'-expose-servers' requires '-register'";
  if (gateway == "api" && !this->gateway.deregister_after.empty())
    return "'-deregister-after-critical' cannot be used for API gateways, "
           "which have no health check";
  if (!gateway.empty() && !is_mesh && gateway != "terminating" &&
      gateway != "ingress" && gateway != "api")
    return "Gateway must be one of: api, terminating, mesh, or ingress";
  bool is_gateway = is_mesh_gateway || !gateway.empty();
  if (id.empty() && sidecar.empty() && !is_gateway)
    return "No proxy ID specified. One of -proxy-id, -sidecar-for, or "
           "-gateway is required";
  if (registers && !is_gateway)
    return "Auto-Registration can only be used for gateways";
  return listener_flags_problem(*this);
}

} // namespace praetor::http::cli
