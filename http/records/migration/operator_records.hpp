#pragma once

// The JSON of /v1/operator/migration, and the checks of Consul's servers that
// precede a migration.

#include "http/rendered.hpp"
#include "protocol/model/migration/migration.hpp"
#include "protocol/model/migration/progress.hpp"

namespace praetor::http {

result<model::consul_connection> read_consul_connection(std::string_view body);

/// Compares Consul's /v1/agent/self with this cluster. `default_policy` is
/// empty if ACLs are disabled.
status check_consul_server(std::string_view self, const std::string& datacenter,
                           const std::string& default_policy);
/// Checks Consul's /v1/acl/token/self.
status check_management_token(std::string_view token);

struct migration_report {
  const model::migration& record;
  const model::migration_progress& progress;
  instant bridge_started;
  instant now;

  /// The time since this member of `progress` was known to be current.
  span lag(const model::sync_progress& copy) const;
};

rendered_ptr render_migration(const migration_report& report, bool pretty);
/// `finished` is null unless this is the response to `migrate finish`.
rendered_ptr render_no_migration(const model::migration* finished,
                                 const std::string& losses, bool pretty);

} // namespace praetor::http
