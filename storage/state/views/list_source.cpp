#include "storage/state/views/list_source.hpp"

#include "storage/state/discovery/entries.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/history/deltas.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/views/record_patch.hpp"
#include "storage/state/virtual_ips/reads.hpp"

#include <set>

namespace praetor::storage {
namespace list_sources {
namespace {

using model::change_kind;
using model::fold;
using model::query_kind;

// Shorter lists are compared faster than the journal is searched.
constexpr std::size_t followed_records_min = 16;

bool equals(const auto& a, const auto& b) {
  return a == b || *a == *b;
}

bool equals(const model::listed_key& a, const model::listed_key& b) {
  return equals(a.entry, b.entry) && a.limit == b.limit;
}

bool equals(const model::service_entry& a, const model::service_entry& b) {
  return equals(a.node, b.node) && equals(a.service, b.service) &&
         a.is_held == b.is_held && !a.location == !b.location &&
         std::ranges::equal(a.checks, b.checks,
                            [](auto& x, auto& y) { return equals(x, y); });
}

class updater {
public:
  updater(record_list& list, const state& from, const model::read_query& query,
          list_budget budget)
      : list_(list), from_(from), catalog_(catalog_of(from, query.peer)),
        entries_(from, query.peer), query_(query), budget_(budget) {}

  // The journal lacks restores, copies from Consul, virtual IPs and the links
  // of gateways. Its older changes are compressed, and may be on disk.
  bool can_follow_journal(modify_index since) const {
    if (list_.size() < followed_records_min || from_.migration ||
        !has_delta(from_, {.delta_after = since}) ||
        from_.journal.recent().is_far_behind(since) ||
        (!query_.peer.empty() && peerings_of(from_).changed > since))
      return false;
    if (!lists_instances())
      return true;
    const auto& mesh = mesh_of(from_);
    return query_.kind != query_kind::ingress_service &&
           mesh.entries_changed() <= since &&
           mesh.virtual_ips.changed() <= since &&
           (!lists_proxies() ||
            gateways_changed(from_, model::entry_kind::terminating_gateway,
                             query_.name) <= since);
  }

  list_outcome follow_journal(modify_index since) {
    model::change_filter filter{
        .kinds = {change_kind::node, change_kind::service, change_kind::check},
        .peer = fold(query_.peer)};
    if (query_.kind == query_kind::kv_list) {
      filter = {.kinds = {change_kind::key}, .prefixes = {query_.name}};
      refresh_renewed_keys(since);
    }
    from_.journal.each_after(since, filter, [&](const model::change& change) {
      refresh_both<model::kv_entry>(change, change_kind::key);
      refresh_both<model::node>(change, change_kind::node);
      refresh_both<model::service>(change, change_kind::service);
      refresh_both<model::check>(change, change_kind::check);
      return spend(visit_cost);
    });
    if (lists_instances())
      floors_of(from_).each_change_after(since, [&](const auto& instance) {
        refresh(*instance);
        return spend(visit_cost);
      });
    return outcome_;
  }

  // Encodes only the records that differ.
  list_outcome compare_all() {
    if (budget_.is_quick &&
        (list_.size() > quick_records_max || takes_long(from_, query_)))
      return list_outcome::takes_long;
    auto found = evaluate(from_, query_).records;
    std::vector<std::string> keys;
    auto put_all = [&](const auto* records) {
      for (std::size_t i = 0; records && i < records->size() && spend(0); ++i)
        put(keys.emplace_back(key_of((*records)[i])), (*records)[i]);
    };
    put_all(std::get_if<model::entry_list>(&found));
    put_all(std::get_if<model::check_list>(&found));
    put_all(std::get_if<model::node_list>(&found));
    put_all(std::get_if<model::kv_list>(&found));
    // An instance that is both a proxy and a gateway appears twice.
    if (std::ranges::adjacent_find(keys, std::greater_equal()) != keys.end())
      return list_outcome::unlistable;
    if (spend(0) && list_.size() > keys.size())
      record_list(list_).each([&](const auto& record) {
        if (!std::ranges::binary_search(keys, record->key))
          list_.erase(record->key);
      });
    return outcome_;
  }

private:
  // The time of a lookup, in encoded bytes.
  static constexpr std::size_t visit_cost = 128;

  bool spend(std::size_t bytes) {
    spent_ += bytes;
    if (list_.weight > budget_.weight_max)
      outcome_ = list_outcome::unlistable;
    else if (budget_.is_quick && spent_ > quick_bytes_max)
      outcome_ = list_outcome::takes_long;
    return outcome_ == list_outcome::current;
  }

  bool lists_proxies() const {
    return query_.kind == query_kind::health_connect ||
           query_.kind == query_kind::catalog_connect;
  }
  bool lists_instances() const { return model::lists_instances(query_.kind); }
  // False for the gateways that the list has.
  bool is_member(const model::service& instance) const {
    if (lists_proxies())
      return is_connect(instance) &&
             model::equal_folded(connect_target(instance), query_.name);
    return query_.kind != query_kind::ingress_service &&
           model::equal_folded(instance.name, query_.name);
  }
  bool is_member(const model::check& check) const {
    if (query_.kind == query_kind::health_checks)
      return !check.service_id.empty() &&
             model::equal_folded(check.service_name, query_.name);
    return query_.name == "any" || check.status == query_.name;
  }

