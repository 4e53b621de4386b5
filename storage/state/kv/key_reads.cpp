#include "storage/state/kv/key_reads.hpp"

#include "protocol/model/migration/migration.hpp"

#include <algorithm>

namespace praetor::storage {

modify_index kv_changed(const state& from) {
  modify_index newest = 0;
  for (auto& shard : from.shards)
    newest = std::max(newest, shard.last_changed());
  return newest;
}

modify_index kv_or_limit_changed(const state& from) {
  auto newest = kv_changed(from);
  for (auto& shard : from.shards)
    newest = std::max(newest, shard.limits().renewed());
  return newest;
}

std::shared_ptr<const model::time_limits>
limits_below(const state& from, std::string_view prefix) {
  model::time_limits found;
  for (auto& shard : from.shards)
    shard.limits().each(prefix, [&](auto& key, auto& limit) {
      found.emplace(key, limit);
      return true;
    });
  if (found.empty())
    return nullptr;
  return std::make_shared<const model::time_limits>(std::move(found));
}

merged_entries merge(const state& from, std::string_view prefix) {
  model::kv_list all;
  for (auto& shard : from.shards) {
    auto middle = all.size();
    shard.each(prefix, [&](const kv_table::entry_ptr& entry) {
      all.push_back(entry);
      return true;
    });
    std::inplace_merge(
        all.begin(), all.begin() + static_cast<std::ptrdiff_t>(middle),
        all.end(), [](auto& a, auto& b) { return a->key < b->key; });
  }
  return {std::move(all), prefix_changed(from, prefix)};
}

modify_index prefix_changed(const state& from, std::string_view prefix) {
  modify_index newest = 0;
  for (auto& shard : from.shards)
    newest = std::max(
        {newest, shard.newest_entry(prefix), shard.newest_tombstone(prefix)});
  // Without keys and tombstones, the last change of any key counts, so that
  // the index does not fall to 0.
  if (newest == 0)
    return kv_changed(from);
  return std::max(newest, from.migration ? from.migration->key_list_floor : 0);
}

model::interest interest_of(const state& from, const model::read_query& query) {
  auto interest = model::watched_by(query);
  auto has_keys = [&](std::string_view prefix) {
    return std::ranges::any_of(from.shards, [&](auto& shard) {
      return shard.newest_entry(prefix) > 0;
    });
  };
  bool is_list = query.kind == model::query_kind::kv_list ||
                 query.kind == model::query_kind::kv_keys;
  if (!is_list || query.delta_after || has_keys(query.name))
    return interest;
  std::vector<std::string_view> folders;
  for (std::size_t i = 0; i < query.name.size(); ++i)
    if (query.name[i] == '/')
      folders.emplace_back(query.name.data(), i + 1);
  auto first_empty = std::ranges::partition_point(folders, has_keys);
  interest.key = first_empty == folders.begin() ? "" : *std::prev(first_empty);
  return interest;
}

model::key_list fold_keys(const state& from, std::string_view prefix,
                          std::string_view separator) {
  model::key_list keys;
  for (auto& shard : from.shards) {
    auto middle = static_cast<std::ptrdiff_t>(keys.size());
    shard.each_key(prefix, separator, [&](std::string_view key) {
      keys.emplace_back(key);
      return true;
    });
    std::inplace_merge(keys.begin(), keys.begin() + middle, keys.end());
  }
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

} // namespace praetor::storage
