#include "actors/lookups/views/view_table.hpp"

namespace praetor::actors {

std::optional<view_result> view_table::find(const view_query& query,
                                            instant now) {
  auto entry = views_.find(query.key);
  if (entry == views_.end())
    return std::nullopt;
  mark_used(entry->first);
  return entry->second.view.find(query, now);
}

void view_table::add_client(const view_query& query, instant now) {
  auto entry = views_.find(query.key);
  if (entry == views_.end())
    entry =
        views_
            .emplace(query.key, slot{.view = {context_, query, now},
                                     .client = query.client,
                                     .anonymous_path = query.anonymous_path})
            .first;
  mark_used(entry->first);
  entry->second.view.add_client(query, now);
  account(entry, now);
}

void view_table::remove_client(const std::string& key, std::uint64_t ticket,
                               instant now) {
  auto entry = views_.find(key);
  PRAETOR_ASSERT(entry != views_.end());
  entry->second.view.remove_client(ticket, now);
  account(entry, now);
}

void view_table::on_reply(const std::string& key, std::uint64_t ticket,
                          const remote_reply& reply, instant now) {
  auto entry = views_.find(key);
  if (entry == views_.end())
    return;
  auto& view = entry->second.view;
  const auto earlier_updates = context_.output.updates.size();
  set_held(entry->second, true, now);
  view.on_reply(ticket, reply, now);
  if (context_.output.updates.size() > earlier_updates)
    mark_used(entry->first);
  // One huge response must not displace all others.
  if (auto records = view.records();
      view.bytes() > context_.settings.bytes_max / 2 ||
      (records &&
       records->weight >
           context_.settings.store->settings().record_bytes_max / 4 * 3))
    view.evict();
  account(entry, now);
  enforce_limits(now);
}

void view_table::advance(instant now) {
  while (next_deadline() <= now) {
    auto entry = views_.find(std::string(deadlines_.begin()->second));
    entry->second.view.advance(now);
    account(entry, now);
  }
}

void view_table::mark_used(const std::string& key) {
  stored_.find(&key);
  anonymous_.find(&key);
}

void view_table::set_held(slot& entry, bool is_held, instant now) const {
  const auto* read = entry.view.stored();
  if (read == nullptr || std::exchange(entry.holds_copy, is_held) == is_held)
    return;
  if (is_held)
    context_.settings.store->hold(*read);
  else
    context_.settings.store->release(*read, now);
}

// Updates the indexes after a change of the view, or drops the view.
void view_table::account(slot_map::iterator entry, instant now) {
  auto& key = entry->first;
  auto& changed = entry->second;
  bool is_obsolete = changed.view.is_obsolete(now);
  bool is_stored = !is_obsolete && changed.view.has_snapshot();
  bytes_ -= changed.bytes;
  changed.bytes = is_stored ? changed.view.bytes() : 0;
  bytes_ += changed.bytes;
  auto records = is_stored ? changed.view.records() : nullptr;
  context_.settings.store->replace_records(
      std::exchange(changed.records, records), records);
  set_held(changed, is_stored, now);
  // A view is charged for the largest of its parts of the three limits.
  const auto& limits = context_.settings;
  auto cost_min =
      std::max(limits.bytes_max / limits.views_max,
               records ? records->weight * limits.bytes_max /
                             limits.store->settings().record_bytes_max
                       : 0);
  if (is_stored)
    stored_.put(&key, changed.client, std::max(changed.bytes, cost_min));
  else
    stored_.erase(&key);
  if (is_stored && changed.anonymous_path)
    anonymous_.put(&key, *changed.anonymous_path, 1);
  else
    anonymous_.erase(&key);
  deadlines_.erase({changed.deadline, key});
  if (is_obsolete) {
    changed.view.cancel_fetch(now);
    views_.erase(entry);
    return;
  }
  changed.deadline = changed.view.next_deadline();
  deadlines_.emplace(changed.deadline, key);
}

void view_table::enforce_limits(instant now) {
  auto evict = [&](const std::string* key) {
    auto victim = views_.find(*key);
    victim->second.view.evict();
    account(victim, now);
  };
  while (anonymous_.largest_share() > anonymous_views_per_path_max)
    evict(anonymous_.victim());
  while (stored_.size() > 0 &&
         (bytes_ > context_.settings.bytes_max ||
          context_.settings.store->record_bytes() >
              context_.settings.store->settings().record_bytes_max ||
          stored_.size() > context_.settings.views_max))
    evict(stored_.victim());
}

} // namespace praetor::actors
