#pragma once

// Translates a call to Consul's public gRPC services into a request to the HTTP
// API, and the response into the call's result. Authorization, limits and the
// audit log therefore have one implementation. Field numbers are those of the
// Go module github.com/hashicorp/consul/proto-public.

#include "http/api_response.hpp"
#include "http/grpc_connection.hpp"

#include <variant>

namespace praetor::http::grpc {

/// Fits the largest DNS message.
inline constexpr std::size_t request_bytes_max = 65 << 10;

/// Marks the response to a login whose bearer token could not be verified. Its
/// status is 500, like that of an outage.
inline constexpr const char* bad_credentials_header =
    "X-Praetor-Credentials-Rejected";

enum class rpc : std::uint8_t {
  login,
  logout,
  features,
  bootstrap_params,
  watch_servers,
  watch_roots,
  sign,
  dns_query,
};

struct call_result {
  grpc_code code = grpc_code::ok;
  std::string content; // the response message, or the error text
};

struct translated_call {
  rpc what{};
  std::string token = {}; // empty if the client sent none
  std::string method = "GET";
  std::string target = {};
  std::vector<header> headers = {};
  std::string body = {};
  std::string datacenter = {}; // Login and Logout
  bool wants_wan = false;      // WatchServers
  std::string dns_query = {};  // in wire format
  bool is_dns_over_tcp = false;
};

/// Returns the request, or the result of a call that is invalid. All arguments
/// except `is_server` are untrusted.
std::variant<translated_call, call_result>
translate_call(std::string_view path,
               const std::map<std::string, std::string>& metadata,
               std::string_view message, bool is_server);

/// For watches and DNS queries, a success only authorizes the call.
call_result translate_response(rpc what, const api_response& response);

/// An empty packet means that the responder has dropped the query.
call_result dns_result(std::string_view packet);

} // namespace praetor::http::grpc
