#include "storage/disk/posix_disk.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <limits>
#include <system_error>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace praetor::storage {

/// Owns a file descriptor.
class descriptor {
public:
  explicit descriptor(int number) : number_(number) {}
  descriptor(descriptor&& other) noexcept
      : number_(std::exchange(other.number_, -1)) {}
  descriptor& operator=(descriptor&&) = delete;
  // Not repeated after EINTR: on Linux the descriptor is closed then, too.
  ~descriptor() {
    if (number_ >= 0)
      ::close(number_);
  }
  int number() const { return number_; }
  bool is_open() const { return number_ >= 0; }

private:
  int number_;
};

namespace {

// The files contain keys, values and tokens, so only their owner may read them.
constexpr ::mode_t file_mode = 0600;
constexpr ::mode_t directory_mode = 0700;

// For a thousand small writes; a slow disk takes a millisecond for them.
constexpr std::uint64_t zeros_ahead_bytes = 128 * 1024;

errc code_of(int number) {
  switch (number) {
  case ENOENT:
    return errc::not_found;
  case EEXIST:
    return errc::conflict;
  case ENOSPC:
  case EDQUOT:
  case EMFILE:
  case ENFILE:
    return errc::disk_full;
  default:
    return errc::io;
  }
}

error failed(const char* what, const std::string& path, int number) {
  return fail(code_of(number), std::string(what) + " " + path + ": " +
                                   std::generic_category().message(number));
}

// Reads errno, so call it first after a failure.
error failed(const char* what, const std::string& path) {
  return failed(what, path, errno);
}

// Repeats the call if a signal interrupted it.
template <class Call>
auto retry(Call call) {
  auto outcome = call();
  while (outcome < 0 && errno == EINTR)
    outcome = call();
  return outcome;
}

bool is_copy_on_write(int file) {
  constexpr std::uint32_t btrfs = 0x9123683E;
  constexpr std::uint32_t zfs = 0x2FC12FC1;
  constexpr std::uint32_t bcachefs = 0xCA451A4E;
  struct statfs facts {};
  if (::fstatfs(file, &facts) != 0)
    return false;
  auto type = static_cast<std::uint32_t>(facts.f_type);
  return type == btrfs || type == zfs || type == bcachefs;
}

class posix_file final : public file {
public:
  posix_file(descriptor opened, std::string path)
      : opened_(std::move(opened)), path_(std::move(path)) {
    PRAETOR_ASSERT(opened_.is_open());
  }

  status append(std::string_view bytes) override {
    if (::lseek(opened_.number(), 0, SEEK_END) < 0)
      return failed("seek", path_);
    return write(bytes, [&] {
      return ::write(opened_.number(), bytes.data(), bytes.size());
    });
  }

  status write_at(std::uint64_t offset, std::string_view bytes) override {
    if (auto ok = overwrite(offset, bytes); !ok)
      return ok;
    auto end = offset + bytes.size();
    if (end <= unwritten_from_)
      return {};
    unwritten_from_ = end;
    return bytes.size() < zeros_ahead_bytes / 2 ? write_zeros_ahead()
                                                : status();
  }

  // If the file system cannot reserve space, the C library writes a byte into
  // each block instead, which has the same effect.
  status reserve(std::uint64_t size) override {
    auto have = this->size();
    if (!have)
      return have.failure();
    if (*have >= size)
      return {};
    auto from = static_cast<::off_t>(*have);
    auto more = static_cast<::off_t>(size) - from;
    int number = EINTR;
    while (number == EINTR)
      number = ::posix_fallocate(opened_.number(), from, more);
    if (number == 0) {
      unwritten_from_ = *have;
      unwritten_end_ = size;
      return {};
    }
    // The file may have grown in part.
    auto why = failed("reserve", path_, number);
    if (auto cut = truncate(*have); !cut)
      return cut;
    return why;
  }

  // EINTR counts as an error, because it is unknown whether the pages were
  // written. Linux keeps pages that it could not write as if they were clean,
  // and the next start would take them for what the disk has.
  status sync() override {
    if (::fdatasync(opened_.number()) == 0)
      return {};
    auto why = failed("fdatasync", path_);
    ::posix_fadvise(opened_.number(), 0, 0, POSIX_FADV_DONTNEED);
    // Elsewhere it is the device that has dropped writes, as a thin volume
    // does, and the file system's own records may be among them.
    if (why.code == errc::disk_full && !is_copy_on_write(opened_.number()))
      why.code = errc::io;
    return why;
  }

