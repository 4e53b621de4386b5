#pragma once

// A small blocking client of the HTTP API. One call is one request; nothing
// is retried. A failed call reads like `Get "URL": dial tcp ...`.

#include "http/api_response.hpp"
#include "http/client/settings.hpp"
#include "protocol/base/result.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace praetor::http::client {

struct request {
  std::string method = "GET";
  std::string path = {}; // decoded; the client escapes it
  std::string id = {};   // goes after the path, with its slashes escaped
  std::vector<std::pair<std::string, std::string>> query = {};
  std::string body = {};
  /// Takes the body of a 200 as it arrives; false ends the call.
  std::function<bool(std::string_view)> sink = {};
  /// Once true, the call ends early with errc::unavailable.
  const std::atomic<bool>* stop = nullptr;
  /// If not empty, the encoded path and query, instead of the fields above.
  std::string target = {};
  std::vector<std::string> headers = {};  // each "Name: value"
  std::chrono::milliseconds timeout = {}; // of the whole call; 0: none
  std::size_t response_bytes_max = std::string::npos;
  /// Supplies the body instead of `body`: fills the buffer and returns the
  /// number of bytes, which is 0 at the end. Nothing cancels the call.
  std::function<std::optional<std::size_t>(std::span<char>)> source = {};
  std::optional<std::uint64_t> source_bytes = {}; // if known in advance

  /// These two add a query parameter.
  void add_if(bool is_wanted, const char* name, std::string_view value = "") {
    if (is_wanted)
      query.emplace_back(name, value);
  }
  void add_unless_empty(const char* name, std::string_view value) {
    add_if(!value.empty(), name, value);
  }
};

struct response {
  long status = 0;
  std::string body;
  std::map<std::string, std::string> headers; // names in lower case
  /// Explains a redirect, or an error that has no body.
  std::string cause = {};
};

/// Why a request has no response, if the caller's settings may be the reason.
enum class transport_fault : unsigned char {
  none,
  malformed_address,
  unknown_host,
  unreachable,
  closed,
  not_tls,
  server_untrusted,
  server_expired,
  server_name,
  client_rejected,
};

/// A finished request, for `settings::observer`.
struct exchange {
  const request& sent;
  const response& received;
  std::string_view failure; // empty if the response is complete
  transport_fault fault;
};

/// A libcurl handle with the connections that earlier calls have left open.
/// libcurl reuses one only for the same host, CAs and client certificate.
using connection_cache = std::shared_ptr<void>;

class client {
public:
  explicit client(settings how) : how_(std::move(how)) {}

  const settings& how() const { return how_; }

  /// Any answer counts as success, whatever its status.
  result<response> call(const request& what) const;
  result<response> call(const request& what, connection_cache& handle) const;

  /// As call, but a status other than 200 is the error
  /// "Unexpected response code: N (BODY)".
  result<response> call_ok(const request& what) const;

  /// A request that carries the datacenter, namespace and staleness asked for.
  request read(std::string path) const;
  /// A request that carries the datacenter and namespace.
  request write(std::string method, std::string path) const;

  /// The URL as it is sent, query in the order of its names.
  std::string url(const request& what) const;

private:
  settings how_;
};

/// "Unexpected response code: N (BODY)".
error unexpected(const response& got);
/// The body, if `message` ends with that error for status 403; otherwise empty.
std::string_view denial_in(std::string_view message);

/// The printable body of an error response, without the marks of forwarding.
std::string explanation_of(const response& got);

/// "EXPLANATION (status N)", for commands that Consul lacks. An ACL denial
/// reads the same in all commands, so it has the form of `unexpected`.
error explained(const response& got);

api_response to_api_response(result<response> received);

} // namespace praetor::http::client
