#include "storage/state/restore/repairs.hpp"

#include "protocol/model/filter/filter_text.hpp"
#include "storage/state/name_checks.hpp"

namespace praetor::storage {
namespace {

auto& repair_logger() {
  static void (*logger)(const std::string&) = nullptr;
  return logger;
}

void log_repair(const std::string& repair) {
  if (repair_logger() != nullptr)
    repair_logger()(repair);
}

} // namespace

void set_repair_logger(void (*logger)(const std::string&)) {
  repair_logger() = logger;
}

status state_repairer::restore(catalog_table& into, model::service record) {
  if (has_zero_byte({record.node, record.id, record.name}) &&
      !into.service_indexes().find(model::fold(record.name))) {
    if (auto ok = into.restore_service_index(model::fold(record.name),
                                             into.services_changed());
        !ok)
      return ok;
    log_repair("rebuilt the missing index of service " +
               model::quoted(record.name));
  }
  return into.restore(std::move(record));
}

status state_repairer::restore(catalog_table& into, model::check record) {
  if (record.service_id.empty() ||
      !has_zero_byte({record.node, record.id, record.service_id}) ||
      into.service(record.node, record.service_id))
    return into.restore(std::move(record));
  log_repair("dropped check " + model::quoted(record.id) + " on node " +
             model::quoted(record.node) + ", because its service instance " +
             model::quoted(record.service_id) + " does not exist");
  auto key = record_key({record.node, record.id});
  dropped_checks_[key] =
      std::make_shared<const model::check>(std::move(record));
  return {};
}

status state_repairer::restore_acl(state& into, std::string_view bytes) {
  auto ok = into.acl.restore(bytes, newest_index(into));
  auto repaired = ok ? std::nullopt : restore_misdated_acl(into.acl, bytes);
  if (!repaired)
    return ok;
  log_repair("lowered the CreateIndex of ACL " + *repaired +
             " to its ModifyIndex");
  return {};
}

catalog_table::check_ptr
state_repairer::dropped_check(std::string_view node,
                              std::string_view id) const {
  auto found = dropped_checks_.find(record_key({node, id}));
  return found == dropped_checks_.end() ? nullptr : found->second;
}

} // namespace praetor::storage
