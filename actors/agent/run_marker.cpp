#include "actors/agent/run_marker.hpp"

#include "protocol/health/wording.hpp"

#include <cerrno>
#include <ctime>
#include <fcntl.h>
#include <fstream>
#include <unistd.h>

namespace praetor::actors {
namespace {

constexpr const char* run_marker_name = "/running";
// Without this word, 0.6.0 ignores the saved results after a rollback.
constexpr const char* results_mark = " results";

} // namespace

host_uptime read_host_uptime() {
  host_uptime now;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> now.boot_id;
  timespec uptime{};
  ::clock_gettime(CLOCK_BOOTTIME, &uptime);
  now.seconds = uptime.tv_sec;
  return now;
}

status write_run_marker(const std::string& data_dir, const host_uptime& now) {
  auto path = data_dir + run_marker_name;
  auto line =
      now.boot_id + " " + std::to_string(now.seconds) + results_mark + "\n";
  // In place, so that neither a crash nor a full disk leaves an empty file.
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  const int failure =
      file < 0 || ::write(file, line.data(), line.size()) < 0 ? errno : 0;
  if (file >= 0)
    ::close(file);
  if (failure == 0)
    return {};
  return fail(errc::io, "failed to write " + path + ": " +
                            health::system_error_text(failure));
}

bool has_run_recently(const std::string& data_dir, const host_uptime& now,
                      span max_age) {
  if (max_age <= span{} || now.boot_id.empty())
    return false;
  std::ifstream marker(data_dir + run_marker_name);
  host_uptime last;
  if (!(marker >> last.boot_id >> last.seconds) ||
      last.boot_id != now.boot_id || last.seconds < 0 ||
      last.seconds > now.seconds)
    return false;
  // The agent may have run until just before the next renewal.
  return std::chrono::seconds(now.seconds - last.seconds) -
             run_marker_interval <=
         max_age;
}

// A power failure may have lost the file.
bool has_rebooted(const std::string& data_dir, const host_uptime& now) {
  std::string boot_id;
  std::ifstream(data_dir + run_marker_name) >> boot_id;
  return !now.boot_id.empty() && boot_id != now.boot_id;
}

} // namespace praetor::actors
