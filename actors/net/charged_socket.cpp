#include "actors/net/charged_socket.hpp"

#include <sys/socket.h>

namespace praetor::actors::io {
namespace {

// Smaller buffers count by their unwritten bytes, even if they are shared.
constexpr std::size_t large_buffer_bytes = 16U << 10;

} // namespace

void charged_socket::start(loop& on, const socket_account& account) {
  auto evict = [&on, socket = weak_from_this()] {
    on.post([socket] {
      if (auto alive = socket.lock())
        std::static_pointer_cast<charged_socket>(alive)->on_evicted();
    });
  };
  charge_ = {client_memory(), account.use, evict};
  if (account.is_http)
    set_activity(connection_activity::opening);
  client_ = account.client;
  idle_bytes_ = account.idle_bytes;
  update_charge();
  set_reading(true);
}

void charged_socket::on_evicted() {
  if (is_closed())
    return;
  // Otherwise the kernel would keep its part of the output after the close.
  const ::linger reset{.l_onoff = 1, .l_linger = 0};
  if (!is_idle_ || queued() > 0)
    ::setsockopt(descriptor(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
  end_input();
  on_end(true);
}

void charged_socket::hold(client_id client, std::size_t bytes,
                          bool awaits_client) {
  if (client == client_ && bytes == session_bytes_ &&
      awaits_client == awaits_client_)
    return;
  client_ = client;
  session_bytes_ = bytes;
  awaits_client_ = awaits_client;
  is_charge_current_ = false;
  update_charge();
}

void charged_socket::count_output(const std::vector<piece>& pieces) {
  for (const auto& [head, body] : pieces) {
    output_bytes_ += head.size();
    if (head.size() >= large_buffer_bytes)
      large_.push_back({output_bytes_, head.size(), nullptr});
    output_bytes_ += body ? body->size() : 0;
    if (body && body->size() >= large_buffer_bytes) {
      release_body_charge(body);
      large_.push_back({output_bytes_, body->size(), body});
    }
  }
}

void charged_socket::update_charge() {
  const auto unwritten = std::min<std::uint64_t>(queued(), output_bytes_);
  const auto written = output_bytes_ - unwritten;
  const bool has_output = unwritten > 0;
  if (!std::exchange(is_charge_current_, !has_output) || has_output) {
    memory_holding holding{.client = client_,
                           .bytes = idle_bytes_ + session_bytes_ + unwritten,
                           .awaits_client = awaits_client_ || has_output};
    for (const auto& [end, size, body] : large_) {
      if (end <= written)
        continue;
      holding.bytes -= std::min(size, end - written);
      if (body)
        holding.shared.push_back({body.get(), body->capacity()});
      else
        holding.bytes += size;
    }
    charge_.update(std::move(holding));
  }
  std::erase_if(large_, [&](auto& buffer) { return buffer.end <= written; });
}

void charged_socket::close_charged() {
  close();
  charge_ = {};
  large_.clear();
}

void charged_socket::on_ready(std::uint32_t events) {
  client_socket::on_ready(events);
  if ((events & EPOLLOUT) != 0)
    update_charge();
}

} // namespace praetor::actors::io
