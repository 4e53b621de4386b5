#include "storage/disk/recovery.hpp"

#include "storage/disk/snapshot_state.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

result<recovered_state> read_snapshot(disk& on, const std::string& directory,
                                      const snapshot_name& name,
                                      history_store* history) {
  auto opened = snapshot_reader::open(on, directory, name);
  if (!opened)
    return opened.failure();
  auto found = decode_snapshot(
      *opened, state_decoder(kv_shards_default, history), history);
  if (!found)
    return found.failure();
  if (found->applied != name.index.value)
    return fail(errc::corrupt, opened->path() +
                                   ": the snapshot's name does not match its "
                                   "state, which is at index " +
                                   std::to_string(found->applied));
  return recovered_state{*std::move(found), opened->meta(), {}};
}

// Checks that the log has every entry after `base`, and reaches at least
// `upto`.
status check_reach(const log_reach& log, log_index base, log_index upto) {
  if (log.first > base.next())
    return fail(errc::corrupt,
                "the Raft log has a gap: it begins at index " +
                    std::to_string(log.first.value) + ", but index " +
                    std::to_string(base.next().value) + " is required");
  if (std::max(log.last, base) < upto)
    return fail(errc::corrupt,
                "the Raft log ends at index " + std::to_string(log.last.value) +
                    " and cannot replace the snapshot at index " +
                    std::to_string(upto.value));
  return {};
}

// Renames damaged snapshots, so that they are neither read nor counted again,
// but stay for inspection.
status set_aside(disk& on, const std::string& directory,
                 const std::vector<snapshot_name>& damaged) {
  for (auto& name : damaged) {
    auto path = directory + "/" + to_text(name);
    if (auto ok = on.rename(path, path + ".damaged"); !ok)
      return ok;
  }
  return damaged.empty() ? status() : on.sync_directory(directory);
}

} // namespace

result<recovered_state> recover_state(disk& on, const std::string& directory,
                                      log_reach log, history_store* history) {
  PRAETOR_ASSERT(log.first <= log.last.next());
  auto names = list_snapshots(on, directory);
  if (!names)
    return names.failure();
  recovered_state found{state(), {}, {}};
  std::vector<snapshot_name> damaged;
  for (auto& name : *names) {
    auto read = read_snapshot(on, directory, name, history);
    if (history)
      history->finish_loading(name.index);
    if (read) {
      found.state = std::move(read->state);
      found.meta = std::move(read->meta);
      break;
    }
    // Only corruption allows an older snapshot. If the system cannot read the
    // file now, it may be able to later; and the file of a newer build is not
    // damaged.
    if (read.failure().code != errc::corrupt)
      return read.failure();
    damaged.push_back(name);
    found.damaged.push_back(read.failure().text);
  }
  auto upto = damaged.empty() ? log_index{} : damaged.front().index;
  if (auto ok = check_reach(log, found.meta.index, upto); !ok) {
    auto text = ok.failure().text;
    for (auto& one : found.damaged)
      text += "; " + one;
    return fail(errc::corrupt, "failed to recover from the snapshots in " +
                                   directory + ": " + text);
  }
  if (auto ok = set_aside(on, directory, damaged); !ok)
    return ok.failure();
  // Unused files only take space, and the next snapshot tries again.
  if (history)
    (void)history->remove_unused({{found.meta.index, found.meta.in_term}});
  PRAETOR_ASSERT(found.state.applied == found.meta.index.value);
  return found;
}

} // namespace praetor::storage
