#include "actors/config/file_watch.hpp"

#include "actors/config/files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

namespace praetor::actors {

void file_watch::watch_config(std::vector<std::string> paths,
                              std::string format) {
  config_paths_ = std::move(paths);
  format_ = std::move(format);
  last_scan_ = scan();
}

void file_watch::watch_certificates(std::vector<std::string> paths) {
  for (const auto& path : certificates_)
    if (std::ranges::count(paths, path) == 0)
      last_scan_.erase(path);
  for (const auto& path : paths)
    add_version(last_scan_, path);
  certificates_ = std::move(paths);
}

bool file_watch::poll() {
  auto versions = scan();
  if (versions == last_scan_)
    return std::exchange(has_unreported_change_, false);
  last_scan_ = std::move(versions);
  has_unreported_change_ = true;
  return false;
}

void file_watch::add_version(file_versions& versions, const std::string& path) {
  struct stat info = {};
  if (::stat(path.c_str(), &info) == 0)
    versions.insert({path,
                     {static_cast<std::int64_t>(info.st_ino), info.st_size,
                      info.st_ctim.tv_sec, info.st_ctim.tv_nsec}});
}

file_watch::file_versions file_watch::scan() const {
  file_versions versions;
  std::vector<std::string> unused_warnings;
  // After a failure the files count as removed, and the reload reports why.
  if (auto sources = list_sources(config_paths_, format_, unused_warnings))
    for (const auto& source : *sources)
      add_version(versions, source.name);
  for (const auto& path : certificates_)
    add_version(versions, path);
  return versions;
}

} // namespace praetor::actors
