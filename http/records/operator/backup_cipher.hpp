#pragma once

// Encrypts backups, and reads encrypted and plain ones in parts. The format is
// in storage/FORMATS.md.

#include "protocol/base/chunk_source.hpp"

#include <cstdint>
#include <vector>

namespace praetor::http {

/// Part of the format. Only the last part of a backup is shorter.
inline constexpr std::size_t backup_part_bytes = std::size_t{2} << 20;

/// Raw keys. The first one encrypts, and all of them decrypt.
using backup_keys = std::vector<std::string>;

/// Reads one base64 key from each line. An empty path yields no keys.
result<backup_keys> read_backup_keys(const std::string& path);

/// The first 12 hexadecimal digits of the key's SHA-256.
std::string backup_key_fingerprint(const std::string& key);

result<chunk_source> encrypt_backup(const std::string& key, chunk_source plain);

/// Returns fewer than `size` bytes only at the end of the file.
using range_source =
    std::function<result<std::string>(std::uint64_t offset, std::size_t size)>;

class backup_reader {
public:
  /// Fails if the backup is encrypted with none of the keys.
  static result<backup_reader> open(range_source read, const backup_keys& keys);

  bool is_encrypted() const { return !file_key_.empty(); }
  /// A part of the plain archive. Parts in ascending order read each byte of
  /// the file once and in order, so the file can be a pipe.
  result<std::string> part(std::uint32_t number) const;

private:
  range_source read_;
  std::string head_;
  std::string file_key_;
};

} // namespace praetor::http
