#include "actors/config/settings.hpp"

#include <algorithm>

namespace praetor::actors {

namespace {

/// Where the name begins. One name has a dot of its own, before a digit:
/// "telemetry.disable_compat_1.9".
std::size_t name_start(std::string_view key) {
  auto dot = key.rfind('.');
  if (dot != key.npos && key[dot + 1] >= '0' && key[dot + 1] <= '9')
    dot = key.rfind('.', dot - 1);
  return dot == key.npos ? 0 : dot + 1;
}

} // namespace

std::string_view setting::name() const {
  return key.substr(name_start(key));
}

std::string_view setting::section() const {
  auto start = name_start(key);
  return key.substr(0, start == 0 ? 0 : start - 1);
}

std::vector<const setting*> all_settings() {
  std::vector<const setting*> found;
  for (auto group : {node_settings(), service_settings(), security_settings(),
                     certificate_settings(), idle_settings()})
    for (auto& one : group)
      found.push_back(&one);
  return found;
}

const setting& setting_named(std::string_view key) {
  auto all = all_settings();
  auto found = std::ranges::find(all, key, &setting::key);
  PRAETOR_ASSERT(found != all.end());
  return **found;
}

std::vector<const setting*> sorted_settings() {
  auto all = all_settings();
  std::sort(all.begin(), all.end(),
            [](const setting* a, const setting* b) { return a->key < b->key; });
  return all;
}

void warn_of_idle_settings(config_draft& draft) {
  std::vector<std::string> told;
  for (auto* one : draft.idle_keys)
    told.push_back(std::string(one->key) +
                   " has no effect: " + std::string(one->about));
  // By name, so that the same files always give the same text.
  std::sort(told.begin(), told.end());
  for (auto& text : told)
    draft.config.warnings.push_back(std::move(text));
}

} // namespace praetor::actors
