#include "protocol/base/errors.hpp"

#include "protocol/base/error_hints.hpp"

#include <charconv>

namespace praetor {
namespace {

namespace error_texts {

constexpr std::string_view no_leader = "No cluster leader";
constexpr std::string_view no_known_server = "No known Consul servers";
constexpr std::string_view no_reachable_server = "no server can be reached";
constexpr std::string_view token_not_found = "ACL not found";
constexpr std::string_view not_bootstrapped =
    "ACL system must be bootstrapped before making any requests that require "
    "authorization: ACL not found";
// The command line also talks to Consul, which sends this since 1.15.
constexpr std::string_view consul_token_not_found =
    "token does not exist: ACL not found";
constexpr std::string_view denied = "Permission denied";
constexpr std::string_view denied_accessor =
    "Permission denied: token with AccessorID '";
constexpr std::string_view lacks = "' lacks ";
constexpr std::string_view server_rate =
    "rate limit exceeded, try again later or against a different server";
constexpr std::string_view leader_rate =
    "rate limit exceeded for operation that can only be performed by the "
    "leader, try again later";
constexpr std::string_view agent_rate = "RPC rate limit exceeded";
constexpr std::string_view write_overload =
    "the servers are overloaded with writes, try again later";
constexpr std::string_view queue_full = "queue full";
constexpr std::string_view query_not_found = "Query not found";

} // namespace error_texts

error known_error(errc code, std::string_view head,
                  std::string_view detail = {}) {
  std::string text(head);
  if (!detail.empty())
    text.append(": ").append(detail);
  return fail(code, std::move(text));
}

// The inverse of `known_error`.
bool has_error_head(std::string_view text, std::string_view head) {
  text = without_remote_prefix(text);
  return text.starts_with(head) &&
         (text.size() == head.size() || text[head.size()] == ':');
}

} // namespace

std::string_view without_remote_prefix(std::string_view text) {
  while (text.starts_with(remote_error_prefix))
    text.remove_prefix(remote_error_prefix.size());
  return text;
}

error no_leader() {
  return known_error(errc::no_leader, error_texts::no_leader);
}

bool is_no_leader(std::string_view text) {
  return has_error_head(text, error_texts::no_leader);
}

error no_known_server() {
  return known_error(errc::no_leader, error_texts::no_known_server);
}

error no_reachable_server(std::string_view detail) {
  auto failure =
      known_error(errc::no_leader, error_texts::no_reachable_server, detail);
  failure.text.insert(0, remote_error_prefix);
  return failure;
}

bool is_no_server(std::string_view text) {
  return has_error_head(text, error_texts::no_known_server) ||
         has_error_head(text, error_texts::no_reachable_server);
}

error token_not_found(std::string_view detail) {
  return known_error(errc::denied, error_texts::token_not_found, detail);
}

error acls_not_bootstrapped() {
  return known_error(errc::denied, error_texts::not_bootstrapped);
}

bool is_token_not_found(std::string_view text) {
  return has_error_head(text, error_texts::token_not_found) ||
         has_error_head(text, error_texts::not_bootstrapped) ||
         has_error_head(text, error_texts::consul_token_not_found);
}

error permission_denied(std::string_view reason) {
  return known_error(errc::denied, error_texts::denied, reason);
}

bool is_permission_denied(std::string_view text) {
  return has_error_head(text, error_texts::denied);
}

error accessor_lacks(std::string_view accessor, std::string_view missing) {
  // Legacy tokens have no accessor.
  if (accessor.empty())
    return permission_denied(std::string("token lacks ").append(missing));
  return fail(errc::denied, std::string(error_texts::denied_accessor)
                                .append(accessor)
                                .append(error_texts::lacks)
                                .append(missing));
}

std::string without_accessor(std::string_view text) {
  auto end = text.find(error_texts::lacks);
  if (end == std::string_view::npos ||
      !without_remote_prefix(text).starts_with(error_texts::denied_accessor))
    return std::string(text);
  return accessor_lacks({}, text.substr(end + error_texts::lacks.size())).text;
}

bool is_token_unresolved(std::string_view text) {
  return without_remote_prefix(text).starts_with(
      accessor_lacks(unresolved_accessor, {}).text);
}

error server_rate_limited() {
  return known_error(errc::unavailable, error_texts::server_rate);
}

error leader_rate_limited() {
  return known_error(errc::unavailable, error_texts::leader_rate);
}

error agent_rate_limited() {
  auto failure = known_error(errc::unavailable, error_texts::agent_rate);
  failure.cause = error_cause::agent_rate_limit;
  return failure;
}

bool is_rate_limited(std::string_view text) {
  return has_error_head(text, error_texts::server_rate) ||
         has_error_head(text, error_texts::leader_rate) ||
         has_error_head(text, error_texts::agent_rate);
}

constexpr std::string_view outdated_fence_text =
    "the write may be older than another of its agent: fence=";

error outdated_fence(std::int64_t valid_fence) {
  return fail(errc::unavailable,
              std::string(outdated_fence_text) + std::to_string(valid_fence));
}

std::int64_t valid_fence_in(std::string_view text) {
  std::int64_t fence = 0;
  if (text.starts_with(outdated_fence_text))
    std::from_chars(text.data() + outdated_fence_text.size(),
                    text.data() + text.size(), fence);
  return fence;
}

error write_overload() {
  return known_error(errc::unavailable, error_texts::write_overload);
}

bool is_write_overload(std::string_view text) {
  return has_error_head(text, error_texts::write_overload);
}

error queue_full(std::string_view detail) {
  return known_error(errc::unavailable, error_texts::queue_full, detail);
}

bool is_queue_full(std::string_view text) {
  // Agents relay this error in CAF's notation, as a quoted argument.
  text = without_remote_prefix(text);
  if (text.starts_with("system_error("))
    text.remove_prefix(text.find('"') + 1);
  return has_error_head(text, error_texts::queue_full);
}

error query_not_found() {
  return known_error(errc::not_found, error_texts::query_not_found);
}

bool is_query_not_found(std::string_view text) {
  return has_error_head(text, error_texts::query_not_found);
}

std::string denied_accessor(std::string_view text) {
  text = without_remote_prefix(text);
  if (!text.starts_with(error_texts::denied_accessor))
    return {};
  text.remove_prefix(error_texts::denied_accessor.size());
  return std::string(text.substr(0, text.find('\'')));
}

std::pair<std::string, std::string> denied_write(std::string_view text) {
  constexpr std::string_view before = "lacks permission '";
  constexpr std::string_view between = ":write' on \"";
  const auto start = text.find(before);
  if (start == std::string_view::npos)
    return {};
  text.remove_prefix(start + before.size());
  // A session's node is named only to a token that may read it.
  if (text.starts_with("session:write' on the "))
    return {"session", ""};
  const auto resource = text.substr(0, text.find(':'));
  if (!text.substr(resource.size()).starts_with(between))
    return {};
  text.remove_prefix(resource.size() + between.size());
  const auto end = text.find_first_of("\"\\");
  if (end == std::string_view::npos || text[end] != '"')
    return {}; // the name has escapes
  return {std::string(resource), std::string(text.substr(0, end))};
}

// With ACLs, the authorization notices it first.
bool is_service_missing(std::string_view text) {
  return text.find("Unknown service '") != std::string_view::npos ||
         text.find("Missing service registration") != std::string_view::npos;
}

bool is_host_revoked(std::string_view text) {
  return text.starts_with("this host was revoked");
}

bool is_network_unreachable(std::string_view text) {
  return text.ends_with("network is unreachable");
}

bool mentions_tls(std::string_view text) {
  for (const auto* word : {"tls: ", " TLS", "during the handshake"})
    if (text.find(word) != std::string_view::npos)
      return true;
  return false;
}

bool is_connection_refused(std::string_view text) {
  return text.ends_with("connection refused") ||
         text.ends_with("Connection refused");
}

} // namespace praetor
