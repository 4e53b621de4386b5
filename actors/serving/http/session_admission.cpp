#include "actors/serving/http/http_session.hpp"

#include "actors/serving/admission.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/execute.hpp"

namespace praetor::actors {

void begin_counting(http_session_state& session, const open_request& call,
                    const std::string& token) {
  const auto& services = *session.services;
  const auto& request = *session.active().request;
  session.usage.begin(call, services, token);
  // The agent's own requests have no client, and their jobs report failures.
  if (!session.stream->is_in_process())
    session.outcome.begin(services, request, symptoms::channel::http);
  else if (request.find_header(client_header) != nullptr)
    session.outcome.begin(services, request, symptoms::channel::grpc);
}

void end_counting(http_session_state& session, const http::rendered* response) {
  const auto& services = *session.services;
  if (response)
    session.usage.end(services, *response);
  session.lookup.end(session, response);
  if (auto sample = session.outcome.end(
          services, response ? response->status : 0,
          response && response->body ? *response->body : std::string_view()))
    describe_request(services, *std::move(sample),
                     {.address = session.stream->peer_address()},
                     session.usage.client(), session.active().request.get());
}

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
  // The account changes when a client agent resolves the token, but the lookup
  // stays the same.
  const auto reader =
      token.empty() ? session.usage.client() : client_of(token, {});
  if (session.outcome.on_routed(services, request, routed, reader))
    session.outcome.await_name(services,
                               {.address = session.stream->peer_address()},
                               session.usage.client(), request);
  session.lookup.begin(session, routed);
  identify_connection(session, call, token);
  if (throttle_request(call, services, request, routed, token))
    return false;
  auto denial = admit_request(services, request, routed, *session.stream,
                              session.usage.client());
  if (denial)
    call.answer(denial);
  return !denial;
}

} // namespace praetor::actors
