#include "actors/gossip/gossip_stream.hpp"

#include "actors/net/read_buffer.hpp"
#include "actors/net/socket_state.hpp"
#include "actors/net/sockets.hpp"
#include "protocol/gossip/memberlist.hpp"
#include "protocol/gossip/settings.hpp"
#include "protocol/health/wording.hpp"

#include <unistd.h>

namespace praetor::actors::io {
namespace {

constexpr std::size_t head_bytes = 4;
constexpr std::size_t exchange_bytes_max =
    gossip::stream_bytes_max + gossip::seal_bytes;

// A libuv request that keeps its stream alive.
template <class Request>
struct held {
  Request uv{};
  std::shared_ptr<gossip_stream> stream;
  std::string bytes;
};

template <class Handle>
void close_handle(Handle*& handle) {
  auto* closing = std::exchange(handle, nullptr);
  if (closing)
    uv_close(reinterpret_cast<uv_handle_t*>(closing),
             [](uv_handle_t* done) { delete reinterpret_cast<Handle*>(done); });
}

std::string framed(const std::string& bytes) {
  std::string out;
  for (int shift = 0; shift < 32; shift += 8)
    out.push_back(static_cast<char>(bytes.size() >> shift));
  return out + bytes;
}

std::size_t length_of(const std::string& frame) {
  std::size_t length = 0;
  for (std::size_t i = 0; i < head_bytes; ++i)
    length |= static_cast<std::size_t>(static_cast<unsigned char>(frame[i]))
              << (8 * i);
  return length;
}

// Options only save packets, so a failure does not matter.
void set_tcp_option(const uv_tcp_t* socket, int option, int value) {
  uv_os_fd_t descriptor = -1;
  if (uv_fileno(reinterpret_cast<const uv_handle_t*>(socket), &descriptor) == 0)
    setsockopt(descriptor, IPPROTO_TCP, option, &value, sizeof value);
}

std::uint64_t milliseconds_of(span time) {
  return static_cast<std::uint64_t>(
      std::chrono::ceil<std::chrono::milliseconds>(std::max(time, span{}))
          .count());
}

} // namespace

std::shared_ptr<gossip_stream> gossip_stream::dial(loop& on, budget_ptr budget,
                                                   gossip::exchange what,
                                                   answered done) {
  std::shared_ptr<gossip_stream> made(new gossip_stream(on, std::move(budget)));
  made->what_ = std::move(what);
  made->answered_ = std::move(done);
  made->begin(made->what_.timeout);
  made->look_up(); // calls back later, even if it fails at once
  return made;
}

std::shared_ptr<gossip_stream>
gossip_stream::serve(loop& on, budget_ptr budget, int socket, requested done) {
  std::shared_ptr<gossip_stream> made(new gossip_stream(on, std::move(budget)));
  made->requested_ = std::move(done);
  made->serves_ = true;
  ++made->budget_->serving;
  made->begin(gossip_serve_max);
  made->socket_ = new uv_tcp_t{};
  uv_tcp_init(on.raw(), made->socket_);
  made->socket_->data = made.get();
  if (uv_tcp_open(made->socket_, socket) != 0) {
    ::close(socket);
    made->close();
  } else if (made->budget_->serving > gossip_streams_max) {
    made->close();
  } else {
    made->read();
  }
  return made;
}

gossip_stream::~gossip_stream() {
  PRAETOR_ASSERT(!socket_ && !timer_);
  if (serves_)
    --budget_->serving;
}

void gossip_stream::begin(span timeout) {
  self_ = shared_from_this();
  timer_ = new uv_timer_t{};
  uv_timer_init(loop_.raw(), timer_);
  timer_->data = this;
  uv_update_time(loop_.raw());
  uv_timer_start(
      timer_,
      [](uv_timer_t* timer) {
        static_cast<gossip_stream*>(timer->data)->on_timeout();
      },
      milliseconds_of(timeout), 0);
}

void gossip_stream::on_timeout() {
  auto& on = loop_;
  fail(false, health::dial_timeout(gossip::to_text(what_.to)));
  on.drain();
}

// -- connecting ---------------------------------------------------------------

void gossip_stream::look_up() {
  lookup_ = praetor::io::look_up(
      loop_.raw(), what_.to.host, what_.to.port,
      [this](praetor::io::lookup_result found) {
        auto alive = shared_from_this();
        addresses_ = std::move(found.addresses);
        if (found.failure.empty())
          connect_next();
        else
          fail(false, health::lookup_error(what_.to.host, found.failure));
        loop_.drain();
      });
}

void gossip_stream::connect_next() {
  while (next_ < addresses_.size()) {
    auto& address = addresses_[next_++];
    socket_ = new uv_tcp_t{};
    if (uv_tcp_init_ex(loop_.raw(), socket_, address.ss_family) != 0)
      uv_tcp_init(loop_.raw(), socket_); // the connect reports the error
    // The request and the FIN carry our acknowledgements.
    set_tcp_option(socket_, TCP_QUICKACK, 0);
    socket_->data = this;
    bind_in_lab(*socket_);
    auto* request = new held<uv_connect_t>;
    request->stream = self_;
    request->uv.data = request;
    auto error = uv_tcp_connect(
        &request->uv, socket_, reinterpret_cast<const sockaddr*>(&address),
        [](uv_connect_t* raw, int failed) {
          std::unique_ptr<held<uv_connect_t>> done(
              static_cast<held<uv_connect_t>*>(raw->data));
          done->stream->on_connected(failed);
          done->stream->loop_.drain();
        });
    if (error == 0)
      return;
    delete request;
    close_socket();
    first_failure_ = health::dial_error(gossip::to_text(what_.to), -error);
  }
  fail(refused_, first_failure_);
}

void gossip_stream::on_connected(int error) {
  if (closed_ || error == UV_ECANCELED)
    return;
  if (error == 0) {
    read();
    return send(what_.bytes);
  }
  close_socket();
  refused_ = error == UV_ECONNREFUSED;
  if (first_failure_.empty())
    first_failure_ = health::dial_error(gossip::to_text(what_.to), -error);
  connect_next();
}

// -- the bytes ----------------------------------------------------------------

void gossip_stream::send(std::string bytes) {
  auto* request = new held<uv_write_t>;
  request->stream = self_;
  request->uv.data = request;
  request->bytes = framed(bytes);
  auto buffer = uv_buf_init(request->bytes.data(),
                            static_cast<unsigned>(request->bytes.size()));
  auto error = uv_write(&request->uv, reinterpret_cast<uv_stream_t*>(socket_),
                        &buffer, 1, [](uv_write_t* raw, int failed) {
                          std::unique_ptr<held<uv_write_t>> done(
                              static_cast<held<uv_write_t>*>(raw->data));
                          auto& stream = *done->stream;
                          if (failed)
                            stream.fail(false, uv_strerror(failed));
                          else if (stream.serves_)
                            stream.close();
                          stream.loop_.drain();
                        });
  if (error) {
    delete request;
    fail(false, uv_strerror(error));
  }
}

void gossip_stream::read() {
  uv_read_start(reinterpret_cast<uv_stream_t*>(socket_), give_read_buffer<>,
                [](uv_stream_t* from, ssize_t size, const uv_buf_t* buffer) {
                  auto& stream = *static_cast<gossip_stream*>(from->data);
                  auto alive = stream.shared_from_this();
                  stream.on_read(size, buffer);
                  stream.loop_.drain();
                });
}

void gossip_stream::on_read(ssize_t size, const uv_buf_t* buffer) {
  if (closed_ || size == 0)
    return;
  if (size < 0)
    return fail(false, gossip::peer_closed_stream);
  auto more = static_cast<std::size_t>(size);
  if (budget_->buffered + more > gossip_buffered_max)
    return fail(false, "the receive buffer for gossip connections is full");
  budget_->buffered += more;
  pending_.append(buffer->base, more);
  if (gossip::is_memberlist_stream(pending_)) {
    // The prober gets a request from Consul unframed, in order to log it.
    if (auto call = std::exchange(requested_, nullptr))
      call(self_, pending_);
    return fail(false, gossip::peer_is_consul);
  }
  if (pending_.size() < head_bytes)
    return;
  auto length = length_of(pending_);
  if (length > exchange_bytes_max || pending_.size() > length + head_bytes)
    return fail(false, "invalid gossip message: the declared length of " +
                           std::to_string(length) +
                           " bytes is too large or does not match the data; "
                           "the peer may not be a praetor agent's gossip port");
  if (pending_.size() < length + head_bytes)
    return;
  auto whole = pending_.substr(head_bytes);
  uv_read_stop(reinterpret_cast<uv_stream_t*>(socket_));
  if (serves_) {
    if (auto call = std::exchange(requested_, nullptr))
      call(self_, std::move(whole));
    return;
  }
  auto call = std::exchange(answered_, nullptr);
  close();
  if (call)
    call(std::move(whole));
}

void gossip_stream::answer(std::string bytes) {
  if (closed_)
    return;
  if (bytes.empty())
    return close();
  set_tcp_option(socket_, TCP_CORK, 1); // the response carries the FIN
  send(std::move(bytes));
}

// -- the end ------------------------------------------------------------------

void gossip_stream::fail(bool refused, std::string why) {
  auto call = std::exchange(answered_, nullptr);
  auto alive = shared_from_this();
  close();
  if (call)
    call(gossip::exchange_failure{refused, std::move(why)});
}

bool gossip_stream::is_abandoned() const {
  uv_os_fd_t socket = -1;
  return closed_ ||
         uv_fileno(reinterpret_cast<const uv_handle_t*>(socket_), &socket) !=
             0 ||
         has_peer_closed(socket);
}

void gossip_stream::close_socket() {
  close_handle(socket_);
}

void gossip_stream::close() {
  if (std::exchange(closed_, true))
    return;
  answered_ = nullptr;
  requested_ = nullptr;
  budget_->buffered -= pending_.size();
  pending_.clear();
  lookup_.cancel();
  close_socket();
  close_handle(timer_);
  auto last = std::move(self_);
}

} // namespace praetor::actors::io
