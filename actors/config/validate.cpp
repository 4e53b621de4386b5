#include "actors/config/validate.hpp"

#include "actors/base/environment.hpp"
#include "actors/config/container.hpp"
#include "actors/config/files.hpp"
#include "actors/config/origins.hpp"
#include "actors/config/reference.hpp"

#include <algorithm>
#include <ostream>

namespace praetor::actors {

namespace {

/// Files and directories come first, then the options of `agent`, if any.
result<agent_flags> read_words(const http::cli::validation& what) {
  auto options = std::find_if(what.words.begin(), what.words.end(),
                              [](const std::string& word) {
                                return word.size() > 1 && word[0] == '-';
                              });
  agent_flags flags;
  if (options != what.words.end()) {
    auto parsed = parse_agent_flags({options, what.words.end()});
    if (!parsed)
      return parsed;
    flags = *std::move(parsed);
    // The environment counts where the whole of an agent's start is judged.
    add_container_settings(flags, [](const std::string& name) {
      return environment_variable(name.c_str());
    });
  }
  flags.config_paths.insert(flags.config_paths.begin(), what.words.begin(),
                            options);
  if (!what.format.empty())
    flags.config_format = what.format;
  return flags;
}

status judge(const agent_config& config) {
  if (auto ok = check_startup(config); !ok)
    return ok;
  return check_runnable(config);
}

} // namespace

int validate_config(const http::cli::validation& what,
                    const http::cli::streams& to) {
  auto refuse = [&](const std::string& why) {
    to.err << why << "\n";
    return 1;
  };
  if (what.words.empty())
    return refuse("Must specify at least one config file or directory");
  auto flags = read_words(what);
  if (!flags)
    return refuse(flags.failure().text);
  if (auto ok = check_format(flags->config_format); !ok)
    return refuse(ok.failure().text);
  setting_origins origins;
  auto draft = build_draft(*flags, &origins);
  if (auto ok = draft ? judge(draft->config) : draft.failure(); !ok)
    return refuse("Config validation failed: " + ok.failure().text);
  if (what.explain)
    to.out << origins.explain(*draft);
  if (what.quiet)
    return 0;
  for (auto& warning : draft->config.warnings)
    to.err << warning << "\n";
  // As in Consul, a file may be valid where its certificates are not.
  if (auto here = check_host(draft->config); !here)
    to.err << "Warning: an agent would fail to start with this configuration "
              "on this host: "
           << here.failure().text << "\n";
  to.out << "Configuration is valid!\n";
  return 0;
}

int explain_config(const std::string& key, const std::string& format,
                   const http::cli::streams& to) {
  if (format == "markdown") {
    to.out << settings_page();
    return 0;
  }
  auto text = explain_settings(key);
  if (!text) {
    to.err << text.failure().text << "\n";
    return 1;
  }
  to.out << *text;
  return 0;
}

} // namespace praetor::actors
