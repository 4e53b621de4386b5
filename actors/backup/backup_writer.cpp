#include "actors/backup/backup_writer.hpp"

#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"

namespace praetor::actors {
namespace {

backup_outcome look(const backup_folder& in) {
  auto found = storage::find_backup(*in.disk, in.path);
  if (!found)
    return {{}, found.failure()};
  return {*found};
}

// Only a state that can be restored, and is the one that was saved, counts as a
// backup.
status restore_into_memory(std::string_view bytes, modify_index index) {
  auto opened = open_archive(bytes);
  if (!opened)
    return fail(errc::corrupt,
                "failed to verify the backup: it cannot be restored: " +
                    opened.failure().text);
  auto found = storage::newest_index(opened->state);
  if (found != index)
    return fail(errc::corrupt, "failed to verify the backup: it has index " +
                                   std::to_string(found) + " instead of " +
                                   std::to_string(index));
  return {};
}

backup_outcome save(const backup_folder& in, const backup_request& asked) {
  auto made =
      storage::write_backup(*in.disk, in.path, asked.now, *asked.archive,
                            [&](std::string_view bytes) {
                              return restore_into_memory(bytes, asked.index);
                            });
  if (!made)
    return {{}, made.failure()};
  log::info("agent.snapshot: wrote and verified a backup: file={}/{} index={} "
            "bytes={}",
            in.path, backup_name(made->made), asked.index, made->bytes);
  auto removed = storage::remove_old_backups(*in.disk, in.path, in.retain);
  if (!removed)
    log::warn("agent.snapshot: failed to remove old backups: {}",
              removed.failure().text);
  return {*made};
}

} // namespace

backup_writer_actor::behavior_type
backup_writer(backup_writer_ptr self, std::shared_ptr<backup_folder> folder) {
  PRAETOR_ASSERT(folder && folder->disk && !folder->path.empty());
  self->state.folder = std::move(folder);
  return {
      [=](at::read) { return look(*self->state.folder); },
      [=](at::save, const backup_request& asked) {
        return save(*self->state.folder, asked);
      },
  };
}

} // namespace praetor::actors
