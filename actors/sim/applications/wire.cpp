#include "actors/sim/applications/wire.hpp"

#include "actors/serving/http/http_session.hpp"
#include "http/records/render_records.hpp"

#include <caf/send.hpp>
#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

using namespace std::literals;

constexpr span loopback_delay = 50us;
constexpr span resolver_timeout = 5s; // as in glibc

// Removes the text up to the separator from `rest`, and returns it.
std::string take_until(std::string_view& rest, std::string_view separator) {
  auto end = std::min(rest.find(separator), rest.size());
  std::string taken(rest.substr(0, end));
  rest.remove_prefix(std::min(end + separator.size(), rest.size()));
  return taken;
}

// A truncated response has status 0.
http_response parse_response(std::string_view rest) {
  if (rest.find("\r\n\r\n") == std::string_view::npos)
    return {};
  http_response response;
  take_until(rest, " ");
  response.status = std::stoi(take_until(rest, "\r\n"));
  while (!rest.starts_with("\r\n")) {
    auto name = take_until(rest, ": ");
    for (auto& letter : name)
      letter = static_cast<char>(std::tolower(letter));
    response.headers[name] = take_until(rest, "\r\n");
  }
  rest.remove_prefix(2);
  if (!response.headers.contains("transfer-encoding")) {
    response.body = rest;
    return rest.size() < response.number("content-length") ? http_response()
                                                           : response;
  }
  while (!rest.empty()) {
    auto size = std::stoul(take_until(rest, "\r\n"), nullptr, 16);
    if (size == 0)
      return response;
    response.body += rest.substr(0, size);
    rest.remove_prefix(std::min(size + 2, rest.size()));
  }
  return {};
}

struct http_exchange {
  response_handler done;
  std::string received = {};
  http_session_actor session = {};

  void complete() {
    if (session)
      caf::anon_send(session, at::closed::value);
    if (auto handler = std::exchange(done, nullptr))
      handler(parse_response(received));
  }
};

class application_stream final : public io::byte_stream {
public:
  application_stream(timeline& time, std::shared_ptr<http_exchange> exchange)
      : time_(time), exchange_(std::move(exchange)) {}

  void write(std::vector<http::connection::piece> pieces) override {
    for (const auto& piece : pieces)
      exchange_->received.append(piece.head)
          .append(piece.body ? *piece.body : "");
    caf::anon_send(exchange_->session, at::written::value);
  }
  std::size_t queued_bytes() const override { return 0; }
  void set_reading(bool) override {}
  void finish() override {
    time_.after(loopback_delay,
                [exchange = exchange_] { exchange->complete(); });
  }
  void close() override {
    exchange_->session = nullptr;
    finish();
  }
  std::string peer_address() const override { return "127.0.0.1"; }

private:
  timeline& time_;
  std::shared_ptr<http_exchange> exchange_;
};

// A node that is down, or crashes during a pause, resets the connection.
void await_accept(world& cluster, network::sender node,
                  const std::shared_ptr<http_exchange>& exchange) {
  cluster.time.after(100ms, [&cluster, node, exchange] {
    if (!cluster.net().is_alive(node))
      exchange->complete();
    else if (exchange->done && !exchange->session)
      await_accept(cluster, node, exchange);
  });
}

http_response response_of(const http::api_response& response) {
  return {response.status,
          {{"x-consul-index", std::to_string(response.index)}},
          response.records ? http::render_records(*response.records)
                           : response.body};
}

// A proxy notices the end of its agent by the end of its stream.
void await_end(world& cluster, network::sender node,
               const std::shared_ptr<response_handler>& pending) {
  cluster.time.after(1s, [&cluster, node, pending] {
    if (*pending && cluster.net().is_alive(node))
      await_end(cluster, node, pending);
    else if (auto done = std::exchange(*pending, nullptr))
      done({});
  });
}

// RFC 1035, section 4.1, and RFC 6891, section 6.1.
std::string encode_question(std::string_view name, bool has_edns) {
  auto packet = "\0\7\1\0\0\1\0\0\0\0\0"s + (has_edns ? '\1' : '\0');
  while (!name.empty()) {
    auto label = take_until(name, ".");
    packet += static_cast<char>(label.size()) + label;
  }
  packet += "\0\0\1\0\1"sv;
  if (has_edns)
    packet += "\0\0\x29\x10\0\0\0\0\0\0\0"sv;
  return packet;
}

// The last option is the extended error 3 or 19 (RFC 8914).
bool has_stale_mark(std::string_view packet) {
  using namespace std::string_view_literals;
  return packet.ends_with("\0\x0f\0\x02\0\x03"sv) ||
         packet.ends_with("\0\x0f\0\x02\0\x13"sv);
}

