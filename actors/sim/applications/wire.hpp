#pragma once

// The HTTP and DNS clients of simulated applications. They exchange bytes with
// a node's own sessions and responder, and use none of the product's codecs.

#include "actors/sim/world.hpp"

#include <set>

namespace praetor::actors::sim::apps {

struct http_request {
  std::string method;
  std::string target;
  std::string token;
  std::string body = {};
  span timeout = std::chrono::seconds(20);
};

struct http_response {
  int status = 0; // 0: the connection failed, or the time ran out
  std::map<std::string, std::string> headers; // by name in lower case
  std::string body;

  /// 0 without the header.
  std::uint64_t number(const std::string& header) const;
};

using response_handler = std::function<void(const http_response&)>;

/// Calls `done` exactly once, in a later event.
void send_http(world& cluster, std::size_t node, const http_request& request,
               response_handler done);

/// Sends a read as the agent's proxies do, which need no socket. While it
/// waits, `on_update` gets each new result.
void send_as_proxy(world& cluster, std::size_t node,
                   const http_request& request,
                   const response_handler& on_update, response_handler done);

/// The addresses of a name; nothing after an error or a timeout.
using dns_result = std::optional<std::set<std::string>>;

/// Sends an A query over UDP. Calls `done` exactly once, in a later event. The
/// flag says whether the response is marked as stale, which needs EDNS.
void send_dns(world& cluster, std::size_t node, const std::string& name,
              bool has_edns, std::function<void(const dns_result&, bool)> done);

} // namespace praetor::actors::sim::apps
