#include "storage/state/discovery/floors.hpp"

#include "protocol/model/discovery/rules.hpp"
#include "protocol/model/health_summary.hpp"
#include "protocol/model/local_tags.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::storage {
namespace {

constexpr char instance_pool = 'i';
constexpr char sidecar_pool = 's';

std::string floor_pool_key(const model::service& instance) {
  return (instance.kind == "connect-proxy" ? sidecar_pool : instance_pool) +
         model::fold(connect_target(instance));
}

// No key is a prefix of another, which `in_reverse_order` relies on.
std::string floor_member_key(const model::service& instance) {
  return joined({model::fold(instance.node), instance.id});
}

std::string in_reverse_order(std::string key) {
  for (auto& byte : key)
    byte = static_cast<char>(UINT8_MAX - static_cast<unsigned char>(byte));
  return key;
}

std::string first_in_queue(const radix_tree<std::string>& queue) {
  std::string first;
  queue.each("", [&](const auto&, const std::string& key) {
    first = key;
    return false;
  });
  return first;
}

bool marks_maintenance(const catalog_table::check_ptr& check) {
  return health_level_of(*check) == model::health_level::maintenance ||
         check->status == model::check_status::maintenance;
}

// The second ID is that of consul-esm.
bool marks_host_down(const catalog_table::check_ptr& check) {
  return (check->id == alive_check || check->id == "externalNodeHealth") &&
         check->status == model::check_status::critical;
}

} // namespace

floor_table::standing floor_table::standing_of(const catalog_table& catalog,
                                               const service_ptr& instance) {
  auto checks = catalog.entry_of(instance).checks;
  if (std::ranges::all_of(checks, [](const auto& check) {
        return check->status == model::check_status::passing;
      }))
    return standing::passing;
  const std::string_view worst = model::worst_status(checks);
  // A sidecar's alias check also fails if its instance is in maintenance or was
  // deregistered.
  if (auto owner = catalog.owner_of(*instance))
    std::ranges::copy(catalog.checks_of_instance(*owner),
                      std::back_inserter(checks));
  else if (instance->kind == "connect-proxy" &&
           !instance->proxy->destination_id.empty())
    return standing::uncounted;
  if (std::ranges::any_of(checks, marks_maintenance))
    return standing::uncounted;
  if (worst != model::check_status::critical) // a weight of 0 drains it
    return instance->weights.warning == 0 ? standing::uncounted
                                          : standing::warning;
  if (std::ranges::none_of(checks, marks_host_down))
    return standing::critical;
  // A failed agent cannot withdraw a tag such as "primary".
  auto adds_tags = [](const auto& check) { return has_added_tags(*check); };
  return std::ranges::any_of(checks, adds_tags) ? standing::uncounted
                                                : standing::host_down;
}

bool floor_table::covers(const model::service& instance) const {
  return !empty() && percents_.get(model::fold(connect_target(instance))) > 0;
}

bool floor_table::holds(const model::service& instance) const {
  if (failing_since_.empty())
    return false;
  const auto* found = members_.find(floor_member_key(instance));
  return found != nullptr && found->is_held;
}

model::floor_status floor_table::status_of(std::string_view service) const {
  auto name = model::fold(service);
  return {percents_.get(name), pools_.get(instance_pool + name).counts(),
          pools_.get(sidecar_pool + name).counts()};
}

std::set<std::string> floor_table::holding_services() const {
  std::set<std::string> names;
  pools_.each("", [&](const std::string& key, const pool& group) {
    if (!group.held.empty())
      names.insert(key.substr(1));
    return true;
  });
  return names;
}

std::vector<std::string> floor_table::overdue(modify_index upto) const {
  std::vector<std::string> found;
  failing_since_.each("", [&](const std::string& key, modify_index since) {
    if (since > upto)
      return true;
    auto failing = members_.get(key);
    if (failing.health >= standing::host_down ||
        (failing.health == standing::critical &&
         pools_.get(floor_pool_key(*failing.instance)).held.empty()))
      found.push_back(key);
    return true;
  });
  return found;
}

std::vector<model::floor_shrink>
floor_table::replacements(const floor_table& earlier, modify_index upto) const {
  std::vector<model::floor_shrink> commands;
  shrinkable_.each("", [&](const std::string& name, bool) {
    auto group = pools_.get(name);
    auto counted = group.counts().counted;
    // A deploy that starts instances before it stops others raises the peak.
    auto former = earlier.pools_.get(name).peak;
    auto target = former > 0 && group.passing >= former && !group.held.empty()
                      ? counted - group.critical.size()
                      : group.peak;
    if (target < counted)
      commands.push_back({name, target, upto});
    return true;
  });
  return commands;
}

