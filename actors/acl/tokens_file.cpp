#include "actors/acl/tokens_file.hpp"

#include "actors/base/log_line.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/messages/common_jobs.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/options.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

constexpr const char* tokens_name = "acl-tokens.json";
constexpr const char* settings_key = "replaced_settings";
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

struct persisted_tokens {
  own_tokens secrets;
  /// A hash of the setting that each token has replaced. The files of Consul
  /// and of 0.6.0 lack it.
  own_tokens settings;
};

std::string setting_hash(const std::string& secret) {
  return to_hex(blake2b_256(secret));
}

own_tokens tokens_in(const boost::json::value& object) {
  own_tokens found;
  for (const auto& [name, slot] : kept_tokens)
    found.*slot = http::text_of(object, name);
  if (found.agent_master.empty()) // written by Consul 1.11+
    found.agent_master = http::text_of(object, "agent_recovery");
  return found;
}

persisted_tokens load_tokens(const agent_config& config) {
  if (!persists_tokens(config))
    return {};
  storage::posix_disk disk;
  auto path = config.data_dir + "/" + tokens_name;
  auto bytes = disk.read_all(path, bytes_max);
  if (!bytes && bytes.failure().code == errc::not_found)
    return {};
  auto value = bytes ? http::parse_json_document(*bytes) : bytes.failure();
  if (!value || !value->is_object()) {
    log::warn("agent: unable to load persisted tokens: file={} error=\"{}\"",
              path, value ? "not a JSON object" : value.failure().text);
    return {};
  }
  return {tokens_in(*value), tokens_in(http::member_of(*value, settings_key))};
}

status save_tokens(const std::string& directory, const persisted_tokens& all) {
  boost::json::object file;
  boost::json::object settings;
  for (const auto& [name, slot] : kept_tokens)
    if (!(all.secrets.*slot).empty()) {
      file[name] = all.secrets.*slot;
      settings[name] = all.settings.*slot;
    }
  file[settings_key] = std::move(settings);
  storage::posix_disk disk;
  return storage::replace_file(disk, directory, tokens_name,
                               boost::json::serialize(file));
}

// Drops the tokens whose setting has got another value since, and notes the
// settings of the others. Returns whether that has changed anything.
bool follow_settings(persisted_tokens& persisted, const agent_config& config) {
  const auto configured = configured_tokens(config.acl);
  bool has_changed = false;
  for (const auto& [name, slot] : kept_tokens) {
    auto& secret = persisted.secrets.*slot;
    const auto hash = setting_hash(configured.*slot);
    const auto former = std::exchange(persisted.settings.*slot, hash);
    if (secret.empty() || former == hash)
      continue;
    has_changed = true;
    // A copy of the setting would outlast its removal.
    if (secret == configured.*slot ||
        (!former.empty() && !(configured.*slot).empty()))
      secret.clear();
  }
  return has_changed;
}

} // namespace

own_tokens first_tokens(const agent_config& config) {
  auto tokens = configured_tokens(config.acl);
  auto persisted = load_tokens(config);
  follow_settings(persisted, config);
  for (const auto& [name, slot] : kept_tokens)
    if (!(persisted.secrets.*slot).empty())
      tokens.*slot = persisted.secrets.*slot;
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
  auto persisted = load_tokens(config);
  follow_settings(persisted, config);
  persisted.secrets.*slot = secret;
  return save_tokens(config.data_dir, persisted);
}

void drop_replaced_tokens(const agent_config& config) {
  if (auto persisted = load_tokens(config); follow_settings(persisted, config))
    process_jobs().report(data_dir_job, save_tokens(config.data_dir, persisted),
                          tokens_name);
}

own_tokens reload_tokens(own_tokens active, const agent_config& previous,
                         const agent_config& current) {
  drop_replaced_tokens(current);
  const auto before = configured_tokens(previous.acl);
  const auto after = configured_tokens(current.acl);
  const auto persisted = load_tokens(current).secrets;
  for (const auto& [name, slot] : kept_tokens)
    if (before.*slot != after.*slot &&
        (!(after.*slot).empty() || (persisted.*slot).empty()))
      active.*slot = after.*slot;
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
