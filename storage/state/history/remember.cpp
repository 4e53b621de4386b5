#include "storage/state/history/remember.hpp"

#include "storage/state/clients/limits.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// Commands that change no record but keys, which tell by themselves. Copies of
// records from Consul are not local changes.
bool changes_keys_only(const model::command& command) {
  return std::holds_alternative<model::kv_operation>(command) ||
         std::holds_alternative<model::keys_restore>(command) ||
         std::holds_alternative<model::history_erase>(command) ||
         std::holds_alternative<model::reap_tombstones>(command) ||
         std::holds_alternative<model::coordinate_update>(command) ||
         std::holds_alternative<model::migration_command>(command) ||
         std::holds_alternative<model::restore_part>(command) ||
         std::holds_alternative<model::restore_abort>(command);
}

// Whether no command has changed anything yet. The first entries of a log are
// Raft's own, so the index alone does not show it.
bool is_untouched(const state& on) {
  return !on.journal.has_skipped() && on.restored == 0 && !on.autopilot &&
         !on.mesh && kv_changed(on) == 0 && on.catalog.nodes_changed() == 0 &&
         on.queries.changed() == 0 && on.acl.changed() == 0;
}

// How many of a command's changes of keys its later ones would push out of the
// journal, and then out of the older versions too.
std::size_t count_displaced(const model::change_set& changes,
                            const journal_bounds& bounds) {
  constexpr std::uint64_t older_version_bytes_min = 512;
  auto older_max =
      bounds.bytes / 4 / older_version_bytes_min + block_changes_max;
  auto count = changes.entries.size();
  for (std::uint64_t bytes = 0;
       count > older_max && bytes <= bounds.bytes / 4 * 3; --count)
    bytes += sizeof(model::change) +
             version_bytes(model::change_kind::key,
                           changes.entries[count - 1].before.get());
  return count > older_max ? count - older_max : 0;
}

} // namespace

bool is_remembered(state& on, modify_index at, const model::stamp& when) {
  auto& journal = on.journal;
  if (!journal.is_kept() && when)
    journal.begin(is_untouched(on) ? 0 : at - 1);
  else if (!journal.is_kept())
    journal.skip();
  return journal.is_kept();
}

wall_ns time_of(const journal& in, const model::stamp& when) {
  return when ? when.at : in.last_time();
}

void note_keys(model::change_set& changes, modify_index at,
               const model::stamp& when, std::vector<model::change>& to) {
  if (when)
    for (auto& [before, after] : changes.entries)
      to.push_back({at, when.at, when.by, std::move(before), std::move(after),
                    model::change_kind::key});
  changes.entries.clear();
}

memory::memory(state& on, modify_index at, const model::command& command,
               const model::stamp& when)
    : at_(at), when_(when) {
  is_active_ = is_remembered(on, at, when);
  bounds_ = on.journal.bounds();
  restored_ = on.restored;
  is_recovery_ = std::holds_alternative<model::generation_begin>(command);
  if (!is_active_)
    return;
  when_.at = time_of(on.journal, when);
  if (std::holds_alternative<model::journal_note>(command))
    roster_ = on.journal.roster();
  compares_ = !changes_keys_only(command);
  if (!compares_)
    return;
  queries_ = on.queries;
  acl_ = on.acl;
  mesh_ = on.mesh;
  peerings_ = on.peerings;
  autopilot_ = on.autopilot;
  client_limits_ = client_limits_of(on).records;
}

void memory::add(model::change_kind kind, std::shared_ptr<const void> before,
                 std::shared_ptr<const void> after) {
  found_.push_back(
      {at_, when_.at, when_.by, std::move(before), std::move(after), kind});
}

// A record that was written anew without a change keeps its index.
template <class Tree>
void memory::compare(const Tree& before, const Tree& now,
                     model::change_kind kind) {
  before.each_change(now, [&](auto&, auto* old, auto* next) {
    if (!next || (*next)->modified == at_)
      add(kind, old ? *old : nullptr, next ? *next : nullptr);
  });
}

template <class Record>
void memory::add_edits(const record_edits<Record>& edits,
                       model::change_kind kind) {
  for (const auto& edit : edits)
    add(kind, edit.before, edit.after);
}

void memory::compare_catalog(const catalog_table::record_trees& before,
                             const catalog_table::record_trees& now) {
  using model::change_kind;
  compare(before.nodes, now.nodes, change_kind::node);
  compare(before.services, now.services, change_kind::service);
  compare(before.checks, now.checks, change_kind::check);
  compare(before.sessions, now.sessions, change_kind::session);
}

