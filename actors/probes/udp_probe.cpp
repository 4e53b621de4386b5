#include "actors/probes/udp_probe.hpp"

#include "actors/probes/lookup.hpp"

#include <utility>

namespace praetor::io {
namespace {

class udp_probe_run;

// Lives until libuv is through with it, which may be after the run.
struct exchange {
  uv_udp_t socket{};
  uv_udp_send_t request{};
  udp_probe_run* run = nullptr;
  char answer[16] = ""; // nobody reads it
};

class udp_probe_run final : public lookup_run {
public:
  udp_probe_run(uv_loop_t* loop, udp_probe_options options, probe_callback done)
      : lookup_run(loop, std::move(options.address), options.timeout,
                   std::move(done)),
        rules_(std::move(options.rules)) {}

protected:
  void begin() override {
    if (split_address())
      look_up("udp");
  }

  // Without an answer there is no telling whether an address is a good one, so
  // the first that may be called and has a route is.
  void on_addresses(socket_addresses found) override {
    int error = 0;
    const char* refusal = forbidden_target;
    for (auto& one : found) {
      auto& where = reinterpret_cast<const sockaddr&>(one);
      if (const auto* why = rules_ ? rules_->refusal(where) : nullptr) {
        refusal = why;
        continue;
      }
      error = send_to(where);
      if (error == 0)
        return;
      hang_up();
    }
    if (error == 0)
      return fail("dial udp " + address() + ": " + refusal);
    refuse(error);
  }

  // Silence is all that many services over UDP ever say.
  void on_timeout() override {
    if (is_looking_up())
      return fail_lookup("i/o timeout");
    succeed();
  }

  void release() override {
    stop_lookup();
    hang_up();
  }

private:
  void succeed() {
    finish({model::check_status::passing,
            "UDP connect " + address() + ": Success"});
  }

  void refuse(int error) {
    fail("read udp " + address() + ": " + health::system_error_text(-error));
  }

  int send_to(const sockaddr& where) {
    PRAETOR_ASSERT(exchange_ == nullptr);
    exchange_ = new exchange;
    exchange_->run = this;
    uv_udp_init(loop(), &exchange_->socket);
    exchange_->socket.data = exchange_;
    hold();
    auto on_sent = [](uv_udp_send_t*, int) {};
    auto nothing = uv_buf_init(exchange_->answer, 0);
    int error = uv_udp_connect(&exchange_->socket, &where);
    if (error == 0)
      error = uv_udp_recv_start(&exchange_->socket, &give_room, &on_datagram);
    if (error == 0)
      error = uv_udp_send(&exchange_->request, &exchange_->socket, &nothing, 1,
                          nullptr, on_sent);
    return error;
  }

  static void give_room(uv_handle_t* handle, size_t, uv_buf_t* into) {
    auto* one = static_cast<exchange*>(handle->data);
    *into = uv_buf_init(one->answer, sizeof one->answer);
  }

  // libuv also calls with neither bytes nor an address: nothing was there.
  static void on_datagram(uv_udp_t* socket, ssize_t size, const uv_buf_t*,
                          const sockaddr* from, unsigned) {
    auto* one = static_cast<exchange*>(socket->data);
    auto* run = one->run;
    if (run->exchange_ != one || (size == 0 && !from))
      return;
    if (size < 0)
      run->refuse(static_cast<int>(size));
    else
      run->succeed();
  }

  void hang_up() {
    auto* one = std::exchange(exchange_, nullptr);
    if (!one)
      return;
    uv_close(reinterpret_cast<uv_handle_t*>(&one->socket),
             [](uv_handle_t* handle) {
               auto* closed = static_cast<exchange*>(handle->data);
               auto* run = closed->run;
               delete closed;
               run->drop();
             });
  }

  probe_rules_ptr rules_;
  exchange* exchange_ = nullptr;
};

} // namespace

probe start_udp_probe(uv_loop_t* loop, udp_probe_options options,
                      probe_callback done) {
  auto run = std::make_shared<udp_probe_run>(loop, std::move(options),
                                             std::move(done));
  run->start();
  return probe(std::move(run));
}

} // namespace praetor::io
