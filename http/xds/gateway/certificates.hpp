#pragma once

// The inline-certificate and file-system-certificate entries of API gateways.

#include "http/xds/gateway/public_listener.hpp"

namespace praetor::http::xds {

/// The certificates for clients that name one of the hosts; "*": all others.
struct certificate_choice {
  std::set<std::string> hosts;
  std::vector<secret_source> certificates;
};

/// Adds a secret for each of a listener's `references`, and assigns hosts to
/// them. Fails if an entry cannot be read.
result<std::vector<certificate_choice>> add_listener_certificates(
    plan& to, const std::vector<model::resource_reference>& references);

} // namespace praetor::http::xds
