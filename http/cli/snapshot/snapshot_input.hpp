#pragma once

// Reads a snapshot archive from a file, a bucket or the servers' backups.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

class snapshot_input {
public:
  /// Opens a file, a pipe or an S3 URL. `key_file` may be empty.
  static result<snapshot_input> open(const std::string& location,
                                     const std::string& key_file);
  /// Opens a backup by its name in `snapshot list`. A server decrypts it. `api`
  /// must outlive the result.
  static result<snapshot_input> open_listed(const client::client& api,
                                            const std::string& name);

  /// Known only for a regular file that is not encrypted.
  std::optional<std::uint64_t> size() const { return size_; }
  /// Returns the number of bytes, which is 0 at the end.
  result<std::size_t> read(std::span<char> buffer);

private:
  status load_next_part();

  std::function<result<std::string>(std::uint32_t)> fetch_part_;
  std::optional<std::uint64_t> size_;
  std::uint32_t parts_loaded_ = 0;
  std::string part_;
  std::size_t position_ = 0; // in `part_`
};

void declare_key_file_flag(call& c, std::string& key_file);

/// The response of GET /v1/snapshot/list.
result<boost::json::value> fetch_backup_list(const client::client& api);

} // namespace praetor::http::cli
