#include "actors/serving/http/own_api.hpp"

#include "actors/serving/http/http_session.hpp"
#include "http/intention_policy.hpp"

#include <caf/send.hpp>

#include <charconv>

namespace praetor::actors {
namespace {

// Where the session's answers go. The client owns the session and the session
// this, so it does not own the client.
class inner_stream final : public io::byte_stream {
public:
  inner_stream(caf::weak_actor_ptr to, std::uint64_t number)
      : to_(std::move(to)), number_(number) {}
  ~inner_stream() override { close(); }

  void write(std::vector<http::connection::piece> pieces) override {
    for (auto& one : pieces) {
      if (!one.head.empty())
        give(std::make_shared<const std::string>(std::move(one.head)));
      if (one.body)
        give(std::move(one.body));
    }
  }
  std::size_t queued_bytes() const override { return 0; }
  void set_reading(bool) override {}
  void finish() override { close(); }
  void close() override {
    if (!std::exchange(closed_, true))
      tell(caf::make_message(at::closed::value, number_));
  }
  std::string peer_address() const override { return "127.0.0.1"; }
  bool is_in_process() const override { return true; }

private:
  void give(std::shared_ptr<const std::string> bytes) {
    tell(caf::make_message(at::received::value, number_,
                           received_bytes{std::move(bytes)}));
  }
  void tell(caf::message what) {
    if (auto alive = caf::actor_cast<caf::strong_actor_ptr>(to_))
      alive->enqueue(nullptr, caf::make_message_id(), std::move(what), nullptr);
  }

  caf::weak_actor_ptr to_;
  std::uint64_t number_;
  bool closed_ = false;
};

std::string_view header_value(std::string_view head, std::string_view name) {
  auto at = head.find("\r\n" + std::string(name) + ": ");
  if (at == head.npos)
    return {};
  head.remove_prefix(at + name.size() + 4);
  return head.substr(0, head.find("\r\n"));
}

} // namespace

void own_api::get(const std::string& target, const std::string& token,
                  bool uses_cache) {
  arriving_.clear();
  if (!session_) {
    session_ = open_();
    auto stream = std::make_shared<std::unique_ptr<io::byte_stream>>(
        std::make_unique<inner_stream>(to_, number_));
    caf::anon_send(session_, at::adopt::value, stream_handover{stream});
  }
  auto text = "GET " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\n";
  if (!token.empty())
    text += "X-Consul-Token: " + token + "\r\n";
  if (uses_cache)
    text += "Cache-Control: must-revalidate, stale-if-error=2147483647\r\n";
  caf::anon_send(session_, at::received::value,
                 received_bytes{std::make_shared<const std::string>(
                     std::move(text) + "\r\n")});
}

// These are our own bytes, so their form is known.
std::optional<own_api::answer> own_api::take(const received_bytes& part) {
  arriving_ += *part.bytes;
  auto end = arriving_.find("\r\n\r\n");
  if (end == arriving_.npos)
    return {};
  auto head = std::string_view(arriving_).substr(0, end + 2);
  std::size_t size = 0;
  auto length = header_value(head, "Content-Length");
  std::from_chars(length.data(), length.data() + length.size(), size);
  if (arriving_.size() - end - 4 < size)
    return {};
  answer found;
  std::from_chars(head.data() + 9, head.data() + 12, found.status);
  found.index = header_value(head, "X-Consul-Index");
  found.hash = header_value(head, "X-Consul-Contenthash");
  found.denies_by_default =
      header_value(head, http::intention_policy_header) == "deny";
  found.body = arriving_.substr(end + 4, size);
  std::string().swap(arriving_); // its memory goes as well
  return found;
}

void own_api::drop() {
  if (session_)
    caf::anon_send(session_, at::closed::value);
  session_ = nullptr;
  arriving_.clear();
}

} // namespace praetor::actors
