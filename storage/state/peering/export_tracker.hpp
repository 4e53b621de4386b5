#pragma once

// Derives what one peer may see from the state. After the first state, the work
// is proportional to the changes.

#include "protocol/peering/exporter.hpp"
#include "storage/state/peering/mesh_exports.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::storage {

/// The digests of all instances in a peer's catalog.
std::vector<peering::inventory_item> inventory_of(const catalog_table& imports);

class export_tracker {
public:
  /// Passes the changes since the previous call to `exports`, which must always
  /// be the same. Returns an error for each instance that cannot be exported.
  std::vector<error> update(const state& from, const model::peering& record,
                            const std::string& datacenter,
                            peering::exporter& exports);
  /// Why the peer cannot reach exported services through the mesh.
  const std::vector<std::string>& mesh_errors() const { return mesh_errors_; }

private:
  struct changes {
    std::set<peering::instance_key> instances;
    bool has_names = false;
    bool has_infrastructure = false; // servers, gateways or config entries

    void add(const model::service& instance);
  };

  void find_changes(const catalog_table& catalog, changes& found);
  void count_name(const model::service& instance, int delta, changes& found);
  void replace_proxies(const model::entry_list& proxies, changes& found);
  bool is_exported(const model::service& instance) const;
  std::vector<std::string> service_names() const;

  catalog_table::record_trees records_;
  std::optional<std::shared_ptr<const mesh_table>> mesh_;
  export_list list_;
  std::map<std::string, int> instance_counts_; // by exportable service
  std::map<peering::instance_key, model::service_entry> proxies_;
  std::vector<std::string> mesh_errors_;
};

} // namespace praetor::storage
