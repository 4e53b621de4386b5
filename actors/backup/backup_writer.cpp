#include "actors/backup/backup_writer.hpp"

#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind backup_retention_job{
    .name = "backup-retention",
    .problem = "Failed to remove old backups",
    .advice = "Check the permissions of snapshot.path and its files.",
    .grace = {},
    .is_leader_only = true};

backup_outcome look(const backup_folder& in) {
  auto found = storage::find_backup(*in.disk, in.path);
  if (!found)
    return {{}, found.failure()};
  return {*found};
}

// Decoding a state takes several times the memory of its encoding, so a larger
// backup is only split into its records.
constexpr std::uint64_t trial_restore_bytes_max = std::uint64_t{8} << 20;

status verify_backup(const storage::file& written,
                     const http::archive_facts& expected) {
  bool is_restored = expected.size <= trial_restore_bytes_max;
  storage::state_decoder decoder;
  storage::record_scanner scanner(true, [](const storage::scanned_record&) {});
  http::archive_reader reader([&](const http::state_chunk& chunk) {
    return is_restored ? decoder.feed(chunk.bytes) : scanner.feed(chunk.bytes);
  });
  auto read = storage::read_in_chunks(
      written, [&](std::string_view bytes) { return reader.feed(bytes); });
  auto facts = read ? reader.finish() : read.failure();
  if (!facts)
    return facts.failure();
  if (*facts != expected)
    return fail(errc::corrupt, "it contains snapshot " + facts->id +
                                   " instead of " + expected.id);
  if (!is_restored)
    return scanner.finish();
  auto restored = std::move(decoder).finish();
  return restored ? status() : restored.failure();
}

backup_outcome save(const backup_folder& in, const backup_request& asked) {
  archive_encoder encoder(*asked.state, asked.in_term, asked.now / 1'000'000);
  auto made = storage::write_backup(
      *in.disk, in.path, asked.now, [&] { return encoder.next(); },
      [&](const storage::file& written) {
        auto ok = verify_backup(written, encoder.facts());
        return ok ? ok : named("failed to verify the backup", ok.failure());
      });
  if (!made)
    return {{}, made.failure()};
  log::info("agent.snapshot: wrote and verified a backup: file={}/{} index={} "
            "bytes={}",
            in.path, backup_name(made->made), encoder.facts().index,
            made->bytes);
  auto removed = storage::remove_old_backups(*in.disk, in.path, in.retain);
  process_jobs().report(backup_retention_job, removed);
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
