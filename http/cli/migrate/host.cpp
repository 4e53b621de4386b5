#include "http/cli/migrate/host.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <filesystem>

namespace praetor::http::cli {
namespace {

void declare_move_flags(flag_set& flags, host_move_options& options,
                        const std::vector<std::string>& optional_checks) {
  flags.boolean("back", options.back, "Move the host from praetor to Consul.");
  flags.boolean("dry-run", options.dry_run,
                "Run the checks, and change nothing.");
  flags.boolean("strict", options.strict, "Treat warnings as failed checks.");
  flags.duration("timeout", options.timeout,
                 "How long to wait for the services to be as healthy as "
                 "before. The default is 2m.");
  flags.text("consul-unit", options.consul_unit,
             "Consul's systemd unit. The default is consul.service.");
  flags.text("envoy-binary", options.envoy_binary,
             "The Envoy program of this host's proxies. The default is envoy "
             "on the PATH.");
  flags.texts("join", options.servers,
              "The gossip address of a praetor agent, if Consul's catalog does "
              "not lead to one.");
  flags.texts("skip-check", options.skipped_checks,
              "Continue even if this check fails: " +
                  join_with(optional_checks, ", ") + ".");
}

} // namespace

int migrate_host(call& command) {
  const std::vector<std::string> optional_checks{
      "bridge", "envoy", "files", "health", "migration", "servers"};
  host_move_options options;
  declare_move_flags(command.flags, options, optional_checks);
  if (auto code = command.parse())
    return *code;
  options.agent_flags = command.arguments();
  if (!options.agent_flags.empty() && !options.agent_flags[0].starts_with('-'))
    return command.misuse("Unexpected argument " +
                          printable(options.agent_flags[0]) +
                          ": the command moves the host that it runs on");
  for (const auto& name : options.skipped_checks)
    if (std::ranges::count(optional_checks, name) == 0)
      return command.refuse("-skip-check must be one of: " +
                            join_with(optional_checks, ", "));
  if (options.timeout <= span{})
    return command.refuse("-timeout must be positive");
  // The command changes to the agent's working directory.
  std::error_code ignored;
  auto anchor = [&](std::string& path) {
    if (!path.empty())
      path = std::filesystem::absolute(path, ignored);
  };
  if (options.envoy_binary.find('/') != std::string::npos)
    anchor(options.envoy_binary);
  auto& unit = options.consul_unit;
  if (!unit.empty() && !unit.ends_with(".service"))
    unit += ".service";
  if (!unit.empty() && (!consists_of(unit, "-_.@:") || unit.starts_with('-') ||
                        unit == "praetor.service"))
    return command.refuse("-consul-unit must be the name of Consul's unit");
  const auto* api = command.connect();
  if (api == nullptr)
    return 1;
  options.api = api->how();
  anchor(options.api.client_cert);
  anchor(options.api.client_key);
  anchor(options.api.ca_path);
  options.has_address = command.how.address.has_value();
  if (!command.node.move_host)
    return command.refuse("This build cannot move hosts");
  return command.node.move_host(options, command);
}

} // namespace praetor::http::cli
