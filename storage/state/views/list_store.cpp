#include "storage/state/views/list_store.hpp"

#include "protocol/model/acl/check_secrets.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/acl/read_scope.hpp"
#include "protocol/model/discovery/floor.hpp"
#include "protocol/model/filter/filter.hpp"
#include "protocol/model/query_descriptor.hpp"
#include "storage/state/discovery/entries.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/reads.hpp"
#include "storage/state/views/record_patch.hpp"

namespace praetor::storage {
namespace list_selection {
namespace {

// Filters can be slow, so a loop applies them to few records.
constexpr std::size_t quick_cost_max =
    2 * quick_records_max * listed_record_overhead;

bool is_requested(const model::listed_value& value,
                  const model::read_query& query) {
  if (const auto* entry = std::get_if<model::service_entry>(&value))
    return has_requested_tags(*entry->service, query) &&
           has_requested_state(*entry, query);
  const auto* node = std::get_if<catalog_table::node_ptr>(&value);
  return node == nullptr || has_meta(**node, query.node_meta);
}

bool is_permitted(const model::listed_value& value,
                  const list_request& request) {
  if (request.reader == nullptr)
    return true;
  auto visible =
      permitted(*request.reader, model::result_with(value), request.query);
  auto has_records = [](const auto& records) {
    if constexpr (requires { records.empty(); })
      return !records.empty();
    return false;
  };
  return visible && std::visit(has_records, visible->records);
}

// Shows the records of a source as one query does.
struct presentation {
  const list_request& request;
  model::proximity reach = model::proximity::anywhere;

  std::uint8_t priority(const model::listed_record& record) const {
    auto zone = zone_of(std::get<model::service_entry>(record.value));
    return priority_of(proximity_of(zone, request.caller), reach);
  }
  std::string key_of(const model::listed_record& record) const {
    return request.query.by_locality
               ? static_cast<char>(priority(record)) + record.key
               : record.key;
  }
  model::listed_record_ptr
  show_check(const model::listed_record_ptr& record) const {
    const auto* check = std::get_if<model::shared_check>(&record->value);
    if (check == nullptr || request.reader == nullptr)
      return record;
    auto shown = without_credentials(*check);
    return shown == *check || may_write_check(*request.reader, **check)
               ? record
               : make_listed_record(record->key, std::move(shown));
  }
  model::listed_record_ptr show(const model::listed_record_ptr& record) const {
    const auto& query = request.query;
    const auto* entry = std::get_if<model::service_entry>(&record->value);
    if (entry == nullptr)
      return show_check(record);
    const bool hides_failures = entry->is_held && query.passing_only;
    const bool is_reshaped = hides_failures || query.by_locality;
    if (!is_reshaped && request.reader == nullptr)
      return record;
    auto shown = hides_failures ? with_effective_checks(*entry) : *entry;
    const bool is_redacted = request.reader != nullptr &&
                             hide_credentials(*request.reader, query, shown);
    if (!is_reshaped && !is_redacted)
      return record;
    if (query.by_locality)
      shown.priority = priority(*record);
    return make_listed_record(key_of(*record), std::move(shown));
  }
};

// Returns whether the reach has changed, and with it all priorities.
bool recount(model::zone_census& zones, const record_list* base,
             const record_list& source, const list_request& request) {
  const auto& query = request.query;
  auto old_reach = zones.reach(request.caller, query.passing_only);
  auto counted = [&](const model::listed_record_ptr& record) {
    const auto* entry =
        record ? &std::get<model::service_entry>(record->value) : nullptr;
    return entry != nullptr && has_requested_tags(*entry->service, query) &&
                   has_meta(*entry->node, query.node_meta)
               ? entry
               : nullptr;
  };
  if (base == nullptr)
    zones = {};
  source.each_change_since(base, [&](const auto& before, const auto& after) {
    if (const auto* entry = counted(before))
      zones.remove(zone_of(*entry), counts_of(*entry));
    if (const auto* entry = counted(after))
      zones.add(zone_of(*entry), counts_of(*entry));
  });
  return zones.reach(request.caller, query.passing_only) != old_reach;
}

struct by_filter {
  const model::filter& filter;

