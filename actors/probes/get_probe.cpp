#include "actors/probes/get_probe.hpp"

#include "actors/probes/tcp_connector.hpp"

#include <algorithm>

namespace praetor::io {
namespace {

class get_run final : public connecting {
public:
  get_run(std::shared_ptr<http_prober::driver> with, health::http_get what,
          http_probe_options options, probe_callback done)
      : connecting(with->loop(), std::move(what.address), options.timeout,
                   std::move(done), with->shared_rules()),
        driver_(std::move(with)), options_(std::move(options)),
        request_(std::move(what.request)), body_(options_.output_max_size),
        answer_([this](std::string_view piece) { body_.append(piece); }) {
    driver_->enlist(this);
  }

protected:
  void begin() override {
    began_ = uv_now(loop());
    connecting::begin();
  }

  void on_timeout() override {
    if (is_passed_on_)
      return; // it has its own
    if (answer_.has_head())
      return conclude();
    fail(health::no_headers_in_time);
  }

  void fail(std::string why) override {
    connecting::fail(health::request_error("GET", options_.url, why));
  }

  void release() override {
    other_.cancel();
    connecting::release();
    driver_->delist(this);
  }

  void on_connection() override {
    listen();
    send(std::move(request_));
  }

  void on_bytes(std::string_view bytes) override {
    if (!answer_.has_head() &&
        !report_buffered(head_bytes_ += 2 * bytes.size()))
      return;
    answer_.on_bytes(bytes);
    proceed();
  }

  void on_end(int error) override {
    if (error != 0 && !answer_.has_head())
      return fail(read_failure(error));
    answer_.on_end();
    proceed();
  }

private:
  void proceed() {
    if (answer_.is_intricate())
      return pass_on();
    if (!answer_.is_over())
      return;
    if (!answer_.has_head())
      return fail(answer_.failure());
    conclude();
  }

  void conclude() {
    finish(health::http_result("GET", options_.url, answer_.code(),
                               answer_.status(), body_.last()));
  }

  // This run stays, since its probe is what callers cancel.
  void pass_on() {
    is_passed_on_ = true;
    connecting::release();
    driver_->note_intricate(options_.url);
    auto spent = std::chrono::milliseconds(uv_now(loop()) - began_);
    options_.timeout =
        std::max<span>(timeout() - spent, std::chrono::milliseconds(1));
    other_ = start_by_curl(
        driver_, std::move(options_),
        [this](health::probe_result found) { finish(std::move(found)); });
    other_.observe(observer);
  }

  std::shared_ptr<http_prober::driver> driver_;
  http_probe_options options_;
  std::string request_;
  output_tail body_;
  health::http_answer answer_;
  std::uint64_t began_ = 0;
  std::size_t head_bytes_ = 0; // with the spare capacity of their buffer
  bool is_passed_on_ = false;
  probe other_;
};

} // namespace

std::optional<health::http_get> plain_get(const http_probe_options& wanted) {
  bool is_bare = (wanted.method.empty() || wanted.method == "GET") &&
                 wanted.headers.empty() && wanted.body.empty() &&
                 wanted.expected.empty();
  return is_bare ? health::make_http_get(wanted.url) : std::nullopt;
}

probe start_get_probe(std::shared_ptr<http_prober::driver> with,
                      health::http_get what, http_probe_options options,
                      probe_callback done) {
  auto run = std::make_shared<get_run>(std::move(with), std::move(what),
                                       std::move(options), std::move(done));
  run->start();
  return probe(std::move(run));
}

} // namespace praetor::io