  result<std::uint64_t> size() const override {
    struct stat facts {};
    if (::fstat(opened_.number(), &facts) != 0)
      return failed("fstat", path_);
    return static_cast<std::uint64_t>(facts.st_size);
  }

  result<std::string> read_at(std::uint64_t offset,
                              std::size_t size) const override {
    if (offset >
        static_cast<std::uint64_t>(std::numeric_limits<::off_t>::max() / 2))
      return std::string();
    std::string bytes(size, '\0');
    std::size_t have = 0;
    while (have < size) {
      auto got = retry([&] {
        return ::pread(opened_.number(), bytes.data() + have, size - have,
                       static_cast<::off_t>(offset + have));
      });
      if (got < 0)
        return failed("read", path_);
      if (got == 0)
        break;
      have += static_cast<std::size_t>(got);
    }
    bytes.resize(have);
    return bytes;
  }

  status truncate(std::uint64_t size) override {
    unwritten_end_ = std::min(unwritten_end_, size);
    auto outcome = retry([&] {
      return ::ftruncate(opened_.number(), static_cast<::off_t>(size));
    });
    if (outcome != 0)
      return failed("truncate", path_);
    return {};
  }

private:
  status overwrite(std::uint64_t offset, std::string_view bytes) {
    return write(bytes, [&] {
      auto moved = ::pwrite(opened_.number(), bytes.data(), bytes.size(),
                            static_cast<::off_t>(offset));
      if (moved > 0)
        offset += static_cast<std::uint64_t>(moved);
      return moved;
    });
  }

  // A file system notes that a reserved block was written for the first time,
  // and a sync waits for that note, which doubles its time. This way one sync
  // pays for many blocks.
  status write_zeros_ahead() {
    // A page at a time: Linux writes back at once what it was given at once.
    static const std::string page(4096, '\0');
    auto end = std::min(unwritten_from_ + zeros_ahead_bytes, unwritten_end_);
    while (unwritten_from_ < end) {
      auto size = std::min(page.size() - unwritten_from_ % page.size(),
                           unwritten_end_ - unwritten_from_);
      if (auto ok = overwrite(unwritten_from_, {page.data(), size}); !ok)
        return ok;
      unwritten_from_ += size;
    }
    return {};
  }

