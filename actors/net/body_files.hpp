#pragma once

// Copies of large bodies that are sent again and again, as files in memory.
// `sendfile` hands the pages of such a file to a socket, where `send` would
// copy the body for each client. A file never changes, so the kernel may keep
// its pages after it is closed.

#include <array>
#include <cstdint>
#include <memory>
#include <string>

namespace praetor::actors::io {

class body_files {
public:
  using body_ptr = std::shared_ptr<const std::string>;

  /// A smaller body is copied faster than a second system call returns.
  static constexpr std::size_t body_bytes_min = 16 * 1024;
  /// Of all files together.
  static constexpr std::size_t bytes_max = 8u << 20;
  static constexpr std::size_t files_max = 8;
  /// Making a file takes as long as several copies.
  static constexpr std::uint32_t sends_before_file = 16;

  body_files() = default;
  body_files(const body_files&) = delete;
  body_files& operator=(const body_files&) = delete;
  ~body_files();

  /// Counts that the body is sent once more.
  void note(const body_ptr& body);
  /// The descriptor of its file, or -1. Valid until the next `note`.
  int file_of(const std::string& body) const;
  /// Closes the files of bodies that nobody holds any more.
  void sweep();

private:
  struct slot {
    const std::string* body = nullptr;
    // Once it has expired, another body may have the same address.
    std::weak_ptr<const std::string> owner;
    std::uint32_t sends = 0;
    int file = -1;
    std::size_t file_bytes = 0;
  };

  void clear_expired();
  void make_file(slot& of);
  void clear(slot& one);

  std::array<slot, files_max> slots_;
  std::size_t bytes_ = 0;
};

/// Those of this thread.
body_files& own_body_files();

} // namespace praetor::actors::io
