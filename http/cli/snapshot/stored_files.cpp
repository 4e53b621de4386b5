#include "http/cli/snapshot/stored_files.hpp"

#include "http/cloud/s3_bucket.hpp"
#include "protocol/base/backup_retention.hpp"

#include <filesystem>

namespace praetor::http::cli {

result<std::vector<stored_file>> list_stored_files(const std::string& path) {
  if (cloud::is_s3_url(path)) {
    auto location = cloud::parse_s3_url(path);
    return location ? cloud::s3_bucket(*location).list() : location.failure();
  }
  std::vector<stored_file> files;
  std::error_code cause;
  for (std::filesystem::directory_iterator entry(path, cause), end;
       !cause && entry != end; entry.increment(cause)) {
    std::error_code no_file;
    if (auto bytes = entry->file_size(no_file); !no_file)
      files.push_back({entry->path().filename().string(), bytes});
  }
  if (cause)
    return fail(errc::io, "open " + path + ": " + cause.message());
  return files;
}

status remove_stored_files(const std::string& path,
                           const std::vector<std::string>& names) {
  if (cloud::is_s3_url(path)) {
    auto location = cloud::parse_s3_url(path);
    if (!location)
      return location.failure();
    cloud::s3_bucket bucket(*location);
    return remove_backups(names,
                          std::bind_front(&cloud::s3_bucket::remove, &bucket));
  }
  return remove_backups(names, [&](const std::string& name) -> status {
    std::error_code cause;
    std::filesystem::remove(std::filesystem::path(path) / name, cause);
    if (cause)
      return fail(errc::io, name + ": " + cause.message());
    return {};
  });
}

} // namespace praetor::http::cli
