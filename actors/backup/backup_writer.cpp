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
constexpr job_kind backup_others_job{
    .name = "backup-others",
    .problem = "Backups of another cluster or an earlier release never expire",
    .advice = "Keep them for as long as you may need to restore them.",
    .level = health::severity::note,
    .grace = {},
    .is_leader_only = true};
constexpr job_kind backup_second_writer_job{
    .name = "backup-second-writer",
    .problem = "Another cluster is writing backups to snapshot.path",
    .advice = "Give each cluster its own location. If this cluster is a "
              "rehearsal, those are the real backups: do not delete them.",
    .grace = {},
    .is_leader_only = true};

// The first leader of a cluster has no predecessor. A marker can name its
// servers all the same, if the configuration sets their node IDs.
constexpr std::uint64_t founding_term = 2; // the bootstrap uses term 1

result<std::vector<stored_file>> list_if_usable(const backup_folder& in) {
  auto keys = http::read_backup_keys(in.key_file);
  return keys ? in.store->list() : keys.failure();
}

void report_other_writers(const backup_folder& in,
                          const backup_inventory& inventory, wall_ns now) {
  auto report = [](const job_kind& job, const std::string& cause) {
    if (cause.empty())
      process_jobs().forget(job);
    else
      process_jobs().fail(job, cause);
  };
  // Before this term, a leader of an earlier release may have been writing.
  const auto recent =
      3 * std::min<span>(in.interval, std::chrono::days(1)).count();
  report(backup_second_writer_job,
         inventory.describe_others(
             in.writer, in.path, std::max(in.writer_since, now - recent), now));
  report(backup_others_job, inventory.describe_others(in.writer, in.path));
}

result<backup_inventory> take_inventory(backup_folder& in,
                                        const backup_request& leader) {
  auto files = list_if_usable(in);
  if (!files)
    return files.failure();
  backup_inventory inventory(*files);
  if (in.writer.empty() || in.writer_term != leader.in_term) {
    in.writer = inventory.writer_of(leader.servers, in.has_random_node_id);
    if (in.writer.empty() || leader.in_term == founding_term)
      in.writer = new_backup_writer(leader.servers, leader.now);
    in.writer_term = leader.in_term;
    in.writer_since = leader.now;
  }
  if (leader.state->restored == 0)
    inventory.adopt(in.writer, backup_label_of(*leader.state));
  report_other_writers(in, inventory, leader.now);
  return inventory;
}

backup_outcome look(backup_folder& in, const backup_search& search) {
  if (!search.leader) {
    auto files = list_if_usable(in);
    return files ? backup_outcome{} : backup_outcome{{}, files.failure()};
  }
  const auto& leader = *search.leader;
  auto inventory = take_inventory(in, leader);
  if (!inventory)
    return {{}, inventory.failure()};
  // All servers may be replaced before the next backup.
  if (inventory->needs_marker(in.writer, leader.servers))
    if (auto ok = in.store->create_empty(
            marker_file_name(leader.now, in.writer, leader.servers));
        !ok)
      return {{}, ok.failure()};
  return {inventory->latest(in.writer, search.time_max)};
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

status remove_backup_files(const backup_folder& in,
                           const std::vector<std::string>& names) {
  return remove_backups(names,
                        std::bind_front(&backup_store::remove, in.store.get()));
}

// The marker comes first, because a backup without one never expires.
backup_outcome save(backup_folder& in, const backup_request& request) {
  auto inventory = take_inventory(in, request);
  backup_entry saved{request.now, 0, backup_label_of(*request.state)};
  std::vector<std::string> companions;
  // A bucket that was never listed may still accept the backup.
  if (!in.writer.empty())
    companions.push_back(
        marker_file_name(request.now, in.writer, request.servers));
  if (!saved.label.cluster.empty())
    companions.push_back(label_file_name(saved));
  status marked;
  for (const auto& name : companions)
    if (marked)
      marked = in.store->create_empty(name);
  auto bytes = marked ? store_backup(in, request) : marked.failure();
  if (!bytes) {
    static_cast<void>(remove_backup_files(in, companions));
    return {{}, inventory ? bytes.failure() : inventory.failure()};
  }
  saved.bytes = *bytes;
  auto removed =
      inventory
          ? remove_backup_files(
                in, inventory->expired_files(in.writer, request.now, in.retain))
          : inventory.failure();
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
