#pragma once

// The log of the node: spdlog with one line format, or one JSON object per
// line, and a hub from which clients may follow the lines as they come.

#include "actors/base/log_file.hpp"
#include "actors/base/syslog.hpp"
#include "protocol/base/result.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace praetor::actors {

struct log_options {
  std::string level = "INFO"; // TRACE, DEBUG, INFO, WARN, ERR
  bool json = false;
  std::string file; // or a folder; empty: standard output only
  log_rotation rotation;
  std::string syslog_facility; // empty: nothing goes to syslog
};

/// How a follower gets its lines.
enum class log_form : std::uint8_t { text, json };

/// Followers of the log. Any thread; a follower is called on the thread that
/// logs and must only hand the line on.
class log_hub {
public:
  using follower = std::function<void(const std::string& line)>;

  /// `level` as spdlog numbers them; 0 is the finest.
  std::uint64_t follow(int level, follower who, log_form form = log_form::text);
  void unfollow(std::uint64_t subscription);
  /// A line in one form, for those who follow in it.
  void publish(int level, const std::string& line,
               log_form form = log_form::text);
  bool has_followers(log_form form) const;
  bool empty() const;

private:
  int finest() const;

  struct entry {
    int level;
    follower who;
    log_form form;
  };
  mutable std::mutex mutex_;
  std::map<std::uint64_t, entry> followers_;
  std::uint64_t next_ = 1;
};

/// Sets up spdlog's default logger; lines also go to the hub. A file that
/// cannot be written is refused.
status start_log(const log_options& options, std::shared_ptr<log_hub> hub);

/// Changes the level of the running log.
void set_log_level(const std::string& level);

/// spdlog's number of a level's name, in Consul's spelling; info if unknown.
int level_number(const std::string& name);

} // namespace praetor::actors
