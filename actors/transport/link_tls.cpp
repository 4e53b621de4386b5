#include "actors/transport/link_tls.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/query.hpp"

#include <openssl/x509v3.h>

#include <algorithm>
#include <utility>

namespace praetor::actors::io {
namespace {

praetor::io::tls_ptr make_end(SSL_CTX* kind, void (*take_side)(SSL*)) {
  if (!kind)
    return nullptr;
  auto made = praetor::io::make_tls(*kind);
  if (made)
    take_side(made.get());
  return made;
}

// The replicated state decides whether an enrolled host is trusted, so that no
// clock can lock it out. See also `link_tls::check_host`.
int verify_host_chain(X509_STORE_CTX* context, void*) {
  if (auto* leaf = X509_STORE_CTX_get0_cert(context);
      leaf != nullptr && !http::host_id_of(*leaf).empty()) {
    auto* parameters = X509_STORE_CTX_get0_param(context);
    X509_VERIFY_PARAM_clear_flags(parameters, X509_V_FLAG_USE_CHECK_TIME);
    X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_NO_CHECK_TIME);
  }
  return X509_verify_cert(context) == 1 ? 1 : 0;
}

// Without an authority, nobody can be told from others: an agent that has no
// ca_file believes the first server, which names some (as Consul).
result<tls_context_ptr> make_client_context(const tls_identity& own,
                                            const tls_settings& how) {
  auto made = make_tls_context(TLS_client_method(), own, how.rpc);
  if (made && (how.verify_outgoing || !own.authorities.empty()))
    if (auto ok = demand_certificates(**made, own); !ok)
      return ok.failure();
  return made;
}

// A gateway opens the server port to other networks, so its connections need a
// certificate even without verify_incoming.
int verify_gateway_peers(SSL* connection, int*, void*) {
  if (is_through_gateway(*connection))
    SSL_set_verify(connection,
                   SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return SSL_TLSEXT_ERR_OK;
}

// The certificate with the pinned key becomes the only trust anchor. A peer can
// copy that certificate, but cannot sign its own with it.
int verify_pinned_chain(X509_STORE_CTX* context, void* pin) {
  auto* presented = X509_STORE_CTX_get0_untrusted(context);
  auto* anchors = sk_X509_new_null();
  for (int i = 1; anchors && i < sk_X509_num(presented); ++i)
    if (auto* candidate = sk_X509_value(presented, i);
        http::pin_of(*candidate) == *static_cast<const std::string*>(pin))
      sk_X509_push(anchors, candidate);
  bool is_valid = false;
  if (sk_X509_num(anchors) > 0) {
    X509_STORE_CTX_set0_trusted_stack(context, anchors);
    is_valid = verify_host_chain(context, nullptr) == 1;
  } else {
    X509_STORE_CTX_set_error(context, X509_V_ERR_APPLICATION_VERIFICATION);
  }
  sk_X509_free(anchors);
  return is_valid ? 1 : 0;
}

} // namespace

peer_credentials credentials_of_peer(const SSL& connection) {
  peer_credentials peer;
  if (auto* certificate = SSL_get0_peer_certificate(&connection))
    peer.host_id = http::host_id_of(*certificate);
  auto* chain = SSL_get0_verified_chain(&connection);
  if (sk_X509_num(chain) > 0 && SSL_get_verify_result(&connection) == X509_V_OK)
    peer.ca_pin = http::pin_of(*sk_X509_value(chain, sk_X509_num(chain) - 1));
  return peer;
}

bool is_through_gateway(const SSL& connection) {
  auto* name = SSL_get_servername(&connection, TLSEXT_NAMETYPE_host_name);
  return name && model::fold(name).find(".server.") != std::string::npos;
}

link_tls::link_tls(std::string_view domain)
    : suffix_("." + std::string(domain.substr(0, domain.size() -
                                                     domain.ends_with('.')))) {}

status link_tls::configure(const tls_identity& own, const tls_settings& how) {
  tls_context_ptr out, asking, in;
  bool dials = how.verify_outgoing || how.requests_certificate();
  if (dials || (!own.own.chain.empty() && !own.authorities.empty())) {
    auto made = make_client_context(own, how);
    if (!made)
      return made.failure();
    out = *std::move(made);
  }
  if (how.requests_certificate() || how.enrollment.enabled) {
    tls_identity nobody;
    for (auto& one : own.authorities)
      nobody.authorities.emplace_back(X509_dup(one.get()));
    auto made = make_client_context(nobody, how);
    if (!made)
      return made.failure();
    asking = *std::move(made);
  }
  if (!own.own.chain.empty()) {
    auto made = make_tls_context(TLS_server_method(), own, how.rpc);
    if (!made)
      return made.failure();
    in = *std::move(made);
    if (auto ok = demand_certificates(*in, own); !ok)
      return ok;
    // Nodes never resume sessions, and each ticket parses the peer's
    // certificate again.
    SSL_CTX_set_num_tickets(in.get(), 0);
    SSL_CTX_set_options(in.get(), SSL_OP_NO_TICKET);
    SSL_CTX_set_tlsext_servername_callback(in.get(), verify_gateway_peers);
    if (!how.rpc.verify_incoming)
      SSL_CTX_set_verify(in.get(), SSL_VERIFY_NONE, nullptr);
    if (how.rpc.verify_incoming &&
        (how.issues_certificates() || how.enrollment.enabled))
      SSL_CTX_set_verify(in.get(), SSL_VERIFY_PEER, nullptr); // or show none
  }
  for (auto* context : {out.get(), asking.get(), in.get()})
    if (context != nullptr && how.enrollment.enabled)
      SSL_CTX_set_cert_verify_callback(context, verify_host_chain, nullptr);
  std::vector<std::string> pins;
  pins.reserve(own.authorities.size());
  for (const auto& authority : own.authorities)
    pins.push_back(http::pin_of(*authority));
  std::lock_guard guard(mutex_);
  ca_pins_ = std::move(pins);
  out_ = std::move(out);
  dials_ = dials;
  verifies_outgoing_ = how.verify_outgoing;
  asking_ = std::move(asking);
  requests_certificate_ = how.requests_certificate();
  in_ = std::move(in);
  demands_ = how.rpc.verify_incoming;
  names_servers_ = how.verify_server_hostname;
  trusts_mesh_ = how.requests_certificate() || how.issues_certificates();
  return {};
}

status link_tls::trust_only(std::string ca_pin,
                            const tls_protocol_settings& how) {
  auto context = make_tls_context(TLS_client_method(), {}, how);
  if (!context)
    return context.failure();
  if (auto ok = demand_certificates(**context, {}); !ok)
    return ok;
  std::lock_guard guard(mutex_);
  only_pin_ = std::move(ca_pin);
  out_ = *std::move(context);
  SSL_CTX_set_cert_verify_callback(out_.get(), verify_pinned_chain, &only_pin_);
  dials_ = verifies_outgoing_ = names_servers_ = true;
  return {};
}

bool link_tls::dials() const {
  std::lock_guard guard(mutex_);
  return dials_;
}

bool link_tls::can_dial() const {
  std::lock_guard guard(mutex_);
  return out_ != nullptr;
}

bool link_tls::verifies_outgoing() const {
  std::lock_guard guard(mutex_);
  return verifies_outgoing_;
}

bool link_tls::demands() const {
  std::lock_guard guard(mutex_);
  return demands_;
}

bool link_tls::names_servers() const {
  std::lock_guard guard(mutex_);
  return names_servers_;
}

bool link_tls::tells_servers() const {
  std::lock_guard guard(mutex_);
  return names_servers_ && demands_;
}

praetor::io::tls_ptr link_tls::dial(bool may_ask) const {
  std::lock_guard guard(mutex_);
  return make_end(may_ask && requests_certificate_ ? asking_.get() : out_.get(),
                  SSL_set_connect_state);
}

praetor::io::tls_ptr
link_tls::dial_through_gateway(const gossip::gateway_address& server) const {
  auto name = server_name_of(server, suffix_.substr(1));
  auto certified = server.node == gossip::any_server
                       ? name.substr(server.node.size() + 1)
                       : name;
  auto end = dial();
  if (!end || SSL_set_tlsext_host_name(end.get(), name.c_str()) != 1 ||
      SSL_set1_host(end.get(), certified.c_str()) != 1)
    return nullptr;
  SSL_set_verify(end.get(), SSL_VERIFY_PEER, nullptr);
  return end;
}

praetor::io::tls_ptr link_tls::dial_anonymously() const {
  std::lock_guard guard(mutex_);
  return make_end(asking_.get(), SSL_set_connect_state);
}

praetor::io::tls_ptr link_tls::accept() const {
  std::lock_guard guard(mutex_);
  return make_end(in_.get(), SSL_set_accept_state);
}

peer_kind link_tls::kind_of(const SSL& peer) const {
  auto* shown = SSL_get0_peer_certificate(&peer);
  std::lock_guard guard(mutex_);
  if (!shown)
    return demands_ ? peer_kind::stranger : peer_kind::unknown;
  if (trusts_mesh_ && http::is_of_service(*shown))
    return peer_kind::service;
  if (http::is_of_client_agent(*shown))
    return peer_kind::client;
  return http::is_of_server(*shown, suffix_) ? peer_kind::server
                                             : peer_kind::unknown;
}

void link_tls::set_revoked_hosts(
    std::function<bool(std::string_view)> contains) {
  const std::scoped_lock lock(mutex_);
  is_managed_ = true;
  revoked_hosts_.swap(contains);
}

void link_tls::set_revoked_servers(std::vector<std::string> host_ids) {
  const std::scoped_lock lock(mutex_);
  is_managed_ = true;
  revoked_servers_ = std::move(host_ids);
}

bool link_tls::is_revoked(const peer_credentials& peer) const {
  if (peer.host_id.empty())
    return false;
  const std::scoped_lock lock(mutex_);
  return (revoked_hosts_ && revoked_hosts_(peer.host_id)) ||
         std::ranges::count(revoked_servers_, peer.host_id) > 0;
}

void link_tls::set_enrolled_hosts(
    std::function<bool(std::string_view)> contains) {
  const std::scoped_lock lock(mutex_);
  enrolled_hosts_.swap(contains);
}

void link_tls::set_restored_cas(std::vector<std::string> pins) {
  const std::scoped_lock lock(mutex_);
  restored_cas_ = std::move(pins);
}

status link_tls::check_host(const SSL& connection, const peer_credentials& peer,
                            std::int64_t now) const {
  if (is_revoked(peer))
    return fail(errc::denied, "tls: the peer's certificate is revoked");
  const bool is_server = kind_of(connection) == peer_kind::server;
  const std::scoped_lock lock(mutex_);
  if (is_server && std::ranges::count(restored_cas_, peer.ca_pin) > 0)
    return fail(errc::denied,
                "tls: the peer is a server from before the restore");
  // A server has the CA's key, so the expiry of its certificate means nothing.
  if (is_server || peer.host_id.empty() || !enrolled_hosts_ ||
      enrolled_hosts_(peer.host_id))
    return {};
  auto expiry =
      http::validity_of(*SSL_get0_peer_certificate(&connection)).before;
  if (now < expiry)
    return {};
  return fail(errc::denied,
              "tls: the peer is not enrolled, and its certificate expired at " +
                  format_time(expiry) + "; this host's clock shows " +
                  format_time(now));
}

bool link_tls::has_retired_ca(const peer_credentials& peer) const {
  const std::scoped_lock lock(mutex_);
  return is_managed_ && !peer.ca_pin.empty() &&
         std::ranges::count(ca_pins_, peer.ca_pin) == 0;
}

} // namespace praetor::actors::io
