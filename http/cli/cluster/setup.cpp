#include "http/cli/cluster/setup.hpp"

#include "http/cli/agent_flags.hpp"
#include "http/cli/cluster/api.hpp"
#include "http/cli/text.hpp"
#include "http/client/local_admin.hpp"

#include <algorithm>
#include <array>
#include <thread>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

constexpr span unit_join_timeout = std::chrono::minutes(2);

/// The agent's flags that the help shows among the command's own.
constexpr auto setup_flags_of_agent = std::to_array<std::string_view>(
    {"bind", "datacenter", "enable-grpc", "enable-https", "enable-metrics",
     "node", "open-discovery", "snapshot-encryption-key-file",
     "snapshot-path"});

void declare_setup_flags(call& c, host_setup& setup) {
  c.flags.boolean("foreground", setup.is_foreground,
                  "Run the agent in this process instead of configuring and "
                  "starting the systemd unit.");
  // The agent's own parser checks the values later.
  agent_options unused;
  flag_set of_agent;
  declare_agent_flags(of_agent, unused);
  for (auto [name, declared] : of_agent.all()) {
    declared.set = [&setup, start = "-" + name + "="](const std::string& text) {
      setup.agent_flags.push_back(start + text);
      return status();
    };
    declared.has_one_value = false; // as for the agent, the last one counts
    declared.is_for_agent = std::ranges::count(setup_flags_of_agent, name) == 0;
    if (name == "dev")
      c.flags.reject(name, "a development agent has no data directory");
    else if (name == "encrypt")
      c.flags.reject(name, "the cluster manages its gossip key");
    else
      c.flags.add(name, std::move(declared));
  }
}

result<model::join_token> find_join_token(std::string source,
                                          std::istream& in) {
  auto env = client::process_environment();
  if (source.empty()) {
    auto file = env("PRAETOR_JOIN_TOKEN_FILE").value_or("");
    source = file.empty() ? env("PRAETOR_JOIN_TOKEN").value_or("") : "@" + file;
  }
  if (source.empty())
    return fail(errc::not_found,
                "no join token: pass it as an argument, with -token-file, or "
                "in PRAETOR_JOIN_TOKEN. To create one, run on a server: "
                "praetor cluster token create -role=client");
  // The error about a missing file would put the token into a log.
  if (source[0] == '@' && model::parse_join_token(source.substr(1)))
    return bad_input("expected the name of a file, not the join token itself");
  auto text = argument_word(source, in);
  if (!text)
    return fail(errc::not_found, text.failure().text);
  return model::parse_join_token(*text);
}

int run_host_setup(call& c, const host_setup& setup) {
  if (!c.node.set_up_host)
    return c.refuse("This build does not include the agent");
  return c.node.set_up_host(setup);
}

} // namespace

int cluster_init(call& c) {
  host_setup setup;
  setup.is_init = true;
  declare_setup_flags(c, setup);
  c.flags.duration("certificate-ttl", setup.certificate_ttl,
                   "Lifetime of the certificates of a new cluster's hosts. "
                   "Defaults to 72h.");
  if (auto code = c.parse())
    return *code;
  if (auto ok = model::check_certificate_ttl(setup.certificate_ttl); !ok)
    return c.refuse("Invalid -certificate-ttl", ok);
  return run_host_setup(c, setup);
}

int cluster_join(call& c) {
  host_setup setup;
  std::string token_file;
  auto timeout = span::max();
  declare_setup_flags(c, setup);
  c.flags.text("token-file", token_file,
               "File that contains the join token. Can also be set with "
               "PRAETOR_JOIN_TOKEN_FILE.");
  c.flags.duration("timeout", timeout,
                   "How long to retry while no server answers; 0 means "
                   "forever. Defaults to 2m, or to 0 with -foreground or a "
                   "token from cluster token generate. With such a token and "
                   "without this flag, a script waits for 10s, and the unit "
                   "praetor-join continues.");
  std::string source;
  if (auto code = parse_with_argument(c, source))
    return *code;
  if (!source.empty() && !token_file.empty())
    return c.misuse("Specify either a token or -token-file");
  if (timeout < span{})
    return c.misuse("-timeout must not be negative");
  setup.token =
      find_join_token(token_file.empty() ? source : "@" + token_file, c.to.in);
  const bool is_generated =
      setup.token && model::is_generated_secret(setup.token->secret);
  if (timeout != span::max())
    setup.timeout = timeout;
  else if (!setup.is_foreground && !is_generated)
    setup.timeout = unit_join_timeout;
  else if (!setup.is_foreground)
    setup.may_join_in_background = ::isatty(STDERR_FILENO) != 1;
  return run_host_setup(c, setup);
}

result<client::client> wait_for_cluster(const std::string& data_dir,
                                        span timeout) {
  auto deadline = std::chrono::steady_clock::now() + timeout;
  client::overrides flags;
  flags.data_dir = data_dir;
  client::settings how;
  for (;;) {
    auto ok = how.socket_path.empty()
                  ? client::select_local_admin(
                        flags, client::process_environment(), how)
                  : status();
    if (!ok && ok.failure().code != errc::unavailable)
      return ok.failure();
    if (ok) {
      client::client api(how);
      auto cluster = call_cluster(api, "GET", "");
      if (cluster && truth_of(*cluster, "Enabled"))
        return api;
      ok = cluster ? fail(errc::unavailable, "the cluster is not initialized")
                   : cluster.failure();
    }
    if (std::chrono::steady_clock::now() >= deadline)
      return ok.failure();
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

result<std::string> create_welcome(const client::client& api,
                                   const std::string& ui_url) {
  std::string text = "The cluster is ready.\n";
  for (const std::string role : {"server", "client"}) {
    auto token = call_cluster(
        api, "POST", "/tokens",
        {{"Role", role}, {"TTL", "24h"}, {"Description", "cluster init"}});
    if (!token)
      return token.failure();
    text += "\nTo add a " + role + ", run this on its host:\n\n";
    text += "    praetor cluster join " + text_of(*token, "Token") + "\n";
  }
  if (!ui_url.empty()) {
    auto request = api.write("PUT", "/v1/acl/token");
    request.body = R"({"Description": "Web UI login from cluster init",
      "ExpirationTTL": "24h", "Policies": [{"Name": "global-management"}]})";
    auto token = fetch(api, request);
    if (!token)
      return token.failure();
    text += "\nLog in to the web UI at " + ui_url +
            " with this token:\n\n    " + text_of(*token, "SecretID") + "\n";
  }
  return text + "\nThese tokens are secret and expire in 24 hours. Create "
                "others with\n'praetor cluster token create' and 'praetor acl "
                "token create'.\n";
}

std::string welcome_without_secrets(const std::string& data_dir) {
  auto end = data_dir == client::packaged_data_dir
                 ? "\n"
                 : " -data-dir=" + data_dir + "\n";
  return "To create join tokens and a login for the web UI, run:\n"
         "    praetor cluster token create -role=server" +
         end + "    praetor cluster token create -role=client" + end +
         "    praetor acl token create -policy-name=global-management "
         "-expires-ttl=24h" +
         end;
}

} // namespace praetor::http::cli
