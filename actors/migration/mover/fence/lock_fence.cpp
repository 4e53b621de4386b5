#include "actors/migration/mover/fence/lock_fence.hpp"

#include "actors/migration/mover/fence/requests.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/uri.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// The value with which a semaphore has no slots; empty for any other key.
std::string closed_semaphore(const model::kv_entry& entry) {
  if (!entry.key.ends_with(".lock"))
    return {};
  auto value = http::parse_json(entry.value);
  if (!value || !http::member_of(*value, "Limit").is_number())
    return {};
  return http::member_of(*value, "Holders").is_array()
             ? R"({"Limit":0,"Holders":[]})"
             : R"({"Limit":0,"Holders":{}})";
}

bool is_lock_in_use(const storage::kv_table::entry_ptr& entry) {
  return entry && (entry->session || !closed_semaphore(*entry).empty());
}

result<boost::json::value> single_key_transaction(const mover_round& round,
                                                  const char* verb,
                                                  const std::string& key,
                                                  modify_index index = 0) {
  boost::json::object step{{"Verb", verb}, {"Key", key}, {"Index", index}};
  boost::json::array steps;
  steps.emplace_back(boost::json::object{{"KV", step}});
  return fence_request(round, "PUT", "/v1/txn", steps);
}

result<boost::json::value> read_key_in_transaction(const mover_round& round,
                                                   const std::string& key) {
  auto read = single_key_transaction(round, "get", key);
  if (!read) // the transaction fails if the key is absent
    return read.failure().code == errc::conflict ? boost::json::value() : read;
  auto results = http::items_of(http::member_of(*read, "Results"));
  return results.empty() ? boost::json::value()
                         : http::member_of(results[0], "KV");
}

// Null if Consul lacks the key.
result<boost::json::value> read_fenced_key(const mover_round& round,
                                           const std::string& key) {
  auto list = fence_request(round, "GET", "/v1/kv/" + http::encode_path(key));
  // Consul redirects or rejects some paths, such as those with "//".
  if (!list && list.failure().code == errc::bad_input)
    return read_key_in_transaction(round, key);
  if (auto read = unless_absent(list); !read)
    return read.failure();
  if (!list || http::items_of(*list).empty())
    return boost::json::value();
  return list->get_array().front();
}

result<boost::json::value> create_fence_session(mover_round& round) {
  // The address is reserved for documentation, and is never contacted.
  auto node = fence_request(
      round, "PUT", "/v1/catalog/register",
      {{"Node", model::consul_fence_name}, {"Address", "192.0.2.1"}});
  if (!node)
    return node;
  return fence_request(round, "PUT", "/v1/session/create",
                       {{"Name", model::consul_fence_name},
                        {"Node", model::consul_fence_name},
                        {"LockDelay", "0s"},
                        {"Checks", boost::json::array()},
                        {"NodeChecks", boost::json::array()}});
}

} // namespace

status reopen_semaphores(const mover_round& round,
                         const storage::state& consul) {
  for (const auto& shard : consul.shards) {
    status outcome;
    shard.each_from("", [&](const auto& key, const auto& entry) {
      if (auto closed = closed_semaphore(*entry);
          closed.empty() || entry->value != closed)
        return true;
      if (auto deleted =
              single_key_transaction(round, "delete-cas", key, entry->modified);
          !deleted)
        outcome = deleted.failure();
      return static_cast<bool>(outcome);
    });
    if (!outcome)
      return outcome;
  }
  return {};
}

void lock_fence::find_locks(const storage::state& local) {
  auto add = [&](const std::string& key, const auto*, const auto* next) {
    // The contenders of a semaphore each lock a key of their own.
    if (!next || ((*next)->session && key.ends_with(*(*next)->session)))
      return;
    bool was_locked = (*next)->lock_index > 0 && locks_.size() < free_locks_max;
    if (!was_locked && !is_lock_in_use(*next))
      return;
    auto old = std::exchange(locks_[key], *next);
    if (!old || closed_semaphore(*old) != closed_semaphore(**next))
      pending_.insert(key);
  };
  seen_.shards.resize(local.shards.size());
  for (std::size_t i = 0; i < local.shards.size(); ++i)
    seen_.shards[i].entries().each_change(local.shards[i].entries(), add);
  seen_.shards = local.shards;
}