dns_result decode_addresses(const std::string& packet) {
  constexpr unsigned name_error = 3;
  constexpr unsigned pointer_bits = 0xC0;
  auto byte = [&](std::size_t offset) -> unsigned {
    return static_cast<unsigned char>(packet.at(offset));
  };
  auto after_name = [&](std::size_t offset) {
    while (byte(offset) != 0 && byte(offset) < pointer_bits)
      offset += 1 + byte(offset);
    return offset + (byte(offset) == 0 ? 1 : 2);
  };
  if (packet.empty() || (byte(3) % 16 != 0 && byte(3) % 16 != name_error))
    return std::nullopt;
  std::set<std::string> addresses;
  auto offset = after_name(12) + 4;
  for (auto records = byte(7); records > 0; --records) {
    auto data = after_name(offset) + 10;
    addresses.insert(fmt::format("{}.{}.{}.{}", byte(data), byte(data + 1),
                                 byte(data + 2), byte(data + 3)));
    offset = data + byte(data - 1);
  }
  return addresses;
}

struct resolver_port final : dns_reply_port {
  std::function<void(std::string)> on_packet;
  void send(std::string bytes) override { on_packet(std::move(bytes)); }
};

} // namespace

std::uint64_t http_response::number(const std::string& header) const {
  auto found = headers.find(header);
  return found == headers.end() ? 0 : std::stoull(found->second);
}

void send_http(world& cluster, std::size_t node, const http_request& request,
               response_handler done) {
  auto& time = cluster.time;
  auto exchange = std::make_shared<http_exchange>();
  exchange->done = [&cluster, node, request, sent = time.now(),
                    done = std::move(done)](const http_response& response) {
    cluster.kept.note(cluster.time.now(), 'h', response.status);
    cluster.kept.line(cluster.time.now(), [&] {
      return fmt::format("http {} sent {}: {} {} token {}: {} index {} {}",
                         node, seconds_text(sent), request.method,
                         request.target, request.token.substr(0, 8),
                         response.status, response.number("x-consul-index"),
                         response.status == 200 ? "" : response.body);
    });
    done(response);
  };
  time.after(request.timeout, [exchange] { exchange->complete(); });
  auto bytes = std::make_shared<const std::string>(
      fmt::format("{} {} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                  "X-Consul-Token: {}\r\nContent-Length: {}\r\n\r\n{}",
                  request.method, request.target, request.token,
                  request.body.size(), request.body));
  auto connect = [&cluster, node, exchange, bytes] {
    if (!exchange->done)
      return;
    exchange->session = cluster.member_at(node)->open_session();
    auto stream = std::make_shared<std::unique_ptr<io::byte_stream>>(
        std::make_unique<application_stream>(cluster.time, exchange));
    caf::anon_send(exchange->session, at::adopt::value,
                   stream_handover{stream});
    caf::anon_send(exchange->session, at::received::value,
                   received_bytes{bytes});
  };
  cluster.net().at_server(node, time.now(), connect);
  await_accept(cluster, {node, cluster.net().at(node).life}, exchange);
}

void send_as_proxy(world& cluster, std::size_t node,
                   const http_request& request,
                   const response_handler& on_update, response_handler done) {
  auto& time = cluster.time;
  auto pending = std::make_shared<response_handler>(std::move(done));
  auto complete = [pending](const http_response& response) {
    if (auto handler = std::exchange(*pending, nullptr))
      handler(response);
  };
  auto in_next_event = [&time](const response_handler& handler) {
    return [&time, handler](const http::api_response& response) {
      time.after(loopback_delay,
                 std::bind_front(handler, response_of(response)));
    };
  };
  const api_request call{
      .target = request.target,
      .token = request.token,
      .headers = {{"Cache-Control",
                   "must-revalidate, stale-if-error=2147483647"}},
      .on_update = std::make_shared<update_listener::element_type>(
          in_next_event(on_update))};
  time.after(request.timeout, [complete] { complete({}); });
  cluster.net().at_server(
      node, time.now(), [&cluster, node, call, done = in_next_event(complete)] {
        cluster.member_at(node)->call_own_api(call, done);
      });
  await_end(cluster, {node, cluster.net().at(node).life}, pending);
}

void send_dns(world& cluster, std::size_t node, const std::string& name,
              bool has_edns,
              std::function<void(const dns_result&, bool)> done) {
  auto& time = cluster.time;
  auto complete = [pending = std::make_shared<decltype(done)>(std::move(done))](
                      const std::string& packet) {
    if (auto handler = std::exchange(*pending, nullptr))
      handler(decode_addresses(packet), has_stale_mark(packet));
  };
  time.after(resolver_timeout, [complete] { complete({}); });
  auto port = std::make_shared<resolver_port>();
  port->on_packet = [&time, complete](const std::string& packet) {
    time.after(loopback_delay, std::bind_front(complete, packet));
  };
  dns_question question;
  question.packet =
      std::make_shared<const std::string>(encode_question(name, has_edns));
  question.from = port;
  cluster.net().at_server(node, time.now(), [&cluster, node, question] {
    caf::anon_send(cluster.member_at(node)->dns(), at::received::value,
                   question);
  });
}

} // namespace praetor::actors::sim::apps
