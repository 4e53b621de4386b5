#include "actors/config/config.hpp"

#include "actors/base/environment.hpp"
#include "actors/config/auto_config_data.hpp"
#include "actors/config/container.hpp"
#include "actors/config/draft.hpp"
#include "actors/config/files.hpp"
#include "actors/config/flags.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/origins.hpp"
#include "actors/config/otel_variables.hpp"
#include "actors/config/reloadable.hpp"
#include "actors/config/settings.hpp"
#include "actors/config/unit_file.hpp"

#include <unistd.h>

#include <ostream>
#include <span>
#include <sstream>

namespace praetor::actors {

std::string host_name() {
  char name[256] = {}; // POSIX allows 255 bytes
  if (gethostname(name, sizeof name - 1) != 0)
    return {};
  return name;
}

namespace {

/// Reads one source after another into the same draft.
class draft_builder {
public:
  explicit draft_builder(setting_origins* origins) : origins_(origins) {}

  status read(const config_source& source, const std::string& place) {
    auto parsed = parse_source(source);
    if (!parsed)
      return parsed.failure();
    const auto named_before = draft.named.size();
    auto done = source.name.ends_with(unit_file_name)
                    ? read_unit_file(*parsed, user_settings_, draft)
                    : read_settings(*parsed, draft);
    note_named(named_before, source.name.ends_with("/praetor.hcl"));
    if (!done)
      return fail(done.failure().code, "failed to parse " + source.name + ": " +
                                           done.failure().text);
    if (origins_ != nullptr)
      origins_->note(draft, place, source.text);
    return {};
  }

  status read(const boost::json::object& given, const agent_flags& flags) {
    const auto named_before = draft.named.size();
    auto done = read_settings(given, draft);
    note_named(named_before, false);
    if (done && origins_ != nullptr)
      origins_->note(draft, flags);
    return done;
  }

  config_draft draft;

private:
  void note_named(std::size_t first, bool is_packaged_file) {
    auto& backups = draft.config.backups;
    for (const auto* row : std::span(draft.named).subspan(first)) {
      backups.has_path |= row->key == "snapshot.path";
      backups.has_interval |= row->key == "snapshot.interval";
      backups.has_retain |= row->key == "snapshot.retain";
      backups.has_key_file |= row->key == "snapshot.encryption_key_file";
      if (!is_packaged_file || row->section() == "snapshot")
        user_settings_.insert(row);
    }
  }

