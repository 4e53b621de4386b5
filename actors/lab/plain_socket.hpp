#pragma once

// A connected TCP socket that calls functions instead of an actor: the lab's
// own sockets are served while the nodes' actors stand still.

#include "actors/net/client_socket.hpp"
#include "actors/net/read_buffer.hpp"
#include "actors/runtime/turn.hpp"

namespace praetor::actors::lab {

/// A peer that leaves more unread loses its connection.
inline constexpr std::size_t unread_bytes_max = 32u << 20;

class plain_socket final : public io::client_socket {
public:
  plain_socket(io::loop& on, int socket)
      : client_socket(turns_of(on).clients, socket, io::read_buffer_bytes) {}

  /// Both functions are dropped at the end, with all that they hold.
  void begin(std::function<void(std::string_view)> heard,
             std::function<void()> ended) {
    heard_ = std::move(heard);
    ended_ = std::move(ended);
    set_reading(true);
  }

  void write(std::vector<piece> pieces) {
    if (unsent() > unread_bytes_max)
      return on_end(true);
    send(std::move(pieces));
  }

  void end() {
    close();
    heard_ = nullptr;
    ended_ = nullptr;
  }

private:
  void on_bytes(std::string_view bytes) override {
    auto heard = heard_; // which may end this socket
    heard(bytes);
  }
  void on_end(bool) override {
    auto ended = std::move(ended_);
    end();
    if (ended)
      ended();
  }
  void on_sent() override {}

  std::function<void(std::string_view)> heard_;
  std::function<void()> ended_;
};

} // namespace praetor::actors::lab
