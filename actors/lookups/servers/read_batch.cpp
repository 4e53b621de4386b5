#include "actors/lookups/servers/read_batch.hpp"

#include <algorithm>
#include <tuple>

namespace praetor::actors {
namespace {

// The headers include the ACL token.
auto without_ticket(const remote_request& request) {
  const auto& [ticket, node, method, target, headers, body, shows_wan_addresses,
               received_at, policy, copy, on_update, plan] = request;
  return std::tie(target, headers, node, method, body, shows_wan_addresses,
                  plan);
}

} // namespace

bool can_share_response(const remote_request& request) {
  return is_read(request) && policy_of(request).has(http::trait::shared);
}

void read_batch::add(remote_request&& request, caf::response_promise client) {
  const auto hash = std::hash<std::string>()(request.target);
  auto same = std::ranges::find_if(groups_, [&](const group& waiting) {
    return waiting.target_hash == hash &&
           without_ticket(waiting.request) == without_ticket(request);
  });
  if (same == groups_.end())
    same = groups_.insert(same, {std::move(request), {}, hash});
  same->clients.push_back(std::move(client));
}

} // namespace praetor::actors
