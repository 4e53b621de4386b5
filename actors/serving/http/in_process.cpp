#include "actors/serving/http/http_session.hpp"

#include "actors/serving/rpc/forwarding.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

class in_process_stream final : public io::byte_stream {
public:
  in_process_stream(caf::response_promise caller, std::string address)
      : caller_(std::move(caller)), address_(std::move(address)) {}

  void respond(remote_reply reply) {
    if (auto caller = std::exchange(caller_, std::nullopt))
      caller->deliver(std::move(reply));
  }
  void close() override {
    remote_reply reply;
    reply.failure = fail(errc::unavailable, "EOF");
    respond(std::move(reply));
  }

  void write(std::vector<http::connection::piece> /*pieces*/) override {}
  std::size_t queued_bytes() const override { return 0; }
  void set_reading(bool /*on*/) override {}
  void finish() override { close(); }
  std::string peer_address() const override { return address_; }
  bool is_in_process() const override { return true; }

private:
  std::optional<caf::response_promise> caller_;
  std::string address_;
};

// On a socket, `http::connection` does this.
void limit_in_process_body(http::request& request, const http::limits& limits) {
  if (request.body.empty())
    return;
  request.body_length = request.body.size();
  request.body_max = limits.body_bytes_for ? limits.body_bytes_for(request)
                                           : limits.body_bytes;
  request.body_too_large = request.body_length > request.body_max;
  if (request.body_too_large)
    request.body.clear();
}

} // namespace

bool activate_in_process(http_session_state& session,
                         const remote_request& call,
                         caf::response_promise caller) {
  PRAETOR_ASSERT(session.is<awaiting_request>());
  auto parsed = std::make_shared<http::request>(request_of(call));
  const auto* client = parsed->find_header(client_header);
  session.stream = std::make_unique<in_process_stream>(
      std::move(caller), client ? *client : "127.0.0.1");
  session.usage.forget_host();
  if (!http::read_target(*parsed)) {
    respond_in_process(*session.stream,
                       *http::error_reply(400, "400 Bad Request"), nullptr);
    return false;
  }
  limit_in_process_body(*parsed, session.services->bounds);
  session.activity = active_request{.request = std::move(parsed)};
  session.active().on_update = call.on_update;
  return true;
}

void respond_in_process(io::byte_stream& stream, const http::rendered& response,
                        const http::read_source* source) {
  auto reply = reply_head_of(
      response, source && source->is_cache_only ? nullptr : source);
  if (response.body)
    reply.body = *response.body;
  reply.records = response.records;
  static_cast<in_process_stream&>(stream).respond(std::move(reply));
}

} // namespace praetor::actors
