#include "storage/state/history/deltas.hpp"

#include "protocol/model/discovery/rules.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/history/read_intact.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::storage {
namespace {

// Finds the instances of one service whose node, record or checks changed.
class touched_instances {
public:
  touched_instances(const catalog_table& now, const std::string& service)
      : now_(now), service_(service) {}

  void look_at(const model::change& one) {
    if (one.kind == model::change_kind::node) {
      add_node(one.any<model::node>().name);
    } else if (one.kind == model::change_kind::service) {
      add(std::static_pointer_cast<const model::service>(one.before));
      add(std::static_pointer_cast<const model::service>(one.after));
    } else if (one.kind == model::change_kind::check) {
      add_owner(one.old<model::check>());
      add_owner(one.now<model::check>());
    }
  }

  // MinHealthyPercent and PrioritizeByLocality change no record of the catalog.
  void look_at_rules(const state& from, modify_index since) {
    floors_of(from).each_change_after(since, [&](const auto& instance) {
      add(instance);
      return true;
    });
    bool has_changed = false;
    auto find_rule = [&](const model::change& change) {
      if (change.kind == model::change_kind::config_entry)
        has_changed = has_discovery_rule(change.old<model::config_entry>()) ||
                      has_discovery_rule(change.now<model::config_entry>());
      return !has_changed;
    };
    if (mesh_of(from).entries_changed() > since)
      from.journal.each_after(
          since, {.kinds = {model::change_kind::config_entry}}, find_rule);
    if (has_changed)
      for (const auto& instance : now_.instances(service_))
        add(instance);
  }

  bool has(const model::service& one) const {
    return found_.contains({model::fold(one.node), one.id});
  }

  model::list_delta delta() const {
    model::list_delta out;
    for (auto& [key, one] : found_)
      out.touched.push_back(
          {.after = one, .kind = model::change_kind::service});
    return out;
  }

private:
  void add(const catalog_table::service_ptr& one) {
    if (one && model::equal_folded(one->name, service_))
      found_.try_emplace({model::fold(one->node), one->id}, one);
  }
  void add_node(const std::string& name) {
    for (auto& one : now_.services_of_node(name))
      add(one);
  }
  void add_owner(const model::check* of) {
    if (of && of->service_id.empty())
      add_node(of->node);
    else if (of)
      add(now_.service(of->node, of->service_id));
  }

  const catalog_table& now_;
  const std::string& service_;
  /// By node and id.
  std::map<std::pair<std::string, std::string>, catalog_table::service_ptr>
      found_;
};

// Selects at least the changes that affect a service. For a client that is far
// behind, a few names let the journal skip most of its compressed blocks.
model::change_filter instance_filter(const state& from,
                                     const model::read_query& query) {
  using model::change_kind;
  constexpr std::size_t named_nodes_max = 64;
  model::change_filter filter{
      .kinds = {change_kind::node, change_kind::service, change_kind::check},
      .peer = model::fold(query.peer)};
  if (!from.journal.recent().is_far_behind(*query.delta_after) ||
      from.catalog.has_more_instances(query.name, named_nodes_max))
    return filter;
  filter.services = {model::fold(query.name)};
  for (auto& instance : from.catalog.instances(query.name))
    filter.nodes.push_back(model::fold(instance->node));
  return filter;
}

} // namespace

bool has_delta(const state& from, const model::read_query& query) {
  auto after = query.delta_after.value_or(0);
  if (after == 0 || after > newest_index(from) || !from.journal.is_kept())
    return false;
  if (query.by_locality || (query.kind != model::query_kind::kv_list &&
                            after < floors_of(from).loaded_at()))
    return false;
  // Defaults that are merged into proxies change all of them.
  if ((query.merge_central_config || !query.peer.empty()) &&
      mesh_of(from).entries_changed() > after)
    return false;
  return after >= from.journal.begins_after() && after >= from.restored;
}

bool has_hidden_delta(const state& from, const model::read_query& query,
                      const model::authorizer& reader) {
  if (!has_delta(from, query) || !query.peer.empty())
    return false;
  return query.kind == model::query_kind::kv_list
             ? !reader.allows_reading_below(query.name)
             : !reader.allows_reading_any(model::resource::service) ||
                   !reader.allows_reading_any(model::resource::node);
}

model::read_answer changed_keys(const state& from,
                                const model::read_query& query) {
  PRAETOR_ASSERT(query.kind == model::query_kind::kv_list);
  PRAETOR_ASSERT(has_delta(from, query));
  std::map<std::string, model::change> last;
  auto note = [&](const model::change& change) {
    if (change.kind == model::change_kind::key)
      last[change.any<model::kv_entry>().key] = change;
    return true;
  };
  from.journal.each_after(*query.delta_after, {.prefixes = {query.name}}, note);
  model::kv_list entries;
  auto limits = std::make_shared<model::time_limits>();
  auto delta = std::make_shared<model::list_delta>();
  for (auto& [key, one] : last) {
    delta->touched.push_back(std::move(one));
    auto& shard = from.shard_for(key);
    auto entry = shard.get(key);
    if (!entry)
      continue;
    if (auto* limit = shard.limits().find(entry->key))
      limits->emplace(entry->key, *limit);
    entries.push_back(std::move(entry));
  }
  model::read_answer out;
  out.records = std::move(entries);
  out.limits = std::move(limits);
  out.delta = std::move(delta);
  return out;
}

modify_index changed_keys_index(const state& from,
                                const model::read_query& query) {
  PRAETOR_ASSERT(query.delta_after);
  return newest_match(from, {.prefixes = {query.name}}, *query.delta_after);
}

void keep_changed_instances(const state& from, const model::read_query& query,
                            model::read_answer& answer) {
  PRAETOR_ASSERT(query.kind == model::query_kind::health_service);
  PRAETOR_ASSERT(has_delta(from, query));
  touched_instances touched(from.catalog, query.name);
  from.journal.each_after(*query.delta_after, instance_filter(from, query),
                          [&](const model::change& change) {
                            touched.look_at(change);
                            return true;
                          });
  touched.look_at_rules(from, *query.delta_after);
  std::erase_if(std::get<model::entry_list>(answer.records),
                [&](auto& one) { return !touched.has(*one.service); });
  answer.delta = std::make_shared<const model::list_delta>(touched.delta());
}

model::read_answer delta_or_whole(const state& from,
                                  const model::read_query& query,
                                  whole_reader read_whole) {
  PRAETOR_ASSERT(query.delta_after);
  return read_intact(from, [&](const state& intact) {
    bool is_delta = has_delta(intact, query);
    if (is_delta && query.kind == model::query_kind::kv_list)
      return changed_keys(intact, query);
    auto answer = read_whole(intact, query);
    if (is_delta)
      keep_changed_instances(intact, query, answer);
    return answer;
  });
}

} // namespace praetor::storage
