#pragma once

// The configuration of the built-in proxy: where it listens, where the
// connections go, and who may come in.

#include "http/xds/mesh.hpp"

namespace praetor::http::xds {

struct tunnel_target {
  std::string address;
  int port = 0;
  double weight = 1;
  std::string sni = {};
  std::string uri = {}; // that it has to prove
};

struct tunnel_listener {
  std::string name; // of the upstream; empty: clients of the own service come
  std::string address;
  int port = 0;
  std::uint64_t connect_ms = usual_connect_ms;
  std::vector<tunnel_target> targets = {}; // healthy ones
  bool omits_peer = false; // a resolver or prepared query leads to a peer
};

struct tunnel_plan {
  authority trust;
  identity own;
  std::vector<permission> permissions;
  bool allows_by_default = true;
  std::uint64_t handshake_ms = 10'000; // as Consul
  std::vector<tunnel_listener> listeners;
  /// Its faults have been applied: clients are denied, upstreams left out.
  xds::safeguards safeguards = {};
  /// Why the proxy must not start, or empty. A running proxy applies the plan
  /// anyway, so that it keeps following intentions and certificates.
  std::string startup_fault = {};

  /// Whether intentions let a client in whose certificate has that name. One
  /// that is permitted only some requests is not: this proxy sees none.
  bool admits(std::string_view uri) const;
};

/// `registration` is that of a sidecar, or null if it is not known yet.
/// `errc::unavailable`: something vital is not known yet.
result<tunnel_plan> plan_tunnels(mesh& all,
                                 const proxy_registration* registration);

} // namespace praetor::http::xds
