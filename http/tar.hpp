#pragma once

// Writes and reads tar archives in memory (POSIX.1-1988, ustar). Snapshots and
// debug bundles use them, compressed with http/gzip.hpp.

#include "protocol/base/result.hpp"

#include <cstddef>
#include <cstdint>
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

/// Iterates over the entries of an archive. The input may be untrusted.
class tar_reader {
public:
  explicit tar_reader(std::string_view archive) : unread_(archive) {}

  /// The next entry, which points into the archive; nothing at the end. Skips
  /// pax extended headers. Errors have the texts of Go's archive/tar.
  result<std::optional<tar_entry>> next();

private:
  std::string_view unread_;
};

} // namespace praetor::http
