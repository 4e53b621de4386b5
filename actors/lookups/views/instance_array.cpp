#include "actors/lookups/views/instance_array.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// Each insertion or removal moves the rest of the array.
constexpr std::size_t array_changes_max = 128;

} // namespace

std::shared_ptr<const dns::service_entries>
instance_array::entries_of(const model::record_set_ptr& records) {
  const std::scoped_lock lock(mutex_);
  unused_versions_ = 0;
  if (version_ == records)
    return entries_;
  std::size_t changes = 0;
  const bool is_reusable = entries_.use_count() == 1;
  if (is_reusable) {
    // The new address outdates the cached selections.
    entries_ = std::make_shared<dns::service_entries>(std::move(*entries_));
    records->each_change_since(version_.get(), [&](auto& before, auto& after) {
      if (++changes <= array_changes_max)
        apply(before, after);
    });
  }
  if (!is_reusable || changes > array_changes_max) {
    entries_ = std::make_shared<dns::service_entries>();
    records_.clear();
    zones_ = {};
    records->each([&](const auto& record) { apply(nullptr, record); });
  }
  version_ = records;
  return entries_;
}

std::optional<model::proximity>
instance_array::reach(const model::record_set_ptr& records,
                      const model::instance_subset& subset,
                      const dns::settings& rules) {
  const std::scoped_lock lock(mutex_);
  if (!entries_ || version_ != records)
    return std::nullopt;
  return zones_.reach(*entries_, subset, rules.location, rules.only_passing);
}

void instance_array::count_version() {
  const std::scoped_lock lock(mutex_);
  if (++unused_versions_ <= array_changes_max)
    return;
  version_ = nullptr;
  entries_ = nullptr;
  records_.clear();
}

void instance_array::apply(const model::listed_record_ptr& before,
                           const model::listed_record_ptr& after) {
  const auto& key = (after ? after : before)->key;
  auto record =
      std::ranges::lower_bound(records_, key, {}, &model::listed_record::key);
  auto entry = entries_->begin() + (record - records_.begin());
  const bool is_present = record != records_.end() && (*record)->key == key;
  const auto* instance =
      after ? std::get_if<model::service_entry>(&after->value) : nullptr;
  if (is_present)
    zones_.remove(*entry);
  if (instance)
    zones_.add(*instance);
  if (instance && is_present) {
    *record = after;
    *entry = *instance;
  } else if (instance) {
    records_.insert(record, after);
    entries_->insert(entry, *instance);
  } else if (is_present) {
    records_.erase(record);
    entries_->erase(entry);
  }
}

} // namespace praetor::actors
