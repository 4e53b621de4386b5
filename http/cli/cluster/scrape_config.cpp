#include "http/cli/cluster/scrape_config.hpp"

#include "http/cli/cluster/api.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <fstream>

namespace praetor::http::cli {
namespace {

constexpr const char* scrape_policy_name = "prometheus-scrape";
constexpr const char* scrape_rules = R"(agent_prefix "" { policy = "read" })";
constexpr const char* scrape_description = "Created by cluster scrape-config";
constexpr const char* scrape_targets_path = "/v1/agent/metrics/targets";

// All hosts are assumed to have the settings of the queried agent.
result<std::string> find_scrape_port(const client::client& api) {
  auto agent = fetch(api, {.path = "/v1/agent/self"});
  if (!agent)
    return agent.failure();
  const auto& config = member_of(*agent, "DebugConfig");
  if (items_of(member_of(config, "HTTPSAddrs")).empty() ||
      text_of(member_of(config, "Telemetry"), "PrometheusRetentionTime") ==
          "0s")
    return bad_input("this agent does not serve metrics over HTTPS; repeat "
                     "'praetor cluster init' or 'praetor cluster join' with "
                     "-enable-metrics on each host");
  return std::to_string(number_of(config, "HTTPSPort"));
}

result<std::string> ensure_scrape_policy(const client::client& api) {
  auto policy = fetch(
      api, api.read(std::string("/v1/acl/policy/name/") + scrape_policy_name));
  if (!policy) {
    auto request = api.write("PUT", "/v1/acl/policy");
    request.body = compact({{"Name", scrape_policy_name},
                            {"Description", scrape_description},
                            {"Rules", scrape_rules}});
    policy = fetch(api, request);
  }
  if (!policy)
    return policy.failure();
  if (text_of(*policy, "Rules") != scrape_rules)
    return fail(errc::conflict, std::string("the policy ") +
                                    scrape_policy_name +
                                    " has other rules; rename or delete it");
  return text_of(*policy, "ID");
}

result<std::string> ensure_scrape_token(const client::client& api) {
  auto policy = ensure_scrape_policy(api);
  if (!policy)
    return policy;
  auto search = api.read("/v1/acl/tokens");
  search.query.emplace_back("policy", *policy);
  auto tokens = fetch(api, search);
  if (!tokens)
    return tokens.failure();
  for (const auto& token : items_of(*tokens))
    if (text_of(token, "Description") == scrape_description &&
        is_uuid(text_of(token, "SecretID"))) // hidden without acl:write
      return text_of(token, "SecretID");
  auto request = api.write("PUT", "/v1/acl/token");
  request.body =
      compact({{"Description", scrape_description},
               {"Policies",
                boost::json::array(1, boost::json::object{{"ID", *policy}})}});
  auto token = fetch(api, request);
  if (!token)
    return token.failure();
  return text_of(*token, "SecretID");
}

// A JSON string is also a YAML string.
std::string yaml_string(const std::string& text) {
  return boost::json::serialize(boost::json::string_view(text));
}

// HOST:PORT by node name.
using scrape_hosts = std::map<std::string, std::string>;

result<scrape_hosts> find_scrape_hosts(call& c, const client::client& api,
                                       const boost::json::value& cluster,
                                       bool only_servers) {
  auto port = find_scrape_port(api);
  auto nodes =
      port ? fetch(api, api.read("/v1/catalog/nodes")) : port.failure();
  if (!nodes)
    return nodes.failure();
  std::map<std::string, std::string> addresses;
  for (const auto& node : items_of(*nodes))
    addresses[text_of(node, "Node")] = text_of(node, "Address");
  scrape_hosts hosts;
  for (const auto& host : items_of(member_of(cluster, "Hosts"))) {
    auto name = text_of(host, "Node");
    if (truth_of(host, "Revoked") ||
        (only_servers && text_of(host, "Role") != "server"))
      continue;
    if (!addresses.contains(name))
      c.warn("omitted " + printable(name) + ", which is not in the catalog");
    else
      hosts[name] = health::join_host_port(addresses[name], *port);
  }
  return hosts;
}

std::string static_scrape_targets(const scrape_hosts& hosts) {
  std::vector<std::string> targets;
  for (const auto& [name, address] : hosts)
    targets.push_back("      - targets: [" + yaml_string(address) +
                      "]\n        labels: {instance: " + yaml_string(name) +
                      "}\n");
  std::ranges::sort(targets);
  return "    static_configs:\n" + join_with(targets, "");
}

// Prometheus merges equal targets, so any one of the servers is enough.
std::string discovered_scrape_targets(const scrape_hosts& servers) {
  std::string text = "    http_sd_configs:\n";
  for (const auto& [name, address] : servers)
    text += "      - url: " +
            yaml_string("https://" + address + scrape_targets_path) +
            "\n        authorization: *praetor_token"
            "\n        tls_config: *praetor_tls\n";
  return text;
}

result<std::string> scrape_ca_setting(const boost::json::value& cluster,
                                      const std::string& path) {
  std::string bundle;
  for (const auto& ca : items_of(member_of(cluster, "CAs")))
    bundle += text_of(ca, "Certificate");
  if (path.empty())
    return "ca: |\n        " +
           join_with(split_on(trimmed(bundle), '\n'), "\n        ");
  if (!(std::ofstream(path) << bundle << std::flush))
    return fail(errc::io,
                "write " + path + ": " + health::system_error_text(errno));
  return "ca_file: " + yaml_string(path);
}

} // namespace

int cluster_scrape_config(call& c) {
  std::string ca_path = "praetor-ca.pem";
  c.flags.text(
      "write-ca", ca_path,
      "File to write the CA to. Defaults to praetor-ca.pem. If it is empty, "
      "the CA is printed inline, which older releases of Prometheus reject.");
  bool discovers = true;
  c.flags.boolean("discover", discovers,
                  "Let Prometheus ask the servers for the current hosts, and "
                  "load alerts.yml with rule_files. With -discover=false, the "
                  "configuration lists today's hosts instead.");
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto cluster = call_cluster(*api, "GET", "");
  if (cluster && !truth_of(*cluster, "Enabled"))
    cluster = bad_input("the cluster was not set up with 'praetor cluster'");
  auto hosts = cluster ? find_scrape_hosts(c, *api, *cluster, discovers)
                       : cluster.failure();
  auto ca = hosts ? scrape_ca_setting(*cluster, ca_path) : hosts.failure();
  auto token = ca ? ensure_scrape_token(*api) : ca;
  if (!token)
    return c.refuse("Failed to create the scrape configuration", token);
  if (!ca_path.empty())
    c.to.err << "Wrote " << ca_path << ". Copy it with the configuration.\n";
  if (discovers)
    c.to.out << "rule_files: [alerts.yml]\n";
  // In Prometheus 2.42, service discovery has no default type of authorization.
  c.to.out << "scrape_configs:\n"
              "  - job_name: praetor\n"
              "    scheme: https\n"
              "    metrics_path: /v1/agent/metrics\n"
              "    params: {format: [prometheus]}\n"
           << "    authorization:"
           << (discovers ? " &praetor_token\n      type: Bearer" : "")
           << "\n      credentials: " << yaml_string(*token)
           << "\n    tls_config:" << (discovers ? " &praetor_tls" : "")
           << "\n      " << *ca << '\n'
           << (discovers ? discovered_scrape_targets(*hosts)
                         : static_scrape_targets(*hosts));
  return 0;
}

} // namespace praetor::http::cli
