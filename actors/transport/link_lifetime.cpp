// The pings and time limits of a `link` connection.
//
// Pings would be most of an idle agent's packets. So a client agent without
// pending requests sends the ping `rest`, which a server repeats. Both then
// send few pings until any other frame.

#include "actors/net/socket_state.hpp"
#include "actors/transport/link_connection.hpp"

namespace praetor::actors::io {

span connection::round_trip() const {
  if (greeted_ || !first_response_)
    return meter_.value();
  // One round trip was for the TCP handshake, also behind a proxy.
  return counted_round_trip(*first_response_ / 2);
}

span connection::silence_max() const {
  return core_->settings.limits.silence_max +
         (stall_round_trips * round_trip());
}

span connection::ping_pause(span now) const {
  if (is_resting()) // the server only responds
    return dialled_ ? core_->settings.limits.silence_max : span::max();
  const auto interval = core_->settings.limits.ping_interval;
  if (dialled_ && may_rest() && !sent_rest_ && round_trip() == span{})
    return interval / 2; // before the server's own ping is due
  // Ticks come twice per interval, so the longer pause ends with the fourth.
  return now - message_heard_ > silence_max() ? interval * 7 / 4 : interval;
}

// The peer has been silent by agreement, so its time limit starts now.
void connection::end_rest() {
  if (std::exchange(sent_rest_, false) && std::exchange(heard_rest_, false))
    heard_ = link_clock();
}

bool connection::may_rest() const {
  return dialled_ ? core_->ports.empty() && pending_.empty() : heard_rest_;
}

void connection::keep_alive() {
  const bool rests = may_rest();
  sent_rest_ = false; // or this frame would restart the peer's time limit
  send_ping(rests ? ping_kind::rest : ping_kind::keep_alive);
  sent_rest_ = rests;
}

// By default, TCP retransmits for many minutes.
void connection::set_tcp_timeout(span round_trip) {
  constexpr span lan_timeout = std::chrono::seconds(5);
  const auto timeout_ms =
      static_cast<unsigned>((lan_timeout + (stall_round_trips * round_trip)) /
                            std::chrono::milliseconds(1));
  setsockopt(descriptor(), IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms,
             sizeof timeout_ms);
}

void connection::on_ping(std::uint64_t kind) {
  heard_rest_ = kind == static_cast<std::uint64_t>(ping_kind::rest);
  if (kind == static_cast<std::uint64_t>(ping_kind::echo_request)) {
    if (*gauge_ < core_->queue_max(by_))
      send_ping(ping_kind::echo);
  } else if (kind == static_cast<std::uint64_t>(ping_kind::echo)) {
    meter_.on_echo(heard_);
    set_tcp_timeout(round_trip());
  } else if (kind == static_cast<std::uint64_t>(ping_kind::reconnect)) {
    must_reconnect_ = true;
  } else if (heard_rest_ && !dialled_) {
    keep_alive(); // at once, so that it carries TCP's acknowledgement
  }
}

// Whether a reload has enabled a check that this connection has not passed.
bool connection::needs_new_handshake() const {
  const auto& tls = core_->settings.tls;
  if (!tls)
    return false;
  if (!dialled_)
    return !is_verified_ && tls->demands();
  return must_reconnect_ || (tls->verifies_outgoing() &&
                             (!is_verified_ || (kind_ != peer_kind::server &&
                                                tls->names_servers())));
}

// A server spreads the new handshakes over time. The dialling side acts only if
// the server has not asked it to by then.
bool connection::has_outlived_ca(span now) {
  constexpr span per_connection = std::chrono::milliseconds(5);
  constexpr span delay_max = std::chrono::minutes(1);
  if (!replace_at_ && secure_ &&
      core_->settings.tls->has_retired_ca(credentials_)) {
    auto place = static_cast<int>(loop_->chance.below(core_->accepted + 1));
    replace_at_ =
        now +
        (dialled_ ? delay_max : std::min(place * per_connection, delay_max));
  }
  return replace_at_ && now >= *replace_at_;
}

// Closing at once would leave the outcome of forwarded writes unknown.
void connection::retire(span now) {
  retired_at_ = now;
  if (!dialled_)
    send_ping(ping_kind::reconnect);
  else if (auto owner = std::exchange(who_, {}).lock())
    owner->on_retired();
}

void connection::check_time(span now) {
  const auto& limits = core_->settings.limits;
  if (closed_ || (step_ && close_if_abandoned()))
    return;
  if (!greeted_) {
    // The side that connects has its own limit for the whole attempt.
    if (!dialled_ && limits.handshake_max > span{} &&
        now - born_ > limits.handshake_max)
      close("timed out waiting for the handshake");
    return;
  }
  if (is_stranger() && now - born_ > limits.stranger_max)
    return close(
        "the time limit for a connection without a certificate has expired");
  if (secure_ && core_->settings.tls->is_revoked(credentials_))
    return reject(fail(errc::denied, "tls: the peer's certificate is revoked"));
  if (!retired_at_ && (needs_new_handshake() || has_outlived_ca(now)))
    retire(now);
  // A verified connection stays in use during its successor's handshake.
  const bool overlaps = replace_at_ || (dialled_ && is_verified_server());
  if (retired_at_ && now - *retired_at_ > (overlaps ? 2 : 1) * silence_max())
    close("the TLS settings changed after the connection was opened");
  else if (now - heard_ > (is_resting() ? 2 : 1) * silence_max() &&
           !has_unread_input(descriptor()))
    close("no data received for " +
          std::to_string((now - heard_) / std::chrono::milliseconds(1)) +
          " ms");
  else if (now - born_ >= limits.ping_interval &&
           meter_.begin_echo(now, limits.ping_interval))
    send_ping(ping_kind::echo_request);
  else if (unsent_ == 0 && now - sent_ >= ping_pause(now))
    keep_alive();
}

} // namespace praetor::actors::io
