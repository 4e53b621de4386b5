#pragma once

// A request for a view, and which HTTP requests are such requests.

#include "actors/messages/remote.hpp"
#include "http/action.hpp"
#include "protocol/base/fair/client_id.hpp"

namespace praetor::actors {

enum class view_mode : std::uint8_t {
  /// Ordinary blocking queries, which share their requests to the servers.
  shared,
  /// Cached, and kept current by a subscription.
  subscribed,
  /// Cached, and fetched periodically because the endpoint cannot block.
  polled,
};

struct view_query {
  /// Identifies the view. It includes the ACL token.
  std::string key;
  view_mode mode = view_mode::subscribed;
  http::cache_limits limits;
  modify_index index = 0; // wait for a higher one; 0: do not wait
  span wait{};
  std::string wait_text;  // as the client wrote it
  std::string datacenter; // empty: the local one
  bool is_for_proxy = false;
  bool allows_stale = false;
  /// Filled in only after a cache miss; see `fetch_target`.
  remote_request request;
  client_id client{}; // set only after a cache miss
  /// Identifies an anonymous client together with the path that it reads.
  std::optional<client_id> anonymous_path = {};
  update_listener on_update = {}; // see `api_request`
};

/// Returns nothing if no view serves the request. The agent's proxies get
/// cached views of all endpoints.
std::optional<view_query> view_query_of(const http::request& request,
                                        const http::action& action,
                                        const http::node_context& node,
                                        const std::string& token,
                                        bool is_from_proxy);

/// Has neither index nor wait, and ends with '?' or '&'.
std::string fetch_target(const http::request& request,
                         const http::node_context& node, view_mode mode);

/// A cheap test that rules out most requests before `view_query_of`.
bool may_use_view(const http::action& action);

} // namespace praetor::actors
