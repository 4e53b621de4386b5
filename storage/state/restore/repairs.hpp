#pragma once

// Repairs the known kinds of damage in stored snapshots (FORMATS.md).
// A repair depends only on the stream, so all servers derive the same state.
// Any other inconsistency remains an error.

#include "storage/state/store.hpp"

#include <map>

namespace praetor::storage {

/// Sets the function that logs each repair of this process. Call it before
/// other threads start; the function is then called from any of them.
void set_repair_logger(void (*logger)(const std::string& repair));

/// Restores the records of one stream, and repairs them where necessary.
class state_repairer {
public:
  status restore(catalog_table& into, model::service record);
  status restore(catalog_table& into, model::check record);
  template <class Record>
  status restore(catalog_table& into, Record record) {
    return into.restore(std::move(record));
  }
  status restore_acl(state& into, std::string_view bytes);

  /// The change history of the stream can still refer to a dropped check.
  catalog_table::check_ptr dropped_check(std::string_view node,
                                         std::string_view id) const;

private:
  std::map<std::string, catalog_table::check_ptr> dropped_checks_;
};

/// Restores an ACL record whose only fault is a `CreateIndex` above its
/// `ModifyIndex`. Returns its kind and ID, or nothing for any other record.
std::optional<std::string> restore_misdated_acl(acl_table& into,
                                                std::string_view bytes);

} // namespace praetor::storage
