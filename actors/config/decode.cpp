// Reads a file's object by the table of settings. No decision is made here.

#include "actors/config/definitions.hpp"
#include "actors/config/settings.hpp"
#include "http/json/key_hints.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::actors {

namespace json = boost::json;

namespace {

/// The settings of one section, and the sections in it.
struct section_rows {
  std::vector<const setting*> own;
  std::map<std::string, section_rows, std::less<>> inner;
};

section_rows sort_by_section() {
  section_rows top;
  for (auto* one : all_settings()) {
    auto* at = &top;
    auto path = one->section();
    while (!path.empty()) {
      auto dot = std::min(path.find('.'), path.size());
      at = &at->inner[std::string(path.substr(0, dot))];
      path.remove_prefix(std::min(dot + 1, path.size()));
    }
    at->own.push_back(one);
  }
  return top;
}

void read_rows(const section_rows& rows, section_reader& in,
               config_draft& into) {
  for (auto* one : rows.own) {
    if (in.has(one->name()))
      into.named.push_back(one);
    one->read(*one, in, into);
  }
  for (auto& [name, inner] : rows.inner)
    in.section(name, [&](section_reader& section) {
      read_rows(inner, section, into);
    });
}

/// The hint gets a line of its own, because the line before it is Consul's.
std::string hint_for(const std::string& path, const reading_log& log) {
  auto name = lower_case(path.substr(path.rfind('.') + 1));
  std::vector<const setting*> namesakes;
  for (auto* known : all_settings()) {
    if (known->key == path && !known->section().empty())
      return "\n\t  Did you mean \"" + name + "\" inside the block \"" +
             std::string(known->section()) + "\"?";
    if (known->name() == name && known->key != path)
      namesakes.push_back(known);
  }
  auto ask = [](std::string_view key) {
    return "\n\t  Did you mean \"" + std::string(key) + "\"?";
  };
  if (auto typo = log.suggestions.find(path); typo != log.suggestions.end())
    return ask(typo->second);
  // The right name in the wrong block.
  return namesakes.size() == 1 ? ask(namesakes.front()->key) : "";
}

} // namespace

status read_settings(const json::object& from, config_draft& into) {
  reading_log log;
  {
    static const section_rows rows = sort_by_section();
    section_reader in(from, "", log);
    read_rows(rows, in, into);
  }
  std::ranges::move(log.warnings, std::back_inserter(into.config.warnings));
  // Sorted, so that the same file always gives the same text.
  std::vector<std::string> errors;
  for (const auto& mismatch : log.wrong_types)
    errors.push_back(mismatch.message());
  std::sort(errors.begin(), errors.end());
  std::sort(log.unknown_keys.begin(), log.unknown_keys.end());
  for (auto& path : log.unknown_keys)
    errors.push_back("invalid config key " + path +
                     http::invisible_character_hint(path) +
                     hint_for(path, log));
  if (!errors.empty())
    return fail(errc::bad_input, list_errors(errors));
  for (auto& one : log.bad_values)
    into.bad_values.push_back(std::move(one));
  if (into.config.services.size() >= definitions_max ||
      into.config.checks.size() >= definitions_max)
    return fail(errc::too_large, "more than " +
                                     std::to_string(definitions_max - 1) +
                                     " services or checks");
  return {};
}

} // namespace praetor::actors
