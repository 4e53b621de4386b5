#include "actors/serving/http/lookup_watch.hpp"

#include "actors/messages/empty_lookup_board.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/http/http_session.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "http/doctor/marker.hpp"
#include "http/options.hpp"
#include "protocol/base/error_hints.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors {
namespace watched_lookups {
namespace {

using health::lookup_target;

// A rule for a longer name would not fit into a finding anyway.
constexpr std::size_t name_bytes_max = 1024;
constexpr std::size_t program_bytes_max = 48;

lookup_target target_of(model::query_kind kind) {
  using enum model::query_kind;
  switch (kind) {
  case health_service:
  case health_checks:
  case health_connect:
  case catalog_service:
  case catalog_connect:
    return lookup_target::service;
  case catalog_services:
    return lookup_target::services;
  case health_state:
    return lookup_target::checks;
  case catalog_node:
  case health_node:
    return lookup_target::node;
  case catalog_nodes:
    return lookup_target::nodes;
  case kv_list:
  case kv_keys:
    return lookup_target::keys;
  default:
    return lookup_target::none;
  }
}

bool has_no_results(const http::rendered& response) {
  if (response.status != 200 || !response.body)
    return response.status == 404;
  const std::string_view body = *response.body;
  return body.starts_with("[]") || body.starts_with("{}") ||
         body.starts_with("null");
}

std::string_view program_of(const http::request& request) {
  const auto* program = request.find_header("User-Agent");
  return program ? std::string_view(*program).substr(0, program_bytes_max) : "";
}

health::empty_lookups::key lookup_key(http_session_state& session) {
  const auto& request = *session.active().request;
  const std::hash<std::string_view> hash;
  return {hash(token_for(*session.services, request)) +
              (3 * hash(session.stream->peer_address())) +
              (5 * hash(program_of(request))),
          hash(request.path)};
}

// The web UI and doctor say themselves what their token may not read.
bool is_application(http_session_state& session) {
  const auto& request = *session.active().request;
  return !session.stream->is_in_process() &&
         !program_of(request).starts_with("Mozilla/") &&
         request.find_header(http::doctor::marker_header) == nullptr;
}

// Spring's health indicator never sends the application's token, and works with
// an empty list. Its watch of the same list has parameters.
bool is_spring_health_check(const http::request& request) {
  return request.target == "/v1/catalog/services" &&
         program_of(request).starts_with("Apache-HttpClient/") &&
         http::token_of(request).empty();
}

void count_lookup(http_session_state& session, health::empty_lookups::key key,
                  lookup_target target, std::string_view name) {
  const auto& services = *session.services;
  auto& board = *services.readers->source().empty_lookups;
  const auto now = services.time->now();
  const std::scoped_lock lock(board.mutex);
  auto* added = board.lookups.count(key, now);
  if (!added)
    return;
  const auto& request = *session.active().request;
  auto secret = token_for(services, request);
  if (secret == model::anonymous_secret)
    secret.clear();
  *added = {.target = target,
            .name = std::string(name),
            .secret = secret,
            .sends_token = !secret.empty() && !http::token_of(request).empty(),
            // A filter expression applies after the ACLs.
            .is_confirmed = !secret.empty() && !request.has_query("filter"),
            .address = session.stream->peer_address(),
            .program = std::string(program_of(request))};
  board.has_lookups.store(true, std::memory_order_relaxed);
}

void count_denial(http_session_state& session, const std::string& error_text) {
  const auto [resource, name] = denied_write(error_text);
  const auto target = resource == "service"   ? lookup_target::service_write
                      : resource == "session" ? lookup_target::session_write
                      : resource == "key"     ? lookup_target::key_write
                                              : lookup_target::none;
  if (target != lookup_target::none && name.size() <= name_bytes_max &&
      session.services->access && is_application(session))
    count_lookup(
        session,
        {lookup_key(session).first, std::hash<std::string>()(resource + name)},
        target, name);
}

} // namespace
} // namespace watched_lookups

void lookup_watch::begin(http_session_state& session,
                         const http::routed& routed) {
  using namespace watched_lookups;
  const auto* read = std::get_if<http::read_action>(&routed.what);
  if (!session.services->access || !read || !read->query.peer.empty() ||
      read->query.name.size() > name_bytes_max)
    return;
  target_ = target_of(read->query.kind);
  name_bytes_ = static_cast<std::uint32_t>(read->query.name.size());
  is_anonymous_ = !reports_filtering(*read);
  if (target_ == lookup_target::none || read->options.index == 0)
    return;
  auto& board = *session.services->readers->source().empty_lookups;
  if (!board.has_lookups.load(std::memory_order_relaxed))
    return;
  const auto key = lookup_key(session);
  const std::scoped_lock lock(board.mutex);
  waiter_ = board.lookups.wait(key, target_, session.services->time->now());
}

void lookup_watch::end(http_session_state& session,
                       const http::rendered* response) {
  using namespace watched_lookups;
  const auto target = std::exchange(target_, lookup_target::none);
  const auto waiter = std::exchange(waiter_, nullptr);
  if (response && response->status == 403 && response->body)
    count_denial(session, *response->body);
  if (target == lookup_target::none || !response)
    return;
  const auto& services = *session.services;
  const bool is_suspect =
      has_no_results(*response) &&
      (is_anonymous_ ? !services.access->rules().allows_by_default
                     : std::ranges::count(response->headers,
                                          "X-Consul-Results-Filtered-By-ACLs",
                                          &http::header::name) > 0) &&
      is_application(session) &&
      !is_spring_health_check(*session.active().request);
  if (is_suspect) {
    const std::string_view path = session.active().request->path;
    count_lookup(session, lookup_key(session), target,
                 path.substr(path.size() -
                             std::min<std::size_t>(name_bytes_, path.size())));
  } else if (waiter && response->status < 500) {
    auto& board = *services.readers->source().empty_lookups;
    const auto key = lookup_key(session);
    const std::scoped_lock lock(board.mutex);
    board.lookups.forget(key);
  }
}

} // namespace praetor::actors
