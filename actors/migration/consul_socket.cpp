#include "actors/migration/consul_socket.hpp"

#include "actors/net/tls_client.hpp"
#include "actors/probes/tcp_connector.hpp"
#include "http/options.hpp"

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

namespace praetor::actors {
namespace {

// The largest response, apart from a snapshot archive, is the list of all keys.
constexpr std::uint64_t consul_body_bytes_max = std::uint64_t{512} << 20;

// The time for all addresses of a host name, and then for the TLS handshake.
constexpr span consul_dial_timeout = std::chrono::seconds(4);

} // namespace

class consul_socket::connection final : public praetor::io::connecting {
public:
  connection(uv_loop_t* loop, std::string host_port, receiver receive)
      : connecting(loop, std::move(host_port), consul_dial_timeout, {}, {}),
        receive_(std::move(receive)) {}

  void use_tls(const model::consul_connection& settings) {
    auto rules = std::make_shared<praetor::io::probe_rules>();
    rules->server_name = settings.server_name;
    rules->ca_pem = settings.ca_pem;
    rules->cert_pem = settings.cert_pem;
    rules->key_pem = settings.key_pem;
    tls_context_.emplace(std::move(rules));
  }

  void submit(const consul_request& request, const std::string& token) {
    http::header_lines headers{
        {"Host", address()},
        {"X-Consul-Token", token},
        {"Content-Length", std::to_string(request.body.size())}};
    unsent_ = request.method + ' ' + request.target + " HTTP/1.1\r\n" +
              headers.text() + "\r\n" + request.body;
    auto& parser = parser_.emplace();
    parser.eager(true);
    body_chunks_ = request.body_chunks;
    if (body_chunks_)
      body_chunks_->clear(); // of an earlier attempt
    parser.body_limit(body_chunks_ ? uv_get_total_memory() / 2
                                   : consul_body_bytes_max);
    if (is_connected_ && !is_over())
      flush();
  }

  bool has_sent() const { return unsent_.empty(); }

private:
  using response_parser =
      boost::beast::http::response_parser<boost::beast::http::string_body>;

  bool is_open() const { return is_connected_ && (!tls_ || tls_->is_open()); }

  void on_timeout() override {
    if (!is_open())
      fail(health::dial_timeout(address()));
  }

  void on_connection() override {
    is_connected_ = true;
    uv_tcp_nodelay(reinterpret_cast<uv_tcp_t*>(stream()), 1);
    if (tls_context_)
      tls_.emplace(*tls_context_, praetor::io::tls_options(), target().host,
                   "");
    listen();
    flush();
  }

  void flush() {
    if (!tls_)
      return send(std::exchange(unsent_, {}));
    auto& tls = *tls_;
    if (tls.is_open() && !unsent_.empty())
      tls.write(std::exchange(unsent_, {}));
    send(tls.take_outgoing());
    if (!tls.failure().empty())
      fail(tls.failure());
  }

  void on_bytes(std::string_view bytes) override {
    if (tls_) {
      tls_->on_bytes(bytes);
      received_ += tls_->read();
      flush();
    } else {
      received_ += bytes;
    }
    if (is_over() || received_.empty())
      return;
    if (!parser_)
      return fail("received data without a request");
    boost::beast::error_code code;
    try {
      received_.erase(0, parser_->put(boost::asio::buffer(received_), code));
    } catch (const std::length_error&) { // from a trailer field over 64 KiB
      code = boost::beast::http::error::header_limit;
    }
    if (code && code != boost::beast::http::error::need_more)
      return fail("invalid HTTP response: " + code.message());
    if (received_.size() > consul_body_bytes_max)
      return fail("invalid HTTP response: a chunk header does not end");
    if (body_chunks_ && parser_->get().result_int() == 200) {
      body_chunks_->push_back(parser_->get().body());
      parser_->get().body().clear();
    }
    if (parser_->is_done())
      deliver(*parser_);
  }

  void on_end(int code) override {
    if (code == 0 && parser_ && parser_->is_header_done() &&
        parser_->need_eof())
      return deliver(*parser_);
    fail(code == 0 ? "the connection was closed" : read_failure(code));
  }

  void deliver(response_parser& parser) {
    bool is_reusable = parser.keep_alive() && received_.empty();
    auto message = parser.release();
    parser_.reset();
    body_chunks_.reset();
    consul_response response;
    response.status = static_cast<int>(message.result_int());
    for (const auto& field : message)
      response.headers.push_back({field.name_string(), field.value()});
    if (auto index = http::parse_uint(message["X-Consul-Index"]))
      response.index = *index;
    response.body = std::make_shared<std::string>(std::move(message.body()));
    // Closed first, so that the receiver's next request counts as not sent.
    if (!is_reusable)
      cancel();
    receive_(std::move(response));
    if (!is_reusable)
      report("the connection was closed");
  }

  void fail(std::string cause) override {
    if (is_over())
      return;
    cancel();
    report(std::move(cause));
  }

  void report(std::string cause) {
    receive_({.failure = {errc::unavailable, std::move(cause)}});
  }

  receiver receive_;
  std::optional<praetor::io::tls_context> tls_context_;
  std::optional<praetor::io::tls_client> tls_;
  std::optional<response_parser> parser_; // while a request is pending
  std::shared_ptr<std::deque<std::string>> body_chunks_;
  std::string unsent_;
  std::string received_;
  bool is_connected_ = false;
};

consul_socket::consul_socket(io::loop& loop,
                             const model::consul_connection& settings,
                             const std::string& address, receiver receive)
    : connection_(std::make_shared<connection>(
          loop.raw(), address.substr(address.rfind('/') + 1),
          std::move(receive))) {
  if (address.starts_with("https:"))
    connection_->use_tls(settings);
  connection_->start();
}

consul_socket::~consul_socket() {
  connection_->cancel();
}

void consul_socket::submit(const consul_request& request,
                           const std::string& token) {
  connection_->submit(request, token);
}

bool consul_socket::has_sent() const {
  return connection_->has_sent();
}

} // namespace praetor::actors
