#include "actors/backup/backup_writer.hpp"

#include "actors/backup/backup_copier.hpp"
#include "actors/backup/backup_location.hpp"
#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "http/cloud/s3_location.hpp"
#include "protocol/base/strings.hpp"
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
    .problem =
        "Backups that this cluster has not marked as its own never expire",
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

// A bucket may lock the test's object, so it gets only one.
status test_backup_access(backup_writer_state& state,
                          const backup_target& target, wall_ns now) {
  auto& folder = open_folder(state, target.path);
  if (auto files = folder.store->list(); !files)
    return files.failure();
  if (folder.tested_at &&
      (http::cloud::is_s3_url(target.path) ||
       span(now - *folder.tested_at) < std::chrono::minutes(1)))
    return {};
  const auto name = ".write-test-" + std::to_string(now);
  if (auto ok = folder.store->create_empty(name); !ok)
    return ok;
  folder.tested_at = now;
  static_cast<void>(folder.store->remove(name));
  return {};
}

// Returns whether the leader can go on to use the target.
bool choose_backup_target(backup_writer_state& state,
                          const backup_request& request,
                          backup_outcome& outcome) {
  auto& plan = outcome.plan;
  plan = plan_backups(
      state.server_id, state.settings, request.cluster, state.read_keys,
      [&](const std::string& path, bool has_key_choice) {
        auto ok = check_bucket_settings(path);
        return !ok || has_key_choice
                   ? ok
                   : check_unencrypted_backups(path, state.data_dir);
      });
  if (auto ok = check_bucket_settings(plan.target.path); !ok)
    plan.rejection = ok.failure().text;
  if (plan.target.path.empty())
    return false;
  if (!plan.keys) {
    outcome.failure = plan.keys.failure();
    return false;
  }
  const bool leads = request.cluster.leads;
  if (leads && plan.fallback.empty())
    return true;
  auto access = test_backup_access(state, plan.target, request.now);
  if (access)
    return leads;
  if (!leads)
    outcome.failure = access.failure();
  if (!plan.fallback.empty()) {
    outcome.fallback_cause = access.failure().text;
    plan.target.path = plan.fallback;
  }
  return leads;
}

void report_other_writers(const backup_folder& in, const backup_target& target,
                          const backup_inventory& inventory, wall_ns now) {
  // What others wrote before this term is no sign of a second writer.
  const auto recent =
      3 * std::min<span>(target.interval, std::chrono::days(1)).count();
  const auto active = inventory.other_writers(
      in.writer, std::max(in.writer_since, now - recent), now);
  process_jobs().set_problem(
      backup_second_writer_job,
      active.empty() ? "" : "writer " + join_with(active, ", "));
  // Nobody is offered a command that deletes the backups of a running cluster.
  process_jobs().set_problem(
      backup_others_job,
      active.empty() ? inventory.describe_others(in.writer, target.path) : "");
}

void review_backup_keys(const std::vector<backup_entry>& backups,
                        backup_outcome& outcome) {
  const auto& keys = *outcome.plan.keys;
  std::map<std::string, std::size_t> counts;
  for (const auto& backup : backups)
    ++counts[backup.key];
  std::vector<std::string> missing;
  for (const auto& [key, count] : counts)
    if (key == no_backup_key)
      outcome.unencrypted = keys.empty() ? 0 : count;
    else if (!key.empty() &&
             std::ranges::count(keys, key, http::backup_key_fingerprint) == 0)
      missing.push_back(key + " (" + std::to_string(count) + " of " +
                        std::to_string(backups.size()) + " backups)");
  if (!missing.empty())
    outcome.unreadable =
        "the key file lacks the key " + join_with(missing, ", ");
}

status look(backup_writer_state& state, const backup_search& search,
            backup_outcome& outcome) {
  const auto& leader = search.current;
  const auto& in = open_folder(state, outcome.plan.target.path);
  auto inventory = take_inventory(state, outcome.plan.target, leader);
  if (!inventory)
    return inventory.failure();
  outcome.newest = inventory->latest(in.writer, search.time_max);
  review_backup_keys(inventory->by_writer()[in.writer], outcome);
  // All servers may be replaced before the next backup.
  if (!inventory->needs_marker(in.writer, leader.cluster.servers))
    return {};
  return in.store->create_empty(
      marker_file_name(leader.now, in.writer, leader.cluster.servers));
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

} // namespace

status verify_written_backup(const http::range_source& written,
                             const http::backup_keys& keys,
                             const http::archive_facts& expected) {
  auto facts =
      verify_backup(written, keys, expected.size <= trial_restore_bytes_max);
  if (!facts)
    return facts.failure();
  if (*facts != expected)
    return fail(errc::corrupt, "it contains snapshot " + facts->id +
                                   " instead of " + expected.id);
  return {};
}

