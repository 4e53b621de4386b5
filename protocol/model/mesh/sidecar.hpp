#pragma once

// Sidecar proxies. The registration of a service may include one, of which it
// gives only what differs from the defaults.

#include "protocol/model/local_state.hpp"

namespace praetor::model {

/// The id of the sidecar of that service.
std::string sidecar_id(const std::string& service);

/// The range from which a sidecar without a port gets one. There is none if
/// `first` is 0.
struct sidecar_ports {
  int first = 0;
  int last = 0;
};

/// The errors in a service's definition of its sidecar.
std::vector<std::string> sidecar_faults(const service_definition& given);

/// The complete sidecar of `owner`. One that is already registered keeps its
/// port, even if all else is new. `errc::unavailable` if no port is left.
result<service_definition> make_sidecar(const service_definition& owner,
                                        service_definition given,
                                        const sidecar_ports& ports,
                                        const local_state& known);

} // namespace praetor::model
