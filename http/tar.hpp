#pragma once

// Writes and reads tar archives (POSIX.1-1988, ustar). Snapshots and
// debug bundles use them, compressed with http/gzip.hpp.

#include "protocol/base/result.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace praetor::http {

/// The size of the name field in a ustar header.
inline constexpr std::size_t tar_name_bytes_max = 100;

struct tar_entry {
  std::string_view name; // the path inside the archive
  std::string_view content;
};

/// The metadata that all entries of a written archive share.
struct tar_attributes {
  unsigned mode = 0600;
  std::int64_t modified_unix_seconds = 0;
};

/// Returns an archive of regular files that belong to root. No name may be
/// longer than `tar_name_bytes_max`.
std::string write_tar(std::span<const tar_entry> entries,
                      const tar_attributes& attributes);

/// For an archive that is streamed: the bytes before and after the content of a
/// file of `size` bytes. `write_tar` adds the last files.
std::string tar_header(std::string_view name, std::uint64_t size,
                       const tar_attributes& attributes);
std::string tar_padding(std::uint64_t size);

/// Consecutive bytes of a file in an archive. An empty file has one chunk.
struct tar_chunk {
  std::string_view name;
  std::uint64_t file_size = 0;
  std::uint64_t offset = 0;
  std::string_view bytes;
};

/// Reads an untrusted archive that arrives in pieces of any size. Skips pax
/// extended headers. Errors have the texts of Go's archive/tar.
class tar_reader {
public:
  using visitor = std::function<void(const tar_chunk&)>;

  status feed(std::string_view bytes, const visitor& visit);
  /// Fails if the archive ends within a header or a file.
  status finish() const;

private:
  status read_header(const visitor& visit);

  std::string header_;              // until it is complete
  std::optional<std::string> name_; // none: the content is skipped
  std::uint64_t size_ = 0;
  std::uint64_t offset_ = 0;
  std::size_t padding_ = 0;
  bool has_ended_ = false;
};

} // namespace praetor::http
