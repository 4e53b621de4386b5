#include "actors/config/auto_config.hpp"

#include "actors/base/environment.hpp"
#include "actors/config/intro_token.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/config/template.hpp"
#include "http/cloud/discover.hpp"
#include "protocol/base/ip_network.hpp"

#include <sstream>

namespace praetor::actors {
namespace {

status check_auto_config_server(agent_config& config) {
  const std::string key = "auto_config.authorization.enabled";
  if (!config.server)
    return bad_input(key + " cannot be set to true for client agents");
  if (config.tls.rpc.cert_file.empty() || config.tls.rpc.key_file.empty())
    return bad_input(
        key +
        " requires a TLS certificate for RPC: set cert_file and key_file");
  if (config.node_transport != "link")
    return bad_input(key + " requires node_transport = \"link\"");
  if (config.acl.enabled && config.primary_datacenter != config.datacenter &&
      !copies_acl(config))
    return bad_input(
        key +
        " requires acl.enable_token_replication in a secondary datacenter");
  const auto& authorization = config.tls.auto_config.authorization;
  if (authorization.claim_assertions.empty())
    config.warnings.emplace_back(
        "auto_config.authorization.static.claim_assertions is empty, so every "
        "valid intro token is accepted for every node name");
  auto verifier = make_intro_verifier(authorization);
  if (!verifier)
    return verifier.failure();
  config.intro_verifier =
      std::make_shared<const http::jwt_settings>(*std::move(verifier));
  return {};
}

status expand_server_addresses(std::vector<std::string>& addresses) {
  const std::string key = "auto_config.server_addresses: ";
  std::vector<std::string> expanded;
  for (const auto& address : addresses) {
    if (http::cloud::is_auto_join(address)) {
      if (auto ok = http::cloud::check_auto_join(address); !ok)
        return bad_input(key + ok.failure().text);
      expanded.push_back(address);
      continue;
    }
    auto text = expand_template(address, read_interfaces());
    if (!text)
      return bad_input(key + text.failure().text);
    std::istringstream words(*text);
    for (std::string word; words >> word;)
      expanded.push_back(word);
  }
  if (expanded.empty())
    return bad_input(key + "at least one address is required");
  addresses = std::move(expanded);
  return {};
}

status finish_auto_config_client(agent_config& config) {
  auto& settings = config.tls.auto_config;
  const std::string key = "auto_config.enabled";
  if (config.server)
    return bad_input(key + " cannot be set to true for server agents");
  if (config.tls.auto_encrypt_tls)
    return bad_input(key + " and auto_encrypt.tls are mutually exclusive");
  // Otherwise any host could collect the intro token and configure the agent.
  if (!config.tls.verify_outgoing)
    return bad_input(key +
                     " requires TLS for RPC: set ca_file and verify_outgoing");
  if (auto token = environment_variable("CONSUL_INTRO_TOKEN"); !token.empty()) {
    if (!settings.intro_token.empty())
      config.warnings.emplace_back("auto_config.intro_token is ignored, "
                                   "because CONSUL_INTRO_TOKEN is set");
    settings.intro_token = token;
  }
  if (settings.intro_token.empty() && settings.intro_token_file.empty())
    return bad_input(key +
                     " requires auto_config.intro_token, "
                     "auto_config.intro_token_file or CONSUL_INTRO_TOKEN");
  if (!settings.intro_token.empty() && !settings.intro_token_file.empty())
    config.warnings.emplace_back("auto_config.intro_token_file is ignored, "
                                 "because an intro token is set");
  for (const auto& address : settings.ip_sans)
    if (!parse_ip_address(address))
      return bad_input("auto_config.ip_sans: \"" + address +
                       "\" is not an IP address");
  return expand_server_addresses(settings.server_addresses);
}

} // namespace

status finish_auto_config(agent_config& config) {
  auto& settings = config.tls.auto_config;
  if (settings.authorization.enabled)
    if (auto ok = check_auto_config_server(config); !ok)
      return ok;
  return settings.enabled ? finish_auto_config_client(config) : status();
}

} // namespace praetor::actors
