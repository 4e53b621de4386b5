#pragma once

// Responses of the agent's service mesh endpoints.

#include "http/pki/mesh_certificates.hpp"
#include "http/rendered.hpp"
#include "protocol/model/records.hpp"

namespace praetor::http {

/// Adds the `X-Cache` header of Consul's agent cache.
rendered_ptr with_cache_status(const rendered_ptr& response, bool is_hit);

/// GET /v1/agent/connect/ca/leaf/:service.
rendered_ptr render_leaf(const std::string& service, const issued_leaf& leaf,
                         modify_index index, bool pretty);

/// POST /v1/agent/connect/authorize.
rendered_ptr render_authorization(bool is_authorized, const std::string& reason,
                                  bool pretty);

/// A registered proxy and the state of its xDS stream.
struct proxy_status {
  std::string node;
  const model::service* proxy = nullptr;
  std::string status;
  std::string address = {}; // of the xDS client
  std::string error_text = {};
};

/// GET /v1/agent/connect/proxies.
rendered_ptr render_proxy_statuses(const std::vector<proxy_status>& proxies,
                                   bool pretty);

/// One agent's contribution to the list of all proxies in the datacenter.
struct agent_proxy_list {
  std::string response_body; // the agent's own list; empty if it sent none
  std::vector<proxy_status> fallback; // used if the body is not valid JSON
};

/// Concatenates the proxy lists of several agents.
rendered_ptr render_proxy_lists(const std::vector<agent_proxy_list>& agents,
                                bool pretty);

} // namespace praetor::http
