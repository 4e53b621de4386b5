#include "actors/probes/tcp_probe.hpp"

#include "actors/probes/check_protocol.hpp"
#include "actors/probes/tcp_connector.hpp"

namespace praetor::io {
namespace {

class tcp_probe_run final : public connecting {
public:
  tcp_probe_run(uv_loop_t* loop, tcp_probe_options options, probe_callback done,
                std::shared_ptr<tcp_probe_means> means)
      : connecting(loop, std::move(options.address), options.timeout,
                   std::move(done), means->rules),
        means_(std::move(means)), tls_(std::move(options.tls)),
        pings_(options.pings) {}

protected:
  void on_timeout() override {
    if (is_looking_up())
      return fail_lookup("i/o timeout");
    if (protocol_)
      return fail(protocol_->is_connected() ? "context deadline exceeded"
                                            : "tls: DialWithDialer timed out");
    fail_to_dial(health::dial_timeout(current_name()));
  }

  void fail(std::string why) override {
    if (pings_)
      why = protocol_ && protocol_->is_connected()
                ? "HTTP2 ping failed: " + why
                : "Failed to dial to " + address() + ": " + why;
    connecting::fail(std::move(why));
  }

  bool only_connects() const override { return !tls_ && !pings_; }

  void on_connection() override {
    if (only_connects())
      return succeed();
    if (tls_ && !means_->tls)
      means_->tls = std::make_shared<tls_context>(
          means_->rules ? means_->rules : std::make_shared<probe_rules>());
    protocol_.emplace(check_protocol_options{target().host, tls_, pings_},
                      means_->tls.get());
    listen();
    proceed();
  }

  void on_bytes(std::string_view bytes) override {
    protocol_->on_bytes(bytes);
    proceed();
  }

  void on_end(int error) override {
    if (error != 0)
      return fail(read_failure(error));
    protocol_->on_end();
    proceed();
  }

private:
  void succeed() {
    auto what = tls_ ? "TCP+TLS connect " : "TCP connect ";
    finish({model::check_status::passing,
            pings_ ? "HTTP2 ping was successful"
                   : what + address() + ": Success"});
  }

  void proceed() {
    // The end of a handshake, or why there is none, is for the peer.
    send(protocol_->take_outgoing());
    if (auto why = protocol_->failure(); !why.empty())
      fail(std::move(why));
    else if (protocol_->is_done())
      succeed();
  }

  std::shared_ptr<tcp_probe_means> means_;
  std::optional<tls_options> tls_;
  bool pings_;
  std::optional<check_protocol> protocol_;
};

} // namespace

probe start_tcp_probe(uv_loop_t* loop, tcp_probe_options options,
                      probe_callback done,
                      const std::shared_ptr<tcp_probe_means>& means) {
  auto run = std::make_shared<tcp_probe_run>(
      loop, std::move(options), std::move(done),
      means ? means : std::make_shared<tcp_probe_means>());
  run->start();
  return probe(std::move(run));
}

} // namespace praetor::io
