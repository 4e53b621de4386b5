#pragma once

// Copies a snapshot from one server's disk to another's (Raft paper, section
// 7), as pieces of its file. The receiver collects the pieces in a separate
// directory and verifies every checksum before it installs the snapshot.

#include "storage/disk/snapshot_file.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

class history_store;

/// The size of one piece: large enough to use the network well, small enough
/// not to delay heartbeats.
inline constexpr std::size_t snapshot_piece_bytes_max = std::size_t{256} << 10;

struct snapshot_bytes {
  std::string bytes; // never empty
  bool last = false;
};

/// Reads the piece of the file at that offset. `errc::not_found` if the
/// snapshot was removed, `errc::bad_input` if the offset is not within the
/// file. Before it returns the first piece it verifies the whole file
/// (`errc::corrupt`), because the receiver would reject a damaged one.
result<snapshot_bytes> read_piece(disk& on, const std::string& directory,
                                  const snapshot_name& name,
                                  std::uint64_t offset);

/// Receives one snapshot at a time: a piece at offset 0 drops what was received
/// before.
class snapshot_receiver {
public:
  snapshot_receiver(disk& on, std::string directory,
                    history_store* history = nullptr)
      : disk_(&on), directory_(std::move(directory)), history_(history) {}

  /// `errc::conflict` if the piece does not follow the previous one.
  status take(log_index last, std::uint64_t offset, std::string_view bytes);

  /// Installs the snapshot when all pieces have arrived: verifies it, makes it
  /// durable and removes the ones that it replaces. A snapshot that is damaged
  /// or not the expected one is deleted.
  result<state> install(const snapshot_name& name,
                        std::string_view servers_expected,
                        std::size_t shards = kv_shards_default);

private:
  std::string aside() const { return directory_ + "/incoming"; }
  void drop();
  result<state> read(const snapshot_name& name, std::string_view servers,
                     std::size_t shards) const;

  disk* disk_;
  std::string directory_;
  history_store* history_;
  log_index last_;
  std::uint64_t size_ = 0;
  std::unique_ptr<file> to_;
};

} // namespace praetor::storage
