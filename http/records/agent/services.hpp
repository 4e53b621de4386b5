#pragma once

// Responses of the agent API about locally registered services and checks.

#include "http/agent_action.hpp"
#include "http/records/agent/list_filter.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::http {

/// GET /v1/agent/services: the services that match `filter` and that the caller
/// may read.
rendered_ptr render_local_services(const model::local_state& local,
                                   std::string_view datacenter,
                                   const std::string& filter,
                                   acl_list_filter acls, bool pretty);

/// GET /v1/agent/checks: the checks that match `filter` and that the caller may
/// read.
rendered_ptr render_local_checks(const model::local_state& local,
                                 const std::string& filter,
                                 acl_list_filter acls, bool pretty);

/// The `ContentHash` of a service, which hash-based blocking queries wait on.
std::string service_content_hash(const model::service& service);

/// GET /v1/agent/service/:id.
rendered_ptr render_local_service(const model::service& service,
                                  std::string_view datacenter, bool pretty);

/// GET /v1/agent/health/service/id/:id.
rendered_ptr render_local_health(const model::local_state& local,
                                 std::string_view datacenter,
                                 const agent::health_by_id& query, bool pretty);

/// GET /v1/agent/health/service/name/:name.
rendered_ptr render_local_health(const model::local_state& local,
                                 std::string_view datacenter,
                                 const agent::health_by_name& query,
                                 bool pretty);

} // namespace praetor::http