std::vector<model::floor_shrink> floor_table::decay(modify_index upto) const {
  std::vector<model::floor_shrink> commands;
  shrinkable_.each("", [&](const std::string& name, bool) {
    auto group = pools_.get(name);
    if (group.passing == 0 || group.held.empty())
      return true;
    std::uint64_t lasting = 0;
    group.critical.each("", [&](const auto&, const std::string& key) {
      lasting += failing_since_.get(key) <= upto ? 1 : 0;
      return true;
    });
    if (lasting > 0)
      commands.push_back(
          {name, group.counts().counted - ((lasting + 1) / 2), upto});
    return true;
  });
  return commands;
}

void floor_table::each_change_after(
    modify_index since,
    const std::function<bool(const service_ptr&)>& visit) const {
  changes_.each_from(index_key(since + 1), [&](const auto&, const auto& key) {
    return visit(members_.get(key).instance);
  });
}

// Within a standing, the latest failure sorts first.
std::string floor_table::rank_of(const std::string& key) const {
  return static_cast<char>(members_.get(key).health) +
         index_key(~failing_since_.get(key)) + key;
}

void floor_table::note_change(const std::string& key, modify_index at) {
  changes_.erase(index_key(std::exchange(members_.edit(key).changed, at)) +
                 key);
  changes_.put(index_key(at) + key, key);
}

void floor_table::set_held(pool& group, const std::string& key, bool is_held,
                           modify_index at) {
  auto rank = rank_of(key);
  if (is_held) {
    group.waiting.erase(rank);
    group.held.put(in_reverse_order(rank), key);
  } else {
    group.held.erase(in_reverse_order(rank));
    group.waiting.put(rank, key);
  }
  members_.edit(key).is_held = is_held;
  note_change(key, at);
}

void floor_table::count(const std::string& key, standing health,
                        modify_index since) {
  if (health != standing::passing)
    failing_since_.put(key, since);
  if (health == standing::uncounted)
    return;
  auto& added = members_.edit(key);
  PRAETOR_ASSERT(added.health == standing::uncounted);
  added.health = health;
  auto name = floor_pool_key(*added.instance);
  unsettled_.insert(name);
  if (health == standing::passing)
    ++pools_.edit(name).passing;
  else
    pools_.edit(name).waiting.put(rank_of(key), key);
  if (health >= standing::critical)
    pools_.edit(name).critical.put(in_reverse_order(rank_of(key)), key);
}

void floor_table::uncount(const std::string& key, modify_index at) {
  auto old = members_.get(key);
  if (old.health == standing::uncounted) {
    failing_since_.erase(key);
    return;
  }
  auto name = floor_pool_key(*old.instance);
  unsettled_.insert(name);
  auto& group = pools_.edit(name);
  if (old.is_held)
    set_held(group, key, false, at);
  if (old.health == standing::passing)
    --group.passing;
  else
    group.waiting.erase(rank_of(key));
  if (old.health >= standing::critical)
    group.critical.erase(in_reverse_order(rank_of(key)));
  failing_since_.erase(key);
  members_.edit(key).health = standing::uncounted;
}

// An agent that restarts during an incident leaves, which deregisters its
// instances, and they return before their checks can pass.
void floor_table::withdraw(const std::string& key, modify_index at) {
  // The storage quota does not count these entries.
  constexpr std::size_t key_bytes_max = 512;
  constexpr std::size_t failures_max = 100'000;
  const bool was_failing = failing_since_.find(key) != nullptr;
  uncount(key, at);
  if (was_failing && key.size() <= key_bytes_max &&
      failing_since_.size() < failures_max)
    failing_since_.put(key, at);
}

void floor_table::review(const catalog_table& catalog,
                         const model::service& instance, modify_index at) {
  auto key = floor_member_key(instance);
  auto current = catalog.service(instance.node, instance.id);
  const bool is_covered = current && covers(*current);
  if (auto known = members_.get(key).instance;
      known &&
      (!is_covered || floor_pool_key(*known) != floor_pool_key(*current))) {
    if (current)
      uncount(key, at);
    else
      withdraw(key, at);
    changes_.erase(index_key(members_.get(key).changed) + key);
    members_.erase(key);
  }
  if (!is_covered)
    return;
  members_.edit(key).instance = current;
  auto before = members_.get(key).health;
  auto health = standing_of(catalog, current);
  // A new instance begins to count only while it is healthy.
  if (health == before ||
      (before == standing::uncounted && health >= standing::critical &&
       failing_since_.find(key) == nullptr))
    return;
  if (health == standing::uncounted) {
    withdraw(key, at);
    return;
  }
  const bool has_host_returned =
      before == standing::host_down && health == standing::critical;
  auto since = has_host_returned ? failing_since_.get(key) : at;
  // One that returns must not displace those that were healthy more recently.
  if (before == standing::uncounted && health == standing::critical)
    since = 1;
  uncount(key, at);
  count(key, health, since);
  if (before == standing::uncounted && health >= standing::critical)
    assume_peak(floor_pool_key(*current));
}

