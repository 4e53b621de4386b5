// connect redirect-traffic

#include "http/cli/child.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/connect/redirect_rules.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/xds/transparent/transparent.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <unistd.h>

namespace praetor::http::cli {
namespace {

struct redirect_flags {
  redirect_options options{.outbound_port = xds::default_outbound_port};
  std::string proxy_id;
  std::string node_name;
  std::string netns;

  void declare(flag_set& flags);
  std::string problem() const;
};

void redirect_flags::declare(flag_set& flags) {
  flags.text("proxy-uid", options.proxy_uid,
             "User ID of the proxy, whose own connections are not redirected. "
             "Required.");
  flags.text(
      "proxy-id", proxy_id,
      "Service ID of the proxy. The ports are read from its configuration.");
  flags.text("node-name", node_name,
             "Look up -proxy-id on this node in the catalog, instead of on the "
             "agent.");
  flags.number(
      "proxy-inbound-port", options.inbound_port,
      "Port of the proxy's public listener. Required without -proxy-id.");
  flags.number("proxy-outbound-port", options.outbound_port,
               "Port of the proxy's outbound listener. Defaults to 15001.");
  flags.number("service-port", options.service_port,
               "Port of the proxied service, which is closed for IPv6. "
               "Defaults to the LocalServicePort of -proxy-id.");
  flags.text("consul-dns-ip", options.dns_ip,
             "Redirect DNS queries to this IPv4 address.");
  flags.number("consul-dns-port", options.dns_port,
               "Redirect only the DNS queries for -consul-dns-ip (default "
               "127.0.0.1), to this port.");
  flags.texts("exclude-inbound-port", options.excluded_inbound_ports,
              "Do not redirect incoming connections to this port or range "
              "(FIRST:LAST).");
  flags.texts("exclude-outbound-port", options.excluded_outbound_ports,
              "Do not redirect outgoing connections to this port or range "
              "(FIRST:LAST).");
  flags.texts("exclude-outbound-cidr", options.excluded_outbound_cidrs,
              "Do not redirect outgoing connections to this IPv4 network.");
  flags.texts("exclude-uid", options.excluded_uids,
              "Do not redirect the outgoing connections of this user ID.");
  flags.text("netns", netns,
             "Path of the network namespace to change, such as "
             "/var/run/netns/web. Defaults to the current one.");
}

std::string redirect_flags::problem() const {
  if (options.proxy_uid.empty())
    return "-proxy-uid is required";
  if (proxy_id.empty() && options.inbound_port == 0)
    return "either -proxy-id or -proxy-inbound-port are required";
  if (!proxy_id.empty() &&
      (options.inbound_port != 0 ||
       options.outbound_port != xds::default_outbound_port))
    return "-proxy-inbound-port or -proxy-outbound-port cannot be provided "
           "together with -proxy-id";
  if (proxy_id.empty() && !node_name.empty())
    return "-node-name requires -proxy-id";
  auto ok = check_redirect_options(options);
  return ok ? "" : ok.failure().text;
}

result<boost::json::value> fetch_redirected_proxy(const client::client& api,
                                                  const redirect_flags& flags) {
  if (flags.node_name.empty())
    return fetch(api, api.read("/v1/agent/service/" + flags.proxy_id));
  auto node = fetch(api, api.read("/v1/catalog/node/" + flags.node_name));
  if (!node)
    return node;
  const auto& proxy = member_of(member_of(*node, "Services"), flags.proxy_id);
  if (proxy.is_null())
    return fail(errc::not_found, "not found on node " + flags.node_name);
  return proxy;
}

// Empty if the entry does not exist.
template <class Body>
result<Body> fetch_defaults_entry(const client::client& api,
                                  const std::string& key) {
  auto response = api.call(api.read("/v1/config/" + key));
  if (!response)
    return response.failure();
  if (response->status == 404)
    return Body();
  if (response->status != 200)
    return bad_input(key + ": " + response->body);
  return xds::read_entry<Body>(response->body);
}

// Combines the registration with the config entries, as xDS does for Envoy.
status read_proxy_ports(const client::client& api, redirect_flags& flags) {
  auto registration = fetch_redirected_proxy(api, flags);
  if (!registration)
    return registration.failure();
  auto proxy = xds::read_registration(boost::json::serialize(*registration));
  if (!proxy)
    return proxy.failure();
  const auto& service = proxy->instance.proxy->destination_name;
  if (service.empty())
    return bad_input("it is not a proxy service of kind connect-proxy");
  auto defaults = fetch_defaults_entry<model::service_defaults>(
      api, "service-defaults/" + service);
  auto global =
      fetch_defaults_entry<model::proxy_defaults>(api, "proxy-defaults/global");
  if (!defaults || !global)
    return defaults ? global.failure() : defaults.failure();
  auto settings = effective_settings(proxy->own, xds::settings_in(*defaults),
                                     xds::settings_in(*global));
  const auto& config = settings.config;
  auto& options = flags.options;
  options.inbound_port = config.port("bind_port");
  if (options.inbound_port == 0)
    options.inbound_port = std::max(proxy->instance.port, 0);
  if (options.inbound_port == 0)
    return bad_input("it has no port");
  options.outbound_port = xds::outbound_listener_port(settings);
  if (options.service_port == 0)
    options.service_port = std::max(proxy->instance.proxy->local_port, 0);
  for (const auto* key :
       {"envoy_prometheus_bind_addr", "envoy_stats_bind_addr"}) {
    if (config.text(key).empty())
      continue;
    auto address = health::split_host_port(config.text(key));
    if (!address)
      return named(key, address.failure());
    options.excluded_inbound_ports.push_back(address->port);
  }
  // The agent lists exposed health checks among these paths.
  for (const auto& path : settings.expose.paths)
    if (path.listener_port > 0)
      options.excluded_inbound_ports.push_back(
          std::to_string(path.listener_port));
  return check_redirect_options(options);
}

status run_iptables(const std::string& netns,
                    const std::vector<std::string>& program,
                    const std::vector<std::string>& rule) {
  child_options command{.shell = false};
  auto& words = command.words;
  if (!netns.empty())
    words = {"nsenter", "--net=" + netns, "--"};
  words.insert(words.end(), program.begin(), program.end());
  words.insert(words.end(), rule.begin(), rule.end());
  auto process = child::start(command);
  auto failure = process ? process->wait() : process.failure().text;
  if (failure.empty())
    return {};
  return fail(errc::io,
              "failed to run " + join_with(words, " ") + ": " + failure);
}

status close_ipv6(call& c, const redirect_flags& flags) {
  if (::access("/proc/net/if_inet6", F_OK) != 0)
    return {};
  if (flags.options.service_port == 0)
    c.to.err << "Warning: IPv6 clients can bypass the proxy, because the "
                "service's port is unknown; pass -service-port\n";
  auto rule = ipv6_rule(flags.options);
  return rule.empty() ? status()
                      : run_iptables(flags.netns, {"ip6tables"}, rule);
}

} // namespace

int connect_redirect_traffic(call& c) {
  redirect_flags flags;
  flags.declare(c.flags);
  auto api = c.begin(
      [&] { return c.arguments().empty() ? flags.problem() : c.excess(0); });
  if (!api)
    return api.exit_code();
  if (flags.options.outbound_port == 0)
    flags.options.outbound_port = xds::default_outbound_port;
  if (!flags.proxy_id.empty())
    if (auto ok = read_proxy_ports(*api, flags); !ok)
      return c.refuse(
          "Failed to read the proxy's configuration: " + flags.proxy_id, ok);
  for (const auto& rule : redirect_rules(flags.options))
    if (auto ok = run_iptables(flags.netns, {"iptables", "-t", "nat"}, rule);
        !ok)
      return c.refuse("Error setting up traffic redirection rules", ok);
  if (auto ok = close_ipv6(c, flags); !ok)
    return c.refuse("Error closing the service's port for IPv6", ok);
  return c.say("Successfully applied traffic redirection rules");
}

} // namespace praetor::http::cli
