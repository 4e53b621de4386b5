#include "actors/net/tls_client.hpp"

#include "actors/net/tls_trust.hpp"
#include "http/pem_password.hpp"
#include "http/pki/certificates.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/health/metadata_addresses.hpp"
#include "protocol/health/wording.hpp"

#include <openssl/x509v3.h>
#include <uv.h>

#include <utility>

namespace praetor::io {
namespace {

/// The longest name of a protocol in ALPN (RFC 7301, section 3.1), in bytes.
constexpr std::size_t protocol_bytes_max = 255;

status use_client_pem(SSL& ssl, const probe_rules& rules) {
  auto own = http::parse_key_pair(rules.cert_pem, rules.key_pem);
  if (!own)
    return own.failure();
  bool is_set = SSL_use_cert_and_key(&ssl, own->chain[0].get(), own->key.get(),
                                     nullptr, 1) == 1;
  for (std::size_t i = 1; is_set && i < own->chain.size(); ++i)
    is_set = SSL_add1_chain_cert(&ssl, own->chain[i].get()) == 1;
  if (!is_set)
    return fail(errc::bad_input,
                "failed to load the client certificate: " + take_tls_error());
  return {};
}

status use_client_certificate(SSL& ssl, const probe_rules& rules) {
  if (!rules.cert_pem.empty())
    return use_client_pem(ssl, rules);
  if (rules.cert_file.empty())
    return {};
  SSL_set_default_passwd_cb(&ssl, http::no_pem_password);
  if (SSL_use_certificate_chain_file(&ssl, rules.cert_file.c_str()) == 1 &&
      SSL_use_PrivateKey_file(&ssl, rules.key_file.c_str(), SSL_FILETYPE_PEM) ==
          1)
    return {};
  return fail(errc::io, "failed to load the certificate " + rules.cert_file +
                            " with the key " + rules.key_file + ": " +
                            take_tls_error());
}

} // namespace

const char* probe_rules::refusal(const sockaddr& target) const {
  if (allowed.empty() && !refuses_metadata)
    return nullptr;
  char name[64] = "";
  if (uv_ip_name(&target, name, sizeof name) != 0 ||
      (!allowed.empty() && !allowed.contains(name)))
    return forbidden_target;
  return refuses_metadata && health::is_metadata_address(name) ? metadata_target
                                                               : nullptr;
}

tls_context::tls_context(probe_rules_ptr rules)
    : rules_(std::move(rules)), context_(SSL_CTX_new(TLS_client_method())) {
  PRAETOR_ASSERT(rules_ != nullptr);
  if (context_)
    SSL_CTX_set_min_proto_version(context_.get(), TLS1_2_VERSION);
}

result<tls_ptr> tls_context::connection(bool verifies) {
  auto ssl = context_ ? make_tls(*context_) : nullptr;
  if (!ssl)
    return fail(errc::unavailable, "out of memory");
  if (auto ok = use_client_certificate(*ssl, *rules_); !ok)
    return ok.failure();
  if (verifies) {
    auto store = load_trust({rules_->ca_pem, rules_->ca_file, rules_->ca_path});
    if (!store)
      return store.failure();
    if (SSL_set1_verify_cert_store(ssl.get(), store->get()) != 1)
      return fail(errc::unavailable, take_tls_error());
  }
  SSL_set_connect_state(ssl.get());
  SSL_set_verify(ssl.get(), verifies ? SSL_VERIFY_PEER : SSL_VERIFY_NONE,
                 nullptr);
  return result<tls_ptr>(std::move(ssl));
}

tls_client::tls_client(tls_context& with, const tls_options& wanted,
                       std::string_view host, std::string_view protocol)
    : host_(host) {
  if (!wanted.server_name.empty())
    host_ = wanted.server_name;
  else if (!with.rules().server_name.empty())
    host_ = with.rules().server_name;
  auto connection = with.connection(!wanted.skip_verify);
  if (!connection) {
    failure_ = "tls: " + connection.failure().text;
    return;
  }
  auto ssl = std::move(*connection);
  name_peer(*ssl, wanted);
  if (!protocol.empty()) {
    PRAETOR_ASSERT(protocol.size() <= protocol_bytes_max);
    auto list = static_cast<char>(protocol.size()) + std::string(protocol);
    SSL_set_alpn_protos(ssl.get(),
                        reinterpret_cast<const unsigned char*>(list.data()),
                        static_cast<unsigned>(list.size()));
  }
  stream_.emplace(std::move(ssl));
  on_bytes({}); // starts the handshake
}

void tls_client::name_peer(SSL& ssl, const tls_options& wanted) {
  auto* rules = SSL_get0_param(&ssl);
  bool number = parse_ip_address(host_).has_value();
  // This extension carries names only, no addresses (RFC 6066, section 3).
  if (!number && !host_.empty())
    SSL_set_tlsext_host_name(&ssl, host_.c_str());
  if (wanted.skip_verify)
    return;
  X509_VERIFY_PARAM_set_hostflags(rules, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  bool good = number ? X509_VERIFY_PARAM_set1_ip_asc(rules, host_.c_str()) == 1
                     : X509_VERIFY_PARAM_set1_host(rules, host_.data(),
                                                   host_.size()) == 1;
  if (!good || host_.empty())
    failure_ = "tls: either ServerName or InsecureSkipVerify must be specified";
}

void tls_client::on_bytes(std::string_view bytes) {
  if (!failure_.empty())
    return;
  stream_->on_bytes(bytes);
  note_failure();
}

// Turns OpenSSL's error into the text that checks report.
void tls_client::note_failure() {
  if (!failure_.empty() || stream_->failure().empty())
    return;
  failure_ = health::tls_failure(SSL_get_verify_result(stream_->raw()),
                                 stream_->failure(), host_);
  PRAETOR_ASSERT(!failure_.empty());
}

std::string tls_client::take_outgoing() {
  return stream_ ? stream_->take_outgoing() : std::string();
}

void tls_client::write(std::string_view text) {
  PRAETOR_ASSERT(is_open());
  stream_->write(text);
  note_failure();
}

std::string tls_client::read() {
  if (!stream_)
    return {};
  auto text = stream_->read();
  note_failure();
  return text;
}

} // namespace praetor::io