// For members that were healthy before they were counted.
void floor_table::assume_peak(const std::string& name) {
  auto& group = pools_.edit(name);
  group.peak = group.counts().counted;
}

void floor_table::set_percent(const catalog_table& catalog,
                              const std::string& service, int percent,
                              modify_index at) {
  auto name = model::fold(service);
  if (percent > 0)
    percents_.put(name, percent);
  else
    percents_.erase(name);
  unsettled_.insert({instance_pool + name, sidecar_pool + name});
  for (const auto& list :
       {catalog.instances(name), catalog.connect_instances(name)})
    for (const auto& instance : list)
      review(catalog, *instance, at);
}

// A check that has not changed since its registration has never passed.
void floor_table::adopt_failures(const catalog_table& catalog,
                                 const std::string& service) {
  const auto pools_before = pools_;
  for (const auto& list :
       {catalog.instances(service), catalog.connect_instances(service)})
    for (const auto& instance : list) {
      auto key = floor_member_key(*instance);
      if (!model::equal_folded(connect_target(*instance), service) ||
          pools_before.get(floor_pool_key(*instance)).counts().counted > 0 ||
          members_.get(key).health != standing::uncounted ||
          standing_of(catalog, instance) != standing::critical)
        continue;
      modify_index since = 0;
      for (const auto& check : catalog.entry_of(instance).checks)
        if (check->status == model::check_status::critical &&
            check->modified > check->created)
          since = std::max(since, check->modified);
      if (since > 0) {
        count(key, standing::critical, since);
        assume_peak(floor_pool_key(*instance));
      }
    }
}

void floor_table::expire(const model::floor_expire& command, modify_index at) {
  for (const auto& key : overdue(command.upto)) {
    if (members_.get(key).health != standing::uncounted)
      note_change(key, at); // the counts of its service change
    uncount(key, at);
  }
}

void floor_table::shrink(const model::floor_shrink& command, modify_index at) {
  const auto group = pools_.get(command.pool);
  auto counted = group.counts().counted;
  group.critical.each("", [&](const auto&, const std::string& key) {
    if (counted > command.counted && failing_since_.get(key) <= command.upto) {
      note_change(key, at);
      uncount(key, at);
      --counted;
    }
    return counted > command.counted;
  });
}

void floor_table::settle(modify_index at) {
  constexpr std::uint64_t whole = model::floor_percent_max;
  for (const auto& name : std::exchange(unsettled_, {})) {
    auto& group = pools_.edit(name);
    auto counted = group.counts().counted;
    auto percent = static_cast<std::uint64_t>(percents_.get(name.substr(1)));
    auto required = ((counted * percent) + whole - 1) / whole;
    auto missing = required - std::min(required, group.passing);
    auto has_better_waiting = [&] {
      return missing > 0 && !group.waiting.empty() &&
             rank_of(first_in_queue(group.waiting)) <
                 rank_of(first_in_queue(group.held));
    };
    while (group.held.size() != missing || has_better_waiting()) {
      const bool adds = group.held.size() <= missing;
      set_held(group, first_in_queue(adds ? group.waiting : group.held), adds,
               at);
    }
    group.peak = std::clamp<std::uint64_t>(
        group.peak, counted - group.critical.size(), counted);
    if (missing > 0 || counted > group.peak)
      shrinkable_.put(name, true);
    else
      shrinkable_.erase(name);
    if (counted == 0)
      pools_.erase(name);
  }
}

std::shared_ptr<const floor_table>
floor_table::load(const state& from,
                  const radix_tree<modify_index>& failing_since) {
  auto table = std::make_shared<floor_table>();
  auto at = table->loaded_at_ = newest_index(from);
  for (const auto& entry :
       mesh_of(from).list(model::entry_kind::service_defaults))
    if (auto percent = floor_percent(entry.get()); percent > 0)
      table->set_percent(from.catalog, entry->name, percent, at);
  failing_since.each("", [&](const std::string& key, modify_index since) {
    auto instance = table->members_.get(key).instance;
    table->uncount(key, at);
    table->count(key,
                 instance ? standing_of(from.catalog, instance)
                          : standing::uncounted,
                 since);
    return true;
  });
  for (const auto& name : table->unsettled_)
    table->assume_peak(name);
  table->settle(at);
  return table->empty() ? nullptr : table;
}

const floor_table& floors_of(const state& from) {
  static const floor_table empty;
  return from.floors ? *from.floors : empty;
}

model::floor_status floor_of(const state& from, const std::string& service) {
  return floors_of(from).status_of(service);
}

} // namespace praetor::storage