  setting_origins* origins_;
  std::set<const setting*> user_settings_;
};

/// What the text is, in a variable that has no file name.
std::string format_of(const std::string& text) {
  auto first = text.find_first_not_of(" \t\r\n");
  return first != text.npos && text[first] == '{' ? "json" : "hcl";
}

} // namespace

result<config_draft> read_sources(const agent_flags& flags,
                                  setting_origins* origins) {
  draft_builder builder(origins);
  auto& config = builder.draft.config;
  if (flags.dev_mode)
    preset_dev_mode(builder.draft);
  config.tls.auto_config.is_applied = !flags.auto_config.empty();
  if (auto done = read_settings(flags.auto_config, builder.draft); !done)
    return done.failure();
  if (auto done = builder.read(flags.lists, flags); !done)
    return done.failure();
  auto sources =
      find_sources(flags.config_paths, flags.config_format, config.warnings);
  if (!sources)
    return sources.failure();
  for (auto& source : *sources) {
    if (auto done = builder.read(source, source.name); !done)
      return done.failure();
    config.files_read.push_back(source.name);
  }
  if (auto& text = flags.local_config; !text.empty())
    if (auto done = builder.read({"LOCAL_CONFIG", format_of(text), text},
                                 "LOCAL_CONFIG");
        !done)
      return done.failure();
  if (auto done = builder.read(flags.values, flags); !done)
    return done.failure();
  for (std::size_t i = 0; i < flags.hcl.size(); ++i)
    if (auto done = builder.read(
            {"flags-" + std::to_string(i) + ".hcl", "hcl", flags.hcl[i]},
            "-hcl");
        !done)
      return done.failure();
  if (config.node_name.empty())
    config.node_name = host_name();
  finish_otel_settings(flags, config);
  return std::move(builder.draft);
}

namespace {

// Reads the sources again, on top of the settings of the host's enrollment.
result<config_draft>
build_enrolled_draft(agent_flags flags, setting_origins* origins,
                     const std::string& data_dir,
                     const model::host_identity& identity) {
  auto defaults = host_defaults(identity, data_dir);
  if (!defaults)
    return defaults.failure();
  flags.auto_config = *std::move(defaults);
  if (origins != nullptr)
    *origins = {};
  auto draft = read_sources(flags, origins);
  auto done = draft ? finish_config(*draft) : draft.failure();
  if (done)
    done = finish_enrolled_config(draft->config, identity);
  if (!done)
    return done.failure();
  return draft;
}

} // namespace

result<config_draft> build_draft(const agent_flags& flags,
                                 setting_origins* origins) {
  auto draft = read_sources(flags, origins);
  if (!draft)
    return draft;
  // `validate` may lack access to the identity; the agent checks again.
  if (auto& dir = draft->config.data_dir; !dir.empty() && !flags.dev_mode)
    if (auto identity = load_host_identity(dir))
      return build_enrolled_draft(flags, origins, dir, *identity);
  if (auto done = finish_config(*draft); !done)
    return done.failure();
  return draft;
}

void preset_dev_mode(config_draft& draft) {
  auto& config = draft.config;
  config.dev_mode = true;
  config.server = true;
  config.disable_host_node_id = true;
  config.enable_debug = true;
  config.ui = true;
  config.log.level = "DEBUG";
  config.encryption.disable_keyring_file = true;
  config.ports.grpc = 8502;
  // One machine, one server: reach nobody by accident, and be ready at once.
  draft.addresses.bind = "127.0.0.1";
  config.performance.raft_multiplier = 1;
  for (auto pool : {&config.gossip_lan, &config.gossip_wan}) {
    pool->gossip_interval = 100ms;
    pool->probe_interval = 100ms;
    pool->probe_timeout = 100ms;
    pool->suspicion_mult = 3;
  }
}

namespace {

result<agent_config> read_config(const std::vector<std::string>& args,
                                 std::ostream& help) {
  auto flags = parse_agent_flags(args);
  if (!flags) {
    if (flags.failure().code == errc::unsupported)
      help << "Run 'praetor agent -h' for usage.\n";
    return flags.failure();
  }
  if (flags->help_requested) {
    agent_config config;
    config.help_requested = true;
    return config;
  }
  if (auto ok = check_format(flags->config_format); !ok)
    return bad_input("config: " + ok.failure().text);
  add_container_settings(*flags, [](const std::string& name) {
    return environment_variable(name.c_str());
  });
  auto draft = build_draft(*flags);
  // The first pass finds the data directory, which has the saved settings.
  if (draft && draft->config.tls.auto_config.enabled)
    if (auto saved = load_auto_settings(draft->config)) {
      flags->auto_config = *std::move(saved);
      draft = build_draft(*flags);
    }
  if (!draft)
    return draft.failure();
  if (auto done = check_startup(draft->config); !done)
    return done.failure();
  draft->config.limits.has_http_max_conns =
      std::ranges::count(
          draft->named, &setting_named("limits.http_max_conns_per_client")) > 0;
  draft->config.setting_values = collect_setting_values(*draft);
  return std::move(draft->config);
}

} // namespace

result<agent_config> load_config(const std::vector<std::string>& args,
                                 std::ostream& help) {
  auto config = read_config(args, help);
  if (config && !config->help_requested)
    if (auto done = check_host(*config); !done)
      return done.failure();
  return config;
}

result<agent_config> reload_config(const std::vector<std::string>& args) {
  std::ostringstream unused;
  auto config = read_config(args, unused);
  // Continuing would drop the agent token and the servers' TLS settings.
  if (config && config->tls.auto_config.enabled &&
      !config->tls.auto_config.is_applied)
    return bad_input("auto_config: data_dir has no valid settings for this "
                     "node; restart the agent to request them");
  return config;
}

} // namespace praetor::actors
