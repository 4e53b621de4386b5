#include "actors/config/origins.hpp"

#include "actors/config/settings.hpp"
#include "http/cloud/discover.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/hcl/hcl_lexer.hpp"

#include <algorithm>
#include <set>

namespace praetor::actors {

namespace {

std::string_view place_of(const setting& one) {
  return one.field.empty() ? one.key : one.field;
}

/// Values of these add up; of others the last one counts.
bool is_gathered(const setting& one) {
  return one.type.starts_with("list") || one.type.starts_with("map");
}

/// "acl.tokens.default". A list's element has no name of its own.
std::string path_to(const std::vector<std::string>& sections,
                    const std::string& key) {
  std::string text;
  for (auto& one : sections)
    text += one.empty() ? "" : one + ".";
  return text + key;
}

/// Where a value comes from that nobody has named.
std::string preset_of(const setting& one, const config_draft& finished) {
  if (!finished.config.dev_mode)
    return "default";
  config_draft fresh;
  config_draft preset;
  preset_dev_mode(preset);
  return one.value(preset) == one.value(fresh) ? "default" : "-dev";
}

} // namespace

std::map<std::string, std::size_t> key_lines(std::string_view text) {
  std::map<std::string, std::size_t> found;
  std::vector<std::string> sections;
  std::string key; // the first word since the last value
  std::size_t line = 0;
  bool has_value = false; // an "=" came after the key
  hcl_lexer lexer(text, hcl_dialect::json);
  for (auto word = lexer.next(); word; word = lexer.next()) {
    switch (word->kind) {
    case hcl_token::end:
      return found;
    case hcl_token::identifier:
    case hcl_token::text:
      if (has_value || key.empty()) {
        key = has_value ? "" : lower_case(word->value);
        line = word->line;
        has_value = false;
      }
      break;
    case hcl_token::assign:
      found[path_to(sections, key)] = line;
      has_value = true;
      break;
    case hcl_token::left_brace:
      if (!key.empty() && !has_value)
        found[path_to(sections, key)] = line;
      // Around all of a JSON text, and of later elements of a list.
      if (key.empty() && !found.empty())
        key = "[]";
      sections.push_back(std::exchange(key, ""));
      has_value = false;
      break;
    case hcl_token::left_bracket: // the first element goes by the list's name
      break;
    case hcl_token::right_brace:
      if (!sections.empty())
        sections.pop_back();
      [[fallthrough]];
    default:
      key.clear();
      has_value = false;
    }
  }
  return found;
}

void setting_origins::add(const setting& one, const std::string& place) {
  auto& known = origins_[place_of(one)];
  known.named = &one;
  if (is_gathered(one) && !known.places.empty())
    known.places += ", " + place;
  else
    known.places = place;
}

std::vector<const setting*>
setting_origins::just_named(const config_draft& draft) {
  auto first = draft.named.begin() + static_cast<std::ptrdiff_t>(noted_);
  noted_ = draft.named.size();
  return {first, draft.named.end()};
}

void setting_origins::note(const config_draft& draft, const std::string& place,
                           std::string_view text) {
  auto lines = key_lines(text);
  for (auto* one : just_named(draft)) {
    auto line = lines.find(std::string(one->key));
    add(*one, line == lines.end() ? place
                                  : place + ":" + std::to_string(line->second));
  }
}

void setting_origins::note(const config_draft& draft,
                           const agent_flags& flags) {
  for (auto* one : just_named(draft)) {
    auto variable = flags.variables.find(std::string(one->key));
    add(*one, variable == flags.variables.end()
                  ? http::cli::agent_flag_for(one->key)
                  : variable->second);
  }
}

std::vector<explained_setting>
setting_origins::explain(config_draft& finished) const {
  auto& join = finished.config.join;
  for (auto* addresses :
       {&join.retry_join, &join.retry_join_wan, &join.primary_gateways,
        &join.start_join, &join.start_join_wan,
        &finished.config.tls.auto_config.server_addresses})
    *addresses = http::cloud::without_credentials(*addresses);
  finished.leave_on_terminate = finished.config.leave_on_terminate;
  finished.skip_leave_on_interrupt = finished.config.skip_leave_on_interrupt;
  std::map<std::string_view, explained_setting> lines; // by key
  std::set<std::string_view> told;
  for (auto* one : all_settings()) {
    if (!one->has_effect || !told.insert(place_of(*one)).second)
      continue;
    auto set = origins_.find(place_of(*one));
    if (set == origins_.end() && one->value == nullptr)
      continue;
    auto& named = set == origins_.end() ? *one : *set->second.named;
    auto value = named.value == nullptr ? "{...}" : named.value(finished);
    if (value.empty() && set == origins_.end())
      continue; // neither set nor of any effect
    if (named.is_secret && !value.empty())
      value = "(hidden)";
    lines[named.key] = {std::string(named.key), without_secrets(value),
                        set == origins_.end() ? preset_of(named, finished)
                                              : set->second.places};
  }
  std::vector<explained_setting> rows;
  for (auto& [key, line] : lines)
    rows.push_back(std::move(line));
  return rows;
}

} // namespace praetor::actors
