#include "http/cli/error_hints.hpp"

#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace praetor::http::cli {
namespace {

/// The flag or the variable that has set a value, or empty.
std::string setting_origin(const std::optional<std::string>& value,
                           const char* flag_name, const std::string& suffix) {
  if (!value.value_or("").empty())
    return flag_name;
  const auto env = client::process_environment();
  if (client::look_up(env, suffix).value_or("").empty())
    return {};
  return (env("PRAETOR_" + suffix) ? "PRAETOR_" : "CONSUL_") + suffix;
}

std::string untrusted_server_hint(const client::overrides& flags) {
  auto origin = setting_origin(flags.ca_file, "-ca-file", "CACERT");
  if (origin.empty())
    origin = setting_origin(flags.ca_path, "-ca-path", "CAPATH");
  if (origin.empty())
    return "The system's CAs did not sign the agent's certificate. Set "
           "-ca-file to the cluster's CA.";
  return "The CA from " + origin +
         " did not sign the agent's certificate. Use the cluster's current CA.";
}

bool header_starts_with(const client::response& response, const char* name,
                        std::string_view prefix) {
  auto header = response.headers.find(name);
  return header != response.headers.end() && header->second.starts_with(prefix);
}

// The API sends only a status and a text, so these are parts of the texts of
// `errc::in_doubt`, and of Consul's for the same causes.
constexpr auto doubtful_failures = std::to_array<std::string_view>(
    {"been applied", "was applied", "was executed", "committing log",
     "did not respond", "before it responded", "no longer the leader",
     "shutting down", "i/o deadline reached"});

bool leaves_doubt(const client::exchange& exchange) {
  using kind = client::transport_fault;
  if (exchange.sent.method == "GET")
    return false;
  if (!exchange.failure.empty())
    return exchange.fault == kind::closed || exchange.fault == kind::none;
  const auto& response = exchange.received;
  // A proxy in front of the agent sends these two.
  if (response.status == 502 || response.status == 504)
    return true;
  return response.status >= 500 &&
         std::ranges::any_of(doubtful_failures, [&](std::string_view part) {
           return response.body.find(part) != std::string::npos;
         });
}

} // namespace

// Follows the precedence of client::resolve.
std::string token_origin(const client::overrides& flags,
                         const client::settings& used) {
  if (!used.admin_token.empty())
    return "the host's token for local administration";
  if (used.token.empty())
    return "the agent's default token, because no token was given";
  if (!flags.token_file.value_or("").empty())
    return "the token from -token-file";
  std::string origin;
  if (!flags.token_file && flags.token.value_or("").empty())
    origin = setting_origin({}, "-token-file", "HTTP_TOKEN_FILE");
  if (origin.empty())
    origin = setting_origin(flags.token, "-token", "HTTP_TOKEN");
  return "the token from " + origin;
}

error_hints::error_hints(client::overrides flags, client::settings used,
                         bool is_interactive)
    : flags_(std::move(flags)), used_(std::move(used)),
      is_interactive_(is_interactive) {}

std::string error_hints::address() const {
  const bool is_socket = !used_.socket_path.empty();
  auto origin = setting_origin(flags_.address, "-http-addr", "HTTP_ADDR");
  if (origin.empty())
    origin = is_socket ? "the data directory" : "the default of -http-addr";
  // The host may begin with a user and a password.
  auto host = used_.host.substr(used_.host.rfind('@') + 1);
  return model::quoted(is_socket ? used_.socket_path
                                 : host + used_.path_prefix) +
         " (from " + origin + ")";
}

std::string error_hints::for_closed_connection() const {
  auto hint = "The server at " + address() + " sent no HTTP response. ";
  if (!used_.socket_path.empty())
    return hint + "Check that the agent is still running.";
  hint += "Check that the agent is still running, and that this is its ";
  if (used_.scheme != "https")
    return hint + "HTTP port, which is 8500 by default.";
  return hint + "HTTPS port. With verify_incoming, it requires -client-cert "
                "and -client-key from its CA.";
}

