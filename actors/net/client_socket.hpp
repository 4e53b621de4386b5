#pragma once

// A client's connected TCP or Unix socket. In each of its turns it reads once
// and writes once. All sockets of a thread share one read buffer, so an idle
// connection holds none. Answers are queued by reference, so a shared answer is
// never copied; a large one that many ask for leaves by `body_files`.

#include "actors/runtime/fair_poll.hpp"
#include "actors/runtime/write_batch.hpp"
#include "http/connection.hpp"
#include "protocol/base/time.hpp"

#include <memory>
#include <string_view>
#include <vector>

namespace praetor::actors::io {

class client_socket : public fair_poll::guest,
                      public write_batch::writer,
                      public std::enable_shared_from_this<client_socket> {
public:
  using piece = http::connection::piece;

  /// The most bytes written in one turn.
  static constexpr std::size_t write_bytes_max = 256 * 1024;

  /// Takes over a non-blocking socket. `close` must be called before the end.
  client_socket(std::shared_ptr<fair_poll> where, int socket,
                std::size_t read_bytes);
  ~client_socket() override;
  void close();
  bool is_closed() const { return socket_ < 0; }

  /// Starts or stops reading. Has no effect after the client's end of file.
  void set_reading(bool on);
  /// Queues the pieces; they are written in order.
  void send(std::vector<piece> pieces);
  /// Bytes that the kernel has not taken yet, apart from the few that only wait
  /// for the end of a `write_batch`.
  std::size_t unsent() const { return is_held_ ? 0 : unsent_; }
  /// Closes our direction after everything queued is written.
  void shut_down();
  /// How long the latest input has waited behind that of other sockets.
  span queue_delay() const;
  /// Moves the socket to another fair_poll.
  void move_to(const std::shared_ptr<fair_poll>& where);

protected:
  int descriptor() const { return socket_; }
  /// Stops reading for good.
  void end_input();
  virtual void on_bytes(std::string_view bytes) = 0;
  /// The client has closed its direction, or the connection `is_lost`.
  virtual void on_end(bool is_lost) = 0;
  /// Called when a queue of unsent bytes has become empty, and in a turn that
  /// `ask_turn` has asked for.
  virtual void on_sent() = 0;
  /// Asks for another turn to write.
  void ask_turn();

  void on_ready(std::uint32_t events) override;

private:
  void write_held() override;
  void listen();
  void read();
  void flush();
  void drop(std::size_t sent);
  void end_output();

  std::shared_ptr<fair_poll> where_;
  int socket_;
  std::uint32_t events_ = 0; // the epoll events that we wait for
  std::size_t read_bytes_;
  std::vector<piece> out_;
  std::size_t first_ = 0; // the first piece of `out_` that is not sent
  std::size_t taken_ = 0; // bytes of that piece that are sent
  std::size_t unsent_ = 0;
  bool reading_ = false;
  bool ended_ = false;     // nothing more is read
  bool has_asked_ = false; // for another turn to write
  bool is_served_ = false; // within `on_ready`
  bool is_held_ = false;   // by a `write_batch`
  bool shutting_ = false;
};

} // namespace praetor::actors::io
