#pragma once

// Summarizes the catalog from its counters and its failing checks. Instances
// that pass are examined only if ACLs or a filter may hide some of them.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/health_summary.hpp"
#include "storage/state/catalog/catalog_table.hpp"

#include <functional>
#include <unordered_map>
#include <unordered_set>

namespace praetor::storage {

/// Whether the token may read every node and service. Null: ACLs are disabled.
bool reads_whole_catalog(const model::authorizer* who);

/// The part of a catalog that one request sees. The catalog and the authorizer
/// must outlive it.
class catalog_summary {
public:
  using instance_filter =
      std::function<bool(const catalog_table::service_ptr&)>;

  catalog_summary(const catalog_table& catalog, const model::authorizer* who,
                  const instance_filter& is_wanted = {});

  /// Sorted by name.
  std::vector<model::service_summary>
  services(bool with_instances = false) const;
  /// Round-trip times are from the node `near`.
  std::vector<model::node_summary> nodes(const std::string& near,
                                         bool with_instances) const;
  /// The nodes and instances outside maintenance, or nothing if none fails.
  std::vector<model::health_subject> subjects() const;
  bool acls_hide_instances() const { return acls_hide_instances_; }

private:
  struct failure {
    model::health_level level = model::health_level::passing;
    catalog_table::check_ptr cause;

    void add(const catalog_table::check_ptr& check);
  };

  void recount(const std::vector<const model::service*>& visible);
  void find_failures();
  const model::service* visible_owner(const model::service& instance) const;
  bool is_counted(const model::service& instance) const;
  bool may_see(const model::check& check) const;
  std::string last_kind(const std::string& name) const;

  const catalog_table& catalog_;
  const model::authorizer* who_; // null if it hides nothing
  instance_census census_;
  std::unordered_set<const model::service*> hidden_;
  std::unordered_map<const model::service*, failure> failing_instances_;
  std::unordered_map<std::string, failure> failing_nodes_; // by folded name
  bool acls_hide_instances_ = false;
};

model::catalog_totals totals_of(const catalog_table& catalog);
/// The nodes with a failing check, each with its services and those checks.
model::node_info_list nodes_with_failures(const catalog_table& catalog);

} // namespace praetor::storage