std::string error_hints::for_transport(client::transport_fault fault) const {
  using kind = client::transport_fault;
  switch (fault) {
  case kind::none:
    return {};
  case kind::malformed_address:
    return "The address " + address() +
           " is invalid. Use HOST:PORT, https://HOST:PORT or unix://PATH, with "
           "a port up to 65535.";
  case kind::unknown_host:
    return "Check the host name in " + address() + ".";
  case kind::unreachable:
    if (used_.host.ends_with(']') || used_.host.find(':') == std::string::npos)
      return "The address " + address() +
             " has no port. An agent's HTTP port is 8500 by default.";
    if (!is_interactive_)
      return {}; // the error has the address, and scripts wait on it
    return "Check that an agent is running and reachable at " + address() + ".";
  case kind::closed:
    return for_closed_connection();
  case kind::not_tls:
    return "The server at " + address() +
           " does not use TLS. Use the agent's HTTPS port, or http:// without "
           "CONSUL_HTTP_SSL and PRAETOR_HTTP_SSL.";
  case kind::server_untrusted:
    return untrusted_server_hint(flags_);
  case kind::server_expired:
    return "Check this host's clock, and the dates of the agent's certificate "
           "and its CA.";
  case kind::server_name:
    return "Set -tls-server-name to a name in the agent's certificate.";
  case kind::client_rejected:
    if (used_.client_cert.empty())
      return "The agent requires a client certificate. Set -client-cert and "
             "-client-key.";
    return "The agent rejected the client certificate " + used_.client_cert +
           " (from " +
           setting_origin(flags_.client_cert, "-client-cert", "CLIENT_CERT") +
           "). It must be valid now and signed by the agent's CA.";
  }
  return {};
}

std::string error_hints::for_rejection(const client::exchange& exchange) const {
  const auto& response = exchange.received;
  if (trimmed(response.body) ==
      "Client sent an HTTP request to an HTTPS server.")
    return "The server at " + address() + " uses TLS. Use https://.";
  if (response.status == 400 && has_unprintable(used_.token))
    return "There is a line break or another unprintable character in " +
           token_origin(flags_, used_) + ". Give only the secret ID.";
  if (response.status != 400 && response.status != 500)
    return {};
  // The API's errors about these parameters do not quote them.
  std::vector<std::string> inputs;
  for (const auto& [name, value] : exchange.sent.query)
    if (name == "filter" || name == "dc")
      inputs.push_back((name == "dc" ? "the datacenter " : "the filter ") +
                       model::quoted(value));
  if (inputs.empty())
    return {};
  return "The request used " + join_with(inputs, " and ") + ".";
}

void error_hints::observe(const client::exchange& exchange) {
  const auto& response = exchange.received;
  const std::scoped_lock guard(mutex_);
  is_in_doubt_ = leaves_doubt(exchange);
  is_filtered_ = response.headers.contains("x-consul-results-filtered-by-acls");
  // Responses to anonymous requests do not reveal that they are filtered.
  may_be_filtered_ =
      is_filtered_ ||
      (used_.token.empty() && used_.admin_token.empty() &&
       header_starts_with(response, "x-consul-default-acl-policy", "deny"));
  failure_ = exchange.failure;
  hint_.clear();
  if (!failure_.empty()) {
    hint_ = for_transport(exchange.fault);
  } else if (response.status / 100 != 3 &&
             header_starts_with(response, "content-type", "text/html")) {
    hint_ = "The server at " + address() +
            " returned a web page instead of a response of the agent's API.";
  } else if (response.status >= 400) {
    failure_ = without_remote_prefix(trimmed(response.body));
    hint_ = for_rejection(exchange);
  }
}

std::string error_hints::take(std::string_view message) {
  const std::scoped_lock guard(mutex_);
  if (hint_ == previous_hint_ ||
      message.find(failure_) == std::string_view::npos)
    return {};
  previous_hint_ = hint_;
  return printable(hint_);
}

bool error_hints::reports_doubt(std::string_view message) {
  const std::scoped_lock guard(mutex_);
  return is_in_doubt_ && message.find(failure_) != std::string_view::npos;
}

bool error_hints::is_filtered() {
  const std::scoped_lock guard(mutex_);
  return is_filtered_;
}

bool error_hints::may_be_filtered() {
  const std::scoped_lock guard(mutex_);
  return may_be_filtered_;
}

} // namespace praetor::http::cli
