#include "actors/backup/backup_location.hpp"

#include "actors/backup/backup_store.hpp"
#include "http/cloud/s3_bucket.hpp"
#include "storage/disk/posix_disk.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <sys/stat.h>
#include <sys/statfs.h>

namespace praetor::actors {
namespace {

// The magic numbers are those of statfs(2).
constexpr auto network_file_systems = std::to_array<std::uint32_t>({
    0x6969,     // NFS
    0x517B,     // SMB
    0xFE534D42, // SMB 2
    0xFF534D42, // CIFS
    0x00C36400, // Ceph
    0x65735546, // FUSE: s3fs, sshfs, GlusterFS, virtiofs
    0x01021997, // 9P
    0x5346414F, // OpenAFS
    0x6B414653, // AFS
    0x0BD00BD0, // Lustre
    0x47504653, // GPFS
    0x01161970, // GFS2
    0x7461636F, // OCFS2
});

// `cluster init` runs before the directories exist.
std::string nearest_existing(const std::string& path) {
  std::error_code ignored;
  auto found = std::filesystem::absolute(path, ignored);
  while (!std::filesystem::exists(found, ignored) && found.has_relative_path())
    found = found.parent_path();
  return found;
}

bool shares_file_system(const std::string& path, const std::string& data_dir) {
  struct stat own {};
  struct stat data {};
  return ::stat(nearest_existing(path).c_str(), &own) == 0 &&
         ::stat(nearest_existing(data_dir).c_str(), &data) == 0 &&
         own.st_dev == data.st_dev;
}

} // namespace

bool is_outside_servers(const std::string& path, const std::string& data_dir) {
  if (http::cloud::is_s3_url(path))
    return true;
  struct statfs info {};
  return ::statfs(nearest_existing(path).c_str(), &info) == 0 &&
         std::ranges::count(network_file_systems,
                            static_cast<std::uint32_t>(info.f_type)) > 0 &&
         !shares_file_system(path, data_dir);
}

status check_unencrypted_backups(const std::string& path,
                                 const std::string& data_dir) {
  if (!is_outside_servers(path, data_dir))
    return {};
  const auto refusal =
      path.substr(0, path.find('?')) +
      " is outside the servers, and backups contain every token and the CA's "
      "key: set snapshot.encryption_key_file (-snapshot-encryption-key-file) "
      "to a file from 'praetor keygen', or to \"\" for no encryption";
  auto files = open_backup_store(path)->list();
  if (!files)
    return fail(errc::io, refusal + "; failed to look for earlier backups: " +
                              files.failure().text);
  const auto backups = find_backups(*files);
  if (backups.empty())
    return fail(errc::denied, refusal);
  if (const auto& key = backups.front().key;
      !key.empty() && key != no_backup_key)
    return fail(errc::conflict,
                refusal + "; its newest backup has the key " + key);
  return {};
}

status check_bucket_settings(const std::string& path) {
  if (!http::cloud::is_s3_url(path))
    return {};
  auto location = http::cloud::parse_s3_url(path);
  return location ? http::cloud::s3_bucket(*location).check_settings()
                  : location.failure();
}

status check_space_for_copy(const std::string& path, std::uint64_t bytes) {
  const auto space = storage::posix_disk().space(path);
  if (!space || space->total == 0)
    return {}; // a write reports the cause
  if (space->free < bytes ||
      storage::is_nearly_full({space->free - bytes, space->total}, false))
    return fail(errc::disk_full, "the disk of " + path + " is too full");
  return {};
}

} // namespace praetor::actors
