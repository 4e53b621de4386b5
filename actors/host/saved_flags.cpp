#include "actors/host/saved_flags.hpp"

#include "actors/base/environment.hpp"
#include "actors/config/container.hpp"
#include "actors/config/draft.hpp"
#include "actors/config/flags.hpp"
#include "actors/config/settings.hpp"
#include "http/json/format.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "storage/disk/posix_disk.hpp"

#include <algorithm>
#include <array>

namespace praetor::actors {
namespace {

// These select other sources, which the unit does not save either, or would
// endanger a later start.
constexpr auto unsaved_flags = std::to_array<std::string_view>(
    {"-config-dir", "-config-file", "-config-format", "-hcl", "-data-dir",
     "-bootstrap", "-bootstrap-expect", "-join", "-join-wan"});

std::string_view saved_flag_name(std::string_view flag) {
  return flag.substr(0, flag.find('='));
}

result<std::vector<std::string>> load_saved_flags(const std::string& data_dir) {
  constexpr std::size_t bytes_max = std::size_t{4} << 20U; // above ARG_MAX
  const auto path = data_dir + "/cluster/flags.json";
  auto text = storage::posix_disk().read_all(path, bytes_max);
  if (!text && text.failure().code == errc::not_found)
    return std::vector<std::string>();
  if (!text)
    return text.failure();
  auto list = http::parse_json_document(*text);
  if (!list || !list->is_array() || !parse_agent_flags(http::strings_of(*list)))
    return bad_input(path + " is not a list of flags; correct or delete it");
  return http::strings_of(*list);
}

void erase_replaced_flags(std::vector<std::string>& saved,
                          const std::vector<std::string>& flags) {
  std::erase_if(saved, [&](const std::string& flag) {
    return std::ranges::count(flags, saved_flag_name(flag), saved_flag_name) >
           0;
  });
}

// Lists and maps are merged with those of other sources.
bool would_override(const std::string& flag, const config_draft& configured) {
  auto parsed = parse_agent_flags({flag});
  config_draft alone;
  if (!parsed || saved_flag_name(flag) == "-node-meta" ||
      !read_settings(parsed->values, alone))
    return false;
  return std::ranges::any_of(alone.named, [&](const setting* row) {
    return std::ranges::any_of(configured.named, [&](const setting* other) {
      return other == row ||
             (!row->field.empty() && other->field == row->field);
    });
  });
}

} // namespace

result<config_draft>
read_given_settings(const std::vector<std::string>& flags) {
  auto parsed = parse_agent_flags(flags);
  if (!parsed)
    return parsed.failure();
  add_container_settings(*parsed, [](const std::string& name) {
    return environment_variable(name.c_str());
  });
  return read_sources(*parsed);
}

result<std::vector<std::string>>
with_saved_flags(const std::vector<std::string>& flags) {
  auto configured = read_given_settings(flags);
  if (!configured || configured->config.data_dir.empty())
    return flags; // loading the configuration reports the cause
  auto saved = load_saved_flags(configured->config.data_dir);
  if (!saved)
    return saved;
  erase_replaced_flags(*saved, flags);
  std::erase_if(*saved, [&](const std::string& flag) {
    return would_override(flag, *configured);
  });
  saved->insert(saved->end(), flags.begin(), flags.end());
  return saved;
}

status save_flags(const std::string& data_dir,
                  const std::vector<std::string>& flags) {
  auto lock = storage::directory_lock::take(data_dir);
  if (!lock)
    return {}; // the start of the agent fails with the cause
  auto previous = load_saved_flags(data_dir);
  if (!previous)
    return previous.failure();
  auto saved = *previous;
  erase_replaced_flags(saved, flags);
  for (const auto& flag : flags)
    if (std::ranges::count(unsaved_flags, saved_flag_name(flag)) == 0)
      saved.push_back(flag);
  if (saved == *previous)
    return {};
  storage::posix_disk disk;
  return storage::replace_file(
      disk, data_dir + "/cluster", "flags.json",
      http::indented(boost::json::array(saved.begin(), saved.end()), "  ") +
          "\n");
}

} // namespace praetor::actors
