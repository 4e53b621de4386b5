#include "actors/backup/restore_spool.hpp"

#include "storage/disk/snapshot_file.hpp"

namespace praetor::actors {

restore_spool::restore_spool(storage::state contents, storage::disk& disk,
                             std::string directory)
    : disk_(&disk), directory_(std::move(directory)),
      encoder_(std::make_unique<storage::state_encoder>(std::move(contents))) {}

// The file is unlinked at once, so that a crash frees its space.
status restore_spool::open_file() {
  auto path = directory_ + "/restore.tmp";
  auto opened = disk_->open(path, storage::open_mode::create_or_open);
  if (!opened)
    return opened.failure();
  file_ = std::move(*opened);
  auto removed = disk_->remove(path);
  return removed ? file_->truncate(0) : removed;
}

// The log gets a copy of the parts, and a Raft snapshot of the state then takes
// the place of this file.
std::uint64_t restore_spool::needed_bytes() const {
  return std::max(written_bytes_, state_bytes_) / 8 * 9;
}

status restore_spool::check_free_space() const {
  auto space = disk_->space(directory_);
  if (!space || space->total == 0 || space->free >= needed_bytes())
    return {};
  return fail(errc::disk_full,
              "the disk of " + directory_ + " has only " +
                  std::to_string((space->free + written_bytes_) >> 20) +
                  " MiB free, but needs space for the archive and for its "
                  "uncompressed state");
}

// A part is one chunk of the state, which bounds the time to apply it.
status restore_spool::write_part() {
  PRAETOR_ASSERT(!is_written());
  if (auto ok = file_ ? status() : open_file(); !ok)
    return ok;
  auto chunk = encoder_->next();
  deflater_.write(chunk);
  if (chunk.size() < storage::state_chunk_bytes_max) {
    deflater_.finish();
    encoder_.reset();
  } else {
    deflater_.flush();
  }
  auto part = deflater_.take_output();
  PRAETOR_ASSERT(part.size() <= storage::restore_part_bytes_max);
  part_sizes_.push_back(part.size());
  state_bytes_ += chunk.size();
  written_bytes_ += part.size();
  auto ok = file_->append(part);
  // Gigabytes of unwritten pages could stall the syncs of the Raft log.
  if (ok && written_bytes_ - synced_bytes_ >= storage::snapshot_sync_bytes) {
    synced_bytes_ = written_bytes_;
    ok = file_->sync();
  }
  return ok ? check_free_space() : ok;
}

result<std::string> restore_spool::read_part() {
  PRAETOR_ASSERT(is_written() && !is_read());
  auto size = part_sizes_.front();
  part_sizes_.pop_front();
  return file_->read_at(std::exchange(read_bytes_, read_bytes_ + size), size);
}

} // namespace praetor::actors
