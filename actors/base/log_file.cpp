#include "actors/base/log_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>
#include <vector>

namespace praetor::actors {
namespace {

namespace fs = std::filesystem;

/// What Consul calls the file when only a folder is named: log shippers look
/// for this name.
constexpr const char* name_in_folder = "consul.log";

constexpr mode_t usual_mode = 0640;

/// Names of what this process has open already, maybe a file of somebody
/// else's.
bool is_own_output(std::string_view path) {
  return path.starts_with("/dev/std") || path.starts_with("/dev/fd/") ||
         path.starts_with("/proc/");
}

/// What else is written to our own output keeps its place in it.
int open_or_share(const std::string& path, mode_t mode) {
  if (path == "/dev/stdout")
    return ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
  if (path == "/dev/stderr")
    return ::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
  return ::open(path.c_str(), O_CREAT | O_APPEND | O_WRONLY | O_CLOEXEC, mode);
}

/// When the file was made, or `now` where the file system does not tell.
std::int64_t birth_of(int descriptor, std::int64_t now) {
  struct statx facts {};
  if (statx(descriptor, "", AT_EMPTY_PATH, STATX_BTIME, &facts) != 0 ||
      (facts.stx_mask & STATX_BTIME) == 0)
    return now;
  return facts.stx_btime.tv_sec * 1'000'000'000 + facts.stx_btime.tv_nsec;
}

} // namespace

std::string log_file_path(const std::string& given) {
  std::error_code ignored;
  fs::path path(given);
  if (!path.has_filename() || fs::is_directory(path, ignored))
    return (path / name_in_folder).string();
  bool is_there = fs::exists(path, ignored);
  return path.has_extension() || is_there ? given : given + ".log";
}

log_file::log_file(std::string path, log_rotation rules)
    : path_(std::move(path)), rules_(rules) {}

log_file::log_file(log_file&& other) noexcept
    : path_(std::move(other.path_)), rules_(other.rules_),
      descriptor_(std::exchange(other.descriptor_, -1)),
      is_regular_(other.is_regular_), bytes_(other.bytes_),
      begun_(other.begun_) {}

log_file::~log_file() {
  if (descriptor_ >= 0)
    ::close(descriptor_);
}

result<log_file> log_file::open(const std::string& path, log_rotation rules,
                                std::int64_t now) {
  return open_at(log_file_path(path), rules, now);
}

result<log_file> log_file::open_at(std::string path, log_rotation rules,
                                   std::int64_t now) {
  log_file made(std::move(path), rules);
  if (auto ok = made.reopen(now); !ok)
    return ok.failure();
  return made;
}

status log_file::reopen(std::int64_t now) {
  int fresh = open_or_share(
      path_, rules_.mode == 0 ? usual_mode : static_cast<mode_t>(rules_.mode));
  if (fresh < 0)
    return fail(errc::io, "open " + path_ + ": " + std::strerror(errno));
  struct stat facts {};
  bool is_regular = ::fstat(fresh, &facts) == 0 && S_ISREG(facts.st_mode) &&
                    !is_own_output(path_);
  if (is_regular && rules_.mode != 0 && ::fchmod(fresh, rules_.mode) != 0) {
    auto why = errno;
    ::close(fresh);
    return fail(errc::io, "chmod " + path_ + ": " + std::strerror(why));
  }
  if (descriptor_ >= 0)
    ::close(descriptor_);
  descriptor_ = fresh;
  is_regular_ = is_regular;
  bytes_ = facts.st_size;
  begun_ = birth_of(fresh, now);
  return {};
}

namespace {
std::atomic<int> log_file_errno{0};
} // namespace

status last_log_file_write() {
  if (const int number = log_file_errno; number != 0)
    return fail(errc::io, std::strerror(number));
  return {};
}

void log_file::write(std::string_view line, std::int64_t now) {
  rotate_if_due(now);
  // After a failure, the line is still on standard output.
  log_file_errno = put(line) == line.size() ? 0 : errno;
}

status log_file::append(std::string_view line, std::int64_t now) {
  struct stat facts {};
  if (is_regular_ && ::fstat(descriptor_, &facts) == 0 && facts.st_nlink == 0)
    if (auto ok = reopen(now); !ok)
      return ok;
  rotate_if_due(now);
  auto done = put(line);
  if (done == line.size())
    return {};
  auto why = errno;
  // Half a line would spoil the next one as well.
  if (done > 0 && is_regular_ && ::fstat(descriptor_, &facts) == 0 &&
      ::ftruncate(descriptor_, facts.st_size - static_cast<off_t>(done)) == 0)
    bytes_ -= static_cast<std::int64_t>(done);
  return fail(why == ENOSPC ? errc::disk_full : errc::io,
              "write " + path_ + ": " + std::strerror(why));
}

std::size_t log_file::put(std::string_view line) {
  std::size_t written = 0;
  while (written < line.size()) {
    auto done =
        ::write(descriptor_, line.data() + written, line.size() - written);
    if (done < 0 && errno == EINTR)
      continue;
    if (done <= 0)
      break;
    bytes_ += done;
    written += static_cast<std::size_t>(done);
  }
  return written;
}

void log_file::rotate_if_due(std::int64_t now) {
  bool is_full = rules_.bytes > 0 && bytes_ >= rules_.bytes;
  bool is_old =
      rules_.duration > span{} &&
      now - begun_ >= std::chrono::nanoseconds(rules_.duration).count();
  if (is_regular_ && bytes_ > 0 && (is_full || is_old))
    rotate(now);
}

void log_file::rotate(std::int64_t now) {
  fs::path path(path_);
  auto older =
      path.parent_path() / (path.stem().string() + "-" + std::to_string(now) +
                            path.extension().string());
  std::error_code why;
  fs::rename(path, older, why);
  // Somebody may have moved or deleted the file: then there is only a new one
  // to make.
  bool is_gone = why == std::errc::no_such_file_or_directory;
  // Where that fails, the file grows on, and the next try is a file later.
  bytes_ = 0;
  begun_ = now;
  if (why && !is_gone)
    return;
  if (!reopen(now)) {
    fs::rename(older, path, why);
    return;
  }
  begun_ = now;
  remove_oldest();
}

void log_file::remove_oldest() const {
  if (rules_.files_max == 0)
    return;
  fs::path path(path_);
  auto prefix = path.stem().string() + "-";
  auto suffix = path.extension().string();
  std::vector<fs::path> older;
  std::error_code why;
  auto folder = path.has_parent_path() ? path.parent_path() : fs::path(".");
  for (fs::directory_iterator at(folder, why); !why && at != end(at);
       at.increment(why)) {
    auto name = at->path().filename().string();
    if (name.size() <= prefix.size() + suffix.size() ||
        !name.starts_with(prefix) || !name.ends_with(suffix))
      continue;
    auto middle = std::string_view(name).substr(
        prefix.size(), name.size() - prefix.size() - suffix.size());
    if (middle.find_first_not_of("0123456789") == middle.npos)
      older.push_back(at->path());
  }
  std::sort(older.begin(), older.end());
  auto kept = static_cast<std::size_t>(std::max(0, rules_.files_max));
  for (std::size_t i = 0; i + kept < older.size(); ++i)
    fs::remove(older[i], why);
}

} // namespace praetor::actors
