#include "actors/backup/restore_undo.hpp"

#include "actors/backup/backup_writer.hpp"
#include "actors/base/log_line.hpp"
#include "http/json/write.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind restore_undo_job{
    .name = "restore-undo",
    .problem = "Failed to save the state that a restore replaced",
    .advice = "If the restore was a mistake, use a scheduled backup.",
    .level = health::severity::note,
    .grace = {},
    .expiry = std::chrono::hours(24)};
constexpr job_kind undo_retention_job{
    .name = "restore-undo-retention",
    .problem = "Failed to remove states that earlier restores replaced",
    .advice = "Delete the older files in DATA_DIR/before-restore.",
    .grace = {},
    .expiry = std::chrono::hours(24)};

// The Raft log reserves whole segments, and other writes continue.
constexpr std::uint64_t undo_spare_bytes = std::uint64_t{16} << 20;

} // namespace

restore_undo::restore_undo(snapshot_archiver_parts parts,
                           std::string restore_id, std::uint64_t restore_bytes)
    : parts_(std::move(parts)), restore_id_(std::move(restore_id)),
      restore_bytes_(restore_bytes) {
  const auto& published = parts_.cluster_state->state;
  published.await_restore(restore_id_);
  const auto newest = published.newest();
  saved_index_ = newest->applied;
  if (auto saved = save(*newest))
    saved_at_ = *saved;
  else
    failure_ = saved.failure().text;
}

restore_undo::~restore_undo() {
  parts_.cluster_state->state.take_replaced(restore_id_);
}

void restore_undo::complete(std::uint64_t part_count) {
  auto& files = *parts_.undo_files;
  const auto replaced = parts_.cluster_state->state.take_replaced(restore_id_);
  status removed;
  if (!replaced) {
    if (saved_at_)
      failure_ = "this server has not applied the restore itself";
  } else if (!saved_at_ || replaced->applied != saved_index_ + part_count - 1) {
    auto saved = save(*replaced);
    failure_ = saved ? "" : saved.failure().text;
    if (saved && saved_at_)
      removed = files.remove(*saved_at_);
    if (saved)
      saved_at_ = *saved;
  }
  auto& jobs = parts_.cluster_state->jobs;
  jobs.report(undo_retention_job, removed ? files.expire() : removed);
  jobs.set_problem(restore_undo_job, saved_at_ ? "" : failure_);
  if (!saved_at_)
    log::warn("agent.snapshot: failed to save the state before the restore: {}",
              failure_);
  else
    log::info("agent.snapshot: saved the state before the restore; to return "
              "to it, run: praetor snapshot restore {}",
              backup_name(*saved_at_));
}

void restore_undo::discard() {
  if (saved_at_)
    parts_.cluster_state->jobs.report(undo_retention_job,
                                      parts_.undo_files->remove(*saved_at_));
}

http::header restore_undo::header() const {
  const auto name = saved_at_ ? backup_name(*saved_at_) : "";
  std::string value;
  http::json_writer json(value, false);
  json.begin_object();
  json.field("Name", name);
  json.field("Server", parts_.server_name);
  json.field("Error", failure_);
  json.end_object();
  return {"X-Praetor-Undo", std::move(value)};
}

std::string restore_undo::advice() const {
  return saved_at_ ? "; to return to the state before this attempt, run: "
                     "praetor snapshot restore " +
                         backup_name(*saved_at_)
                   : "";
}

// The file gets the key of the scheduled backups, or is not written.
result<wall_ns> restore_undo::save(const storage::state& contents) const {
  const auto& shared = *parts_.cluster_state;
  const auto plan =
      plan_backups(parts_.server_id, parts_.backups,
                   {.policy = contents.backup_policy}, http::read_backup_keys,
                   [](const std::string&, bool) { return status(); });
  const auto& keys = plan.keys;
  if (!keys)
    return keys.failure();
  const auto now_ms = parts_.wall_clock();
  archive_encoder encoder(contents, shared.raft.current_leadership()->in_term,
                          now_ms);
  const chunk_source plain = [&] { return encoder.next(); };
  auto source =
      keys->empty() ? plain : http::encrypt_backup(keys->front(), plain);
  if (!source)
    return source.failure();
  return parts_.undo_files->write(
      now_ms * 1'000'000,
      keys->empty() ? no_backup_key
                    : http::backup_key_fingerprint(keys->front()),
      restore_bytes_ + undo_spare_bytes, *source,
      [&](const storage::file& written) {
        return verify_written_backup(
            std::bind_front(&storage::file::read_at, &written), *keys,
            encoder.facts());
      });
}

} // namespace praetor::actors