void memory::compare_imports(const state& now) {
  if (!peerings_)
    return; // the command that creates the first peering imports nothing
  auto records = [](const peer_data_ptr* peer) {
    return peer ? (*peer)->catalog.records() : catalog_table::record_trees();
  };
  peerings_->peers.each_change(peerings_of(now).peers,
                               [&](auto&, auto* old, auto* next) {
                                 compare_catalog(records(old), records(next));
                               });
}

void memory::compare_tables(const state& now, const catalog_edits& edits) {
  using model::change_kind;
  add_edits(edits.nodes, change_kind::node);
  add_edits(edits.services, change_kind::service);
  add_edits(edits.checks, change_kind::check);
  add_edits(edits.sessions, change_kind::session);
  compare_imports(now);
  compare(queries_.records(), now.queries.records(), change_kind::query);
  auto& acl = now.acl;
  compare(acl_.tokens(), acl.tokens(), change_kind::token);
  compare(acl_.policies(), acl.policies(), change_kind::policy);
  compare(acl_.roles(), acl.roles(), change_kind::role);
  compare(acl_.binding_rules(), acl.binding_rules(), change_kind::binding_rule);
  compare(acl_.auth_methods(), acl.auth_methods(), change_kind::auth_method);
  if (mesh_ != now.mesh) {
    static const mesh_table nothing;
    auto& mesh = mesh_ ? *mesh_ : nothing;
    compare(mesh.entry_records(), mesh_of(now).entry_records(),
            change_kind::config_entry);
    compare(mesh.intention_records(), mesh_of(now).intention_records(),
            change_kind::intention);
  }
  compare(client_limits_, client_limits_of(now).records,
          change_kind::rate_limit);
  if (autopilot_ != now.autopilot)
    add(change_kind::autopilot, autopilot_, now.autopilot);
}

void memory::compare_roster(const model::roster& before,
                            const model::roster& now) {
  using model::change_kind;
  using model::raft_server;
  const raft_server none;
  auto find = [&](const model::roster& in,
                  const raft_server& wanted) -> const raft_server& {
    auto found = std::ranges::find(in.servers, wanted.id, &raft_server::id);
    return found == in.servers.end() ? none : *found;
  };
  auto record = [](const raft_server& one) {
    return one.id.empty() ? nullptr : std::make_shared<const raft_server>(one);
  };
  auto note = [&](change_kind kind, const raft_server& old,
                  const raft_server& next) {
    if (old != next && !(old.id.empty() && next.id.empty()))
      add(kind, record(old), record(next));
  };
  for (auto& one : before.servers)
    if (find(now, one).id.empty())
      note(change_kind::server, one, {});
  for (auto& one : now.servers)
    note(change_kind::server, find(before, one), one);
  note(change_kind::leader, before.leader, now.leader);
}

// What a restore has replaced is of another history. Only the versions of keys
// that came with the restored state remain.
void memory::begin_anew(state& on) {
  PRAETOR_ASSERT(on.restored > restored_);
  on.journal.set_bounds(bounds_);
  if (!is_active_)
    return on.journal.end();
  on.journal.begin(on.restored - 1, on.journal.older());
  on.journal.append({on.restored, when_.at, when_.by, nullptr, nullptr,
                     model::change_kind::restore});
}

void memory::note(state& on, const catalog_edits& edits,
                  model::change_set& changes) {
  // The journal's size, not the tree's, bounds the cost of recording a delete.
  if (auto displaced = count_displaced(changes, bounds_);
      displaced > 0 && is_active_ && on.journal.is_kept()) {
    on.journal.drop_lost(on.journal.last_index());
    changes.entries.erase(changes.entries.begin(),
                          changes.entries.begin() +
                              static_cast<std::ptrdiff_t>(displaced));
  }
  // Without a journal there is no time to note them with.
  note_keys(changes, at_, is_active_ ? when_ : model::stamp(), found_);
  if (on.restored != restored_ && !is_recovery_)
    return begin_anew(on);
  if (!is_active_)
    return;
  if (!on.journal.is_kept())
    return; // the command has ended it
  if (roster_)
    compare_roster(*roster_, on.journal.roster());
  if (compares_)
    compare_tables(on, edits);
  for (auto& one : found_)
    on.journal.append(std::move(one));
}

} // namespace praetor::storage
