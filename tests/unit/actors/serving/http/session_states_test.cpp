#include "actors/serving/http/session_states.hpp"

#include <doctest/doctest.h>

#include <initializer_list>

namespace praetor::actors {
namespace session_states_test {

using enum connection_event;

connection_phase phase_after(std::initializer_list<connection_event> events) {
  auto phase = connection_phase::handshake;
  for (auto event : events)
    phase = next_phase(phase, event);
  return phase;
}

TEST_CASE("a connection lingers only after its last response is written") {
  CHECK(phase_after({handshake_done, output_flushed}) ==
        connection_phase::open);
  CHECK(phase_after({handshake_done, last_response_queued}) ==
        connection_phase::draining);
  CHECK(phase_after({handshake_done, last_response_queued, output_flushed}) ==
        connection_phase::lingering);
}

TEST_CASE("the client's EOF may come before or after the last response") {
  auto half_closed = phase_after({handshake_done, client_eof});
  CHECK(is_half_closed(half_closed));
  CHECK_FALSE(is_closing(half_closed));
  auto phase = next_phase(half_closed, last_response_queued);
  CHECK(phase ==
        phase_after({handshake_done, last_response_queued, client_eof}));
  CHECK(is_half_closed(phase));
  CHECK(is_closing(phase));
  CHECK(next_phase(phase, output_flushed) == connection_phase::lingering);
}

TEST_CASE("no event reopens a closing connection") {
  for (auto phase :
       {connection_phase::draining, connection_phase::half_closed_draining,
        connection_phase::lingering})
    for (auto event :
         {handshake_done, client_eof, last_response_queued, output_flushed})
      CHECK(is_closing(next_phase(phase, event)));
}

TEST_CASE("an event stream is open during and between its queries") {
  CHECK_FALSE(is_streaming_events(awaiting_request{}));
  CHECK_FALSE(is_streaming_events(active_request{}));
  CHECK(is_streaming_events(between_events{}));
  CHECK(is_streaming_events(active_request{.continues_event_stream = true}));
}

TEST_CASE("a forwarding ticket does not outlive its request") {
  session_activity activity =
      active_request{.stage = request_stage::forwarded{.ticket = 7}};
  CHECK(stage_if<request_stage::forwarded>(activity) != nullptr);
  CHECK(stage_if<request_stage::blocked>(activity) == nullptr);
  activity = awaiting_request{};
  CHECK(stage_if<request_stage::forwarded>(activity) == nullptr);
}

} // namespace session_states_test
} // namespace praetor::actors
