#include "actors/migration/joinable.hpp"

#include "actors/config/tls_files.hpp"
#include "actors/gossip/keyring_file.hpp"
#include "http/client/external.hpp"
#include "http/json/base64.hpp"
#include "http/json/read.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

// Returns a blocking socket on which Consul expects a TLS handshake, or -1.
int dial_consul_rpc(const std::string& host, const std::string& port) {
  constexpr char selects_tls = 3; // the first byte of Consul's RPC protocol
  const timeval timeout{.tv_sec = 3, .tv_usec = 0};
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* target = nullptr;
  if (::getaddrinfo(host.c_str(), port.c_str(), &hints, &target) != 0)
    return -1;
  int socket = ::socket(target->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket >= 0) {
    for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
      ::setsockopt(socket, SOL_SOCKET, option, &timeout, sizeof timeout);
    if (::connect(socket, target->ai_addr, target->ai_addrlen) != 0 ||
        ::send(socket, &selects_tls, 1, MSG_NOSIGNAL) != 1)
      ::close(std::exchange(socket, -1));
  }
  ::freeaddrinfo(target);
  return socket;
}

// X509_V_OK also if the peer has sent no certificate.
long verify_consul_certificate(int socket, const tls_identity& own) {
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(
      SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  const std::unique_ptr<SSL, decltype(&SSL_free)> session(
      context ? SSL_new(context.get()) : nullptr, SSL_free);
  if (!session || SSL_set_fd(session.get(), socket) != 1)
    return X509_V_ERR_OUT_OF_MEM;
  auto* store = SSL_CTX_get_cert_store(context.get());
  X509_STORE_set_flags(store,
                       X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  for (const auto& ca : own.authorities)
    X509_STORE_add_cert(store, ca.get());
  SSL_connect(session.get());
  ERR_clear_error();
  return SSL_get_verify_result(session.get());
}

} // namespace

http::join_requirements join_requirements_of(const agent_config& config) {
  const auto& encryption = config.encryption;
  http::join_requirements own;
  if (auto ring = load_saved_lan_keyring(config))
    for (const auto& key : ring->keys())
      own.gossip_keys.push_back(http::encode_base64(key));
  if (own.gossip_keys.empty() && !encryption.key.empty())
    own.gossip_keys.push_back(encryption.key);
  own.requires_encryption =
      encryption.verify_incoming || encryption.verify_outgoing;
  own.has_certificate = !config.tls.rpc.cert_file.empty();
  own.requires_certificate = config.tls.rpc.verify_incoming;
  own.address = config.addresses.advertise;
  own.allowed_cidrs = config.serf_lan_allowed_cidrs;
  return own;
}

status check_consul_ca(const tls_settings& tls, std::string_view self) {
  auto own = read_rpc_tls_files(tls);
  auto agent = http::parse_json(self);
  if (!own || !agent)
    return {};
  const int socket =
      dial_consul_rpc(http::client::text_at_path(*agent, "Member/Addr"),
                      http::client::text_at_path(*agent, "Member/Tags/port"));
  if (socket < 0)
    return {};
  const long verdict = verify_consul_certificate(socket, *own);
  ::close(socket);
  if (verdict == X509_V_OK)
    return {};
  return http::join_obstacle(
      std::string(
          "praetor's TLS CA (ca_file) has not signed Consul's certificate: ") +
      X509_verify_cert_error_string(verdict));
}

} // namespace praetor::actors
