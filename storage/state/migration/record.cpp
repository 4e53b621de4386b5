#include "storage/state/migration/record.hpp"

#include "storage/state/migration/import.hpp"

namespace praetor::storage {
namespace {

status store_migration(state& on, modify_index at, std::string_view bytes,
                       model::change_set& changes) {
  auto next = model::decode_migration(bytes);
  if (!next)
    return next.failure();
  auto old = on.migration;
  next->epoch = old ? old->epoch : 0;
  if (old && old->is_consul_home() != next->is_consul_home())
    ++next->epoch;
  next->created = old ? old->created : at;
  next->modified = at;
  on.migration = std::make_shared<const model::migration>(*std::move(next));
  if (old && old->epoch != on.migration->epoch)
    apply_home_change(on, at, changes);
  return {};
}

// A copy also advances the index of the record, which makes the remaining
// commands of any other leader fail.
status copy_from_consul(state& on, modify_index at, std::string_view bytes,
                        model::change_set& changes) {
  auto batch = decode_import(bytes);
  if (!batch)
    return batch.failure();
  if (!on.migration)
    return fail(errc::conflict, "no migration is in progress");
  if (batch->migration.empty())
    batch->migration = encode_migration(*on.migration);
  auto applied = apply_import(on, at, *batch, changes);
  return applied ? store_migration(on, at, batch->migration, changes) : applied;
}

} // namespace

result<bool> apply_migration(state& on, modify_index at,
                             const model::migration_command& command,
                             model::change_set& changes) {
  using verb = model::migration_command::verb_of;
  if (command.expected != (on.migration ? on.migration->modified : 0))
    return false;
  auto* store = command.verb == verb::copy ? copy_from_consul : store_migration;
  if (command.verb == verb::remove)
    on.migration = nullptr;
  else if (auto stored = store(on, at, command.payload, changes); !stored)
    return stored.failure();
  changes.topics.emplace_back(model::topic::migration);
  return true;
}

status restore_migration(state& on, std::string_view bytes) {
  auto record = model::decode_migration(bytes);
  if (!record)
    return record.failure();
  if (on.migration || record->created > record->modified ||
      record->modified > newest_index(on))
    return fail(errc::corrupt, "state: the migration record occurs twice, or "
                               "its index is beyond the last index");
  on.migration = std::make_shared<const model::migration>(*std::move(record));
  return {};
}

error fenced_write() {
  return fail(errc::unavailable,
              "failed to write: a migration has moved this data to Consul; "
              "nothing was written, so retry the request");
}

} // namespace praetor::storage
