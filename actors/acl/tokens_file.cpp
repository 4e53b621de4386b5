#include "actors/acl/tokens_file.hpp"

#include "actors/base/log_line.hpp"
#include "actors/config/identity_files.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/options.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

constexpr const char* tokens_name = "acl-tokens.json";
constexpr const char* reset_name = "acl-bootstrap-reset";
constexpr std::size_t bytes_max = 64u << 10;

// In the order of their names.
constexpr std::pair<const char*, std::string own_tokens::*> kept_tokens[] = {
    {"agent", &own_tokens::agent},
    {"agent_master", &own_tokens::agent_master},
    {"config_file_service_registration", &own_tokens::files},
    {"default", &own_tokens::user},
    {"dns", &own_tokens::dns},
    {"replication", &own_tokens::replication}};

modify_index take_reset(const std::string& directory, modify_index expected) {
  storage::posix_disk disk;
  auto path = directory + "/" + reset_name;
  auto text = disk.read_all(path, bytes_max);
  if (!text)
    return 0;
  auto first = std::min(text->find_first_not_of(" \t\r\n"), text->size());
  auto last = text->find_last_not_of(" \t\r\n");
  auto number =
      http::parse_uint(std::string_view(*text).substr(first, last + 1 - first));
  if (!number) {
    log::error("agent.server: failed to parse bootstrap reset index: "
               "path={} error=\"{}\"",
               path, number.failure().text);
    return 0;
  }
  if (*number == expected)
    if (auto ok = disk.remove(path); !ok)
      log::warn("agent.server: failed to remove bootstrap file: {}",
                ok.failure().text);
  return *number;
}

own_tokens configured_tokens(const acl_settings& acl) {
  return {acl.default_token,     acl.agent_token,        acl.agent_master_token,
          acl.replication_token, acl.registration_token, acl.dns_token};
}

bool persists_tokens(const agent_config& config) {
  return config.acl.enable_token_persistence && !config.data_dir.empty();
}

// Returns `out` with the persisted tokens in place of its own.
own_tokens with_persisted_tokens(own_tokens out, const agent_config& config) {
  if (!persists_tokens(config))
    return out;
  storage::posix_disk disk;
  auto path = config.data_dir + "/" + tokens_name;
  auto bytes = disk.read_all(path, bytes_max);
  if (!bytes && bytes.failure().code == errc::not_found)
    return out;
  auto value = bytes ? http::parse_json_document(*bytes) : bytes.failure();
  auto* all = value ? value->if_object() : nullptr;
  if (!all) {
    log::warn("agent: unable to load persisted tokens: file={} error=\"{}\"",
              path, value ? "not a JSON object" : value.failure().text);
    return out;
  }
  for (auto& [name, token] : kept_tokens) {
    auto* found = all->if_contains(name);
    if (!found && token == &own_tokens::agent_master)
      found = all->if_contains("agent_recovery"); // written by Consul 1.11+
    auto* text = found ? found->if_string() : nullptr;
    if (text && !text->empty())
      out.*token = *text;
  }
  return out;
}

status save_tokens(const std::string& directory, const own_tokens& all) {
  std::string text;
  http::json_writer json(text);
  json.begin_object();
  for (auto& [name, token] : kept_tokens)
    if (auto& secret = all.*token; !secret.empty()) {
      json.key_text(name);
      json.string(secret);
    }
  json.end_object();
  storage::posix_disk disk;
  return storage::replace_file(disk, directory, tokens_name, text);
}

} // namespace

own_tokens first_tokens(const agent_config& config) {
  auto tokens = with_persisted_tokens(configured_tokens(config.acl), config);
  // Like a configured default token, a persisted one applies to DNS.
  if (config.tls.enrollment.is_applied && !tokens.user.empty())
    if (auto identity = load_host_identity(config.data_dir);
        identity && tokens.dns == identity->host.dns_token.secret)
      tokens.dns.clear();
  return tokens;
}

status persist_token(const agent_config& config, std::string own_tokens::*slot,
                     const std::string& secret) {
  if (!persists_tokens(config))
    return {};
  auto persisted = with_persisted_tokens({}, config);
  persisted.*slot = secret;
  return save_tokens(config.data_dir, persisted);
}

own_tokens reload_tokens(own_tokens active, const agent_config& previous,
                         const agent_config& current,
                         std::vector<std::string>& overridden) {
  auto before = configured_tokens(previous.acl);
  auto after = configured_tokens(current.acl);
  auto persisted = with_persisted_tokens({}, current);
  for (auto& [name, slot] : kept_tokens) {
    if (before.*slot == after.*slot)
      continue;
    auto& saved = persisted.*slot;
    if (!saved.empty() && saved != before.*slot) {
      log::warn("agent: a persisted ACL token overrides the changed setting; "
                "use 'praetor acl set-agent-token' to replace it: type={}",
                name);
      overridden.emplace_back(name);
      continue;
    }
    active.*slot = after.*slot;
    // Earlier releases also persisted copies of the configured tokens.
    if (!saved.empty())
      if (auto ok = persist_token(current, slot, ""); !ok)
        log::error("agent: failed to remove a replaced ACL token: {}: {}",
                   tokens_name, ok.failure().text);
  }
  return active;
}

std::function<modify_index()>
bootstrap_reset_of(const agent_config& config,
                   std::shared_ptr<const published_state> readers) {
  return [readers, directory = config.data_dir]() -> modify_index {
    if (directory.empty())
      return 0;
    auto newest = readers->newest();
    return take_reset(directory, newest->acl.indexes().bootstrap);
  };
}

} // namespace praetor::actors
