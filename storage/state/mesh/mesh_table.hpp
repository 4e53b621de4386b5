#pragma once

// The configuration of the service mesh as a value: configuration entries,
// intentions and the certificate authority. Copying it takes a snapshot. A
// state holds it by pointer, because most states have none.

#include "protocol/model/command.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/mesh/federation_table.hpp"
#include "storage/state/quota/sized_tree.hpp"
#include "storage/state/virtual_ips/table.hpp"

namespace praetor::storage {

class mesh_table final : public model::entry_source {
public:
  // -- records; names ignore letter case --------------------------------------
  model::config_entry_ptr find(model::entry_kind kind,
                               std::string_view name) const override;
  model::config_entry_list list(model::entry_kind kind) const override;
  std::set<std::string> services_with_permissions() const override;
  /// Entries of all kinds, sorted by kind and name.
  model::config_entry_list entries() const;
  model::intention_ptr intention(std::string_view id) const;
  /// Sorted by precedence.
  model::intention_list intentions() const;
  /// The intentions for exactly that destination; with a source, the one from
  /// there.
  model::intention_list
  intentions_for(const model::intention_end& destination,
                 const std::optional<model::intention_end>& source = {}) const;
  /// The intentions whose destination is the service or a wildcard that
  /// includes it, sorted by precedence.
  model::intention_list
  intentions_to(const model::intention_end& service) const;
  /// Null until the first leader has created the CA.
  const model::mesh_authority_ptr& authority() const { return authority_; }

  /// The estimated memory, for the storage quota.
  std::uint64_t bytes() const { return entries_.bytes() + intentions_.bytes(); }
  auto& entry_records() const { return entries_; }
  auto& intention_records() const { return intentions_; }
  modify_index entries_changed() const { return indexes_.entries; }
  /// When the services that gateways name last changed.
  modify_index links_changed() const { return indexes_.links; }
  modify_index intentions_changed() const { return indexes_.intentions; }
  modify_index roots_changed() const {
    return authority_ ? authority_->roots_changed : 0;
  }

  /// False if the command's condition did not hold. An error changes nothing.
  result<bool> apply(modify_index at, const model::mesh_change& command,
                     model::change_set& changes);

  // -- for snapshots ---------------------------------------------------------
  struct table_indexes {
    modify_index entries = 0;
    modify_index links = 0;
    modify_index intentions = 0;
    friend bool operator==(const table_indexes&,
                           const table_indexes&) = default;
  };
  const table_indexes& indexes() const { return indexes_; }
  void restore(const table_indexes& indexes) { indexes_ = indexes; }
  /// `errc::corrupt` for a record that no table can contain.
  status restore(model::config_entry record);
  status restore(model::intention record);
  status restore(model::mesh_authority record, modify_index newest);
  /// The same check for one that takes the place of another, or for none.
  status replace(const model::mesh_authority_ptr& record, modify_index newest);
  /// Removes a record without checking the others.
  void erase(const model::config_entry& record);
  void erase(const model::intention& record);

  void check_invariants() const;

  virtual_ip_table virtual_ips;
  federation_table federation;

private:
  struct step; // one change being applied

  void insert(const model::intention_ptr& record);

  sized_tree<model::config_entry_ptr> entries_; // kind / folded name
  sized_tree<model::intention_ptr> intentions_; // folded id
  radix_tree<model::intention_ptr> by_ends_;    // destination, source, id
  model::mesh_authority_ptr authority_;
  table_indexes indexes_;
};

} // namespace praetor::storage
