#include "storage/state/peering/table.hpp"

#include "storage/state/peering/imports.hpp"

namespace praetor::storage {
namespace {

class peering_applier {
public:
  peering_applier(state& on, modify_index at, model::change_set& changes)
      : on_(on), at_(at), changes_(changes), table_(peerings_of(on)) {}

  result<bool> operator()(model::peering_put& command) {
    auto& record = command.record;
    if (auto ok = model::check_peer_name(record.name); !ok)
      return ok.failure();
    auto old = find_peer(on_, record.name);
    if (record.modified != (old ? old->peering->modified : 0))
      return false;
    auto same_id = find_peer_by_id(on_, record.id);
    if (same_id && same_id != old)
      return fail(errc::conflict, "another peering has the ID " + record.id);
    if (!old && table_.peers.size() >= model::peerings_max)
      return fail(errc::too_large, "a datacenter may have at most " +
                                       std::to_string(model::peerings_max) +
                                       " peerings");
    const bool keeps_imports =
        same_id && record.state != model::peering_state::terminated;
    auto peer =
        std::make_shared<peer_data>(keeps_imports ? *same_id : peer_data());
    if (!keeps_imports || record.state != same_id->peering->state)
      peer->state_changed = at_;
    record.created = same_id ? same_id->peering->created : at_;
    record.modified = table_.changed = at_;
    peer->peering = std::make_shared<const model::peering>(record);
    commit(record.name, std::move(peer));
    return true;
  }

  result<bool> operator()(const model::peering_remove& command) {
    if (auto old = find_peer_by_id(on_, command.id)) {
      table_.changed = at_;
      commit(old->peering->name, nullptr);
    }
    return true;
  }

  result<bool> operator()(model::peering_import& batch) {
    auto old = find_peer_by_id(on_, batch.peering_id);
    if (!old || old->peering->state == model::peering_state::terminated)
      return fail(errc::not_found,
                  "peering " + batch.peering_id + ": it was deleted");
    auto peer = std::make_shared<peer_data>(*old);
    replace_if_different(peer->bundle, batch.bundle);
    replace_if_different(peer->service_names, batch.service_names);
    if (auto ok = import_instances(*peer, at_, std::move(batch), changes_); !ok)
      return ok.failure();
    commit(old->peering->name, std::move(peer));
    return true;
  }

private:
  template <class Value>
  void replace_if_different(std::shared_ptr<const Value>& stored,
                            const std::optional<Value>& received) {
    if (!received || (stored && *stored == *received))
      return;
    stored = std::make_shared<const Value>(*received);
    table_.changed = at_;
  }

  // Null removes the peer.
  void commit(const std::string& name, peer_data_ptr peer) {
    PRAETOR_ASSERT(!peer || peer->peering->name == name);
    PRAETOR_ASSERT(table_.changed <= at_);
    auto before = catalog_of(on_, name);
    if (peer)
      table_.peers.put(name, std::move(peer));
    else
      table_.peers.erase(name);
    if (table_.changed == at_)
      changes_.topics.emplace_back(model::topic::peerings);
    on_.peerings = std::make_shared<const peering_table>(table_);
    update_imported_virtual_ips(on_, at_, name, before, changes_);
  }

  state& on_;
  modify_index at_;
  model::change_set& changes_;
  peering_table table_;
};

} // namespace

const peering_table& peerings_of(const state& from) {
  static const peering_table empty;
  return from.peerings ? *from.peerings : empty;
}

peer_data_ptr find_peer(const state& from, std::string_view name) {
  return peerings_of(from).peers.get(model::fold(name));
}

peer_data_ptr find_peer_by_id(const state& from, std::string_view id) {
  for (auto& peer : all_peers(from))
    if (peer->peering->id == id)
      return peer;
  return nullptr;
}

std::vector<peer_data_ptr> all_peers(const state& from) {
  return peerings_of(from).peers.values("");
}

const catalog_table& catalog_of(const state& from, std::string_view peer) {
  if (peer.empty())
    return from.catalog;
  static const catalog_table empty;
  auto data = find_peer(from, peer);
  return data ? data->catalog : empty;
}

result<bool> apply_peering(state& on, modify_index at,
                           const model::peering_command& command,
                           model::change_set& changes) {
  PRAETOR_ASSERT(at > peerings_of(on).changed);
  auto change = model::decode_peering_change(command.change);
  if (!change)
    return change.failure();
  return std::visit(peering_applier(on, at, changes), *change);
}

} // namespace praetor::storage
