#include "storage/state/kv/key_restore.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

/// The keys there are now, by name.
model::kv_list keys_now(const state& on, const model::keys_restore& what) {
  if (what.is_tree) {
    auto found =
        evaluate(on, {.kind = model::query_kind::kv_list, .name = what.name});
    return std::get<model::kv_list>(std::move(found.records));
  }
  auto found = on.shard_for(what.name).get(what.name);
  return found ? model::kv_list{std::move(found)} : model::kv_list();
}

bool has_contents(const model::kv_entry& now, std::string_view value,
                  std::uint64_t flags) {
  return now.value == value && now.flags == flags;
}

struct step {
  model::kv_operation operation;
  kv_table::entry_ptr old;
};

// The writes that are needed now, by name.
std::vector<step> steps_of(const state& on, const model::keys_restore& what) {
  std::vector<step> steps;
  for (auto& [key, value, flags] : what.there) {
    auto old = on.shard_for(key).get(key);
    if (!old || !has_contents(*old, value, flags))
      steps.push_back({{model::kv_verb::set, key, value, flags}, old});
  }
  for (auto& key : what.gone)
    if (auto old = on.shard_for(key).get(key))
      steps.push_back({{model::kv_verb::remove, key}, old});
  if (what.is_whole) {
    std::vector<std::string_view> stay;
    for (auto& one : what.there)
      stay.push_back(one.key);
    std::sort(stay.begin(), stay.end());
    for (auto& old : keys_now(on, what))
      if (!std::binary_search(stay.begin(), stay.end(), old->key))
        steps.push_back({{model::kv_verb::remove, old->key}, old});
  }
  std::sort(steps.begin(), steps.end(),
            [](auto& a, auto& b) { return a.operation.key < b.operation.key; });
  return steps;
}

bool is_locked(const step& one) {
  return one.old && one.old->session;
}

model::kv_entry version_of(const step& one) {
  model::kv_entry made;
  if (one.old)
    made = *one.old;
  made.key = one.operation.key;
  made.value.clear();
  return made;
}

} // namespace

result<model::kv_list>
keys_then(const state& now, const model::keys_restore& what, modify_index at) {
  PRAETOR_ASSERT(at <= newest_index(now));
  model::read_query query{.kind = model::query_kind::keys_at,
                          .name = what.name,
                          .recurse = what.is_tree,
                          .at = at};
  auto found = evaluate(now, query);
  if (auto* keys = std::get_if<model::kv_list>(&found.records))
    return std::move(*keys);
  const auto& gap = *std::get<model::change_answer_ptr>(found.records);
  // The caller may lack the right to know the names below a prefix.
  if (!gap.hidden_key.empty())
    return fail(errc::not_found,
                "a value at index " + std::to_string(at) + " was erased");
  return fail(errc::not_found,
              "the change history does not reach back to index " +
                  std::to_string(at) + ": the journal begins after index " +
                  std::to_string(gap.begins_after));
}

modify_index newest_change(const state& now, const model::keys_restore& what) {
  modify_index newest = 0;
  for (auto& one : keys_now(now, what))
    newest = std::max(newest, one->modified);
  for (auto& shard : now.shards)
    newest = std::max(newest, shard.newest_tombstone(what.name));
  return newest;
}

model::keys_restore differing_keys(const state& now, model::keys_restore what,
                                   const model::kv_list& then) {
  PRAETOR_ASSERT(what.there.empty() && what.gone.empty() && !what.is_whole);
  what.seen = newest_index(now);
  auto here = keys_now(now, what);
  auto next = here.begin();
  for (auto& one : then) {
    for (; next != here.end() && (*next)->key < one->key; ++next)
      what.gone.push_back((*next)->key);
    bool is_here = next != here.end() && (*next)->key == one->key;
    if (!is_here || !has_contents(**next, one->value, one->flags))
      what.there.push_back({one->key, one->value, one->flags});
    if (is_here)
      ++next;
  }
  for (; next != here.end(); ++next)
    what.gone.push_back((*next)->key);
  return what;
}

model::keys_restore all_keys(model::keys_restore what,
                             const model::kv_list& then) {
  PRAETOR_ASSERT(what.there.empty() && what.gone.empty());
  what.is_whole = true;
  for (auto& one : then)
    what.there.push_back({one->key, one->value, one->flags});
  return what;
}

void restore_keys(state& on, modify_index at, const model::keys_restore& what,
                  model::change_set& changes, model::outcome& out) {
  if (!what.is_whole && newest_change(on, what) > what.seen) {
    out.accepted = false;
    return;
  }
  auto steps = steps_of(on, what);
  auto locked = std::find_if(steps.begin(), steps.end(), is_locked);
  if (locked != steps.end() && !what.keeps_locked) {
    out.failure = fail(errc::conflict, "key \"" + locked->operation.key +
                                           "\" is locked by session " +
                                           *locked->old->session);
    return;
  }
  for (auto& one : steps) {
    out.results.emplace_back(version_of(one));
    if (is_locked(one))
      continue;
    auto& key = one.operation.key;
    auto done = on.shard_for(key).apply(at, one.operation, false, changes);
    PRAETOR_ASSERT(done && *done);
  }
}

} // namespace praetor::storage
