// Maintains the secondary indexes and counters of the catalog. Commands and
// restores both store their records here, so snapshots need not contain them.

#include "storage/state/catalog/catalog_table.hpp"

#include "protocol/base/ip_address.hpp"
#include "protocol/model/health_summary.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::storage {
namespace {

// `key_of` returns "" for a record that the index leaves out.
template <class Tree, class Pointer, class KeyOf>
void update_catalog_index(Tree& index, const Pointer& old, const Pointer& next,
                          KeyOf key_of) {
  auto old_key = old ? key_of(*old) : std::string();
  auto next_key = next ? key_of(*next) : std::string();
  if (!old_key.empty() && old_key != next_key)
    index.erase(old_key);
  if (!next_key.empty())
    index.put(next_key, next);
}

// Apart from the tags, which are updated separately.
bool is_counted_alike(const model::service& a, const model::service& b) {
  PRAETOR_ASSERT(a.created == b.created);
  return a.name == b.name && a.kind == b.kind &&
         a.connect_native == b.connect_native &&
         a.proxy->destination_id == b.proxy->destination_id;
}

} // namespace

std::string catalog_table::address_prefix(std::string_view address) {
  auto ip = parse_ip_address(address, leading_zeros::allowed);
  return ip ? joined({"ip", ip->unmapped().view()}) : joined({"", address});
}

std::string catalog_table::name_prefix(std::string_view name) {
  return joined({model::fold(name)});
}

void catalog_table::store(const node_ptr& old, const node_ptr& next) {
  PRAETOR_ASSERT(old || next);
  auto name = model::fold((next ? next : old)->name);
  if (next)
    nodes_.put(name, next);
  else
    nodes_.erase(name);
  update_catalog_index(node_addresses_, old, next, [&](auto& record) {
    return address_prefix(record.address) + name;
  });
}

void catalog_table::count_instance(const model::service& instance,
                                   count_change change) {
  if (change == count_change::add)
    census_.add(instance);
  else
    census_.remove(instance);
  instance_census_.update(instance, owner_of(instance).get(),
                          checks_of_instance(instance), change);
  service_names_.update(model::fold(instance.name), change);
  if (instance.connect_native)
    mesh_kinds_.update("connect-native", change);
  if (!instance.kind.empty())
    mesh_kinds_.update(instance.kind, change);
  else if (instance.name != server_service)
    billable_ = change == count_change::add ? billable_ + 1 : billable_ - 1;
}

// How a proxy counts depends on the instance that it names.
void catalog_table::count_sidecars(const model::service& of,
                                   count_change change) {
  by_destination_.each(
      joined({model::fold(of.node), of.id}), [&](auto&, auto& proxy) {
        if (proxy->id != of.id)
          instance_census_.update(*proxy, owner_of(*proxy).get(),
                                  checks_of_instance(*proxy), change);
        return true;
      });
}

void catalog_table::store(const service_ptr& old, const service_ptr& next) {
  PRAETOR_ASSERT(old || next);
  const auto& either = next ? *next : *old;
  auto host = model::fold(either.node);
  auto key = record_key({host, either.id});
  const bool recounts = !old || !next || !is_counted_alike(*old, *next);
  if (recounts) {
    count_sidecars(either, count_change::remove);
    if (old)
      count_instance(*old, count_change::remove);
  } else if (old->tags != next->tags) {
    census_.retag(*old, *next);
    if (!owner_of(*old))
      instance_census_.retag(*old, *next);
  }
  update_catalog_index(services_, old, next, [&](auto&) { return key; });
  update_catalog_index(by_address_, old, next, [&](auto& record) {
    return record.address.empty() ? "" : address_prefix(record.address) + key;
  });
  update_catalog_index(by_kind_, old, next, [&](auto& record) {
    return record.kind.empty() && record.proxy->upstreams_json.empty()
               ? ""
               : joined({record.kind}) + key;
  });
  update_catalog_index(by_destination_, old, next, [&](auto& record) {
    return record.kind == "connect-proxy"
               ? record_key({host, record.proxy->destination_id, record.id})
               : "";
  });
  if (recounts) {
    if (next)
      count_instance(*next, count_change::add);
    count_sidecars(either, count_change::add);
  }
}

void catalog_table::count_check(const model::check& record,
                                count_change change) {
  check_names_.update(record.name, change);
  if (record.service_id.empty())
    return;
  auto instance = service(record.node, record.service_id);
  PRAETOR_ASSERT(instance);
  if (!owner_of(*instance))
    instance_census_.update(*instance, record, change);
}

void catalog_table::store(const check_ptr& old, const check_ptr& next) {
  PRAETOR_ASSERT(old || next);
  const auto& either = next ? *next : *old;
  auto key = record_key({model::fold(either.node), either.id});
  update_catalog_index(checks_, old, next, [&](auto&) { return key; });
  update_catalog_index(failing_checks_, old, next, [&](auto& record) {
    return health_level_of(record) == model::health_level::passing
               ? ""
               : joined({record.status}) + key;
  });
  if (old && next && old->name == next->name && old->type == next->type &&
      old->service_id == next->service_id)
    return;
  if (old)
    count_check(*old, count_change::remove);
  if (next)
    count_check(*next, count_change::add);
}

void catalog_table::store(const session_ptr& old, const session_ptr& next) {
  if (old) {
    sessions_.erase(old->id);
    ttl_sessions_ -= old->ttl.empty() ? 0 : 1;
  }
  if (next) {
    sessions_.put(next->id, next);
    ttl_sessions_ += next->ttl.empty() ? 0 : 1;
  }
  PRAETOR_ASSERT(ttl_sessions_ <= sessions_.size());
}

} // namespace praetor::storage
