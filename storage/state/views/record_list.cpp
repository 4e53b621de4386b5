#include "storage/state/views/record_list.hpp"

namespace praetor::storage {

void record_list::each(const visitor& visit) const {
  records_.each("", [&](const auto&, const auto& record) {
    visit(record);
    return true;
  });
}

void record_list::each_change_since(const model::record_set* earlier,
                                    const change_visitor& visit) const {
  const model::listed_record_ptr none;
  if (earlier == nullptr) {
    each([&](const auto& record) { visit(none, record); });
    return;
  }
  as_list(*earlier).records_.each_change(
      records_, [&](const auto&, const auto* before, const auto* after) {
        if (!before || !after || (*before)->hash != (*after)->hash)
          visit(before ? *before : none, after ? *after : none);
      });
}

void record_list::put(const model::listed_record_ptr& record) {
  if (const auto* old = records_.find(record->key)) {
    if ((*old)->hash == record->hash)
      return;
    subtract(**old);
  }
  identity.digest += record->hash;
  encoded_size += record->encoded_size;
  weight += record->weight;
  churn_ += record->encoded_size + listed_record_overhead;
  records_.put(record->key, record);
}

void record_list::erase(const std::string& key) {
  if (auto old = records_.get(key)) {
    subtract(*old);
    records_.erase(key);
  }
}

void record_list::subtract(const model::listed_record& record) {
  identity.digest -= record.hash;
  encoded_size -= record.encoded_size;
  weight -= record.weight;
  churn_ += record.encoded_size + listed_record_overhead;
}

void list_history::add(const record_list& version) {
  const std::scoped_lock lock(mutex_);
  versions_.push_back(version);
  while (versions_.size() > versions_max ||
         versions_.front().distance_to(version) > version.cost())
    versions_.pop_front();
}

std::optional<record_list>
list_history::find(const model::list_identity& wanted) const {
  const std::scoped_lock lock(mutex_);
  const record_list* found = nullptr;
  for (auto at = versions_.rbegin(); at != versions_.rend(); ++at) {
    if (at->identity.digest != wanted.digest)
      continue;
    found = &*at;
    if (at->identity.index <= wanted.index)
      break;
  }
  return found ? std::optional(*found) : std::nullopt;
}

std::optional<record_list> list_history::find_at(modify_index index) const {
  const std::scoped_lock lock(mutex_);
  auto found = std::find_if(
      versions_.rbegin(), versions_.rend(),
      [&](const auto& version) { return version.identity.index <= index; });
  return found == versions_.rend() ? std::nullopt : std::optional(*found);
}

std::size_t list_history::cost() const {
  const std::scoped_lock lock(mutex_);
  return versions_.empty() ? 0
                           : versions_.front().distance_to(versions_.back());
}

} // namespace praetor::storage
