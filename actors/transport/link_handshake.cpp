// The TLS input of a `link` connection: the handshake, the check of the peer's
// certificate, and decryption.

#include "actors/base/wall_clock.hpp"
#include "actors/net/socket_state.hpp"
#include "actors/transport/link_connection.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors::io {
namespace {

/// Input up to this size can hold an alert, but no key exchange.
constexpr std::size_t tls_alert_bytes_max = 40;

std::string clock_hint(long verdict) {
  if (verdict != X509_V_ERR_CERT_NOT_YET_VALID &&
      verdict != X509_V_ERR_CERT_HAS_EXPIRED)
    return {};
  // Only whole hours, because every new text of a failure is logged.
  constexpr int hour = 3600;
  return ", and compare the clocks: this host's is in the hour from " +
         format_time(wall_seconds() / hour * hour);
}

} // namespace

// The first byte tells the accepting side whether the peer speaks TLS.
status connection::choose_protocol(char first) {
  auto& tls = core_->settings.tls;
  if (first == tls_first_byte) {
    auto ssl = tls ? tls->accept() : nullptr;
    return ssl ? begin_tls(std::move(ssl))
               : fail(errc::denied, "the peer uses TLS, but this agent has no "
                                    "certificate configured");
  }
  if (tls && tls->demands())
    return fail(errc::denied,
                "the peer does not use TLS, which verify_incoming requires");
  return {};
}

status connection::begin_tls(praetor::io::tls_ptr ssl) {
  if (!ssl)
    return fail(errc::unavailable, "tls: out of memory");
  secure_ = std::make_unique<praetor::io::tls_stream>(std::move(ssl));
  return {};
}

// A dialled connection starts its handshake by passing no bytes.
status connection::on_wire(std::string_view bytes) {
  if (!std::exchange(spoke_, true) && !dialled_)
    if (auto ok = choose_protocol(bytes.front()); !ok)
      return ok;
  if (!secure_)
    return on_bytes(bytes);
  if (!secure_->is_open() && core_->settings.handshake_workers > 0) {
    queue_handshake(bytes);
    return {};
  }
  do {
    const bool was_open = secure_->is_open();
    secure_->on_bytes(bytes.substr(0, tls_record_bytes));
    bytes.remove_prefix(std::min(bytes.size(), tls_record_bytes));
    if (auto ok = on_tls_progress(was_open); !ok)
      return ok;
  } while (!bytes.empty() && !closed_);
  write();
  return {};
}

void connection::queue_handshake(std::string_view bytes) {
  set_reading(false);
  auto stream = std::make_shared<praetor::io::tls_stream>(std::move(*secure_));
  secure_.reset();
  auto rank = has_tls_reply_ ? step_rank::started : step_rank::fresh;
  auto self = shared_from_this();
  step_bytes_ = bytes.size();
  step_ = core_->handshakes.add(
      has_priority() ? step_rank::server : rank,
      {[self] { return !self->close_if_abandoned(); },
       [stream, input = std::string(bytes)] { stream->on_bytes(input); },
       [self, stream] { self->resume_handshake(std::move(*stream)); }});
}

// An alert is still processed, because it says why the peer has gone.
bool connection::close_if_abandoned() {
  if (!dialled_ && step_bytes_ > tls_alert_bytes_max &&
      has_peer_closed(descriptor()))
    close("closed by the peer during the handshake");
  return closed_;
}

void connection::resume_handshake(praetor::io::tls_stream stream) {
  if (closed_)
    return;
  step_.reset();
  // The peer is not to blame for the time that its hello has waited here.
  if (BIO_ctrl_pending(SSL_get_wbio(stream.raw())) > 0 &&
      !std::exchange(has_tls_reply_, true))
    born_ = link_clock();
  secure_ = std::make_unique<praetor::io::tls_stream>(std::move(stream));
  heard_ = link_clock();
  set_reading(true);
  if (auto ok = on_tls_progress(false); !ok)
    reject(ok.failure());
  write();
}

status connection::on_tls_progress(bool was_open) {
  auto ok = was_open || !secure_->is_open() ? status() : check_peer();
  if (ok)
    ok = on_secure();
  if (!ok)
    write(); // sends the TLS alert, which tells the peer why
  return ok;
}

// Called when the handshake is done, so that all certificates are known.
status connection::check_peer() {
  auto& tls = *core_->settings.tls;
  auto kind = tls.kind_of(*secure_->raw());
  if (kind != peer_kind::server && is_through_gateway(*secure_->raw()))
    return fail(errc::denied,
                "tls: the peer did not present a server certificate, which "
                "connections through mesh gateways require");
  if (kind == peer_kind::stranger) {
    if (core_->strangers >= core_->settings.limits.strangers_max)
      return fail(errc::unavailable,
                  std::to_string(core_->strangers) +
                      " peers without a certificate are already connected, "
                      "which is the limit");
    ++core_->strangers;
  }
  kind_ = kind;
  is_verified_ = SSL_get_verify_mode(secure_->raw()) != SSL_VERIFY_NONE;
  credentials_ = credentials_of_peer(*secure_->raw());
  if (auto ok = tls.check_host(*secure_->raw(), credentials_, wall_seconds());
      !ok)
    return ok;
  if (kind == peer_kind::service)
    return fail(errc::denied, "tls: the peer presented a service mesh "
                              "certificate, not an agent certificate");
  if (dialled_ && kind == peer_kind::client)
    return fail(errc::denied, "tls: the peer presented a client agent "
                              "certificate, not a server certificate");
  if (dialled_ && kind != peer_kind::server && tls.names_servers())
    return fail(errc::denied,
                "tls: the peer did not present a server certificate, which "
                "verify_server_hostname requires");
  trusts_peer_ = is_verified_;
  return {};
}

// In TLS 1.3 a server checks our certificate after our handshake has ended, and
// then closes instead of sending its hello. An overloaded one closes later.
bool connection::was_rejected() const {
  return trusts_peer_ && !greeted_ && hello_.empty() &&
         link_clock() - born_ <
             core_->settings.limits.connected_attempt_max / 2;
}

status connection::on_secure() {
  auto text = secure_->read();
  if (SSL_get_verify_result(secure_->raw()) ==
      X509_V_ERR_APPLICATION_VERIFICATION)
    return fail(errc::denied,
                "tls: the server's CA does not match the join token",
                error_cause::foreign_ca);
  if (auto verdict = SSL_get_verify_result(secure_->raw());
      !secure_->failure().empty() && verdict != X509_V_OK)
    return fail(errc::denied, "tls: " + secure_->failure() + ": " +
                                  X509_verify_cert_error_string(verdict) +
                                  "; check that the peer has a valid "
                                  "certificate from this agent's CA" +
                                  clock_hint(verdict));
  if (const auto& report = core_->settings.on_unknown_ca;
      report && !dialled_ && secure_->failure().ends_with("alert unknown ca"))
    report();
  if (!secure_->failure().empty())
    return fail(errc::denied, "tls: " + secure_->failure());
  return text.empty() ? status() : on_bytes(text);
}

} // namespace praetor::actors::io
