#pragma once

// Plans the configuration of one client of xDS from what is known so far.

#include "http/xds/mesh.hpp"
#include "http/xds/requests.hpp"

namespace praetor::http::xds {

struct configuration {
  resource_set resources;
  /// The first setting that could not be used, and why. The rest holds: a wrong
  /// setting must not keep intentions and certificates from a proxy.
  std::string fault;
};

/// For a sidecar or a gateway, by the id of its registration.
/// `errc::unavailable`: something vital is not known yet.
result<configuration> configure_proxy(mesh& all, const std::string& id);

/// For a gRPC client without a proxy, which calls services by names such as
/// "xds:///web". It is led to healthy instances, as discovery chains say, and
/// talks to them without the mesh's certificates.
configuration configure_client(mesh& all, const std::set<std::string>& called);

} // namespace praetor::http::xds