  // Gateways come last, sorted by their names.
  std::string key_of(const model::service_entry& entry) const {
    const auto& instance = *entry.service;
    return record_key({is_member(instance) ? "" : fold(instance.name),
                       fold(instance.node), instance.id});
  }
  static std::string key_of(const catalog_table::check_ptr& check) {
    return record_key({fold(check->node), check->id});
  }
  static std::string key_of(const catalog_table::node_ptr& node) {
    return fold(node->name);
  }
  static std::string key_of(const kv_table::entry_ptr& entry) {
    return entry->key;
  }

  template <class Value>
  void store(const std::string& key, Value value) {
    const auto* old = list_.records().find(key);
    if (old && equals(std::get<Value>((*old)->value), value))
      return;
    auto record = make_listed_record(key, std::move(value));
    list_.put(record);
    spend(record->encoded_size);
  }
  void put(const std::string& key, const auto& record) { store(key, record); }
  void put(const std::string& key, const kv_table::entry_ptr& entry) {
    const auto* limit = from_.shard_for(key).limits().find(key);
    store(key, model::listed_key{entry,
                                 limit ? std::optional(*limit) : std::nullopt});
  }
  void put(const std::string& key, model::service_entry entry) {
    if (query_.kind == query_kind::catalog_service ||
        query_.kind == query_kind::catalog_connect)
      entry.checks = {};
    tag_with_virtual_ips(entry.service, mesh_of(from_));
    store(key, std::move(entry));
  }
  void put_or_erase(const std::string& key, const auto& record) {
    if (record)
      put(key, record);
    else
      list_.erase(key);
  }

  // -- these read the current version of what a change has touched ------------

  template <class Record>
  void refresh_both(const model::change& change, change_kind kind) {
    if (change.kind == kind)
      for (const auto* version : {change.old<Record>(), change.now<Record>()})
        if (version)
          refresh(*version);
  }
  void refresh(const model::kv_entry& entry) {
    put_or_erase(entry.key, from_.shard_for(entry.key).get(entry.key));
  }
  void refresh(const model::node& node) {
    if (query_.kind == query_kind::catalog_nodes)
      put_or_erase(fold(node.name), catalog_.node(node.name));
    else if (lists_instances())
      refresh_instances_on(node.name);
  }
  void refresh(const model::service& instance) {
    if (lists_instances() && is_member(instance))
      refresh_instance(instance.node, instance.id);
  }
  void refresh(const model::check& check) {
    if (lists_instances() && check.service_id.empty()) {
      refresh_instances_on(check.node);
    } else if (lists_instances()) {
      refresh_instance(check.node, check.service_id);
    } else if (query_.kind != query_kind::catalog_nodes && is_member(check)) {
      auto current = catalog_.check(check.node, check.id);
      put_or_erase(record_key({fold(check.node), check.id}),
                   current && is_member(*current) ? current : nullptr);
    }
  }
  void refresh_instance(const std::string& node, const std::string& id) {
    auto key = record_key({"", fold(node), id});
    auto current = catalog_.service(node, id);
    if (current && is_member(*current))
      put(key, entries_.read(current));
    else
      list_.erase(key);
  }
  void refresh_instances_on(const std::string& node) {
    if (!refreshed_nodes_.insert(node).second)
      return;
    for (const auto& record : list_.records().values(joined({"", fold(node)})))
      if (spend(visit_cost))
        refresh_instance(
            node, std::get<model::service_entry>(record->value).service->id);
  }
  // A renewal changes the response, but is not in the journal.
  void refresh_renewed_keys(modify_index since) {
    for (const auto& shard : from_.shards)
      if (shard.limits().renewed() > since)
        shard.limits().each(query_.name, [&](auto& key, auto& limit) {
          if (limit.renewed > since)
            put(key, shard.get(key));
          return spend(visit_cost / 8);
        });
  }

  record_list& list_;
  const state& from_;
  const catalog_table& catalog_;
  entry_reader entries_;
  const model::read_query& query_;
  list_budget budget_;
  std::set<std::string> refreshed_nodes_;
  std::size_t spent_ = 0;
  list_outcome outcome_ = list_outcome::current;
};

} // namespace
} // namespace list_sources

bool is_listable(const model::read_query& query) {
  using enum model::query_kind;
  if ((!query.near.empty() && !query.by_locality) || query.delta_after ||
      query.page.is_set() || merges_central_config(query))
    return false;
  if (query.kind == health_checks || query.kind == health_state)
    return query.node_meta.empty() && !query.name.empty();
  if (query.kind == kv_list)
    return query.peer.empty();
  return lists_instances(query.kind) || query.kind == catalog_nodes;
}

model::read_query source_query(const model::read_query& query) {
  return {.kind = query.kind, .name = query.name, .peer = query.peer};
}

list_outcome update_source(record_list& list, modify_index since,
                           const state& from, const model::read_query& query,
                           list_budget budget) {
  list_sources::updater update(list, from, query, budget);
  return update.can_follow_journal(since) ? update.follow_journal(since)
                                          : update.compare_all();
}

} // namespace praetor::storage