status lock_fence::find_session(mover_round& round) {
  auto found = fence_request(round, "GET",
                             std::string("/v1/session/node/") +
                                 model::consul_fence_name);
  if (!found)
    return found.failure();
  auto sessions = http::items_of(*found);
  for (const auto& session : sessions)
    if (http::text_of(session, "ID") == session_)
      return {};
  auto session = sessions.empty() ? create_fence_session(round) : sessions[0];
  if (!session)
    return session.failure();
  // Proves that the session is older than any rollback, which will remove it.
  if (auto confirmed = round.store(round.record()); !confirmed)
    return confirmed;
  session_ = http::text_of(*session, "ID");
  for (const auto& [key, lock] : locks_)
    pending_.insert(key);
  return {};
}

status lock_fence::hold(const mover_round& round,
                        const model::kv_entry& lock) const {
  auto theirs = read_fenced_key(round, lock.key);
  if (!theirs)
    return theirs.failure();
  auto closed = closed_semaphore(lock);
  auto own_value = http::encode_base64(closed.empty() ? lock.value : closed);
  bool keeps_value = closed.empty() && !theirs->is_null();
  auto value = keeps_value ? http::text_of(*theirs, "Value") : own_value;
  auto flags = keeps_value ? http::number_of(*theirs, "Flags") : lock.flags;
  auto holder = http::text_of(*theirs, "Session");
  if (holder == session_ && value == http::text_of(*theirs, "Value"))
    return {};
  auto index = http::number_of(*theirs, "ModifyIndex");
  boost::json::array steps;
  auto add = [&](const char* verb, const std::string& session,
                 const std::string& content) {
    boost::json::object step{{"Verb", verb},   {"Key", lock.key},
                             {"Index", index}, {"Session", session},
                             {"Flags", flags}, {"Value", content}};
    steps.emplace_back(boost::json::object{{"KV", step}});
  };
  add(theirs->is_null() ? "check-not-exists" : "check-index", "", "");
  if (!holder.empty())
    add("unlock", holder, "");
  add("lock", session_, value);
  // A direct write must remain recognizable by its lock index of 0.
  if (value != own_value && index > round.local().migration->consul_index &&
      holder != session_)
    add("set", "", value);
  auto done = fence_request(round, "PUT", "/v1/txn", steps);
  return done ? status() : named("key " + lock.key, done.failure());
}

// Bounds the fence if applications use a new key for each lock.
status lock_fence::drop_free_locks(const mover_round& round) {
  for (auto next = locks_.begin();
       next != locks_.end() && locks_.size() > free_locks_max;) {
    auto key = (next++)->first;
    auto local = round.local().shard_for(key).get(key);
    if (is_lock_in_use(local))
      continue;
    auto theirs = local ? boost::json::value() : read_fenced_key(round, key);
    if (theirs && http::text_of(*theirs, "Session") == session_ &&
        http::number_of(*theirs, "LockIndex") > 0)
      theirs = single_key_transaction(round, "delete-cas", key,
                                      http::number_of(*theirs, "ModifyIndex"));
    if (!theirs && theirs.failure().code != errc::conflict)
      return theirs.failure();
    locks_.erase(key);
    pending_.erase(key);
  }
  return {};
}

status lock_fence::update(mover_round& round, modify_index index) {
  find_locks(round.local());
  if (locks_.empty())
    return {};
  if (index != session_checked_at_)
    if (auto found = find_session(round); !found)
      return found;
  session_checked_at_ = index;
  std::vector<std::string> keys(pending_.begin(), pending_.end());
  std::ranges::partition(
      keys, [&](const auto& key) { return is_lock_in_use(locks_.at(key)); });
  status outcome;
  for (const auto& key : keys) {
    // A lock delay keeps other sessions out too, so the next round is in time.
    if (auto held = hold(round, *locks_.at(key)))
      pending_.erase(key);
    else if (held.failure().text.find("due to lock delay") == std::string::npos)
      outcome = held;
    if (auto ok = may_continue_fence(round, outcome); !ok)
      return ok;
  }
  auto dropped = drop_free_locks(round);
  return outcome ? dropped : outcome;
}

void lock_fence::verify(const storage::state& consul) {
  for (const auto& [key, lock] : locks_)
    if (auto theirs = consul.shard_for(key).get(key);
        !theirs || *theirs->session != session_ ||
        (theirs->lock_index == 0 && !closed_semaphore(*lock).empty()))
      pending_.insert(key);
}

std::size_t lock_fence::unfenced_locks(const storage::state& local) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(pending_, [&](const auto& key) {
        return is_lock_in_use(local.shard_for(key).get(key));
      }));
}

} // namespace praetor::actors
