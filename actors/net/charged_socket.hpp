#pragma once

// A client's socket whose buffers are charged to that client. The connection is
// reset when its charge is evicted.

#include "actors/base/client_memory.hpp"
#include "actors/net/client_socket.hpp"
#include "actors/runtime/loop.hpp"

namespace praetor::actors::io {

struct socket_account {
  memory_use use = memory_use::request;
  client_id client{};
  std::size_t idle_bytes = 0; // of the connection and its session
  bool is_http = false;       // counts against `memory_limits::connections`
};

class charged_socket : public client_socket {
public:
  using client_socket::client_socket;

  /// Opens the charge and starts reading. Needs a `shared_ptr` to this.
  void start(loop& on, const socket_account& account);
  /// Sets the client, and what the session holds besides the queued output.
  void hold(client_id client, std::size_t bytes, bool awaits_client);
  /// Only for HTTP connections.
  void set_activity(connection_activity activity) {
    is_idle_ = activity == connection_activity::idle;
    charge_.set_activity(activity);
  }

protected:
  virtual std::size_t queued() const { return unsent(); }
  /// Must precede the queuing of these pieces, and `update_charge` follow it.
  void count_output(const std::vector<piece>& pieces);
  void update_charge();
  void close_charged();
  void on_ready(std::uint32_t events) override;

private:
  /// A buffer is freed as a whole, when its last byte has been written.
  struct large_buffer {
    std::uint64_t end = 0; // its offset in the output
    std::size_t size = 0;
    shared_body body; // null if no other connection can have it
  };

  void on_evicted();

  memory_charge charge_;
  client_id client_{};
  std::size_t idle_bytes_ = 0;
  std::size_t session_bytes_ = 0;
  std::uint64_t output_bytes_ = 0; // ever queued
  std::vector<large_buffer> large_;
  bool is_idle_ = false;
  bool awaits_client_ = false;
  bool is_charge_current_ = false; // and has no output
};

} // namespace praetor::actors::io
