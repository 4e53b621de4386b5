#include "storage/state/store.hpp"

#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/backup_policy.hpp"
#include "protocol/model/command_traits.hpp"
#include "storage/state/clients/limits.hpp"
#include "storage/state/discovery/updater.hpp"
#include "storage/state/enrollment/table.hpp"
#include "storage/state/history/remember.hpp"
#include "storage/state/kv/key_restore.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/migration/record.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/restore/generation.hpp"
#include "storage/state/transaction.hpp"
#include "storage/state/virtual_ips/assignment.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// 0 if the policy or role does not exist.
modify_index modified_of_target(const acl_table& acl,
                                const model::acl_change& change) {
  auto index_of = [](const auto& record) -> modify_index {
    return record ? record->modified : 0;
  };
  if (const auto* put = std::get_if<model::acl_policy_put>(&change.what))
    return index_of(acl.policy(put->policy.id));
  if (const auto* put = std::get_if<model::acl_role_put>(&change.what))
    return index_of(acl.role(put->role.id));
  const auto* removal = std::get_if<model::acl_remove>(&change.what);
  if (removal == nullptr)
    return 0;
  return removal->what == model::acl_remove::kind::role
             ? index_of(acl.role(removal->id))
             : index_of(acl.policy(removal->id));
}

class applier {
public:
  applier(state& on, modify_index at, model::change_set& changes)
      : on_(on), at_(at), changes_(changes), out_{.index = at} {}

  void operator()(const model::kv_operation& operation) {
    if (operation.verb == model::kv_verb::remove_tree) {
      for (auto& shard : on_.shards)
        if (auto done = shard.apply(at_, operation, true, changes_); !done)
          out_.failure = done.failure();
      return;
    }
    bool lives = on_.catalog.session(operation.session) != nullptr;
    out_ = apply_to_shard(on_.shard_for(operation.key), at_, operation, lives,
                          changes_);
  }

  void operator()(const model::keys_restore& command) {
    restore_keys(on_, at_, command, changes_, out_);
  }

  void operator()(const model::history_erase& command) {
    auto current = on_.shard_for(command.key).get(command.key);
    out_.accepted = on_.journal.erase_values(command.key, current.get());
    changes_.topics.push_back(model::topic::changes);
  }

  void operator()(const model::journal_note& command) {
    if (!command.is_kept)
      on_.journal.end();
    else if (on_.journal.is_kept())
      on_.journal.set_roster(command.now);
    changes_.topics.push_back(model::topic::changes);
  }

  void operator()(const model::transaction& transaction) {
    // The copy is cheap, because it shares all nodes; it undoes a failure.
    auto before = on_;
    model::change_set changed;
    run_transaction(on_, at_, transaction, changed, out_);
    if (!out_.failures.empty()) {
      on_ = before;
      return;
    }
    for (auto& key : changed.keys)
      changes_.keys.push_back(std::move(key));
    for (auto& versions : changed.entries)
      changes_.entries.push_back(std::move(versions));
    for (auto& topic : changed.topics)
      changes_.topics.push_back(std::move(topic));
  }

  void operator()(const model::catalog_register& command) {
    // The identity shows that every server applies this rule.
    change_catalog(command, on_.identity != nullptr);
  }
  void operator()(const model::catalog_deregister& command) {
    change_catalog(command);
  }

  void operator()(const model::session_create& command) {
    if (auto ok = on_.catalog.apply(at_, command, changes_); !ok)
      return refuse(ok.failure());
    if (command.ttl > span{})
      limit(command.session.id, command.ttl, command.asked_at);
  }

  void operator()(const model::session_renew& command) {
    if (auto* old = on_.session_limits.find(command.id))
      return limit(command.id, old->ttl, command.asked_at);
    refuse(fail(errc::not_found, "Session id '" + command.id + "' not found"));
  }

  void operator()(const model::end_overdue& command) {
    for (auto& id : on_.session_limits.over_by(command.upto))
      (*this)(model::session_destroy{id});
    for (auto& shard : on_.shards)
      shard.end_overdue(at_, command.upto, changes_);
    expire_client_limits(on_, command.upto, changes_);
  }

  void operator()(const model::client_limit_set& command) {
    conclude(apply_client_limit(on_, at_, command, changes_));
  }

