// Restores the catalogue from a snapshot, record by record. Snapshots do not
// contain the lookup trees, so they are rebuilt.

#include "storage/state/catalog/catalog_table.hpp"

namespace praetor::storage {

using model::fold;

namespace {

// Rejects indexes that no catalogue can have, only a damaged stream.
template <class Record>
status check_indexes(const char* kind, const Record& record,
                     modify_index newest) {
  if (record.created <= record.modified && record.modified <= newest)
    return {};
  return fail(errc::corrupt, std::string(kind) + ": indexes " +
                                 std::to_string(record.created) + " and " +
                                 std::to_string(record.modified) +
                                 " are inconsistent with the last index, " +
                                 std::to_string(newest));
}

error twice(const char* kind, const std::string& name) {
  return fail(errc::corrupt,
              std::string(kind) + " \"" + name + "\" occurs twice");
}

error without(const char* kind, const std::string& name, const char* what) {
  return fail(errc::corrupt, std::string(kind) + " \"" + name +
                                 "\" refers to a missing " + what);
}

} // namespace

status catalog_table::restore_service_index(const std::string& name,
                                            modify_index at) {
  PRAETOR_ASSERT(checks_.empty());
  if (fold(name) != name || at == 0)
    return fail(errc::corrupt, "service index of \"" + name + "\"");
  if (!service_changed_.put(name, at))
    return twice("service index", name);
  return {};
}

status catalog_table::restore_connect_index(const std::string& target,
                                            modify_index at) {
  PRAETOR_ASSERT(services_.empty());
  if (fold(target) != target || at == 0)
    return fail(errc::corrupt, "mesh index of \"" + target + "\"");
  if (!connect_changed_.put(target, at))
    return twice("mesh index", target);
  return {};
}

status catalog_table::restore(model::node record) {
  PRAETOR_ASSERT(services_.empty());
  if (auto ok = check_indexes("node", record, indexes_.nodes); !ok)
    return ok;
  auto folded = fold(record.name);
  if (nodes_.find(folded))
    return twice("node", record.name);
  if (has_unique_id(record)) {
    // Stored snapshots can have IDs that differ only in case.
    if (auto owner = node_by_id(record.id); owner && owner->id == record.id)
      return twice("node id", record.id);
    node_ids_.put(fold(record.id), folded);
  }
  store(nullptr, std::make_shared<const model::node>(std::move(record)));
  return {};
}

status catalog_table::restore(model::service record) {
  PRAETOR_ASSERT(checks_.empty());
  if (auto ok = check_indexes("service", record, indexes_.services); !ok)
    return ok;
  auto node = fold(record.node);
  auto name = fold(record.name);
  if (!nodes_.find(node))
    return without("service", record.id, "node");
  if (!service_changed_.find(name))
    return without("service", record.id, "index");
  auto shared = std::make_shared<const model::service>(std::move(record));
  if (service(node, shared->id))
    return twice("service", shared->id);
  by_name_.put(record_key({name, node, shared->id}), shared);
  store(nullptr, shared);
  if (is_connect(*shared))
    by_connect_.put(
        record_key({fold(connect_target(*shared)), node, shared->id}), shared);
  return {};
}

status catalog_table::restore(model::check record) {
  PRAETOR_ASSERT(sessions_.empty());
  if (auto ok = check_indexes("check", record, indexes_.checks); !ok)
    return ok;
  auto node = fold(record.node);
  if (!nodes_.find(node))
    return without("check", record.id, "node");
  if (!record.service_id.empty() && !service(node, record.service_id))
    return without("check", record.id, "service");
  auto shared = std::make_shared<const model::check>(std::move(record));
  if (check(node, shared->id))
    return twice("check", shared->id);
  store(nullptr, shared);
  return {};
}

status catalog_table::restore(model::session record) {
  if (auto ok = check_indexes("session", record, indexes_.sessions); !ok)
    return ok;
  auto node = fold(record.node);
  if (!nodes_.find(node))
    return without("session", record.id, "node");
  auto shared = std::make_shared<const model::session>(std::move(record));
  if (session(shared->id))
    return twice("session", shared->id);
  store(nullptr, shared);
  node_sessions_.put(record_key({node, shared->id}), shared);
  return {};
}

} // namespace praetor::storage
