#include "actors/config/identity_settings.hpp"

#include "actors/base/wall_clock.hpp"
#include "actors/config/auto_config_data.hpp"
#include "actors/config/files.hpp"
#include "actors/config/node_settings.hpp"
#include "http/cloud/discover.hpp"
#include "http/cloud/s3_location.hpp"
#include "http/json/members.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

void add_inherited_settings(const agent_config& server, model::host_role role,
                            boost::json::object& settings) {
  const auto& enabled = server.tls.enrollment;
  settings["enrollment.https"] = enabled.https;
  settings["enrollment.grpc"] = enabled.grpc;
  settings["enrollment.metrics"] = enabled.metrics;
  // A host that still runs 0.6.0 has this setting only from here.
  settings["outage.serve_default_reads"] = true;
  if (server.acl.open_discovery)
    settings["acl.open_discovery"] = true;
  // One scrape configuration must fit all hosts.
  if ((enabled.https || enabled.metrics) && server.ports.https > 0 &&
      server.ports.https != enrolled_https_port)
    settings["ports.https"] = server.ports.https;
  if (role != model::host_role::server)
    return;
  const auto& backups = server.backups;
  if (!backups.encryption_key_file.empty())
    settings["snapshot.encryption_key_file"] = backups.encryption_key_file;
  if (!http::cloud::is_s3_url(backups.path))
    return;
  settings["snapshot.path"] = backups.path;
  settings["snapshot.interval"] = format_duration(backups.interval);
  settings["snapshot.retain"] = backups.retain;
}

} // namespace

std::string inherited_bucket(const model::host_identity& identity) {
  auto received = parse_json_object(identity.settings);
  auto path = received ? http::text_at(*received, "snapshot.path") : "";
  return http::cloud::is_s3_url(path) ? path : "";
}

std::string encode_host_settings(const agent_config& server,
                                 const model::host_record& host) {
  client_enrollment client;
  client.node = host.node;
  client.agent_token = host.agent_token.secret;
  auto settings = distributed_settings(server, client);
  settings["domain"] = server.domain;
  add_inherited_settings(server, host.role, settings);
  return boost::json::serialize(settings);
}

// Gossip keys and server addresses change, so they are not settings.
result<boost::json::object> host_defaults(const model::host_identity& identity,
                                          const std::string& data_dir) {
  const auto& host = identity.host;
  agent_config expected;
  expected.node_name = host.node;
  expected.datacenter = host.datacenter;
  auto settings = decode_auto_settings(identity.settings, expected);
  if (!settings)
    return settings;
  auto set = [&](std::string_view key, const auto& value) {
    set_dotted_key(*settings, key, boost::json::value(value));
  };
  auto received = *parse_json_object(identity.settings);
  auto inherit = [&](std::initializer_list<const char*> keys) {
    for (const auto* key : keys)
      if (const auto* value = received.if_contains(key))
        set(key, *value);
  };
  set("domain", http::text_at(received, "domain"));
  inherit({"enrollment.https", "enrollment.grpc", "enrollment.metrics",
           "ports.https", "acl.open_discovery"});
  set("enrollment.enabled", true);
  set("leave_on_terminate", false);
  set("outage.serve_default_reads", true);
  set("tls.internal_rpc.verify_incoming", true);
  set("tls.internal_rpc.verify_server_hostname", true);
  set("acl.tokens.dns", host.dns_token.secret);
  if (host.forget_after != span{})
    set("advertise_reconnect_timeout", format_duration(host.forget_after));
  if (host.role == model::host_role::client)
    return settings;
  set("server", true);
  set("ui_config.enabled", true);
  auto bucket = inherited_bucket(identity);
  set("snapshot.path", bucket.empty() ? data_dir + "/backups" : bucket);
  inherit(
      {"snapshot.encryption_key_file", "snapshot.interval", "snapshot.retain"});
  return settings;
}

status finish_enrolled_config(agent_config& config,
                              const model::host_identity& identity) {
  const auto& host = identity.host;
  if (config.node_name != host.node || config.datacenter != host.datacenter ||
      config.server != (host.role == model::host_role::server))
    return bad_input(
        std::string("data_dir is enrolled as the ") + to_text(host.role) +
        " \"" + host.node + "\" in datacenter \"" + host.datacenter +
        "\", which server, node_name and datacenter cannot change");
  // DNS falls back to the default token, which may be meant to restrict it.
  if (!config.acl.default_token.empty() &&
      config.acl.dns_token == host.dns_token.secret)
    config.acl.dns_token.clear();
  auto& tls = config.tls;
  if (!tls.rpc.verify_incoming || !tls.verify_server_hostname ||
      !config.acl.enabled)
    config.warnings.emplace_back(
        "an enrolled host cannot disable acl.enabled, or "
        "verify_incoming or verify_server_hostname for RPC; they stay enabled");
  tls.rpc.verify_incoming = tls.verify_server_hostname = true;
  tls.verify_outgoing = config.acl.enabled = true;
  if (tls.requests_certificate())
    config.warnings.emplace_back("auto_encrypt.tls and auto_config.enabled "
                                 "have no effect on an enrolled host");
  tls.auto_encrypt_tls = false;
  tls.auto_config.enabled = false;
  tls.enrollment.enabled = true;
  tls.enrollment.is_applied = true;
  if (identity.is_founding)
    tls.enrollment.founder_token = host.admin_token.secret;
  return {};
}

model::host_request make_host_request(const agent_config& config,
                                      const std::string& credential) {
  model::host_request request;
  request.credential = credential;
  request.clock = wall_now();
  request.dns_names = config.tls.enrollment.dns_sans;
  request.addresses = config.tls.enrollment.ip_sans;
  request.addresses.push_back(config.addresses.advertise);
  return request;
}

std::vector<std::string> configured_servers(const agent_config& config) {
  return with_port(config.join.retry_join, config.ports.server);
}

std::vector<std::string> with_port(const std::vector<std::string>& addresses,
                                   int port) {
  auto changed = join_addresses(addresses, port);
  for (auto& address : changed)
    if (!http::cloud::is_auto_join(address))
      address =
          address.substr(0, address.rfind(':') + 1) + std::to_string(port);
  return changed;
}

gossip::keyring keyring_of(const model::cluster_trust& trust) {
  static_assert(model::cluster_gossip_keys_max <= gossip::keys_max);
  gossip::keyring ring;
  for (const auto& key : trust.gossip_keys) {
    auto ok = ring.install(key);
    PRAETOR_ASSERT(ok); // `check_trust` has accepted it
  }
  return ring;
}

} // namespace praetor::actors
