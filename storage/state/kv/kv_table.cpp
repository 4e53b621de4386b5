#include "storage/state/kv/kv_table.hpp"

namespace praetor::storage {
namespace {

constexpr std::size_t session_id_bytes = 36; // a UUID (RFC 4122, section 3)

std::string held_key(const std::string& session, const std::string& key) {
  std::string text;
  text.reserve(session.size() + 1 + key.size());
  text += session;
  text += '\0';
  text += key;
  return text;
}

bool writes_key(model::kv_verb verb) {
  return verb == model::kv_verb::set || verb == model::kv_verb::cas ||
         verb == model::kv_verb::lock || verb == model::kv_verb::unlock;
}

} // namespace

kv_table::entry_ptr kv_table::get(std::string_view key) const {
  return entries_.get(key);
}

result<bool> kv_table::apply(modify_index at,
                             const model::kv_operation& operation,
                             bool session_lives, model::change_set& changes) {
  PRAETOR_ASSERT(at >= last_changed_);
  auto done = carry_out(at, operation, session_lives, changes);
  if (done && *done && writes_key(operation.verb))
    limit(at, operation);
  return done;
}

// Every write says anew how long the key lives.
void kv_table::limit(modify_index at, const model::kv_operation& operation) {
  if (operation.ttl <= span{}) {
    limits_.erase(operation.key);
    return;
  }
  PRAETOR_ASSERT(entries_.find(operation.key));
  limits_.set(operation.key,
              {operation.ttl, operation.asked_at + operation.ttl.count(), at});
}

// Neither wakes who watches the key nor changes its index.
bool kv_table::renew(modify_index at, const model::kv_operation& operation) {
  auto* old = limits_.find(operation.key);
  if (!old)
    return false;
  auto ttl = operation.ttl > span{} ? operation.ttl : old->ttl;
  limits_.set(operation.key, {ttl, operation.asked_at + ttl.count(), at});
  return true;
}

void kv_table::end_overdue(modify_index at, wall_ns upto,
                           model::change_set& changes) {
  for (auto& key : limits_.over_by(upto)) {
    auto entry = get(key);
    PRAETOR_ASSERT(entry);
    remove(at, entry, changes);
  }
}

result<bool> kv_table::carry_out(modify_index at,
                                 const model::kv_operation& operation,
                                 bool session_lives,
                                 model::change_set& changes) {
  if (operation.verb == model::kv_verb::set)
    return set(at, operation, changes);
  auto* found = entries_.find(operation.key);
  switch (operation.verb) {
  case model::kv_verb::cas:
    if (found ? (*found)->modified != operation.index : operation.index != 0)
      return false;
    return set(at, operation, changes);
  case model::kv_verb::lock:
    if (operation.session.empty())
      return bad_input("missing session");
    if (operation.session.size() != session_id_bytes || !session_lives)
      return bad_input("invalid session \"" + operation.session + "\"");
    return lock(at, operation, changes);
  case model::kv_verb::unlock:
    if (operation.session.empty())
      return bad_input("missing session");
    return unlock(at, operation, changes);
  case model::kv_verb::remove_cas:
    if (found && (*found)->modified != operation.index)
      return false;
    [[fallthrough]];
  case model::kv_verb::remove:
    if (found)
      remove(at, entry_ptr(*found), changes);
    return true;
  case model::kv_verb::remove_tree:
    remove_tree(at, operation.key, changes);
    return true;
  case model::kv_verb::renew:
    return renew(at, operation);
  case model::kv_verb::set:
  case model::kv_verb::get:
  case model::kv_verb::get_tree:
  case model::kv_verb::get_or_empty:
  case model::kv_verb::check_index:
  case model::kv_verb::check_session:
  case model::kv_verb::check_not_exists:
    break;
  }
  return bad_input("the operation only reads");
}

void kv_table::count_bytes(std::string_view key, std::uint64_t before,
                           std::uint64_t after) {
  if (before == after)
    return;
  entry_bytes_ = entry_bytes_ - before + after;
  owners_.resize(owner_of_key(key), before, after);
}

void kv_table::put(modify_index at, model::kv_entry&& entry,
                   model::change_set& changes) {
  auto* old = entries_.find(entry.key);
  entry.created = old ? (*old)->created : at;
  entry.modified = at;
  count_bytes(entry.key, old ? record_bytes(**old) : 0, record_bytes(entry));
  if (old && (*old)->session && (*old)->session != entry.session)
    held_.erase(held_key(*(*old)->session, entry.key));
  if (entry.session)
    held_.put(held_key(*entry.session, entry.key), true);
  last_changed_ = at;
  changes.keys.push_back(entry.key);
  auto next = std::make_shared<const model::kv_entry>(std::move(entry));
  changes.entries.push_back({old ? *old : nullptr, next});
  auto& key = next->key;
  entries_.put(key, std::move(next));
}

void kv_table::remove(modify_index at, const entry_ptr& entry,
                      model::change_set& changes) {
  record_removal(at, entry, changes);
  bool was_there = entries_.erase(entry->key);
  PRAETOR_ASSERT(was_there);
}

void kv_table::record_removal(modify_index at, const entry_ptr& entry,
                              model::change_set& changes) {
  auto& key = entry->key;
  if (entry->session)
    held_.erase(held_key(*entry->session, key));
  changes.keys.push_back(key);
  changes.entries.push_back({entry, nullptr});
  count_bytes(key, record_bytes(*entry), 0);
  if (tombstones_.put(key, at))
    tombstone_bytes_ += index_bytes(key.size());
  limits_.erase(key);
  last_changed_ = at;
}

bool kv_table::set(modify_index at, const model::kv_operation& operation,
                   model::change_set& changes) {
  auto old = get(operation.key);
  // The same value is not a change and wakes no watcher, unless the key now has
  // an end, or none any more.
  if (old && old->value == operation.value && old->flags == operation.flags &&
      old->lock_index == 0 &&
      (limits_.find(operation.key) != nullptr) == (operation.ttl > span{}))
    return true;
  model::kv_entry entry{operation.key, operation.value, operation.flags};
  // As in Consul, a plain write leaves the lock with its holder, but resets its
  // count.
  if (old)
    entry.session = old->session;
  put(at, std::move(entry), changes);
  return true;
}

bool kv_table::lock(modify_index at, const model::kv_operation& operation,
                    model::change_set& changes) {
  auto old = get(operation.key);
  if (old && old->session && *old->session != operation.session)
    return false;
  bool held_already = old && *old->session == operation.session;
  model::kv_entry entry{operation.key, operation.value, operation.flags};
  entry.session = operation.session;
  entry.lock_index = (old ? old->lock_index : 0) + (held_already ? 0 : 1);
  put(at, std::move(entry), changes);
  return true;
}

bool kv_table::unlock(modify_index at, const model::kv_operation& operation,
                      model::change_set& changes) {
  auto old = get(operation.key);
  if (!old || *old->session != operation.session)
    return false;
  model::kv_entry entry{operation.key, operation.value, operation.flags};
  entry.lock_index = old->lock_index;
  put(at, std::move(entry), changes);
  return true;
}

void kv_table::remove_tree(modify_index at, const std::string& prefix,
                           model::change_set& changes) {
  each(prefix, [&](const entry_ptr& entry) {
    record_removal(at, entry, changes);
    return true;
  });
  entries_.erase_prefix(prefix);
}

std::vector<std::string> kv_table::end_session(modify_index at,
                                               const model::session& session,
                                               model::change_set& changes) {
  std::vector<std::string> keys;
  auto prefix = held_key(session.id, "");
  held_.each(prefix, [&](const std::string& held, bool) {
    keys.push_back(held.substr(prefix.size()));
    return true;
  });
  for (auto& key : keys) {
    auto old = get(key);
    PRAETOR_ASSERT(old && *old->session == session.id);
    if (session.behavior == model::session_behavior::remove) {
      remove(at, old, changes);
      continue;
    }
    auto entry = *old;
    entry.session = {};
    put(at, std::move(entry), changes);
  }
  return keys;
}

void kv_table::reap_tombstones(modify_index upto) {
  tombstones_.each_upto(upto, [&](const std::string& key) {
    tombstone_bytes_ -= index_bytes(key.size());
    return true;
  });
  tombstones_.erase_upto(upto);
}

void kv_table::restore_last_changed(modify_index at) {
  PRAETOR_ASSERT(entries_.empty() && tombstones_.empty());
  last_changed_ = at;
}

status kv_table::restore(model::kv_entry entry) {
  if (entry.created > entry.modified || entry.modified > last_changed_)
    return fail(errc::corrupt, "key \"" + entry.key + "\": its indexes " +
                                   std::to_string(entry.created) + " and " +
                                   std::to_string(entry.modified) +
                                   " are inconsistent with the last index, " +
                                   std::to_string(last_changed_));
  if (entries_.find(entry.key))
    return fail(errc::corrupt, "key \"" + entry.key + "\" occurs twice");
  if (entry.session)
    held_.put(held_key(*entry.session, entry.key), true);
  count_bytes(entry.key, 0, record_bytes(entry));
  auto key = entry.key;
  entries_.put(key, std::make_shared<const model::kv_entry>(std::move(entry)));
  return {};
}

status kv_table::restore_tombstone(const std::string& key, modify_index at) {
  if (at == 0 || at > last_changed_)
    return fail(errc::corrupt, "tombstone of \"" + key + "\": index " +
                                   std::to_string(at) +
                                   " is inconsistent with the last index, " +
                                   std::to_string(last_changed_));
  if (tombstones_.find(key))
    return fail(errc::corrupt, "tombstone of \"" + key + "\" occurs twice");
  tombstone_bytes_ += index_bytes(key.size());
  tombstones_.put(key, at);
  return {};
}

status kv_table::restore_limit(const std::string& key,
                               const model::time_limit& limit,
                               modify_index newest) {
  if (!entries_.find(key))
    return fail(errc::corrupt,
                "an expiry time refers to the missing key \"" + key + "\"");
  return limits_.restore(key, limit, newest);
}

void kv_table::raise_last_changed(modify_index at) {
  last_changed_ = std::max(last_changed_, at);
}

void kv_table::erase(const std::string& key) {
  auto old = get(key);
  count_bytes(key, old ? record_bytes(*old) : 0, 0);
  if (old && old->session)
    held_.erase(held_key(*old->session, key));
  entries_.erase(key);
  limits_.erase(key);
}

status kv_table::replace_tombstone(const std::string& key, modify_index at) {
  if (tombstones_.erase(key))
    tombstone_bytes_ -= index_bytes(key.size());
  return restore_tombstone(key, at);
}

void kv_table::check_invariants() const {
  limits_.check_invariants();
  limits_.each("", [&](const std::string& key, const model::time_limit&) {
    PRAETOR_ASSERT(entries_.find(key));
    return true;
  });
  std::size_t held = 0;
  std::uint64_t counted = 0;
  tombstones_.each("", [&](const std::string& key, modify_index) {
    counted += index_bytes(key.size());
    return true;
  });
  each("", [&](const entry_ptr& entry) {
    counted += record_bytes(*entry);
    PRAETOR_ASSERT(entry->created <= entry->modified);
    PRAETOR_ASSERT(entry->modified <= last_changed_);
    if (entry->session) {
      PRAETOR_ASSERT(held_.find(held_key(*entry->session, entry->key)));
      ++held;
    }
    return true;
  });
  PRAETOR_ASSERT(held == held_.size());
  PRAETOR_ASSERT(counted == entry_bytes_ + tombstone_bytes_);
}

} // namespace praetor::storage
