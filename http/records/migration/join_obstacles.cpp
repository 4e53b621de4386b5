#include "http/records/migration/join_obstacles.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/migration/consul_catalog.hpp"
#include "protocol/base/ip_network.hpp"

#include <algorithm>

namespace praetor::http {

error join_obstacle(const std::string& cause) {
  return bad_input("its hosts could not join praetor's servers, because " +
                   cause +
                   "; correct the servers' configuration, or "
                   "reconfigure every host when you move it");
}

status check_join_security(const join_requirements& own,
                           std::string_view self) {
  auto agent = parse_json(self);
  if (!agent)
    return agent.failure();
  const auto& config = member_of(*agent, "DebugConfig");
  auto encrypted =
      text_of(member_of(member_of(*agent, "Stats"), "serf_lan"), "encrypted");
  // Later releases of Consul have moved these fields into objects.
  auto section = [&](const boost::json::value& moved) {
    return moved.is_object() ? moved : config;
  };
  auto gossip = section(member_of(config, "StaticRuntimeConfig"));
  auto tls = section(member_of(member_of(config, "TLS"), "InternalRPC"));
  if (encrypted == "true" && own.gossip_keys.empty() &&
      (truth_of(gossip, "EncryptVerifyIncoming") ||
       truth_of(gossip, "EncryptVerifyOutgoing")))
    return join_obstacle("only Consul has a gossip key (encrypt)");
  if (encrypted == "false" && !own.gossip_keys.empty() &&
      own.requires_encryption)
    return join_obstacle("only praetor has a gossip key (encrypt)");
  if (truth_of(tls, "VerifyOutgoing") && !own.has_certificate)
    return join_obstacle("Consul requires TLS (verify_outgoing), and praetor "
                         "has no certificate (cert_file)");
  if (member_of(tls, "CertFile") == "" && own.requires_certificate)
    return join_obstacle("praetor requires TLS certificates (verify_incoming), "
                         "and Consul has none");
  return {};
}

status check_join_keys(const join_requirements& own, std::string_view keyring) {
  auto pools = parse_json(keyring);
  if (!pools)
    return bad_input("its keyring is not valid JSON"); // must not be quoted
  for (const auto& pool : items_of(*pools)) {
    const auto& keys = fields_of(member_of(pool, "Keys"));
    if (truth_of(pool, "WAN") || keys.empty() || own.gossip_keys.empty())
      continue;
    // Consul 1.8 does not say which of its keys encrypts.
    const auto& primary = fields_of(member_of(pool, "PrimaryKeys"));
    auto is_known = [&](const auto& entry) {
      return std::ranges::count(own.gossip_keys, std::string(entry.key())) > 0;
    };
    if (!keys.contains(own.gossip_keys.front()) ||
        !std::ranges::all_of(primary.empty() ? keys : primary, is_known))
      return join_obstacle("the gossip keys (encrypt) differ from those of "
                           "'consul keyring -list'; a server that has started "
                           "changes its keys only with 'praetor keyring'");
  }
  return {};
}

status check_join_networks(const join_requirements& own,
                           std::string_view members) {
  auto hosts = read_consul_members(members);
  if (!hosts)
    return hosts.failure();
  const network_list loopback(
      std::vector<std::string>{"127.0.0.0/8", "::1/128"});
  const network_list allowed(own.allowed_cidrs);
  for (const auto& [name, host] : *hosts) {
    if (host.is_server || host.status != gossip::member_status::alive)
      continue;
    if (loopback.contains(own.address) && !loopback.contains(host.address.host))
      return join_obstacle("praetor advertises the loopback address " +
                           own.address + " (bind_addr)");
    if (!allowed.empty() && !allowed.contains(host.address.host))
      return join_obstacle("serf_lan_allowed_cidrs excludes " +
                           host.address.host);
  }
  return {};
}

} // namespace praetor::http
