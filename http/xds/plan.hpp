#pragma once

// The configuration of one Envoy while it is made, and the parts that sidecars
// and gateways share.

#include "http/xds/configure.hpp"
#include "http/xds/parts.hpp"

namespace praetor::http::xds {

/// A resource that the user has written.
struct escape_hatch {
  boost::json::value given;
  protobuf::message made;
};

struct plan {
  xds::mesh& mesh;
  const proxy_registration& registration;
  std::string service; // for which the proxy stands; of a gateway, its own name
  proxy_settings own;  // effective
  xds::safeguards safeguards = {};
  configuration out = {};
  /// The bytes that decide who may use the listeners that are added next.
  std::string listener_guard = {};
  bool is_closed = false;      // `out.fault` is about a security setting
  std::size_t added_bytes = 0; // of all resources so far

  /// `guard` is as for `make_resource`.
  void add(kind what, const std::string& name, const protobuf::message& made,
           std::string_view guard = {});
  void complain(const std::string& why);
  /// Reports a security setting that cannot be enforced, and what is denied or
  /// not served because of it.
  void fail_closed(const std::string& why, const std::string& consequence);
  /// Nothing if the key is not set, or after a complaint.
  std::optional<escape_hatch> hatch(const settings& in, const char* key,
                                    const char* type);
};

void plan_sidecar(plan& to);
/// Adds a sidecar's clusters and routes for the upstream, and returns the
/// filter chain that leads to them.
protobuf::message add_upstream(plan& to, const upstream& target);
void plan_api_gateway(plan& to);
void plan_ingress_gateway(plan& to);
void plan_terminating_gateway(plan& to);
void plan_mesh_gateway(plan& to);

// -- secrets.cpp: certificates, and transport sockets that use them -----------

inline constexpr const char* own_certificate = "leaf";
inline constexpr const char* own_roots = "roots";

/// Which clients a filter chain accepts, and how it identifies them.
struct client_rules {
  std::string roots = own_roots; // the secret with the trusted CA
  text_pattern uri = {};         // of their certificates
  std::string peer_domain = {};  // the trust domain, if they are in a peer
  bool is_forwarded = false;     // a mesh gateway names them in a header
};

/// A TransportSocket; `context` is "UpstreamTlsContext" or its counterpart.
protobuf::message tls_socket(const char* context, const protobuf::message& how);
/// A SubjectAltNameMatcher.
protobuf::message subject_named(unsigned kind, const std::string& name);

void add_roots(plan& to, const authority& trust);
void add_certificate(plan& to, const std::string& name, const identity& own);
/// Takes clients with a certificate of the mesh.
protobuf::message mutual_tls_server(plan& to, const std::string& certificate,
                                    const client_rules& clients);
/// Takes any client. `certificates` are fields of a CommonTlsContext.
protobuf::message public_tls_server(const tls_rules& rules,
                                    std::string_view protocol,
                                    const protobuf::message& certificates);
/// The server has to prove one of these names.
protobuf::message
mutual_tls_client(const tls_rules& rules, const std::string& sni,
                  const std::vector<std::string>& uris,
                  const std::string& roots = own_roots,
                  const std::string& certificate = own_certificate);
/// To a service outside the mesh, by the files that its link names.
protobuf::message outside_tls_client(const model::gateway_link& link);

// -- clusters.cpp -------------------------------------------------------------

struct cluster {
  std::string name;
  std::vector<const instances*> places; // later ones when all before are down
  std::string protocol = {};
  std::uint64_t connect_ms = 0; // unless `how` names a time
  settings how = {};            // limits, passive checks
  const model::load_balancer_config* balancer = nullptr;
  std::optional<protobuf::message> tls = {};
  protobuf::message extra_fields = {};
};
/// Makes the cluster use HTTP/2 if the protocol needs it.
void choose_protocol(protobuf::message& cluster, std::string_view protocol);
void add_cluster(plan& to, const cluster& wanted);
/// Leads to the proxy's own service.
void add_local_cluster(plan& to, const std::string& name,
                       const std::string& address, int port,
                       std::string_view protocol);
/// One for each resolver of its chain.
void add_clusters(plan& to, const upstream& of, const std::string& protocol);

// -- listeners.cpp ------------------------------------------------------------

inline constexpr const char* headers_kb_key = "max_request_headers_kb";

enum class direction { inbound = 1, outbound = 2 };

inline constexpr const char* any_address = "0.0.0.0";

std::string listener_name(const std::string& name, const std::string& address,
                          int port);
/// `rest` has the listener's filter chains.
void add_listener(plan& to, const std::string& name, const std::string& address,
                  int port, direction where, const protobuf::message& rest,
                  unsigned socket_mode = 0);

// Each of these is a filter chain.

protobuf::message forward_connections(plan& to, const std::string& cluster,
                                      const std::string& statistics);
/// `hosts` has the virtual hosts, as the fields of a route configuration.
protobuf::message forward_requests(plan& to, const std::string& name,
                                   const protobuf::message& hosts,
                                   const std::string& statistics,
                                   std::string_view protocol = {});
/// For an API gateway, whose routes decide what is exposed: requests are
/// normalized first. `headers_kb` may limit the size of their headers.
protobuf::message
forward_external_requests(plan& to, const std::string& name,
                          const protobuf::message& hosts,
                          std::optional<std::uint64_t> headers_kb);
/// Lets in whom intentions allow every connection, and leads nowhere yet.
protobuf::message guard_connections(plan& to,
                                    const std::vector<permission>& permissions,
                                    const client_rules& clients = {});

/// The intentions of a service, or `deny_everybody` if there is a `fault`.
const std::vector<permission>&
enforceable(plan& to, const std::string& service,
            const std::vector<permission>& permissions,
            const std::string& fault);

struct guarded_service {
  std::string name; // of its routes
  std::string cluster;
  std::string certificate;
  const std::vector<permission>& permissions;
  const proxy_settings& how;
  const request_rules& requests;
  protobuf::message action = {}; // more of the route's
  std::string stat_prefix = name;
  client_rules clients = {};
};
/// Whether "//" in a path becomes "/" before intentions decide.
bool merges_slashes(const guarded_service& wanted);
/// The intentions as an envoy.config.rbac.v3.RBAC.
protobuf::message rules_of(plan& to, const std::vector<permission>& permissions,
                           bool sees_requests,
                           const client_rules& clients = {});
/// Ends mutual TLS, keeps intentions, and leads to the cluster.
protobuf::message guard_service(plan& to, const guarded_service& wanted);

} // namespace praetor::http::xds
