#include "actors/config/validate.hpp"

#include "actors/base/environment.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/container.hpp"
#include "actors/config/files.hpp"
#include "actors/config/origins.hpp"
#include "actors/config/reference.hpp"
#include "actors/config/runnable.hpp"
#include "actors/config/tls_check.hpp"
#include "http/json/format.hpp"
#include "http/json/read.hpp"
#include "http/text_layout.hpp"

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
    auto parsed = parse_agent_flags(
        {*options == "--" ? options + 1 : options, what.words.end()});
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
  if (auto ok = check_portable(config); !ok)
    return ok;
  return check_runnable(config);
}

std::string settings_table(const std::vector<explained_setting>& settings) {
  std::vector<http::row> rows;
  for (auto& [key, value, source] : settings)
    rows.push_back({key, "= " + value, source});
  return http::tabbed(rows, 2);
}

// Durations, maps and placeholders such as "(hidden)" remain strings.
boost::json::value typed_setting(const std::string& text) {
  // The brackets make text after the first value an error.
  auto list = http::parse_json("[" + text + "]");
  return list && list->get_array().size() == 1 ? list->get_array().front()
                                               : boost::json::value(text);
}

std::string validation_json(const std::vector<explained_setting>& settings,
                            const std::vector<std::string>& warnings) {
  boost::json::object report{{"Valid", true}};
  report["Warnings"] = boost::json::array(warnings.begin(), warnings.end());
  auto& list = report["Settings"].emplace_array();
  for (auto& [key, value, source] : settings)
    list.push_back(
        {{"Key", key}, {"Value", typed_setting(value)}, {"Source", source}});
  return http::indented(report, "    ");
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
  std::vector<explained_setting> settings;
  if (what.explain)
    settings = origins.explain(*draft);
  auto& warnings = draft->config.warnings;
  for (const auto& warning : definition_warnings(draft->config))
    warnings.push_back("Warning: " + warning);
  // As in Consul, a file may be valid on a host that lacks its certificates.
  if (auto here = check_host(draft->config); !here)
    warnings.push_back("Warning: an agent would fail to start with this "
                       "configuration on this host: " +
                       here.failure().text);
  auto now = static_cast<std::int64_t>(wall_now_ms() / 1000);
  for (const auto& problem : check_certificates(draft->config).at(now)) {
    if (problem.is_certain)
      return refuse("Config validation failed: " + problem.text);
    warnings.push_back("Warning: " + problem.text);
  }
  if (what.as_json)
    to.out << validation_json(settings, warnings) << "\n";
  else if (what.explain)
    to.out << settings_table(settings);
  if (what.quiet || what.as_json)
    return 0;
  for (auto& warning : warnings)
    to.err << warning << "\n";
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
