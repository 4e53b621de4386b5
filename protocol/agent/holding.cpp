// Keeps the status of a held check from the catalog.

#include "protocol/agent/core.hpp"

#include <algorithm>

namespace praetor::agent {

void core::set_held(const std::string& id, hold_kind kind) {
  if (auto entry = held_.extract(id))
    for (auto& [key, work] : entry.mapped().parked)
      due_.push_back(std::move(work));
  if (kind != hold_kind::none)
    held_[id].kind = kind;
}

bool core::is_syncing(const model::check& record) const {
  return lock_holder(lock_kind::check, record.id) != 0;
}

bool core::is_unsynced(const model::check& record) const {
  return failed_.contains({task_kind::check, record.id}) ||
         failed_.contains({task_kind::service, record.service_id}) ||
         is_syncing(record);
}

bool core::has_result(const model::local_check& check) const {
  return check.has_result || results_.by_check.contains(check.record.id);
}

// The held check whose status this one has, or null.
const model::local_check*
core::held_source(const model::local_check& check) const {
  if (check.definition.kind() != "alias")
    return held_.contains(check.record.id) ? &check : nullptr;
  const model::local_check* source = nullptr;
  for (const auto* target :
       local_.checks_around({check.definition.open().alias_service}))
    if (held_.contains(target->record.id))
      source = target;
    else if (target->record.status == model::check_status::critical)
      return nullptr; // the alias fails anyway
  return source;
}

bool core::park_if_held(task& work) {
  if (held_.empty())
    return false;
  const model::local_check* source = nullptr;
  if (work.what == task_kind::check)
    source = held_source(local_.checks.at(work.id));
  // A former address or role would send callers to the wrong process.
  else if (work.what == task_kind::service &&
           !moved_services_.contains(work.id) &&
           !unsynced_tags_.contains(work.id) &&
           local_.services.at(work.id).check_tags.empty())
    for (const auto* check : local_.checks_of(work.id))
      source = source != nullptr ? source : held_source(*check);
  if (source == nullptr)
    return false;
  auto& held = held_.at(source->record.id);
  if (held.kind == hold_kind::heartbeat) {
    if (work.what == task_kind::service && !work.waiters.empty())
      return false;
    settle(std::exchange(work.waiters, {}));
  }
  auto [parked, is_new] = held.parked.try_emplace({work.what, work.id}, work);
  if (!is_new)
    std::ranges::copy(work.waiters, std::back_inserter(parked->second.waiters));
  return true;
}

} // namespace praetor::agent
