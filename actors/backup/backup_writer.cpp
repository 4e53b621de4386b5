#include "actors/backup/backup_writer.hpp"

#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "http/cloud/s3_location.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind backup_retention_job{
    .name = "backup-retention",
    .problem = "Failed to remove old backups",
    .advice = "Check the permissions of snapshot.path and its files.",
    .grace = {},
    .is_leader_only = true};

backup_outcome look(const backup_folder& in, const backup_search& search) {
  auto keys = http::read_backup_keys(in.key_file);
  auto files = keys ? in.store->list() : keys.failure();
  if (!files)
    return {{}, files.failure()};
  return {latest_backup(*files, search.cluster, search.time_max)};
}

status feed_backup(const http::backup_reader& backup,
                   http::archive_reader& archive) {
  for (std::uint32_t number = 0;; ++number) {
    auto part = backup.part(number);
    auto ok = part ? archive.feed(*part) : part.failure();
    if (!ok || part->size() < http::backup_part_bytes)
      return ok;
  }
}

// Decoding a state takes several times the memory of its encoding, so a larger
// backup is only split into its records.
constexpr std::uint64_t trial_restore_bytes_max = std::uint64_t{8} << 20;

status verify_backup(const http::range_source& written,
                     const http::backup_keys& keys,
                     const http::archive_facts& expected) {
  bool is_restored = expected.size <= trial_restore_bytes_max;
  storage::state_decoder decoder;
  storage::record_scanner scanner(true, [](const storage::scanned_record&) {});
  http::archive_reader reader([&](const http::state_chunk& chunk) {
    return is_restored ? decoder.feed(chunk.bytes) : scanner.feed(chunk.bytes);
  });
  auto backup = http::backup_reader::open(written, keys);
  auto read = backup ? feed_backup(*backup, reader) : backup.failure();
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

result<std::uint64_t> store_backup(const backup_folder& in,
                                   const backup_request& request) {
  auto keys = http::read_backup_keys(in.key_file);
  if (!keys)
    return keys.failure();
  archive_encoder encoder(*request.state, request.in_term,
                          request.now / 1'000'000);
  const chunk_source plain = [&] { return encoder.next(); };
  auto source =
      keys->empty() ? plain : http::encrypt_backup(keys->front(), plain);
  if (!source)
    return source.failure();
  auto bytes = in.store->write(request.now, *source, [&](const auto& written) {
    auto ok = verify_backup(written, *keys, encoder.facts());
    return ok ? ok : named("failed to verify the backup", ok.failure());
  });
  if (bytes)
    log::info("agent.snapshot: wrote and verified a backup: file={} index={} "
              "bytes={}",
              http::cloud::file_location(in.path, backup_name(request.now)),
              encoder.facts().index, *bytes);
  return bytes;
}

status expire_backups(const backup_folder& in, const backup_entry& saved) {
  auto files = in.store->list();
  if (!files)
    return files.failure();
  for (const auto& name : expired_files(*files, saved, in.retain))
    if (auto ok = in.store->remove(name);
        !ok && ok.failure().code != errc::not_found)
      return ok;
  return {};
}

// The label comes first, because any cluster may expire a backup without one.
backup_outcome save(const backup_folder& in, const backup_request& request) {
  backup_entry saved{request.now, 0, backup_label_of(*request.state)};
  const bool has_label = !saved.label.cluster.empty();
  if (has_label)
    if (auto ok = in.store->create_empty(label_file_name(saved)); !ok)
      return {{}, ok.failure()};
  auto bytes = store_backup(in, request);
  if (!bytes) {
    if (has_label)
      static_cast<void>(in.store->remove(label_file_name(saved)));
    return {{}, bytes.failure()};
  }
  saved.bytes = *bytes;
  auto removed = expire_backups(in, saved);
  process_jobs().report(backup_retention_job, removed);
  if (!removed)
    log::warn("agent.snapshot: failed to remove old backups: {}",
              removed.failure().text);
  return {saved};
}

} // namespace

backup_label backup_label_of(const storage::state& contents) {
  const auto* trust = storage::trust_of(contents);
  if (trust == nullptr)
    return {};
  return {label_field(trust->cluster_id), trust->generation,
          label_field(trust->authorities.front().pin)};
}

backup_writer_actor::behavior_type
backup_writer(backup_writer_ptr self, std::shared_ptr<backup_folder> folder) {
  PRAETOR_ASSERT(folder && folder->store && !folder->path.empty());
  self->state.folder = std::move(folder);
  return {
      [=](at::read, const backup_search& search) {
        return look(*self->state.folder, search);
      },
      [=](at::save, const backup_request& asked) {
        return save(*self->state.folder, asked);
      },
  };
}

} // namespace praetor::actors
