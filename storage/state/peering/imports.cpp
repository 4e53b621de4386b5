#include "storage/state/peering/imports.hpp"

#include "protocol/model/record_fields.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <unordered_set>

namespace praetor::storage {
namespace {

// Empty tags and map entries take far more memory than their encoding. This is
// no `sizeof`, because all servers must compute the same number.
constexpr std::uint64_t quota_bytes_per_item = 32;

template <class Record>
std::uint64_t quota_bytes_with(const Record& record, std::size_t item_count) {
  auto encoded =
      model::archive::written([&](auto& writer) { fields(writer, record); });
  return encoded.size() + (item_count * quota_bytes_per_item);
}

template <class Record>
std::size_t map_entry_count(const Record& record) {
  return (record.meta ? record.meta->size() : 0) +
         (record.tagged_addresses ? record.tagged_addresses->size() : 0);
}

status charge_quota(peer_data& peer,
                    const catalog_table::record_trees& before) {
  auto after = peer.catalog.records();
  auto charge = [&](auto&, auto* old, auto* next) {
    auto released = old ? quota_bytes(**old) : 0;
    PRAETOR_ASSERT(released <= peer.catalog_bytes);
    peer.catalog_bytes -= released;
    peer.catalog_bytes += next ? quota_bytes(**next) : 0;
  };
  before.nodes.each_change(after.nodes, charge);
  before.services.each_change(after.services, charge);
  before.checks.each_change(after.checks, charge);
  if (after.services.size() <= model::imported_instances_max &&
      peer.catalog_bytes <= model::imported_bytes_max)
    return {};
  return fail(
      errc::too_large,
      "peer " + peer.peering->name + ": " +
          std::to_string(after.services.size()) + " instances with " +
          std::to_string(peer.catalog_bytes) + " bytes exceed the limit of " +
          std::to_string(model::imported_instances_max) + " instances or " +
          std::to_string(model::imported_bytes_max) + " bytes");
}

class import_applier {
public:
  import_applier(catalog_table& catalog, modify_index at)
      : catalog_(catalog), at_(at) {}

  status apply(const model::peering_import& batch) {
    for (const auto& key : batch.removals)
      if (catalog_.service(key.node, key.service_id))
        remove({key.node, key.service_id, ""});
    // A node is written once, because that visits all its instances.
    std::map<std::string, const model::node*> nodes;
    for (const auto& instance : batch.upserts)
      nodes[model::fold(instance.node.name)] = &instance.node;
    for (const auto& [name, node] : nodes)
      if (auto ok = put(*node); !ok)
        return ok;
    for (const auto& instance : batch.upserts)
      if (auto ok = upsert(instance); !ok)
        return ok;
    for (const auto& key : batch.removals)
      if (!catalog_.has_more_on_node(key.node, 0))
        remove({key.node, "", ""});
    PRAETOR_ASSERT(ended_sessions_.empty());
    return {};
  }

  void report(const std::string& peer, model::change_set& changes) const {
    std::unordered_set<std::string_view> reported;
    for (const auto& topic : changes_.topics)
      if (reported.insert(topic).second)
        changes.topics.push_back(model::topic::imported(peer, topic));
  }

private:
  template <class Record>
  status put(const Record& record) {
    PRAETOR_ASSERT(!peer_of(record).empty());
    return catalog_.set(at_, record, changes_, ended_sessions_);
  }

  void remove(const model::catalog_deregister& command) {
    auto ok = catalog_.apply(at_, command, changes_, ended_sessions_);
    PRAETOR_ASSERT(ok);
  }

  status upsert(const model::imported_instance& instance) {
    if (auto old = catalog_.service(instance.node.name, instance.service.id))
      for (const auto& check : catalog_.entry_of(old).checks)
        if (!instance.check || instance.check->id != check->id)
          remove({check->node, "", check->id});
    auto ok = put(instance.service);
    return ok && instance.check ? put(*instance.check) : ok;
  }

  catalog_table& catalog_;
  modify_index at_;
  model::change_set changes_;
  std::vector<model::session> ended_sessions_;
};

} // namespace

std::uint64_t quota_bytes(const model::node& record) {
  return quota_bytes_with(record, map_entry_count(record));
}

std::uint64_t quota_bytes(const model::service& record) {
  return quota_bytes_with(record, map_entry_count(record) + record.tags.size());
}

std::uint64_t quota_bytes(const model::check& record) {
  return quota_bytes_with(record, record.service_tags.size());
}

status import_instances(peer_data& peer, modify_index at,
                        model::peering_import batch,
                        model::change_set& changes) {
  PRAETOR_ASSERT(at > peer.peering->created);
  for (auto& instance : batch.upserts)
    instance = as_imported(std::move(instance), peer.peering->name);
  auto before = peer.catalog.records();
  import_applier applier(peer.catalog, at);
  if (auto ok = applier.apply(batch); !ok)
    return ok;
  if (auto ok = charge_quota(peer, before); !ok)
    return ok;
  // Otherwise, a peer could fill memory with the names of removed services.
  auto prune = [&](const model::service& service) {
    if (is_connect(service))
      peer.catalog.prune_connect_index(connect_target(service));
  };
  for (const auto& instance : batch.upserts)
    prune(instance.service);
  before.services.each_change(peer.catalog.records().services,
                              [&](auto&, auto* old, auto*) {
                                if (old)
                                  prune(**old);
                              });
  applier.report(peer.peering->name, changes);
  return {};
}

void update_imported_virtual_ips(state& on, modify_index at,
                                 const std::string& peer,
                                 const catalog_table& before,
                                 model::change_set& changes) {
  PRAETOR_ASSERT(!peer.empty());
  const auto& after = catalog_of(on, peer);
  auto table = mesh_of(on).virtual_ips;
  auto release_if_unused = [&](const std::string& service) {
    auto name = model::imported_name(peer, service);
    if (table.find(name) && !after.has_more_instances(service, 0))
      table.release(at, name, changes);
  };
  before.records().services.each_change(
      after.records().services, [&](auto&, auto* old, auto* next) {
        if (old) {
          release_if_unused((*old)->name);
          release_if_unused(connect_target(**old));
        }
        if (!next || !is_connect(**next))
          return;
        auto name = model::imported_name(peer, connect_target(**next));
        table.enable(at, changes);
        if (!table.find(name))
          table.assign(at, name, changes);
      });
  if (table.changed() != at)
    return;
  auto mesh = std::make_shared<mesh_table>(mesh_of(on));
  mesh->virtual_ips = std::move(table);
  on.mesh = std::move(mesh);
}

} // namespace praetor::storage