  // Repeats the call until `bytes`, the rest that has to be written, is empty.
  template <class Call>
  status write(std::string_view& bytes, Call call) {
    while (!bytes.empty()) {
      auto written = retry(call);
      if (written < 0)
        return failed("write", path_);
      if (written == 0)
        return fail(errc::io, "write " + path_ + ": no bytes were written");
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return {};
  }

  descriptor opened_;
  std::string path_;
  // The space of the last `reserve` that nothing has been written to.
  std::uint64_t unwritten_from_ = 0;
  std::uint64_t unwritten_end_ = 0;
};

result<descriptor> open_descriptor(const std::string& path, int flags) {
  descriptor opened(retry(
      [&] { return ::open(path.c_str(), flags | O_CLOEXEC, file_mode); }));
  if (!opened.is_open())
    return failed("open", path);
  return opened;
}

int flags_of(open_mode mode) {
  constexpr int all = O_RDWR;
  switch (mode) {
  case open_mode::existing:
    return all;
  case open_mode::create_new:
    return all | O_CREAT | O_EXCL;
  case open_mode::create_or_open:
    return all | O_CREAT;
  }
  PRAETOR_ASSERT(false);
}

} // namespace

result<std::unique_ptr<file>> posix_disk::open(const std::string& path,
                                               open_mode mode) {
  auto opened = open_descriptor(path, flags_of(mode));
  if (!opened)
    return opened.failure();
  return std::unique_ptr<file>(
      std::make_unique<posix_file>(std::move(*opened), path));
}

result<std::string> posix_disk::read_all(const std::string& path,
                                         std::size_t size_max) {
  PRAETOR_ASSERT(size_max < std::numeric_limits<std::size_t>::max());
  auto opened = open_descriptor(path, O_RDONLY);
  if (!opened)
    return opened.failure();
  posix_file from(std::move(*opened), path);
  auto size = from.size();
  if (!size)
    return size.failure();
  if (*size > size_max)
    return fail(errc::too_large,
                "read " + path + ": the file has " + std::to_string(*size) +
                    " bytes; the limit is " + std::to_string(size_max));
  return from.read_at(0, static_cast<std::size_t>(*size));
}

status posix_disk::rename(const std::string& from, const std::string& to) {
  if (::rename(from.c_str(), to.c_str()) != 0)
    return failed("rename", from);
  return {};
}

status posix_disk::remove(const std::string& path) {
  if (::unlink(path.c_str()) != 0)
    return failed("remove", path);
  return {};
}

result<std::vector<std::string>>
posix_disk::list(const std::string& directory) {
  auto* opened = ::opendir(directory.c_str());
  if (opened == nullptr)
    return failed("list", directory);
  std::vector<std::string> names;
  errno = 0;
  for (auto* one = ::readdir(opened); one != nullptr; one = ::readdir(opened)) {
    std::string name = one->d_name;
    if (name != "." && name != ".." && one->d_type != DT_DIR)
      names.push_back(std::move(name));
    errno = 0;
  }
  auto number = errno;
  ::closedir(opened);
  errno = number;
  if (number != 0)
    return failed("list", directory);
  std::sort(names.begin(), names.end());
  return names;
}

status posix_disk::create_directory(const std::string& directory) {
  for (std::size_t end = 0; end != std::string::npos;) {
    end = directory.find('/', end + 1);
    auto part = directory.substr(0, end);
    if (::mkdir(part.c_str(), directory_mode) == 0) {
      // A new directory survives a crash only if its name in the parent does.
      if (auto synced = sync_directory(directory_of(part)); !synced) {
        ::rmdir(part.c_str()); // a retry must sync again
        return synced;
      }
    } else if (errno != EEXIST) {
      return failed("create directory", part);
    }
  }
  struct stat facts {};
  if (::stat(directory.c_str(), &facts) != 0)
    return failed("create directory", directory);
  if (!S_ISDIR(facts.st_mode))
    return fail(errc::io, "create directory " + directory +
                              ": a file with that name already exists");
  return {};
}

struct posix_disk::held_directory {
  descriptor opened;
};

status posix_disk::hold_directory(const std::string& directory) {
  auto opened = open_descriptor(directory, O_RDONLY | O_DIRECTORY);
  if (!opened)
    return opened.failure();
  held_[directory] =
      std::make_shared<held_directory>(held_directory{std::move(*opened)});
  return {};
}

status posix_disk::sync_directory(const std::string& directory) {
  auto opened = open_descriptor(directory, O_RDONLY | O_DIRECTORY);
  auto held = held_.find(directory);
  if (!opened &&
      (opened.failure().code != errc::disk_full || held == held_.end()))
    return opened.failure();
  if (::fsync((opened ? *opened : held->second->opened).number()) != 0)
    return failed("fsync", directory);
  return {};
}

result<disk_space> posix_disk::space(const std::string& directory) {
  struct statvfs facts {};
  if (retry([&] { return ::statvfs(directory.c_str(), &facts); }) != 0)
    return failed("statvfs", directory);
  return disk_space{std::uint64_t{facts.f_bavail} * facts.f_frsize,
                    std::uint64_t{facts.f_blocks} * facts.f_frsize};
}

directory_lock::directory_lock(directory_lock&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)) {}

directory_lock::~directory_lock() {
  if (descriptor_ >= 0)
    ::close(descriptor_);
}

result<directory_lock> directory_lock::take(const std::string& directory) {
  if (auto made = posix_disk().create_directory(directory); !made)
    return made.failure();
  auto path = directory + "/lock";
  constexpr mode_t owner_only = 0600;
  int descriptor =
      ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, owner_only);
  if (descriptor < 0)
    return failed("open", path);
  if (::flock(descriptor, LOCK_EX | LOCK_NB) == 0)
    return directory_lock(descriptor);
  bool taken = errno == EWOULDBLOCK;
  auto why = failed("lock", path);
  ::close(descriptor);
  if (taken)
    return fail(errc::conflict, "data directory " + directory +
                                    " is in use by another process");
  return why;
}

} // namespace praetor::storage
