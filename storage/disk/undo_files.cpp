#include "storage/disk/undo_files.hpp"

#include <algorithm>

namespace praetor::storage {

undo_files::undo_files(std::shared_ptr<disk> on, std::string data_dir)
    : disk_(std::move(on)), data_dir_(std::move(data_dir)),
      path_(data_dir_ + "/before-restore") {}

result<wall_ns>
undo_files::write(wall_ns now, const std::string& key,
                  std::uint64_t spare_bytes, const chunk_source& next,
                  const std::function<status(const file&)>& verify) {
  std::lock_guard guard(mutex_);
  auto ok = disk_->create_directory(path_);
  if (ok)
    ok = disk_->sync_directory(data_dir_);
  auto entries = ok ? find_entries() : ok.failure();
  if (!entries)
    return entries.failure();
  if (!entries->empty())
    now = std::max(now, entries->front().created_at + 1);
  auto fitting_chunk = [&]() -> result<std::string> {
    auto chunk = next();
    auto space = disk_->space(path_);
    if (!chunk || !space || space->total == 0 ||
        space->free >= spare_bytes + chunk->size())
      return chunk;
    return fail(errc::disk_full,
                "the disk of " + data_dir_ + " has too little free space");
  };
  if (auto size = write_backup(*disk_, path_, now, fitting_chunk, verify);
      !size)
    return size.failure();
  // This file only lets `snapshot list` name the key.
  static_cast<void>(write_and_sync(
      *disk_, path_ + "/" + key_file_name({.created_at = now, .key = key}),
      ""));
  return now;
}

status undo_files::remove(wall_ns created_at) {
  std::lock_guard guard(mutex_);
  auto entries = find_entries();
  if (!entries)
    return entries.failure();
  auto entry =
      std::ranges::find(*entries, created_at, &backup_entry::created_at);
  return entry == entries->end() ? status() : remove_entry(*entry);
}

status undo_files::expire() {
  std::lock_guard guard(mutex_);
  auto entries = find_entries();
  if (!entries)
    return entries.failure();
  auto is_in_series = [&](std::size_t position) {
    return position < entries->size() &&
           span(entries->front().created_at - (*entries)[position].created_at) <
               undo_series_time;
  };
  for (auto i = newest_undo_files; i < entries->size(); ++i)
    if (!is_in_series(i) || is_in_series(i + 1))
      if (auto ok = remove_entry((*entries)[i]); !ok)
        return ok;
  return {};
}

result<std::vector<stored_file>> undo_files::list() {
  std::lock_guard guard(mutex_);
  return list_backup_files(*disk_, path_);
}

result<std::string> undo_files::read(const std::string& name,
                                     std::uint64_t offset, std::size_t size) {
  std::lock_guard guard(mutex_);
  auto opened = disk_->open(path_ + "/" + name, open_mode::existing);
  return opened ? (*opened)->read_at(offset, size) : opened.failure();
}

result<std::vector<backup_entry>> undo_files::find_entries() {
  auto files = list_backup_files(*disk_, path_);
  if (!files)
    return files.failure();
  return find_backups(*files);
}

status undo_files::remove_entry(const backup_entry& entry) {
  auto ok = disk_->remove(path_ + "/" + backup_name(entry.created_at));
  if (ok && !entry.key.empty())
    ok = disk_->remove(path_ + "/" + key_file_name(entry));
  return ok;
}

} // namespace praetor::storage
