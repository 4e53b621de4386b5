#include "actors/raft/ttl_clock_file.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "protocol/base/bytes.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace praetor::actors {
namespace {

constexpr std::size_t boot_id_bytes = 36;
constexpr std::size_t clock_record_bytes = 3 * sizeof(wall_ns) + boot_id_bytes;

// Empty unless the file has that many bytes.
std::string read_prefix(const std::string& path, std::size_t size) {
  int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return {};
  std::string bytes(size, '\0');
  auto count = ::read(file, bytes.data(), size);
  ::close(file);
  return count == static_cast<ssize_t>(size) ? bytes : std::string();
}

// In place and without a sync, so that the event loop does not wait for the
// disk. The offset that matters most is of no use after a reboot anyway.
int overwrite_record(const std::string& path, const std::string& bytes) {
  int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0)
    return errno;
  int failure = ::write(file, bytes.data(), bytes.size()) < 0 ? errno : 0;
  ::close(file);
  return failure;
}

} // namespace

ttl_clock_file::ttl_clock_file(std::string path) : path_(std::move(path)) {
  if (!path_.empty())
    boot_id_ = read_prefix("/proc/sys/kernel/random/boot_id", boot_id_bytes);
}

raft::ttl_clock ttl_clock_file::load(instant now, wall_ns wall,
                                     log_index last) const {
  auto estimate = raft::ttl_clock::estimated(now, wall, last);
  if (path_.empty() || last.value == 0)
    return estimate;
  auto bytes = read_prefix(path_, clock_record_bytes + 4);
  if (bytes.empty())
    return estimate;
  auto record = std::string_view(bytes).substr(0, clock_record_bytes);
  if (byte_reader(std::string_view(bytes).substr(clock_record_bytes)).u32() !=
      crc32c(record)) {
    log::warn("agent.sessions: ignoring the damaged file {}", path_);
    return estimate;
  }
  byte_reader in(record);
  term followed{in.u64()};
  auto from_monotonic = static_cast<wall_ns>(in.u64());
  auto from_wall = static_cast<wall_ns>(in.u64());
  auto margin = ttl_clock_tolerance.count();
  if (boot_id_.empty() || !record.ends_with(boot_id_))
    return raft::ttl_clock::estimated(now, wall + from_wall - margin, last);
  return raft::ttl_clock::resumed(
      now, now.time_since_epoch().count() + from_monotonic - margin, followed);
}

void ttl_clock_file::save(const raft::ttl_clock& clock, instant now,
                          wall_ns wall) {
  auto followed = clock.followed();
  if (path_.empty() || !followed)
    return;
  auto time = clock.read(now);
  offsets current{*followed, time - now.time_since_epoch().count(),
                  time - wall};
  auto is_near = [](wall_ns a, wall_ns b) {
    return std::abs(a - b) <= ttl_clock_tolerance.count();
  };
  if (saved_ && saved_->followed == current.followed &&
      is_near(saved_->from_monotonic, current.from_monotonic) &&
      is_near(saved_->from_wall, current.from_wall))
    return;
  saved_ = current;
  std::string bytes;
  byte_writer out(bytes);
  out.u64(current.followed.value);
  out.u64(static_cast<std::uint64_t>(current.from_monotonic));
  out.u64(static_cast<std::uint64_t>(current.from_wall));
  bytes += boot_id_;
  bytes.resize(clock_record_bytes);
  auto checksum = crc32c(bytes);
  byte_writer(bytes).u32(checksum);
  if (int failure = overwrite_record(path_, bytes)) {
    log::warn("agent.sessions: failed to write {}: {}", path_,
              std::strerror(failure));
    process_jobs().fail(data_dir_job, path_ + ": " + std::strerror(failure),
                        "ttl-clock");
    ::unlink(path_.c_str()); // its offsets are outdated
  }
}

} // namespace praetor::actors
