#include "actors/config/unit_file.hpp"

#include "actors/config/settings.hpp"
#include "http/json/members.hpp"

namespace praetor::actors {
namespace {

void extract_backup_default(boost::json::object& settings,
                            backup_settings& backups) {
  auto* block = settings.if_contains("snapshot");
  if (block == nullptr || !block->is_object())
    return;
  const auto path = http::text_of(*block, "path");
  if (path == packaged_backup_dir) {
    block->get_object().erase("path");
    if (!backups.has_path)
      backups.path = path;
  } else if (path == std::string(packaged_backup_dir) + "/") {
    block->get_object()["path"] = packaged_backup_dir;
  }
}

} // namespace

status read_unit_file(boost::json::object settings,
                      const std::set<const setting*>& user_settings,
                      config_draft& draft) {
  extract_backup_default(settings, draft.config.backups);
  std::map<std::string_view, std::string> previous;
  for (const auto* row : user_settings) // lists and maps are merged
    if (row->value != nullptr && row->type == "string")
      previous[row->key] = row->value(draft);
  auto ok = read_settings(settings, draft);
  for (const auto& [key, value] : previous)
    if (setting_named(key).value(draft) != value)
      draft.config.warnings.push_back(
          "zz-cluster.json overrides " + std::string(key) +
          " of another configuration file; remove one of the two");
  return ok;
}

} // namespace praetor::actors
