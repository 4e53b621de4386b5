#pragma once

// The parts of a restore, in a temporary file. The decoded archive can then be
// freed before the log builds the same state again, and a restore that does not
// fit is rejected before its first part is proposed.

#include "http/deflater.hpp"
#include "storage/disk/disk.hpp"
#include "storage/state/codec.hpp"

#include <deque>

namespace praetor::actors {

class restore_spool {
public:
  /// `disk` must outlive the spool.
  restore_spool(storage::state contents, storage::disk& disk,
                std::string directory);

  /// Encodes one part. The last one releases the state.
  status write_part();
  bool is_written() const { return !encoder_; }
  std::uint64_t compressed_bytes() const { return written_bytes_; }

  /// The free disk space that the rest of the restore needs.
  std::uint64_t needed_bytes() const;

  result<std::string> read_part();
  bool is_read() const { return part_sizes_.empty(); }

private:
  status open_file();
  status check_free_space() const;

  storage::disk* disk_;
  std::string directory_;
  std::unique_ptr<storage::state_encoder> encoder_;
  http::deflater deflater_{http::deflater::format::fast_zlib};
  std::unique_ptr<storage::file> file_;
  std::deque<std::size_t> part_sizes_;
  std::uint64_t state_bytes_ = 0;
  std::uint64_t written_bytes_ = 0;
  std::uint64_t synced_bytes_ = 0;
  std::uint64_t read_bytes_ = 0;
};

} // namespace praetor::actors