  void operator()(const model::session_destroy& command) {
    if (auto ended = on_.catalog.apply(at_, command, changes_))
      release_locks(on_, at_, {*ended}, changes_, out_);
  }

  void operator()(const model::reap_tombstones& command) {
    for (auto& shard : on_.shards)
      shard.reap_tombstones(command.upto);
  }

  void operator()(const model::reap_mesh_indexes& command) {
    on_.catalog.reap_connect_indexes(command.upto);
  }

  void operator()(const model::floor_expire& command) {
    expire_floors(on_, at_, command, changes_);
  }
  void operator()(const model::floor_shrink& command) {
    shrink_floor(on_, at_, command, changes_);
  }

  void operator()(const model::autopilot_set& command) {
    using condition = model::autopilot_set::condition;
    auto& old = on_.autopilot;
    bool holds = command.only_if == condition::always ||
                 (command.only_if == condition::absent && !old) ||
                 (command.only_if == condition::index && old &&
                  old->modified == command.index);
    out_.accepted = holds;
    if (!holds)
      return;
    auto made = std::make_shared<model::autopilot_config>(command.config);
    made->created = old ? old->created : at_;
    made->modified = at_;
    on_.autopilot = std::move(made);
    changes_.topics.push_back(model::topic::autopilot);
  }

  void operator()(const model::query_put& command) {
    if (auto ok = on_.queries.check(command); !ok)
      return refuse(ok.failure());
    auto& given = command.query;
    if (auto& id = given.session; !id.empty()) {
      if (!uuid_fault(id).empty() || !on_.catalog.session(id))
        return refuse(fail(errc::not_found, "invalid session \"" + id + "\""));
    }
    if (auto ok = model::check_template(given); !ok)
      return refuse(fail(ok.failure().code,
                         "failed compiling template: " + ok.failure().text));
    on_.queries.put(at_, given, changes_);
  }

  void operator()(const model::query_remove& command) {
    if (auto ok = on_.queries.remove(at_, command.id, changes_); !ok)
      refuse(ok.failure());
  }

  void operator()(const model::restore_part& command) {
    if (auto ok = apply_restore(on_, at_ - on_.ahead, command, changes_); !ok)
      refuse(ok.failure());
    out_.index = std::max(out_.index, on_.restored);
  }

  void operator()(const model::restore_abort& command) {
    if (on_.restoring.id == command.id)
      on_.restoring = {};
  }

  void operator()(const model::coordinate_update& command) {
    on_.catalog.apply(at_, command, changes_);
  }

  void operator()(const model::acl_change& command) {
    if (command.cas != 0 && command.cas != modified_of_target(on_.acl, command))
      out_.accepted = false;
    else if (auto ok = on_.acl.apply(at_, command, changes_); !ok)
      refuse(ok.failure());
  }

  void operator()(const model::login_home_set& command) {
    on_.acl.set_login_home(at_, command, changes_);
  }

  void operator()(const model::mesh_command& command) {
    auto change = model::decode_change(command.change);
    if (!change)
      return refuse(change.failure());
    auto next = std::make_shared<mesh_table>(mesh_of(on_));
    model::change_set changed;
    auto done = next->apply(at_, *change, changed);
    if (!done)
      return refuse(done.failure());
    out_.accepted = *done;
    if (changed.empty())
      return;
    if (auto* manual = std::get_if<model::manual_virtual_ips_set>(&*change))
      report_previous_owners(*manual);
    on_.mesh = std::move(next);
    for (auto& topic : changed.topics)
      changes_.topics.push_back(std::move(topic));
  }

  void operator()(const model::migration_command& command) {
    conclude(apply_migration(on_, at_, command, changes_));
  }

  void operator()(const model::peering_command& command) {
    conclude(apply_peering(on_, at_, command, changes_));
  }

  void operator()(const model::backup_policy_set& command) {
    if (auto ok = store_backup_policy(on_, command.bytes); !ok)
      refuse(ok.failure());
  }

  void operator()(const model::generation_begin& command) {
    begin_generation(on_, at_, command, changes_);
    out_.index = std::max(out_.index, on_.restored);
  }

  void operator()(const model::enrollment_command& command) {
    if (auto ok = apply_enrollment(on_, at_, command, changes_); !ok)
      refuse(ok.failure());
  }

