#pragma once

// Polls the sockets of clients. libuv handles all ready sockets in one turn of
// its loop, so thousands of clients that send at once would delay timers and
// everybody else. A fair_poll handles only some of its sockets in each turn, in
// the order in which they became ready.

#include <array>
#include <cstdint>
#include <memory>
#include <sys/epoll.h>
#include <uv.h>
#include <vector>

namespace praetor::actors::io {

class loop;

class fair_poll {
public:
  /// The most sockets handled in one turn; fewer if they take long.
  static constexpr int sockets_per_turn_max = 32;

  /// The owner of a socket.
  class guest {
  public:
    guest() = default;
    virtual ~guest() = default;
    guest(const guest&) = delete;
    guest& operator=(const guest&) = delete;
    /// The socket is ready for these epoll events, or was a moment ago.
    virtual void on_ready(std::uint32_t events) = 0;
  };

  explicit fair_poll(loop& on);
  ~fair_poll();
  fair_poll(const fair_poll&) = delete;
  fair_poll& operator=(const fair_poll&) = delete;

  /// Replaces the epoll events that the guest waits for; 0 is none.
  void change(int socket, guest* who, std::uint32_t before, std::uint32_t now);
  bool has_guests() const { return guests_ > 0; }
  /// Whether more sockets may be ready than one turn handles.
  bool is_saturated() const { return count_ == batch_.size(); }
  /// Whether sockets were left over, or may have been, in the latest turn.
  bool has_backlog() const { return next_ < count_ || is_saturated(); }
  /// Destroys the guest after this turn, because one of its functions may still
  /// be running.
  void retire(std::shared_ptr<guest> who);

private:
  void serve();
  void serve_batch();
  void forget_retired();

  loop& loop_;
  int epoll_;
  uv_poll_t ready_{};
  uv_prepare_t turn_end_{};
  std::array<epoll_event, sockets_per_turn_max> batch_{};
  std::size_t next_ = 0; // the first of the batch that was not handled yet
  std::size_t count_ = 0;
  std::size_t guests_ = 0; // that wait for events
  std::vector<std::shared_ptr<guest>> retired_;
};

} // namespace praetor::actors::io
