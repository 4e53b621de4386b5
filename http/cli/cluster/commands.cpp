// The `cluster` commands that manage join tokens and the cluster's settings.

#include "http/cli/commands.hpp"

#include "http/cli/cluster/api.hpp"
#include "http/cli/cluster/scrape_config.hpp"
#include "http/cli/cluster/setup.hpp"
#include "http/cli/cluster/token_generate.hpp"
#include "http/cli/text.hpp"
#include "http/client/local_admin.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/base/day_duration.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json/value_from.hpp>

#include <algorithm>
#include <array>

namespace praetor::http::cli {
namespace {

constexpr span server_start_wait = std::chrono::seconds(5);

int join_token_create(call& c) {
  std::string role;
  std::string ttl = "24h";
  std::string description;
  std::uint64_t uses = 0;
  std::vector<std::string> addresses;
  ephemeral_flags ephemeral;
  ephemeral.declare(c.flags);
  c.flags.text("role", role,
               "Role of the hosts that join: server or client. Required "
               "without -ephemeral.");
  c.flags.text(
      "ttl", ttl,
      "Time until the token expires, such as 1h or 30d. Defaults to 24h.");
  c.flags.number("uses", uses,
                 "Number of hosts that can join. Defaults to 0, for no limit.");
  c.flags.text("description", description, "Description of the token.");
  c.flags.texts("address", addresses,
                "Server to contact, as HOST, HOST:RPC_PORT or cloud auto-join "
                "settings. Defaults to the current servers.");
  if (auto code = c.parse())
    return *code;
  auto forget_after = ephemeral.forget_after();
  if (!forget_after)
    return c.misuse(forget_after.failure().text);
  if (role.empty() && *forget_after != span{})
    role = "client";
  if (role != "server" && role != "client")
    return c.misuse("Specify -role=server or -role=client");
  if (auto duration = parse_duration_with_days(ttl))
    ttl = format_duration(*duration);
  constexpr const char* context = "Failed to create a join token";
  const auto* api = c.connect(context);
  if (api == nullptr)
    return 1;
  // Scripts run this right after they start `cluster init -foreground`. The
  // request below reports any failure.
  if (!api->how().admin_token.empty())
    static_cast<void>(wait_for_cluster(
        client::local_data_dir(c.how, client::process_environment()),
        server_start_wait));
  boost::json::object body{{"Role", role},
                           {"TTL", ttl},
                           {"Uses", uses},
                           {"Description", description},
                           {"Addresses", boost::json::value_from(addresses)}};
  if (*forget_after != span{})
    body["ForgetAfter"] = format_duration(*forget_after);
  auto token = call_cluster(*api, "POST", "/tokens", body);
  if (!token)
    return c.refuse(context, token);
  c.report(*token);
  return c.say(text_of(*token, "Token"));
}

int join_token_list(call& c) {
  constexpr const char* context = "Failed to list the join tokens";
  auto api = c.begin([&] { return c.excess(0); }, context);
  if (!api)
    return api.exit_code();
  auto tokens = call_cluster(*api, "GET", "/tokens");
  if (!tokens)
    return c.refuse(context, tokens);
  c.report(*tokens);
  std::vector<row> rows{
      {"ID", "Role", "Status", "Uses", "Expires", "Description"}};
  for (const auto& token : items_of(*tokens)) {
    auto uses = std::to_string(number_of(token, "Uses"));
    if (auto limit = number_of(token, "MaxUses"))
      uses += "/" + std::to_string(limit);
    rows.push_back({text_of(token, "ID"), text_of(token, "Role"),
                    text_of(token, "Status"), uses, text_of(token, "ExpiresAt"),
                    text_of(token, "Description")});
  }
  return c.say(columns(rows));
}

int join_token_revoke(call& c) {
  constexpr const char* context = "Failed to revoke the join token";
  std::string argument;
  if (auto code = parse_with_argument(c, argument))
    return *code;
  auto id = argument_word(argument, c.to.in);
  if (!id)
    return c.refuse(context, id);
  if (id->empty())
    return c.misuse("Specify a join token or its ID");
  // The secret must stay out of the URL, which is logged.
  if (id->starts_with(model::join_token_prefix)) {
    auto token = model::parse_join_token(*id);
    if (!token)
      return c.refuse(context, token);
    id = join_token_id(token->secret);
  }
  const auto* api = c.connect(context);
  if (api == nullptr)
    return 1;
  if (auto done = call_cluster(*api, "DELETE", "/token/" + *id); !done)
    return c.refuse(context, done);
  return c.say("Revoked join token " + *id);
}

int cluster_show_status(call& c) {
  constexpr const char* context = "Failed to read the cluster's status";
  auto api = c.begin([&] { return c.excess(0); }, context);
  if (!api)
    return api.exit_code();
  auto cluster = call_cluster(*api, "GET", "");
  if (!cluster)
    return c.refuse(context, cluster);
  c.report(*cluster);
  if (!truth_of(*cluster, "Enabled"))
    return c.say("This cluster is configured by hand. To use join tokens, see "
                 "'praetor cluster adopt -h'.");
  std::vector<row> summary{
      {"Cluster ID:", text_of(*cluster, "ClusterID")},
      {"Certificate TTL:", text_of(*cluster, "CertificateTTL")}};
  for (const auto& ca : items_of(member_of(*cluster, "CAs")))
    summary.push_back({truth_of(ca, "Active") ? "Active CA:" : "Trusted CA:",
                       text_of(ca, "Pin").substr(0, 16) + ", expires " +
                           text_of(ca, "NotAfter")});
  std::vector<row> hosts{{"Node", "Role", "Keys", "Enrolled"}};
  for (const auto& host : items_of(member_of(*cluster, "Hosts"))) {
    const char* keys =
        number_of(host, "Generation") < number_of(*cluster, "Generation")
            ? "pending"
            : "current";
    hosts.push_back({text_of(host, "Node"), text_of(host, "Role"),
                     truth_of(host, "Revoked") ? "revoked" : keys,
                     text_of(host, "EnrolledAt")});
  }
  std::sort(hosts.begin() + 1, hosts.end());
  return c.say(columns(summary) + "\n\n" + columns(hosts));
}

int cluster_set_config(call& c) {
  constexpr const char* context = "Failed to configure the cluster";
  std::string ttl;
  c.flags.text("certificate-ttl", ttl,
               "Lifetime of the hosts' certificates. Required.");
  auto api = c.begin(required_flag(ttl, "Specify -certificate-ttl"), context);
  if (!api)
    return api.exit_code();
  auto done = call_cluster(*api, "PUT", "", {{"CertificateTTL", ttl}});
  return done ? c.say("Configuration updated") : c.refuse(context, done);
}

int cluster_adopt(call& c) {
  constexpr const char* context = "Failed to adopt the cluster";
  std::string ca_file = "consul-agent-ca.pem";
  std::string key_file = "consul-agent-ca-key.pem";
  c.flags.text("ca", ca_file,
               "Certificate of the CA that signs the agents' certificates. "
               "Defaults to consul-agent-ca.pem.");
  c.flags.text("key", key_file,
               "Private key of that CA. Defaults to consul-agent-ca-key.pem.");
  auto api = c.begin(no_problem, context);
  if (!api)
    return api.exit_code();
  const auto& how = api->how();
  if (how.scheme != "https" && how.socket_path.empty() &&
      !how.host.starts_with("127.") && !how.host.starts_with("localhost:") &&
      !how.host.starts_with("[::1]"))
    return c.refuse(std::string(context) +
                    ": the CA's key would cross the network unencrypted; use "
                    "HTTPS, or a loopback address on an agent's host");
  auto certificate = client::read_pem(ca_file);
  auto key = client::read_pem(key_file);
  if (!certificate || !key)
    return c.refuse(context, certificate ? key : certificate);
  auto done = call_cluster(*api, "POST", "/adopt",
                           {{"CACert", *certificate}, {"CAKey", *key}});
  if (!done)
    return c.refuse(context, done);
  return c.say("The cluster now issues join tokens and certificates.\n"
               "Create tokens with 'praetor cluster token create', and run "
               "'praetor cluster join'\non each existing host, one server at a "
               "time.");
}

constexpr auto cluster_table = std::to_array<command>({
    {"cluster", "Create and manage a secure cluster",
     "<subcommand> [options] [args]", "", connection::none, nullptr},
    {"cluster adopt", "Enable join tokens in an existing cluster", "[options]",
     "Stores the CA of a cluster that was configured by hand in its replicated "
     "state, so that hosts can use cluster join. No agent is restarted.",
     connection::agent, cluster_adopt},
    {"cluster init", "Create a secure cluster", "[options]",
     "Makes this host the first server of a cluster with mutual TLS, gossip "
     "encryption, default-deny ACLs and scheduled backups, and starts it. On a "
     "terminal, prints the join commands and a login for the web UI.\nIt "
     "accepts the agent's flags, is safe to repeat, and overwrites no data. "
     "Hosts that join inherit -enable-https, -enable-grpc and -enable-metrics.",
     connection::none, cluster_init},
    {"cluster join", "Add this host to a secure cluster", "[options] [TOKEN]",
     "Enrolls this host in the role of the join token, and starts its agent. "
     "TOKEN can be @FILE, or - for standard input, and defaults to "
     "PRAETOR_JOIN_TOKEN.\nIt accepts the agent's flags, is safe to repeat, "
     "and overwrites no data. An enrolled host needs no token. With tokens "
     "from cluster token generate, the servers create the cluster.",
     connection::none, cluster_join},
    {"cluster scrape-config", "Print a Prometheus configuration", "[options]",
     "Prints a scrape configuration for all enrolled hosts, with the CA and a "
     "token that has only agent:read. The hosts need -enable-metrics.\nRun it "
     "again after the servers or the CA have changed. "
     "The token stays the same.",
     connection::agent, cluster_scrape_config},
    {"cluster set-config", "Change the lifetime of certificates", "[options]",
     "Sets the lifetime of the certificates that enrolled hosts receive.",
     connection::agent, cluster_set_config},
    {"cluster status", "List the CAs and the enrolled hosts", "[options]",
     "Prints the CAs, and whether each enrolled host has the current keys.",
     connection::agent, cluster_show_status},
    {"cluster token", "Manage join tokens", "<subcommand> [options] [args]", "",
     connection::none, nullptr},
    {"cluster token create", "Create a join token", "[options]",
     "Prints a new token for cluster join. It cannot be displayed again.",
     connection::agent, join_token_create},
    {"cluster token generate", "Create join tokens before the cluster exists",
     "[options]",
     "Writes server.token and client.token, or prints them with -format=json. "
     "It contacts no agent.\nAll hosts then run cluster join, in any order. "
     "The servers create the cluster once all of them respond and none has "
     "data. Until then, hosts wait.",
     connection::none, join_token_generate},
    {"cluster token list", "List the join tokens", "[options]",
     "Lists the join tokens without their secrets.", connection::agent,
     join_token_list},
    {"cluster token revoke", "Revoke a join token", "[options] ID_OR_TOKEN",
     "Prevents further joins with a token. Hosts that have joined remain.",
     connection::agent, join_token_revoke},
});

} // namespace

std::span<const command> cluster_commands() {
  return cluster_table;
}

} // namespace praetor::http::cli