  bool operator()(const model::listed_key& /*key*/) const { return true; }
  bool operator()(const model::service_entry& entry) const {
    return matches(filter, entry);
  }
  bool operator()(const auto& record) const { return matches(filter, *record); }
};

// An unchanged list keeps its address and identity, so that whatever was
// derived from it stays valid.
void advance(std::shared_ptr<const stored_list>& list, stored_list next,
             modify_index index) {
  if (list->identity.index > 0 && list->records().same(next.records()))
    return;
  next.identity.index = index;
  next.history->add(next);
  list = std::make_shared<const stored_list>(std::move(next));
}

} // namespace
} // namespace list_selection

list_result list_store::read(const state& from, const list_request& request,
                             instant now) {
  expire(now);
  auto scope =
      request.reader ? response_scope(*request.reader, request.query) : "";
  if (!scope)
    return {list_outcome::unlistable};
  auto source = read_source(from, request, now);
  if (!source.list)
    return source;
  auto key = record_key({"selection", *scope}) + '\0' + request.key;
  auto selection = load(key, now);
  if (selection.checked == 0 || selection.source != source.list->identity) {
    auto outcome = select(selection, *source.list, request);
    if (outcome != list_outcome::current)
      return {outcome};
    selection.checked = newest_index(from);
    save(key, selection, request.client);
  }
  return {.list = selection.list, .hides_records = selection.hidden > 0};
}

model::record_set_ptr
list_store::select_from(const record_list& source,
                        const list_request& request) const {
  stored_list whole;
  static_cast<record_list&>(whole) = source;
  entry selection{std::make_shared<const stored_list>()};
  return select(selection, whole, request) == list_outcome::current
             ? selection.list
             : nullptr;
}

list_result list_store::read_source(const state& from,
                                    const list_request& request, instant now) {
  auto query = source_query(request.query);
  auto key = record_key(
      {std::to_string(static_cast<int>(query.kind)), query.peer, query.name});
  auto source = load(key, now);
  if (!source.list)
    return {list_outcome::unlistable};
  auto version = version_of(from, query);
  if (source.version == version)
    return {.list = source.list};
  auto next = *source.list;
  auto outcome = update_source(next, source.was_migrating ? 0 : source.checked,
                               from, query, {request.is_quick, bytes_max_});
  if (outcome == list_outcome::takes_long)
    return {outcome};
  source.checked = newest_index(from);
  source.version = version;
  source.was_migrating = from.migration != nullptr;
  if (outcome == list_outcome::current)
    list_selection::advance(source.list, std::move(next), source.checked);
  else
    source.list = nullptr;
  save(key, source, request.client);
  return {outcome, source.list};
}

// The order is that of a whole read: parameters, ACLs, and then the filter.
list_outcome list_store::select(entry& selection, const stored_list& source,
                                const list_request& request) const {
  auto base = selection.checked > 0 ? source.history->find(selection.source)
                                    : std::nullopt;
  auto takes_long = [&] {
    auto cost = base ? base->distance_to(source)
                     : std::max(source.cost(), selection.list->cost());
    return request.is_quick && cost > list_selection::quick_cost_max;
  };
  const auto& query = request.query;
  if (query.by_locality && !takes_long() &&
      list_selection::recount(selection.zones, base ? &*base : nullptr, source,
                              request))
    base.reset();
  if (takes_long())
    return list_outcome::takes_long;
  const list_selection::presentation form{
      request, selection.zones.reach(request.caller, query.passing_only)};
  auto kind = descriptor_of(query.kind).filter;
  auto filter =
      kind ? parse_filter(query.filter, *kind, compile_) : model::filter();
  if (!filter)
    return list_outcome::unlistable;
  auto next = *selection.list;
  if (!base) {
    next.identity.query = short_hash(request.key);
    next.form = request.form;
    selection.hidden = 0;
    selection.list->each([&](const auto& record) {
      auto current =
          source.records().get(record->key.substr(query.by_locality ? 1 : 0));
      if (!current || form.key_of(*current) != record->key)
        next.erase(record->key);
    });
  }
  auto update = [&](const auto& before, const auto& after) {
    using namespace list_selection;
    if (before && is_requested(before->value, query) &&
        !is_permitted(before->value, request))
      --selection.hidden;
    const bool is_wanted = after && is_requested(after->value, query);
    const bool is_visible = is_wanted && is_permitted(after->value, request);
    selection.hidden += is_wanted && !is_visible ? 1 : 0;
    auto shown = is_visible ? form.show(after) : nullptr;
    if (before && after && form.key_of(*before) != form.key_of(*after))
      next.erase(form.key_of(*before));
    if (shown && std::visit(by_filter{*filter}, shown->value))
      next.put(shown);
    else
      next.erase(form.key_of(after ? *after : *before));
  };
  source.each_change_since(base ? &*base : nullptr, update);
  selection.source = source.identity;
  list_selection::advance(selection.list, std::move(next),
                          source.identity.index);
  return list_outcome::current;
}

list_store::entry list_store::load(const std::string& key, instant now) {
  const std::scoped_lock lock(mutex_);
  auto* found = entries_.find(key);
  // An unlistable source may have shrunk, so it expires even while it is used.
  if (found == nullptr || now - found->used_at >= list_idle_max)
    return {.list = std::make_shared<const stored_list>(), .used_at = now};
  if (found->list)
    found->used_at = now;
  return *found;
}

void list_store::save(const std::string& key, const entry& updated,
                      client_id client) {
  // Also limits the number of empty lists.
  constexpr std::size_t entry_overhead = 8192;
  auto cost = entry_overhead + (4 * key.size());
  if (updated.list)
    cost += updated.list->cost() + updated.list->history->cost();
  const std::scoped_lock lock(mutex_);
  // Another thread may have read a newer state meanwhile.
  const auto* present = entries_.find(key);
  if (present == nullptr || present->checked <= updated.checked)
    entries_.put(key, client, cost, updated);
  entries_.trim(bytes_max_);
}

void list_store::expire(instant now) {
  const std::scoped_lock lock(mutex_);
  entries_.erase_oldest_while([&](const entry& oldest) {
    return now - oldest.used_at >= list_idle_max;
  });
}

std::size_t list_store::bytes() const {
  const std::scoped_lock lock(mutex_);
  return entries_.cost();
}

} // namespace praetor::storage
