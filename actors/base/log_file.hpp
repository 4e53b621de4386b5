#pragma once

// The file that the log goes to, and the older ones that it leaves behind.
// The newest lines are always in the file of the given name; a file that is
// full or old is renamed to NAME-NANOSECONDS.EXTENSION, as Consul names them.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace praetor::actors {

/// When a log file is full, and how many older ones stay.
struct log_rotation {
  std::int64_t bytes = 0; // 0: no limit on size
  span duration = std::chrono::hours(24);
  int files_max = 0; // 0: keep all; below 0: keep none
  /// What each file may be used for, whatever the process's mask says; 0:
  /// readable by the group, as Consul's.
  unsigned mode = 0;
};

/// The file that a setting means: one called consul.log in a folder, and a name
/// without an extension is completed.
std::string log_file_path(const std::string& given);

class log_file {
public:
  /// Opens the file that the path means. The error names it and what the system
  /// says of it.
  static result<log_file> open(const std::string& path, log_rotation rules,
                               std::int64_t now);
  /// The same for exactly this path.
  static result<log_file> open_at(std::string path, log_rotation rules,
                                  std::int64_t now);
  log_file(log_file&& other) noexcept;
  log_file& operator=(log_file&&) = delete;
  ~log_file();

  /// Appends a line. Where a new file cannot be opened, the old one goes on.
  /// What cannot be written is lost.
  void write(std::string_view line, std::int64_t now);
  /// Appends a whole line, or nothing and says why. A file that was deleted is
  /// made again.
  status append(std::string_view line, std::int64_t now);
  const std::string& path() const { return path_; }

private:
  log_file(std::string path, log_rotation rules);
  status reopen(std::int64_t now);
  void rotate_if_due(std::int64_t now);
  void rotate(std::int64_t now);
  /// Returns how much could be written.
  std::size_t put(std::string_view line);
  void remove_oldest() const;

  std::string path_;
  log_rotation rules_;
  int descriptor_ = -1;
  bool is_regular_ = true; // a device or a pipe is never renamed
  std::int64_t bytes_ = 0;
  std::int64_t begun_ = 0; // when the file was made
};

/// The outcome of the latest `log_file::write` of this process.
status last_log_file_write();

} // namespace praetor::actors
