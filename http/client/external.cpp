#include "http/client/external.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/public_text.hpp"

#include <sys/stat.h>

#include <ctime>
#include <mutex>

namespace praetor::http::client {
namespace {

constexpr std::chrono::seconds external_timeout{30};
constexpr std::chrono::seconds metadata_timeout{5};
// One page of a cloud's instance list can have several megabytes.
constexpr std::size_t external_response_bytes_max = std::size_t{32} << 20;
constexpr off_t credential_file_bytes_max = off_t{5} << 20;
constexpr std::size_t quoted_response_bytes_max = 400;

result<response> send_external(const external_request& call,
                               connection_cache& connections) {
  auto url = split_url(call.url);
  if (!url)
    return url.failure();
  settings connection;
  connection.scheme = url->scheme;
  connection.host = url->host;
  connection.authorities = call.tls.authorities;
  connection.client_pem = call.tls.client_pem;
  connection.tls_server_name = call.tls.server_name;
  connection.verify = call.tls.verify;
  connection.uses_proxy = !call.is_metadata;
  connection.proxy_url = call.proxy_url;
  request message;
  message.method = call.method;
  message.target = url->target;
  message.body = call.body;
  message.timeout = call.timeout.value_or(call.is_metadata ? metadata_timeout
                                                           : external_timeout);
  message.response_bytes_max = external_response_bytes_max;
  for (auto& [name, value] : call.headers) {
    if (value.find_first_of("\r\n") != value.npos)
      return bad_input("the value for header " + name + " has a line break");
    message.headers.emplace_back(name).append(": ").append(value);
  }
  return client(std::move(connection)).call(message, connections);
}

// A pipe or a device could block the thread or exhaust the memory.
result<std::string> read_credential_file(const std::string& path) {
  struct stat file = {};
  if (::stat(path.c_str(), &file) == 0 &&
      (!S_ISREG(file.st_mode) || file.st_size > credential_file_bytes_max))
    return bad_input(path + " is not a regular file of at most " +
                     std::to_string(credential_file_bytes_max) + " bytes");
  return read_file(path);
}

std::string describe_call(const external_request& call) {
  return printable(call.method + " " + call.url.substr(0, call.url.find('?')));
}

} // namespace

result<std::string> external_io::fetch(const external_request& call) const {
  auto reply = send(call);
  if (!reply)
    return reply.failure();
  if (reply->status / 100 != 2)
    return status_error(call, *reply);
  return std::move(reply->body);
}

result<boost::json::value>
external_io::fetch_json(const external_request& call) const {
  auto body = fetch(call);
  if (!body)
    return body.failure();
  return parse_response(call, *body);
}

external_io system_io() {
  auto send = [](const external_request& call) {
    connection_cache connections;
    return send_external(call, connections);
  };
  return {send, read_credential_file,
          [](const std::string& name) {
            return process_environment()(name).value_or("");
          },
          [] { return static_cast<std::int64_t>(std::time(nullptr)); }};
}

external_io keep_alive_io() {
  struct idle_connections {
    std::mutex mutex;
    connection_cache cache;

    connection_cache exchange(connection_cache next) {
      const std::scoped_lock lock(mutex);
      return std::exchange(cache, std::move(next));
    }
  };
  auto io = system_io();
  io.send = [idle = std::make_shared<idle_connections>()](
                const external_request& call) {
    auto connections = idle->exchange(nullptr);
    auto reply = send_external(call, connections);
    // After a timeout, libcurl would use a dead HTTP/2 connection again.
    if (reply)
      idle->exchange(std::move(connections));
    return reply;
  };
  return io;
}

result<url_parts> split_url(std::string_view url) {
  if (!url.starts_with("http://") && !url.starts_with("https://"))
    return bad_input("the URL must begin with http:// or https://");
  url_parts parts;
  parts.scheme = take_until(url, ':');
  url.remove_prefix(2);
  parts.host = take_until(url, '/');
  parts.target = "/" + std::string(url);
  if (parts.host.empty() || !consists_of(parts.host, "-._:[]"))
    return bad_input("the URL has no valid host");
  return parts;
}

std::string url_with_path(std::string_view base, std::string_view path) {
  return std::string(trimmed(base, "/")).append(path);
}

error status_error(const external_request& call, const response& reply) {
  auto code = reply.status == 404   ? errc::not_found
              : reply.status == 403 ? errc::denied
                                    : errc::io;
  // Some services repeat the request's credentials in an error.
  auto body = reply.body;
  for (auto& [name, value] : call.headers)
    if (!value.empty() &&
        (name == "Authorization" || name == "x-amz-security-token"))
      body.resize(
          std::min(body.size(), body.find(value.substr(value.rfind(' ') + 1))));
  return fail(
      code, describe_call(call) + ": status " + std::to_string(reply.status) +
                ": " +
                printable(trimmed(body).substr(0, quoted_response_bytes_max)));
}

result<boost::json::value> parse_response(const external_request& call,
                                          std::string_view body) {
  auto document = parse_json_document(body);
  if (!document)
    return fail(errc::io, describe_call(call) + ": the response is not JSON");
  return document;
}

const boost::json::value& value_at_path(const boost::json::value& document,
                                        std::string_view path) {
  auto* value = &document;
  while (!path.empty())
    value = &member_of(*value, take_until(path, '/'));
  return *value;
}

std::string text_at_path(const boost::json::value& document,
                         std::string_view path) {
  auto* text = value_at_path(document, path).if_string();
  return text ? std::string(*text) : std::string();
}

std::string first_nonempty(std::initializer_list<std::string_view> candidates) {
  for (auto candidate : candidates)
    if (!candidate.empty())
      return std::string(candidate);
  return {};
}

std::string_view take_until(std::string_view& text, char separator) {
  auto piece = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), piece.size() + 1));
  return piece;
}

} // namespace praetor::http::client
