#include "storage/state/clients/largest.hpp"

#include "protocol/model/acl/permitted.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/quota/owners.hpp"

#include <algorithm>
#include <map>

namespace praetor::storage {
namespace {

// The names point into the records of the state.
class stored_totals {
public:
  void add(std::string_view name, std::uint64_t count, std::uint64_t bytes) {
    if (groups_.size() >= groups_max)
      keep_largest(groups_max / 2);
    auto& group = groups_[name];
    group.count += count;
    group.bytes += bytes;
  }

  // "a/" adds nothing to the list if all its keys are below "a/b/".
  void drop_redundant_parents() {
    for (auto child = groups_.begin(); child != groups_.end(); ++child) {
      auto parent =
          groups_.find(child->first.substr(0, child->first.find('/') + 1));
      if (parent != child && parent != groups_.end() &&
          parent->second.count == child->second.count)
        groups_.erase(parent);
    }
  }

  std::vector<model::stored_group> largest(std::size_t limit) {
    std::vector<model::stored_group> list;
    for (const auto& [name, group] : keep_largest(limit))
      list.push_back({std::string(name), group.count, group.bytes});
    return list;
  }

private:
  // Beyond this, small groups are forgotten, so their totals may be too low.
  static constexpr std::size_t groups_max = 32'768;

  struct total {
    std::uint64_t count = 0;
    std::uint64_t bytes = 0;
  };
  using named_totals = std::vector<std::pair<std::string_view, total>>;

  named_totals keep_largest(std::size_t limit) {
    named_totals sorted(groups_.begin(), groups_.end());
    std::ranges::stable_sort(sorted, std::greater(), [](const auto& group) {
      return group.second.bytes;
    });
    sorted.resize(std::min(limit, sorted.size()));
    groups_ = {sorted.begin(), sorted.end()};
    return sorted;
  }

  std::map<std::string_view, total> groups_;
};

void add_to_prefixes(stored_totals& prefixes, const model::kv_entry& entry) {
  const std::string_view key = entry.key;
  auto bytes = version_bytes(model::change_kind::key, &entry);
  auto first = key.find('/') + 1; // 0 for a key at the top level
  prefixes.add(key.substr(0, first), 1, bytes);
  if (auto second = key.find('/', first); second != std::string_view::npos)
    prefixes.add(key.substr(0, second + 1), 1, bytes);
}

} // namespace

model::stored_usage find_largest(const state& from,
                                 const largest_query& query) {
  using model::change_kind;
  model::stored_usage usage;
  auto is_visible = [&](change_kind kind, const auto& record) {
    model::change version;
    version.kind = kind;
    version.after = record;
    const bool is_readable =
        query.reader == nullptr ||
        hide_unreadable(*query.reader, version,
                        {.lists_need_rights = query.lists_need_rights});
    usage.is_filtered = usage.is_filtered || !is_readable;
    return is_readable;
  };
  stored_totals prefixes;
  for (const auto& shard : from.shards)
    shard.each_from("", [&](const auto&, const auto& entry) {
      if (is_visible(change_kind::key, entry))
        add_to_prefixes(prefixes, *entry);
      return true;
    });
  prefixes.drop_redundant_parents();
  usage.prefixes = prefixes.largest(query.limit);
  stored_totals services;
  auto catalog = from.catalog.records();
  catalog.services.each("", [&](const auto&, const auto& instance) {
    if (is_visible(change_kind::service, instance))
      services.add(instance->name, 1,
                   version_bytes(change_kind::service, instance.get()));
    return true;
  });
  catalog.checks.each("", [&](const auto&, const auto& check) {
    if (!check->service_name.empty() && is_visible(change_kind::check, check))
      services.add(check->service_name, 0,
                   version_bytes(change_kind::check, check.get()));
    return true;
  });
  usage.services = services.largest(query.limit);
  usage.owners = largest_owners(from, query.limit, query.reader);
  return usage;
}

} // namespace praetor::storage
