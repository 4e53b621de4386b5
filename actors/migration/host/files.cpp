#include "actors/migration/host/files.hpp"

#include "actors/acl/tokens_file.hpp"
#include "actors/config/runnable.hpp"
#include "actors/gossip/keyring_file.hpp"
#include "actors/migration/host/unit_account.hpp"
#include "actors/offline/consul_folder.hpp"
#include "http/json/base64.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <grp.h>
#include <sstream>
#include <unistd.h>

namespace praetor::actors::host_move {
namespace {

std::vector<std::string>
extended_check_names(const std::vector<model::service_definition>& services,
                     const std::vector<model::check_definition>& checks) {
  std::vector<std::string> names;
  for (const auto& check : checks)
    if (model::has_extensions(check))
      names.push_back("check " + (check.id.empty() ? check.name : check.id));
  for (const auto& definition : services) {
    auto sidecar = read_sidecar(definition);
    if (std::ranges::any_of(definition.checks, model::has_extensions) ||
        (sidecar && *sidecar &&
         std::ranges::any_of((*sidecar)->checks, model::has_extensions)))
      names.push_back("service " + definition.service.name);
  }
  return names;
}

status assume_unit_user(const unit_properties& unit) {
  auto account = resolve_unit_account(unit);
  if (!account)
    return account.failure();
  if (::setgroups(account->groups.size(), account->groups.data()) != 0 ||
      ::setegid(account->group) != 0 || ::seteuid(account->user) != 0)
    return fail(errc::denied, "failed to act as the user " + unit["User"]);
  return {};
}

std::vector<std::string> unwritable_paths(const agent_config& config) {
  std::vector<std::string> problems;
  auto require = [&](const std::filesystem::path& path) {
    if (::faccessat(AT_FDCWD, path.c_str(), R_OK | W_OK, AT_EACCESS) != 0 &&
        errno != ENOENT)
      problems.push_back("the agent's user cannot write " + path.string());
  };
  require(config.data_dir);
  // Other files, such as certificates, may be there and belong to root.
  for (const auto* name : {"serf", "services", "checks", "checks/state", "lock",
                           "node-id", "acl-tokens.json"}) {
    auto path = std::filesystem::path(config.data_dir) / name;
    require(path);
    std::error_code failed;
    for (std::filesystem::directory_iterator entry(path, failed), end;
         entry != end; entry.increment(failed))
      require(entry->path());
  }
  require(std::filesystem::path(config.log.file).parent_path());
  require(config.pid_file);
  return problems;
}

result<gossip::keyring> effective_gossip_keys(const agent_config& config) {
  auto ring = load_saved_lan_keyring(config);
  if (!ring || !ring->empty() || config.encryption.key.empty())
    return ring;
  auto key = http::decode_base64(config.encryption.key);
  if (auto ok = key ? ring->install(*key) : key.failure(); !ok)
    return ok.failure();
  return ring;
}

result<agent_files> read_as_current_user(const move_record& record) {
  std::ostringstream usage;
  auto config = load_config(record.agent_flags, usage);
  if (auto ok = config ? check_runnable(*config) : config.failure(); !ok)
    return ok.failure();
  if (config->server)
    return bad_input("this is a Consul server, which must run until `praetor "
                     "migrate finish`; only client agents move");
  agent_files files;
  files.problems = unwritable_paths(*config);
  if (auto keys = effective_gossip_keys(*config))
    files.gossip_keys = *std::move(keys);
  else
    files.problems.push_back(keys.failure().text);
  files.agent_token = agent_secret(first_tokens(*config));
  auto definitions = config->services;
  auto checks = config->checks;
  if (auto stored = read_consul_agent(config->data_dir)) {
    definitions.insert(definitions.end(), stored->services.begin(),
                       stored->services.end());
    files.problems.insert(files.problems.end(), stored->damaged.begin(),
                          stored->damaged.end());
    for (const auto& check : stored->checks)
      checks.push_back(check.definition);
  } else {
    files.problems.push_back(stored.failure().text);
  }
  for (const auto& definition : definitions) {
    const auto& service = definition.service;
    files.service_ids.insert(service.id.empty() ? service.name : service.id);
  }
  files.extended_checks = extended_check_names(definitions, checks);
  files.config = *std::move(config);
  return files;
}

} // namespace

result<agent_files> read_agent_files(const unit_properties& unit,
                                     const move_record& record) {
  if (record.agent_flags.empty())
    return bad_input(
        "the main process of " + record.consul_unit +
        " is not a running Consul agent; append the agent's flags, as in: "
        "praetor migrate host -- -config-dir=/etc/consul.d");
  if (::chdir(record.directory.c_str()) != 0)
    return fail(errc::io, "failed to enter the directory " + record.directory);
  auto assumed = assume_unit_user(unit);
  auto files = assumed ? read_as_current_user(record) : assumed.failure();
  if (::seteuid(0) != 0 || ::setegid(::getgid()) != 0 ||
      ::setgroups(0, nullptr) != 0)
    return fail(errc::denied, "failed to act as root again");
  return files;
}

} // namespace praetor::actors::host_move
