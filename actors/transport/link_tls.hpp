#pragma once

// TLS between nodes: the certificates that the sockets of `link` present and
// demand, by the settings verify_outgoing, verify_incoming_rpc,
// verify_server_hostname and auto_encrypt, with Consul's meaning.

#include "actors/net/tls_context.hpp"
#include "protocol/gossip/gateway_address.hpp"

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors::io {

/// The first byte of a TLS connection: a record of the handshake (RFC 8446,
/// section 5.1). No hello of ours begins with it.
inline constexpr char tls_first_byte = 0x16;

/// Text that OpenSSL gets at once: the largest record (the same section).
inline constexpr std::size_t tls_record_bytes = 16u << 10;

/// What a peer is by the certificate that it has presented.
enum class peer_kind : std::uint8_t {
  unknown,
  server,
  client,  // a client agent: no server, whatever names it has
  service, // of the mesh, whose authority we trust: no node at all
  stranger // has presented none though we demand one: may only ask for one
};

/// What can invalidate a peer's certificate after the handshake.
struct peer_credentials {
  std::string host_id; // empty unless the peer is an enrolled host
  std::string ca_pin;  // of the trusted CA that verified it, if any
};
peer_credentials credentials_of_peer(const SSL& connection);

/// Whether the connection has an SNI that mesh gateways route to a server.
bool is_through_gateway(const SSL& connection);

/// Any thread. Open connections keep their certificates when `configure` is
/// called again.
class link_tls {
public:
  /// The domain in the names of servers' certificates, with or without a final
  /// dot.
  explicit link_tls(std::string_view domain);

  status configure(const tls_identity& own, const tls_settings& how);
  /// Instead of `configure`, for joining: accepts only servers whose chain
  /// leads to the CA with this pin, and presents no certificate. Call it once.
  status trust_only(std::string ca_pin, const tls_protocol_settings& how);

  /// Whether we use TLS on connections that we open.
  bool dials() const;
  /// Whether we can use TLS if a server requires it.
  bool can_dial() const;
  /// Whether verify_outgoing forbids plain connections, including open ones.
  bool verifies_outgoing() const;
  /// Whether we refuse connections to us without TLS.
  bool demands() const;
  /// Whether servers must prove that they are servers, by a certificate for
  /// "server.DATACENTER.DOMAIN".
  bool names_servers() const;
  /// Whether peers that connect to us present such certificates, too, so that
  /// servers can be told from other peers.
  bool tells_servers() const;

  /// One end of a connection. Null if there is no memory or, for `accept`, no
  /// certificate to present. An agent that gets its certificate from servers
  /// presents none where it may ask for one (true).
  praetor::io::tls_ptr dial(bool may_ask = false) const;
  praetor::io::tls_ptr dial_anonymously() const;
  praetor::io::tls_ptr accept() const;
  /// Always presents the own certificate and verifies the server's name.
  praetor::io::tls_ptr
  dial_through_gateway(const gossip::gateway_address& server) const;

  /// What the peer of this connection is, once the handshake is done.
  peer_kind kind_of(const SSL& peer) const;

  /// A server knows all revoked hosts, and a client agent the revoked servers.
  /// Both apply to open connections too. `contains` runs on any thread.
  void set_revoked_hosts(std::function<bool(std::string_view)> contains);
  void set_revoked_servers(std::vector<std::string> host_ids);
  bool is_revoked(const peer_credentials& peer) const;
  /// Whether the peer's CA is no longer trusted. Always false until one of the
  /// two setters is called: reloading CA files leaves connections open.
  bool has_retired_ca(const peer_credentials& peer) const;

  void set_enrolled_hosts(std::function<bool(std::string_view)> contains);
  /// These CAs verify only client agents.
  void set_restored_cas(std::vector<std::string> pins);
  /// After the handshake, rejects revoked hosts, servers of a restored CA, and
  /// expired certificates of unknown hosts. `now` is in seconds since 1970.
  status check_host(const SSL& connection, const peer_credentials& peer,
                    std::int64_t now) const;

private:
  const std::string suffix_; // ".consul"
  mutable std::mutex mutex_;
  tls_context_ptr out_;    // also without `dials_`, see `can_dial`
  tls_context_ptr asking_; // for who has no certificate yet; none: has one
  tls_context_ptr in_;     // none: no certificate to present
  std::string only_pin_;
  bool requests_certificate_ = false;
  bool dials_ = false;
  bool verifies_outgoing_ = false;
  bool demands_ = false;
  bool names_servers_ = false;
  bool trusts_mesh_ = false;
  bool is_managed_ = false; // by `praetor cluster`
  std::vector<std::string> ca_pins_;
  std::function<bool(std::string_view)> revoked_hosts_;
  std::vector<std::string> revoked_servers_;
  std::function<bool(std::string_view)> enrolled_hosts_;
  std::vector<std::string> restored_cas_;
};

} // namespace praetor::actors::io
