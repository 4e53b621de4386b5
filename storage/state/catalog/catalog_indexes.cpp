// Maintains the secondary indexes and counters of the catalog. Commands and
// restores both store their records here, so snapshots need not contain them.

#include "storage/state/catalog/catalog_table.hpp"

#include "protocol/base/ip_address.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/health_summary.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::storage {
namespace {

template <class Pointer>
void put_or_erase_record(sized_tree<Pointer>& records, const std::string& key,
                         const Pointer& record) {
  if (record)
    records.put(key, record);
  else
    records.erase(key);
}

// `attribute_of` returns "" for a record that the index omits.
template <class Pointer, class AttributeOf>
void update_catalog_index(key_index& index, const std::string& key,
                          const Pointer& old, const Pointer& next,
                          AttributeOf attribute_of) {
  index.update(key, old ? attribute_of(*old) : std::string(),
               next ? attribute_of(*next) : std::string());
}

// Apart from the tags, which are updated separately.
bool is_counted_alike(const model::service& a, const model::service& b) {
  PRAETOR_ASSERT(a.created == b.created);
  return a.name == b.name && a.kind == b.kind &&
         a.connect_native == b.connect_native &&
         a.proxy->destination_id == b.proxy->destination_id;
}

} // namespace

// Hexadecimal digits keep the nodes of the index narrow, and so cheap to copy.
std::string catalog_table::address_prefix(std::string_view address) {
  auto ip = parse_ip_address(address, leading_zeros::allowed);
  return ip ? joined({"ip", to_hex(ip->unmapped().view())})
            : joined({"", address});
}

std::string catalog_table::name_prefix(std::string_view name) {
  return joined({model::fold(name)});
}

void catalog_table::store(const node_ptr& old, const node_ptr& next) {
  PRAETOR_ASSERT(old || next);
  auto name = model::fold((next ? next : old)->name);
  put_or_erase_record(nodes_, name, next);
  update_catalog_index(node_addresses_, name, old, next, [](auto& record) {
    return address_prefix(record.address);
  });
  if (edits_)
    edits_->nodes.add({std::move(name), old, next});
}

void catalog_table::count_instance(const model::service& instance,
                                   const model::check_list& checks,
                                   count_change change) {
  instance_census_.update(instance, owner_of(instance).get(), checks, change);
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
  for (const auto& proxy : sidecars_of(of))
    if (proxy->id != of.id)
      instance_census_.update(*proxy, owner_of(*proxy).get(),
                              checks_of_instance(*proxy), change);
}

void catalog_table::store(const service_ptr& old, const service_ptr& next) {
  PRAETOR_ASSERT(old || next);
  const auto& either = next ? *next : *old;
  auto host = model::fold(either.node);
  auto key = record_key({host, either.id});
  const bool recounts = !old || !next || !is_counted_alike(*old, *next);
  // Checks cannot exist before their instance.
  const auto checks =
      recounts && old ? checks_of_instance(*old) : model::check_list();
  if (recounts) {
    count_sidecars(either, count_change::remove);
    if (old)
      count_instance(*old, checks, count_change::remove);
  } else if (old->tags != next->tags) {
    instance_census_.retag(*old, *next, owner_of(*old).get());
  }
  put_or_erase_record(services_, key, next);
  if (!old || !next || old->address != next->address)
    update_catalog_index(by_address_, key, old, next, [](auto& record) {
      return record.address.empty() ? "" : address_prefix(record.address);
    });
  update_catalog_index(by_kind_, key, old, next, [](auto& record) {
    return record.kind.empty() && record.proxy->upstreams_json.empty()
               ? ""
               : joined({record.kind});
  });
  if (recounts) {
    update_catalog_index(by_destination_, key, old, next, [&](auto& record) {
      return record.kind == "connect-proxy"
                 ? joined({host, record.proxy->destination_id})
                 : "";
    });
    if (next)
      count_instance(*next, checks, count_change::add);
    count_sidecars(either, count_change::add);
  }
  if (edits_)
    edits_->services.add({std::move(key), old, next});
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
  auto host = model::fold(either.node);
  auto key = record_key({host, either.id});
  put_or_erase_record(checks_, key, next);
  if (old && (!next || old->service_id != next->service_id))
    service_checks_.erase(record_key({host, old->service_id, old->id}));
  if (next)
    service_checks_.put(record_key({host, next->service_id, next->id}), next);
  update_catalog_index(named_checks_, key, old, next, [](auto& record) {
    return record.service_id.empty() ? "" : name_prefix(record.service_name);
  });
  update_catalog_index(failing_checks_, key, old, next, [](auto& record) {
    return health_level_of(record) == model::health_level::passing
               ? ""
               : joined({record.status});
  });
  if (edits_)
    edits_->checks.add({std::move(key), old, next});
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
  if (edits_ && (old || next))
    edits_->sessions.add({(next ? next : old)->id, old, next});
}

catalog_edits catalog_table::take_edits() {
  auto edits = std::exchange(edits_, std::nullopt).value_or(catalog_edits());
  edits.nodes.merge();
  edits.services.merge();
  edits.checks.merge();
  edits.sessions.merge();
  return edits;
}

} // namespace praetor::storage