namespace {

result<std::uint64_t> store_backup(const backup_folder& in,
                                   const backup_plan& plan,
                                   const backup_request& request) {
  const auto& keys = plan.keys;
  archive_encoder encoder(*request.state, request.in_term,
                          request.now / 1'000'000);
  const chunk_source plain = [&] { return encoder.next(); };
  auto source =
      keys->empty() ? plain : http::encrypt_backup(keys->front(), plain);
  if (!source)
    return source.failure();
  auto bytes = in.store->write(request.now, *source, [&](const auto& written) {
    auto ok = verify_written_backup(written, *keys, encoder.facts());
    return ok ? ok : named("failed to verify the backup", ok.failure());
  });
  if (bytes)
    log::info(
        "agent.snapshot: wrote and verified a backup: file={} index={} "
        "bytes={}",
        http::cloud::file_location(plan.target.path, backup_name(request.now)),
        encoder.facts().index, *bytes);
  return bytes;
}

status save(backup_writer_state& state, const backup_request& request,
            backup_outcome& outcome) {
  const auto& target = outcome.plan.target;
  auto& in = open_folder(state, target.path);
  auto inventory = take_inventory(state, target, request);
  backup_entry saved{request.now, 0, backup_label_of(*request.state),
                     target.key.empty() ? no_backup_key : target.key};
  auto bytes = add_backup(in, saved, request.cluster.servers, [&] {
    return store_backup(in, outcome.plan, request);
  });
  if (!bytes) {
    in.tested_at.reset();
    return inventory ? bytes.failure() : inventory.failure();
  }
  saved.bytes = *bytes;
  auto removed = inventory ? remove_backup_files(in, inventory->expired_files(
                                                         in.writer, request.now,
                                                         target.retention))
                           : inventory.failure();
  process_jobs().report(backup_retention_job, removed);
  if (!removed)
    log::warn("agent.snapshot: failed to remove old backups: {}",
              removed.failure().text);
  outcome.newest = saved;
  return {};
}

} // namespace

backup_folder& open_folder(backup_writer_state& state,
                           const std::string& path) {
  auto& folder = state.folders[path];
  if (!folder.store)
    folder.store = state.open(path);
  return folder;
}

result<backup_inventory> take_inventory(backup_writer_state& state,
                                        const backup_target& target,
                                        const backup_request& request,
                                        const std::string& leader_writer) {
  const auto& cluster = request.cluster;
  auto& in = open_folder(state, target.path);
  auto files = in.store->list();
  if (!files)
    return files.failure();
  backup_inventory inventory(*files);
  if (in.writer.empty() || in.writer_term != request.in_term) {
    in.writer = inventory.writer_of(cluster.servers, state.has_random_node_id);
    if (in.writer.empty() || request.in_term == founding_term)
      in.writer = cluster.leads
                      ? new_backup_writer(cluster.servers, request.now)
                      : leader_writer;
    in.writer_term = request.in_term;
    in.writer_since = request.now;
  }
  if (request.state->restored == 0)
    inventory.adopt(in.writer, backup_label_of(*request.state));
  if (cluster.leads)
    report_other_writers(in, target, inventory, request.now);
  return inventory;
}

// The marker comes first, because a backup without one never expires.
result<std::uint64_t>
add_backup(const backup_folder& in, const backup_entry& backup,
           const backup_servers& servers,
           const std::function<result<std::uint64_t>()>& write) {
  std::vector<std::string> companions;
  // A bucket that was never listed may still accept the backup. A marker would
  // declare a backup whose key is unknown as unencrypted.
  if (!in.writer.empty() && !backup.key.empty())
    companions.push_back(
        marker_file_name(backup.created_at, in.writer, servers));
  if (!backup.label.cluster.empty())
    companions.push_back(label_file_name(backup));
  if (!backup.key.empty() && backup.key != no_backup_key)
    companions.push_back(key_file_name(backup));
  std::vector<std::string> created;
  status marked;
  for (auto name = companions.begin(); marked && name != companions.end();
       ++name)
    // An interrupted copy leaves its hidden files.
    if (auto ok = in.store->create_empty(*name);
        ok || ok.failure().code != errc::conflict) {
      created.push_back(*name);
      marked = ok;
    }
  auto bytes = marked ? write() : marked.failure();
  if (!bytes)
    static_cast<void>(remove_backup_files(in, created));
  return bytes;
}

status remove_backup_files(const backup_folder& in,
                           const std::vector<std::string>& names) {
  return remove_backups(names,
                        std::bind_front(&backup_store::remove, in.store.get()));
}

result<http::archive_facts> verify_backup(const http::range_source& written,
                                          const http::backup_keys& keys,
                                          bool is_restored) {
  storage::state_decoder decoder;
  storage::record_scanner scanner(true, [](const storage::scanned_record&) {});
  http::archive_reader reader([&](const http::state_chunk& chunk) {
    return is_restored ? decoder.feed(chunk.bytes) : scanner.feed(chunk.bytes);
  });
  auto backup = http::backup_reader::open(written, keys);
  auto read = backup ? feed_backup(*backup, reader) : backup.failure();
  auto facts = read ? reader.finish() : read.failure();
  if (!facts)
    return facts;
  if (!is_restored) {
    auto ok = scanner.finish();
    return ok ? facts : ok.failure();
  }
  auto restored = std::move(decoder).finish();
  return restored ? facts : restored.failure();
}

backup_label backup_label_of(const storage::state& contents) {
  const auto* trust = storage::trust_of(contents);
  if (trust == nullptr)
    return {};
  return {label_field(trust->cluster_id), trust->generation,
          label_field(trust->authorities.front().pin)};
}

backup_writer_actor::behavior_type
backup_writer(backup_writer_ptr self,
              std::shared_ptr<backup_writer_parts> parts) {
  static_cast<backup_writer_parts&>(self->state) = std::move(*parts);
  return {
      [=](at::read, const backup_search& search) {
        backup_outcome outcome;
        if (choose_backup_target(self->state, search.current, outcome))
          if (auto ok = look(self->state, search, outcome); !ok)
            outcome.failure = ok.failure();
        return outcome;
      },
      [=](at::save, const backup_request& request) {
        backup_outcome outcome;
        if (choose_backup_target(self->state, request, outcome))
          if (auto ok = save(self->state, request, outcome); !ok)
            outcome.failure = ok.failure();
        return outcome;
      },
      [=](at::sync, const copy_request& request) {
        return copy_backups(self->state, request);
      },
  };
}

} // namespace praetor::actors
