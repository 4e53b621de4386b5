#include "actors/serving/http/excess_connection.hpp"

#include <utility>

namespace praetor::actors {

std::string excess_connection_response() {
  // Clients match Consul's text.
  const std::string body = "Your IP is issuing too many concurrent "
                           "connections, please rate limit your calls\n";
  return "HTTP/1.1 429 Too Many Requests\r\n"
         "Connection: close\r\n"
         "Content-Type: text/plain\r\n"
         "Content-Length: " +
         std::to_string(body.size()) + "\r\n\r\n" + body;
}

http_session_actor::behavior_type
excess_connection(excess_connection_ptr self, const http_services* services) {
  auto respond = [self] {
    auto& state = self->state;
    if (!state.stream->is_ready() || std::exchange(state.has_responded, true))
      return;
    state.stream->write({{.head = excess_connection_response()}});
    state.stream->finish();
  };
  auto disconnect = [=] {
    services->time->cancel(self->state.deadline);
    self->state.stream = nullptr;
    self->quit();
  };
  return {
      [=](at::adopt, const stream_handover& handover) {
        self->state.stream = std::move(*handover.stream);
        self->state.deadline = services->time->remind(
            self, excess_connection_time_max, at::stop::value);
        respond();
      },
      [=](at::received, const received_bytes& input) {
        input.bytes->empty() ? disconnect() : respond();
      },
      [=](at::closed) { disconnect(); },
      [=](at::stop) { disconnect(); },
      [](at::written) {},
      [](at::call, const remote_request&) { return remote_reply(); },
      [](at::watch, const watch_answer&) {},
      [](at::expire, std::uint64_t) {},
      [](at::report, const std::string&) {},
  };
}

} // namespace praetor::actors
