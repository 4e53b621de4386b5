#include "actors/probes/probe.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace praetor::io {

std::optional<health::tcp_address> tcp_address_of(const sockaddr& address) {
  ip_address host;
  if (address.sa_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(address);
    std::memcpy(host.bytes.data(), &v4.sin_addr, sizeof v4.sin_addr);
    return health::tcp_address{host, ntohs(v4.sin_port)};
  }
  if (address.sa_family != AF_INET6)
    return std::nullopt;
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(address);
  host.size = ip_address::v6_size;
  std::memcpy(host.bytes.data(), &v6.sin6_addr, sizeof v6.sin6_addr);
  return health::tcp_address{host, ntohs(v6.sin6_port)};
}

probe_run::probe_run(uv_loop_t* loop, span timeout, probe_callback done)
    : loop_(loop), timeout_(timeout), done_(std::move(done)) {
  PRAETOR_ASSERT(loop_ != nullptr);
  PRAETOR_ASSERT(timeout_ > span{});
}

void probe_run::start() {
  PRAETOR_ASSERT(!self_);
  self_ = shared_from_this();
  uv_timer_init(loop_, &timer_);
  timer_.data = this;
  hold();
  uv_timer_start(&timer_, on_timer, 0, 0);
}

void probe_run::on_timer(uv_timer_t* timer) {
  auto* self = static_cast<probe_run*>(timer->data);
  if (self->has_begun_)
    return self->on_timeout();
  self->has_begun_ = true;
  // The loop's idea of the time may be old; a timeout must not be short.
  uv_update_time(self->loop_);
  uv_timer_start(timer, on_timer, to_milliseconds(self->timeout_), 0);
  const timed_step step(self);
  self->begin();
}

probe_run::timed_step::timed_step(probe_run* run) : run_(run) {
  if (run_)
    run_->step_began_ = uv_hrtime();
}

probe_run::timed_step::~timed_step() {
  if (run_)
    run_->end_step();
}

void probe_run::end_step() {
  if (auto began = std::exchange(step_began_, 0); began > 0)
    observer.on_work(span(uv_hrtime() - began));
}

void probe_run::cancel() {
  done_ = nullptr;
  end();
}

// Another port belongs to a redirect.
void probe_run::note_dial(const sockaddr& address) {
  constexpr std::size_t addresses_max = 4; // of one host name
  const auto target = tcp_address_of(address);
  if (target && dialed_.size() < addresses_max &&
      (dialed_.empty() || dialed_.front().port == target->port))
    dialed_.push_back(*target);
}

void probe_run::finish(health::probe_result found) {
  if (is_over_)
    return;
  found.dialed = std::move(dialed_);
  auto done = std::exchange(done_, nullptr);
  end();
  if (done)
    done(std::move(found));
}

void probe_run::fail(std::string output) {
  finish({model::check_status::critical, std::move(output)});
}

void probe_run::end() {
  if (is_over_)
    return;
  is_over_ = true;
  release();
  end_step(); // the result's callback runs other actors
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_), [](uv_handle_t* handle) {
    static_cast<probe_run*>(handle->data)->drop();
  });
}

void probe_run::drop() {
  PRAETOR_ASSERT(held_ > 0);
  // The timer is closed last, so that nothing is held only when all is over.
  if (--held_ == 0) {
    PRAETOR_ASSERT(is_over_);
    self_.reset();
  }
}

probe& probe::operator=(probe&& other) {
  if (this != &other) {
    cancel();
    run_ = std::move(other.run_);
  }
  return *this;
}

void probe::cancel() {
  if (auto run = run_.lock())
    run->cancel();
  run_.reset();
}

void output_tail::append(std::string_view bytes) {
  total_ += bytes.size();
  if (bytes.size() > size_max_)
    bytes.remove_prefix(bytes.size() - size_max_);
  // Twice the size is kept, so that each byte is moved about once.
  if (bytes_.size() + bytes.size() > 2 * size_max_)
    bytes_.erase(0, bytes_.size() - std::min(bytes_.size(), size_max_));
  bytes_.append(bytes);
}

void output_tail::clear() {
  total_ = 0;
  bytes_.clear();
}

std::string_view output_tail::last() const {
  std::string_view all = bytes_;
  return all.size() > size_max_ ? all.substr(all.size() - size_max_) : all;
}

} // namespace praetor::io
