#pragma once

// The listeners on which ingress and API gateways serve external clients.

#include "http/xds/gateway/listener_tls.hpp"
#include "http/xds/plan.hpp"

namespace praetor::http::xds {

/// The addresses and ports on which a gateway listens, each with its name.
std::map<std::pair<std::string, int>, std::string>
gateway_bindings(const plan& to);

/// The field of a listener that lets its filter chains match on SNI.
protobuf::message sni_inspection();

/// Whether a setting that cannot be enforced keeps the gateway from listening.
bool is_entrance_closed(plan& to);

/// The listener's SDS certificate, or else the gateway's mesh certificate; none
/// without TLS.
std::vector<secret_source> default_certificates(const listener_tls& tls);

/// The filters that forward connections to a TCP service.
protobuf::message forward_to_chain(plan& to, const chain& target);

/// The name of a port's route configuration.
std::string port_routes_name(int port, bool has_tls);

/// Adds empty route configurations for the port, which the planner replaces if
/// it uses them. Envoy keeps an old listener while the new one waits for a
/// certificate, and for open connections. That listener must lose its routes.
void clear_port_routes(plan& to, int port);

class public_listener {
public:
  public_listener(std::string protocol, int port, tls_rules rules)
      : protocol_(std::move(protocol)), port_(port), rules_(std::move(rules)) {}

  /// The name of its statistics.
  std::string name() const;

  /// Serves the clients that name one of the hosts in SNI, or all others if a
  /// host is "*". Without certificates, it serves plain text. Hosts of earlier
  /// calls are skipped, since Envoy rejects overlapping filter chains.
  void serve(const std::set<std::string>& hosts, protobuf::message filters,
             const std::vector<secret_source>& certificates);

  /// Adds the listener for each of the gateway's addresses.
  void add_to(plan& to) const;

private:
  std::string protocol_;
  int port_;
  tls_rules rules_;
  std::set<std::string> server_names_;
  protobuf::message chains_;
  std::string guard_;
};

/// Reports why nothing listens on the port.
void close_gateway_port(plan& to, int port, const error& cause);

} // namespace praetor::http::xds
