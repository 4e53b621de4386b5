#pragma once

// Blocking access to external services, such as Vault and the APIs of cloud
// providers, and to the files and variables that hold their credentials.

#include "http/client/client.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::client {

struct external_tls {
  std::string authorities; // PEM; empty: the system's CAs
  std::string client_pem;  // a certificate and its key
  std::string server_name;
  bool verify = true;
};

struct external_request {
  std::string method = "GET";
  std::string url;
  std::map<std::string, std::string> headers = {};
  std::string body = {};
  external_tls tls = {};
  /// Instance metadata is never fetched through a proxy, and times out sooner.
  bool is_metadata = false;
  std::string proxy_url = {}; // empty: the proxy of the environment
  std::optional<std::chrono::milliseconds> timeout = {};
};

/// Returns an environment variable; empty if it is not set.
using variable_lookup = std::function<std::string(const std::string&)>;

/// All effects of the Vault provider and of cloud auto-join. Tests replace
/// them.
struct external_io {
  /// Succeeds on any status. Does not follow redirects.
  std::function<result<response>(const external_request&)> send;
  /// Reads a regular file of limited size.
  std::function<result<std::string>(const std::string&)> read_file;
  variable_lookup variable;
  std::function<std::int64_t()> unix_seconds;

  /// Returns the response's body. A status other than 2xx is an error.
  result<std::string> fetch(const external_request& call) const;
  result<boost::json::value> fetch_json(const external_request& call) const;
};

external_io system_io();
/// The same, but consecutive requests share their connections.
external_io keep_alive_io();

struct url_parts {
  std::string scheme; // "http" or "https"
  std::string host;   // with the port, if there is one
  std::string target; // begins with a slash
};
result<url_parts> split_url(std::string_view url);

/// Appends `path`, which begins with a slash, without doubling that slash.
std::string url_with_path(std::string_view base, std::string_view path);

/// Describes a response with an unexpected status.
error status_error(const external_request& call, const response& reply);

/// Parses a response without quoting it in errors, as it may hold secrets.
result<boost::json::value> parse_response(const external_request& call,
                                          std::string_view body);

/// The value at a path such as "auth/client_token"; null if it is absent.
const boost::json::value& value_at_path(const boost::json::value& document,
                                        std::string_view path);
/// The string at a path; empty if it is absent or of another type.
std::string text_at_path(const boost::json::value& document,
                         std::string_view path);

/// The first candidate that is not empty, for settings with fallbacks.
std::string first_nonempty(std::initializer_list<std::string_view> candidates);

/// Removes the text up to the next separator from `text` and returns it.
std::string_view take_until(std::string_view& text, char separator);

} // namespace praetor::http::client
