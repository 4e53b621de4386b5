#include "http/file.hpp"

#include "protocol/health/wording.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <fstream>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace praetor::http {
namespace {

constexpr mode_t for_owner = 0600;
constexpr mode_t for_all = 0644;

bool write_all(int to, std::string_view bytes) {
  while (!bytes.empty()) {
    auto written = ::write(to, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR)
      return false;
    bytes.remove_prefix(
        static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
  }
  return true;
}

status write_file(const std::string& name, std::string_view bytes, int how,
                  mode_t mode) {
  auto failed = [&](const char* what) {
    return fail(errc::io, std::string(what) + " " + name + ": " +
                              health::system_error_text(errno));
  };
  int to = ::open(name.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | how, mode);
  if (to < 0)
    return failed("open");
  status done;
  // A file that was there has kept its permissions until now.
  if (mode == for_owner && ::fchmod(to, mode) != 0)
    done = failed("chmod");
  else if (!write_all(to, bytes))
    done = failed("write");
  if (::close(to) != 0 && done)
    done = failed("close");
  return done;
}

} // namespace

result<std::string> read_file(const std::string& name) {
  struct stat about {};
  if (::stat(name.c_str(), &about) != 0)
    return fail(errc::io,
                "open " + name + ": " + health::system_error_text(errno));
  if (S_ISDIR(about.st_mode))
    return fail(errc::io, "read " + name + ": is a directory");
  std::ifstream in(name, std::ios::binary);
  if (!in)
    return fail(errc::io,
                "open " + name + ": " + health::system_error_text(errno));
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return std::move(bytes).str();
}

status write_secret_file(const std::string& name, std::string_view bytes,
                         if_there existing) {
  return write_file(name, bytes,
                    existing == if_there::refuse ? O_EXCL : O_TRUNC, for_owner);
}

status write_new_file(const std::string& name, std::string_view bytes) {
  return write_file(name, bytes, O_EXCL, for_all);
}

file_stream::file_stream(std::string name, const char* mode)
    : name_(std::move(name)),
      file_(std::fopen(name_.c_str(), mode), std::fclose) {}

error file_stream::failure(const char* operation) const {
  return fail(errc::io, std::string(operation) + " " + name_ + ": " +
                            health::system_error_text(errno));
}

result<file_stream> file_stream::open(const std::string& name) {
  file_stream stream(name, "rbe");
  if (!stream.file_)
    return stream.failure("open");
  struct stat about {};
  if (::fstat(::fileno(stream.file_.get()), &about) == 0 &&
      S_ISDIR(about.st_mode))
    return fail(errc::io, "read " + name + ": is a directory");
  return stream;
}

result<file_stream> file_stream::create_secret(const std::string& name) {
  if (auto ok = write_secret_file(name, {}, if_there::replace); !ok)
    return ok.failure();
  file_stream stream(name, "r+be");
  if (!stream.file_)
    return stream.failure("open");
  return stream;
}

std::optional<std::uint64_t> file_stream::size() const {
  struct stat about {};
  if (::fstat(::fileno(file_.get()), &about) != 0 || !S_ISREG(about.st_mode))
    return std::nullopt;
  return about.st_size;
}

result<std::size_t> file_stream::read(std::span<char> buffer) {
  auto count = std::fread(buffer.data(), 1, buffer.size(), file_.get());
  if (std::ferror(file_.get()) != 0)
    return failure("read");
  return count;
}

status file_stream::write(std::string_view bytes) {
  return write_all(::fileno(file_.get()), bytes) ? status() : failure("write");
}

// Some network file systems do not support syncing.
status file_stream::sync() {
  bool is_synced = ::fsync(::fileno(file_.get())) == 0 || errno == EINVAL;
  return is_synced ? status() : failure("sync");
}

} // namespace praetor::http
