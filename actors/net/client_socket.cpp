#include "actors/net/client_socket.hpp"

#include "actors/net/body_files.hpp"
#include "actors/net/read_buffer.hpp"
#include "actors/net/socket_state.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>
#include <utility>

namespace praetor::actors::io {
namespace {

// The most buffers in one system call.
constexpr std::size_t parts_max = 16;

constexpr std::uint32_t is_broken = EPOLLERR | EPOLLHUP;

std::size_t size_of(const client_socket::piece& one) {
  return one.head.size() + (one.body ? one.body->size() : 0);
}

// Collects the buffers of one turn, up to `write_bytes_max`. The last one may
// be a body that has a file.
class next_write {
public:
  void add(std::string_view bytes) {
    if (skip_ >= bytes.size()) {
      skip_ -= bytes.size();
      return;
    }
    bytes.remove_prefix(std::exchange(skip_, 0));
    bytes = bytes.substr(0, client_socket::write_bytes_max - size_);
    parts_[count_++] = {const_cast<char*>(bytes.data()), bytes.size()};
    size_ += bytes.size();
  }
  void add_body(const std::string& body) {
    file_ = own_body_files().file_of(body);
    if (file_ < 0)
      return add(body);
    // Pieces that are sent whole have left the queue.
    PRAETOR_ASSERT(skip_ < body.size());
    file_offset_ = static_cast<off_t>(skip_);
    of_file_ = std::string_view(body).substr(
        skip_, client_socket::write_bytes_max - size_);
  }
  void skip(std::size_t bytes) { skip_ = bytes; }
  // A piece has two buffers.
  bool is_full() const {
    return count_ + 2 > parts_max || size_ == client_socket::write_bytes_max ||
           file_ >= 0;
  }
  ssize_t write(int socket) {
    if (file_ < 0)
      return write_buffers(socket, 0);
    auto sent = count_ > 0 ? write_buffers(socket, MSG_MORE) : 0;
    if (sent != static_cast<ssize_t>(size_))
      return sent;
    auto more = write_file(socket);
    // The next turn meets the error again.
    return more < 0 && sent > 0 ? sent : sent + more;
  }

private:
  static constexpr int flags = MSG_NOSIGNAL | MSG_DONTWAIT;

  ssize_t write_buffers(int socket, int more_flags) {
    if (count_ == 1) // the kernel has less to copy
      return ::send(socket, parts_[0].iov_base, parts_[0].iov_len,
                    flags | more_flags);
    msghdr message{};
    message.msg_iov = parts_.data();
    message.msg_iovlen = count_;
    return ::sendmsg(socket, &message, flags | more_flags);
  }

  // It knows no MSG_NOSIGNAL: programs that serve clients ignore SIGPIPE.
  ssize_t write_file(int socket) {
    auto sent = ::sendfile(socket, file_, &file_offset_, of_file_.size());
    if (sent > 0 || (sent < 0 && errno == EAGAIN))
      return sent;
    // A sandbox may forbid the call.
    return ::send(socket, of_file_.data(), of_file_.size(), flags);
  }

