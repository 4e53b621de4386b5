#include "actors/node/last_seen.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/messages/common_jobs.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/duration.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors {
namespace {

constexpr const char* last_seen_file = "server_metadata.json";
constexpr std::size_t last_seen_bytes_max = 4096;

} // namespace

status check_last_seen(const agent_config& config) {
  auto age_max = config.server_rejoin_age_max;
  if (!config.server || config.dev_mode || age_max == span{})
    return {};
  storage::posix_disk disk;
  auto path = config.data_dir + "/" + last_seen_file;
  auto text = disk.read_all(path, last_seen_bytes_max);
  if (!text)
    return text.failure().code == errc::not_found ? status() : text.failure();
  auto json = http::parse_json_document(*text);
  if (!json)
    return named("failed to check server_rejoin_age_max: " + path,
                 json.failure());
  const auto* last_seen = http::member_of(*json, "last_seen_unix").if_int64();
  if (last_seen == nullptr)
    return bad_input("failed to check server_rejoin_age_max: " + path +
                     ": last_seen_unix is not an integer");
  if (*last_seen >= (span{wall_now()} - age_max) / 1s)
    return {};
  return bad_input("refusing to rejoin cluster: this server was stopped for "
                   "longer than server_rejoin_age_max (" +
                   format_duration(age_max) +
                   "). Empty its data directory, or delete " + path +
                   " to start with the old data");
}

void record_last_seen(const agent_config& config) {
  if (!config.server || config.dev_mode)
    return;
  storage::posix_disk disk;
  auto json =
      "{\"last_seen_unix\":" + std::to_string(wall_now_ms() / 1000) + "}";
  auto updated =
      config.server_rejoin_age_max == span{}
          ? disk.remove(config.data_dir + "/" + last_seen_file)
          : storage::replace_file(disk, config.data_dir, last_seen_file, json);
  if (updated || updated.failure().code != errc::not_found)
    process_jobs().report(data_dir_job, updated, last_seen_file);
  if (!updated && updated.failure().code != errc::not_found)
    log::warn("agent: failed to update {}: {}", last_seen_file,
              updated.failure().text);
}

} // namespace praetor::actors
