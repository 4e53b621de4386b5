#include "actors/serving/rpc/rpc_server.hpp"

#include "actors/serving/admission.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/execute.hpp"
#include "http/options.hpp"

namespace praetor::actors {

bool must_forward_to_leader(http::runs_on node, const shared_state& source) {
  return (node == http::runs_on::server || node == http::runs_on::leader) &&
         defers_to_leader(node, source);
}

bool admit_call(rpc_server_state& server, const open_request& call,
                const remote_request& origin, const http::request& request,
                const http::routed& routed) {
  const auto& with = *server.with;
  auto& opened = server.calls.at(call.number);
  opened.usage.count(
      with, request, routed,
      !must_forward_to_leader(routed.placement.node, with.readers->source()));
  // Only HTTP sessions set these. An agent's own requests, such as those for
  // alias checks and for resolving tokens, are never throttled.
  const bool is_from_client = opened.takes_parts || !opened.by.address.empty();
  if (is_from_client && has_client_limits(with) &&
      throttle_request(call, with, request, routed, http::token_of(request)))
    return false;
  auto denial =
      admit_request(with, request, routed, origin, opened.usage.client());
  if (denial)
    call.answer(denial);
  return !denial;
}

} // namespace praetor::actors