  void conclude(const result<bool>& accepted) {
    if (!accepted)
      return refuse(accepted.failure());
    out_.accepted = *accepted;
  }

  void refuse(const error& why) { out_.failure = why; }
  model::outcome take() { return std::move(out_); }

private:
  void report_previous_owners(const model::manual_virtual_ips_set& command) {
    std::set<std::string> names;
    for (auto& address : command.addresses)
      if (auto owner = mesh_of(on_).virtual_ips.owner_of(address))
        names.insert(owner->service);
    for (auto& name : names)
      if (!model::equal_folded(name, command.service))
        out_.results.emplace_back(model::service{.name = name});
  }

  void limit(const session_id& id, span ttl, wall_ns asked_at) {
    on_.session_limits.set(id, {ttl, asked_at + ttl.count(), at_});
  }

  template <class Command>
  void change_catalog(const Command& command, auto... options) {
    std::vector<model::session> ended;
    model::change_set changed;
    changed.topics.reserve(16);
    auto ok = on_.catalog.apply(at_, command, changed, ended, options...);
    if (!ok)
      return refuse(ok.failure());
    for (auto& topic : changed.topics)
      changes_.topics.push_back(std::move(topic));
    release_locks(on_, at_, ended, changes_, out_);
  }

  state& on_;
  modify_index at_;
  model::change_set& changes_;
  model::outcome out_;
};

} // namespace

const mesh_table& mesh_of(const state& of) {
  static const mesh_table nothing;
  return of.mesh ? *of.mesh : nothing;
}

state::state(std::size_t shard_count) : shards(shard_count) {}
state::state(const state&) = default;
state::state(state&&) noexcept = default;
state& state::operator=(const state&) = default;
state& state::operator=(state&&) noexcept = default;
state::~state() = default;

std::size_t shard_of(std::string_view key, std::size_t shard_count) {
  PRAETOR_ASSERT(shard_count > 0);
  // FNV-1a, 64 bits: the same on every node and in every build.
  auto hash = fnv1a(key);
  // Keys that are used together often differ only in their last bytes, which
  // hardly reach the middle of the hash. So its low half takes part, too.
  hash ^= hash >> 32;
  return (shard_count & (shard_count - 1)) == 0 ? hash & (shard_count - 1)
                                                : hash % shard_count;
}

std::optional<std::size_t> only_shard(const model::command& command,
                                      std::size_t shard_count) {
  auto* operation = std::get_if<model::kv_operation>(&command);
  if (!operation || operation->verb == model::kv_verb::remove_tree)
    return std::nullopt;
  return shard_of(operation->key, shard_count);
}

model::outcome apply_to_shard(kv_table& shard, modify_index at,
                              const model::kv_operation& operation,
                              bool session_lives, model::change_set& changes) {
  model::outcome out{.index = at};
  auto done = shard.apply(at, operation, session_lives, changes);
  if (done)
    out.accepted = *done;
  else
    out.failure = done.failure();
  return out;
}

model::outcome apply(state& on, modify_index at, const model::command& command,
                     model::change_set& changes, const model::stamp& when) {
  PRAETOR_ASSERT(at > on.applied);
  auto told = changes.topics.size();
  memory remembers(on, at + on.ahead, command, when);
  virtual_ip_assigner virtual_ips(on);
  const discovery_updater discovery(on);
  applier step(on, at + on.ahead, changes);
  on.catalog.collect_edits();
  if (is_fenced(on) && writes_homed_data(command))
    step.refuse(fenced_write());
  else
    std::visit(step, command);
  on.applied = at;
  const auto edits = on.catalog.take_edits();
  virtual_ips.update(on, at + on.ahead, edits, changes);
  discovery.update(on, at + on.ahead, edits, changes);
  remembers.note(on, edits, changes);
  tell_gateways(on, told, changes);
  return step.take();
}

status store_backup_policy(state& on, std::string_view bytes) {
  auto policy = model::decode_backup_policy(bytes);
  if (!policy)
    return policy.failure();
  if (on.backup_policy && policy->version <= on.backup_policy->version)
    return fail(errc::conflict, "another server has changed the backup policy");
  on.backup_policy =
      std::make_shared<const model::backup_policy>(*std::move(policy));
  return {};
}

} // namespace praetor::storage
