#include "actors/serving/http/http_session.hpp"

#include "actors/serving/rpc/forwarding.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

class in_process_stream final : public io::byte_stream {
public:
  explicit in_process_stream(caf::response_promise caller)
      : caller_(std::move(caller)) {}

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
  std::string peer_address() const override { return "127.0.0.1"; }
  bool is_in_process() const override { return true; }

private:
  std::optional<caf::response_promise> caller_;
};

} // namespace

bool activate_in_process(http_session_state& session,
                         const remote_request& call,
                         caf::response_promise caller) {
  PRAETOR_ASSERT(session.is<awaiting_request>());
  session.stream = std::make_unique<in_process_stream>(std::move(caller));
  auto parsed = std::make_shared<http::request>(request_of(call));
  if (!http::read_target(*parsed)) {
    respond_in_process(*session.stream,
                       *http::error_reply(400, "400 Bad Request"), nullptr);
    return false;
  }
  session.activity = active_request{.request = std::move(parsed)};
  return true;
}

void respond_in_process(io::byte_stream& stream, const http::rendered& response,
                        const http::read_source* source) {
  auto reply = reply_head_of(
      response, source && source->is_cache_only ? nullptr : source);
  if (response.body)
    reply.body = *response.body;
  static_cast<in_process_stream&>(stream).respond(std::move(reply));
}

} // namespace praetor::actors