  int file_ = -1;
  off_t file_offset_ = 0;
  std::string_view of_file_; // the same bytes in the body
  std::array<iovec, parts_max> parts_;
  std::size_t count_ = 0;
  std::size_t size_ = 0;
  std::size_t skip_ = 0;
};

} // namespace

client_socket::client_socket(std::shared_ptr<fair_poll> where, int socket,
                             std::size_t read_bytes)
    : where_(std::move(where)), socket_(socket), read_bytes_(read_bytes) {
  PRAETOR_ASSERT(socket >= 0);
  PRAETOR_ASSERT(read_bytes <= read_buffer_bytes_max);
}

client_socket::~client_socket() {
  PRAETOR_ASSERT(is_closed());
}

void client_socket::close() {
  write_held();
  if (is_closed())
    return;
  auto where = std::move(where_);
  // epoll forgets a closed socket only when no process has a copy, and a child
  // that is being started may still have one.
  where->change(socket_, this, std::exchange(events_, 0), 0);
  ::close(std::exchange(socket_, -1));
  out_.clear();
  unsent_ = 0;
  where->retire(shared_from_this());
}

void client_socket::listen() {
  if (is_served_ || is_closed())
    return;
  std::uint32_t wanted = 0;
  if (reading_)
    wanted |= EPOLLIN;
  if (unsent() > 0 || has_asked_)
    wanted |= EPOLLOUT;
  where_->change(socket_, this, std::exchange(events_, wanted), wanted);
}

void client_socket::move_to(const std::shared_ptr<fair_poll>& where) {
  if (is_closed() || where == where_)
    return;
  where_->change(socket_, this, std::exchange(events_, 0), 0);
  where_ = where;
  listen();
}

span client_socket::queue_delay() const {
  return !is_closed() && where_->is_saturated() ? input_age(socket_) : span{};
}

void client_socket::set_reading(bool on) {
  reading_ = on && !ended_;
  listen();
}

void client_socket::end_input() {
  ended_ = true;
  set_reading(false);
}

void client_socket::ask_turn() {
  has_asked_ = true;
  listen();
}

void client_socket::on_ready(std::uint32_t events) {
  write_held();
  is_served_ = true;
  if ((events_ & EPOLLOUT) != 0 && (events & (EPOLLOUT | is_broken)) != 0) {
    has_asked_ = false;
    if (unsent_ > 0)
      flush();
    if (unsent_ == 0 && !is_closed())
      on_sent();
  }
  if (reading_ && !is_closed() && (events & (EPOLLIN | is_broken)) != 0)
    read();
  is_served_ = false;
  listen();
}

void client_socket::read() {
  auto size = ::recv(socket_, read_buffer(), read_bytes_, MSG_DONTWAIT);
  if (size > 0)
    return on_bytes({read_buffer(), static_cast<std::size_t>(size)});
  if (size < 0 && (errno == EAGAIN || errno == EINTR))
    return;
  end_input();
  on_end(size < 0);
}

void client_socket::send(std::vector<piece> pieces) {
  if (is_closed())
    return;
  std::size_t size = 0;
  auto& files = own_body_files();
  files.sweep();
  for (auto& one : pieces) {
    size += size_of(one);
    files.note(one.body);
  }
  if (size == 0)
    return;
  bool is_first = unsent_ == 0;
  unsent_ += size;
  if (is_first)
    out_ = std::move(pieces);
  else
    std::move(pieces.begin(), pieces.end(), std::back_inserter(out_));
  bool is_short = unsent_ <= write_batch::bytes_max;
  if (is_first && is_short && write_batch::is_open()) {
    is_held_ = true;
    write_batch::hold(shared_from_this());
  } else if (is_first || (is_held_ && !is_short)) {
    is_held_ = true;
    write_held();
  }
}

void client_socket::write_held() {
  if (!std::exchange(is_held_, false))
    return;
  flush();
  listen();
}

void client_socket::flush() {
  next_write next;
  next.skip(taken_);
  for (auto at = first_; at < out_.size() && !next.is_full(); ++at) {
    next.add(out_[at].head);
    if (out_[at].body && !next.is_full())
      next.add_body(*out_[at].body);
  }
  auto sent = next.write(socket_);
  if (sent < 0 && (errno == EAGAIN || errno == EINTR))
    return;
  if (sent >= 0)
    return drop(static_cast<std::size_t>(sent));
  drop(unsent_);
  end_input();
  on_end(true);
}

void client_socket::drop(std::size_t sent) {
  PRAETOR_ASSERT(sent <= unsent_);
  unsent_ -= sent;
  if (unsent_ == 0) {
    out_ = std::vector<piece>(); // an idle connection holds none
    first_ = taken_ = 0;
    return end_output();
  }
  taken_ += sent;
  while (taken_ >= size_of(out_[first_])) {
    taken_ -= size_of(out_[first_]);
    out_[first_++] = {};
  }
  // A queue that never becomes empty must not grow for ever.
  if (first_ > parts_max && first_ > out_.size() / 2) {
    out_.erase(out_.begin(),
               out_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }
}

void client_socket::shut_down() {
  write_held();
  if (is_closed() || std::exchange(shutting_, true))
    return;
  if (unsent_ == 0)
    end_output();
}

void client_socket::end_output() {
  if (shutting_)
    ::shutdown(socket_, SHUT_WR);
}

} // namespace praetor::actors::io
