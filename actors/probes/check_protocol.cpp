#include "actors/probes/check_protocol.hpp"

#include "protocol/base/assert.hpp"

#include <utility>

namespace praetor::io {

check_protocol::check_protocol(const check_protocol_options& wanted,
                               tls_context* with) {
  PRAETOR_ASSERT(wanted.tls || wanted.pings);
  PRAETOR_ASSERT(!wanted.tls || with != nullptr);
  if (wanted.pings)
    ping_.emplace();
  if (wanted.tls)
    tls_.emplace(*with, *wanted.tls, wanted.host, wanted.pings ? "h2" : "");
  pass_on();
}

// Sends the ping's bytes through TLS, if there is any.
void check_protocol::pass_on() {
  if (!ping_ || !is_connected())
    return;
  auto said = ping_->take_outgoing();
  if (tls_)
    tls_->write(said);
  else
    outgoing_ += said;
}

void check_protocol::on_bytes(std::string_view bytes) {
  if (is_done() || !failure().empty())
    return;
  if (!tls_) {
    ping_->on_bytes(bytes);
    return pass_on();
  }
  tls_->on_bytes(bytes);
  if (ping_ && tls_->is_open()) {
    ping_->on_bytes(tls_->read());
    if (tls_->was_ended())
      ping_->on_end();
  }
  pass_on();
}

void check_protocol::on_end() {
  if (is_done() || !failure().empty())
    return;
  if (ping_ && is_connected())
    ping_->on_end();
  else
    failure_ = "EOF";
}

std::string check_protocol::take_outgoing() {
  return tls_ ? tls_->take_outgoing() : std::exchange(outgoing_, {});
}

bool check_protocol::is_done() const {
  return ping_ ? ping_->was_answered() : tls_->is_open();
}

std::string check_protocol::failure() const {
  if (!failure_.empty())
    return failure_;
  if (tls_ && !tls_->failure().empty())
    return tls_->failure();
  return ping_ ? ping_->failure() : "";
}

} // namespace praetor::io
