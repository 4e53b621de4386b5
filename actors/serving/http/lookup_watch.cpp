#include "actors/serving/http/lookup_watch.hpp"

#include "actors/messages/empty_lookup_board.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/http/http_session.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "http/doctor/marker.hpp"
#include "http/options.hpp"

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
  waiter_ = board.lookups.wait(key);
}

void lookup_watch::end(http_session_state& session,
                       const http::rendered* response) {
  using namespace watched_lookups;
  const auto target = std::exchange(target_, lookup_target::none);
  const auto waiter = std::exchange(waiter_, nullptr);
  if (target == lookup_target::none || !response)
    return;
  const auto& services = *session.services;
  const bool is_suspect =
      has_no_results(*response) &&
      (is_anonymous_ ? !services.access->rules().allows_by_default
                     : std::ranges::count(response->headers,
                                          "X-Consul-Results-Filtered-By-ACLs",
                                          &http::header::name) > 0) &&
      is_application(session);
  if (!is_suspect && (!waiter || response->status >= 500))
    return;
  auto& board = *services.readers->source().empty_lookups;
  const auto key = lookup_key(session);
  const auto now = services.time->now();
  const std::scoped_lock lock(board.mutex);
  if (!is_suspect)
    return board.lookups.forget(key);
  auto* added = board.lookups.count(key, now);
  if (!added)
    return;
  const auto& request = *session.active().request;
  const auto& path = request.path;
  *added = {.target = target,
            .name = path.substr(
                path.size() - std::min<std::size_t>(name_bytes_, path.size())),
            .secret = is_anonymous_ ? "" : token_for(services, request),
            .sends_token = !is_anonymous_ && !http::token_of(request).empty(),
            // A filter expression applies after the ACLs.
            .is_confirmed = !is_anonymous_ && !request.has_query("filter"),
            .address = session.stream->peer_address(),
            .program = std::string(program_of(request))};
  board.has_lookups.store(true, std::memory_order_relaxed);
}

} // namespace praetor::actors
