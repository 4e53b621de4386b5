#include "storage/state/topic_indexes.hpp"

#include "protocol/base/strings.hpp"
#include "protocol/model/query_descriptor.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// 128 KiB each for topics and for keys. They are separate because writes of
// keys can be frequent enough to reach every slot.
constexpr std::size_t topic_slot_count = 16384;

std::size_t topic_slot(std::string_view topic) {
  auto hash = fnv1a(topic);
  return (hash ^ (hash >> 32U)) % topic_slot_count;
}

std::size_t key_slot(std::string_view key) {
  return topic_slot_count + topic_slot(key);
}

// No topic announces the changes of a node that is found by a part of its ID.
bool may_be_id_prefix(const state& current, const model::read_query& query) {
  return query.kind == model::query_kind::catalog_node &&
         query.name.find_first_not_of("0123456789abcdefABCDEF-") ==
             std::string::npos &&
         !current.catalog.node(query.name) &&
         !current.catalog.node_by_id(query.name);
}

// During a live migration, the client's index may be one of Consul's.
bool has_topic_index(const state& current, const model::read_query& query) {
  return has_trait(query, model::query_trait::coarse_index) &&
         query.near.empty() && query.peer.empty() && !query.delta_after &&
         !current.migration && !may_be_id_prefix(current, query);
}

} // namespace

void topic_indexes::reset(const state& current) {
  if (slots_.empty())
    slots_ = decltype(slots_)(2 * topic_slot_count);
  // Clients that have no result yet may send index 1.
  floor_ = std::max<modify_index>(newest_index(current), 2);
}

void topic_indexes::record(const state& current,
                           const model::change_set& changes) {
  PRAETOR_ASSERT(!slots_.empty());
  if (changes.everything || current.migration) {
    reset(current);
    return;
  }
  auto index = newest_index(current);
  for (const auto& topic : changes.topics)
    slots_[topic_slot(topic)].store(index, std::memory_order_release);
  for (const auto& key : changes.keys)
    slots_[key_slot(key)].store(index, std::memory_order_release);
}

modify_index topic_indexes::last_change(const state& current,
                                        const model::read_query& query) const {
  auto reported = index_of(current, query);
  modify_index changed = floor_;
  if (changed >= reported || !has_topic_index(current, query))
    return reported;
  auto watched = watched_by(query);
  if (query.kind == model::query_kind::catalog_services &&
      query.node_meta.empty() && query.filter.empty())
    watched.topics = {model::topic::service_list};
  if (watched.what == model::interest::shape::key)
    changed = std::max(changed, slots_[key_slot(watched.key)].load());
  for (const auto& topic : watched.topics)
    changed = std::max(changed, slots_[topic_slot(topic)].load());
  return std::min(changed, reported);
}

} // namespace praetor::storage
