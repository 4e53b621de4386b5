#pragma once

// Decides which services have a virtual IP. As in Consul, a service gets one
// with its first sidecar or native instance, or when a config entry, an
// intention or a terminating gateway names it. It loses the address when none
// of these and no instance is left.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// Whether any service would get a virtual IP. The result may be true although
/// the last such service is gone.
bool needs_virtual_ips(const state& current);

/// Updates the virtual IPs after a command.
class virtual_ip_assigner {
public:
  explicit virtual_ip_assigner(const state& before);
  void update(state& after, modify_index at, const catalog_edits& edits,
              model::change_set& changes) const;

private:
  // Null while virtual IPs are disabled. All records count as new for the
  // command that enables them.
  std::shared_ptr<const mesh_table> mesh_;
  modify_index restored_;
};

} // namespace praetor::storage
