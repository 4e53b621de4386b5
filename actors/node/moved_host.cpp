#include "actors/node/moved_host.hpp"

#include "actors/agent/consul_local_files.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/messages/job_board.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "protocol/base/strings.hpp"
#include "storage/disk/posix_disk.hpp"

#include <sys/stat.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

constexpr job_kind consul_owner_job{
    .name = "data-dir-owner",
    .problem = "A return to Consul would fail",
    .advice = "Stop the agent, give data_dir to Consul's user with chown -R, "
              "and run the agent as that user. If the host will not return, "
              "give data_dir to the agent's user instead.",
    .grace = {}};

void check_consul_owner(const std::string& data_dir) {
  // Only Consul writes this file, so it identifies Consul's user.
  struct stat info {};
  if (::stat((data_dir + "/serf/local.snapshot").c_str(), &info) != 0 &&
      ::stat(data_dir.c_str(), &info) != 0)
    return;
  if (info.st_uid == 0 || info.st_uid == ::geteuid())
    return;
  auto cause = fmt::format("Consul's data in {} belongs to user {}, who cannot "
                           "read the files that this agent writes as user {}",
                           data_dir, info.st_uid, ::geteuid());
  log::warn("agent: {}: {}. {}", consul_owner_job.problem, cause,
            consul_owner_job.advice);
  process_jobs().fail(consul_owner_job, cause);
}

bool has_consul_join_addresses(const agent_config& config) {
  const std::string name = "consul-join";
  auto addresses = join_with(config.join.retry_join, "\n") +
                   join_with(config.join.start_join, "\n");
  auto hash = http::sha256(addresses); // auto-join entries can have secrets
  storage::posix_disk disk;
  auto saved = disk.read_all(config.data_dir + "/" + name, hash.size());
  if (!saved)
    process_jobs().report(
        data_dir_job, storage::replace_file(disk, config.data_dir, name, hash),
        name);
  return !addresses.empty() && (!saved || *saved == hash);
}

} // namespace

void protect_moved_host(agent_config& config) {
  if (!has_consul_format(config.data_dir))
    return;
  check_consul_owner(config.data_dir);
  config.join.rejoin_after_leave |= has_consul_join_addresses(config);
}

} // namespace praetor::actors
