#include "actors/serving/http/http_session.hpp"

#include "actors/serving/admission.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/execute.hpp"

namespace praetor::actors {

bool admit_active_request(http_session_state& session, const open_request& call,
                          const http::routed& routed,
                          const std::string& token) {
  const auto& services = *session.services;
  const auto& request = *session.active().request;
  const bool is_forwarded =
      routed.placement.needs_server() &&
      (services.has_no_state ||
       defers_to_leader(routed.placement.node, services.readers->source()));
  session.usage.count(services, request, routed, !is_forwarded);
  if (throttle_request(call, services, request, routed, token))
    return false;
  auto denial = admit_request(services, request, routed, *session.stream,
                              session.usage.client());
  if (denial)
    call.answer(denial);
  return !denial;
}

} // namespace praetor::actors
