#pragma once

// Validates the registrations of proxies and gateways.

#include "protocol/model/records.hpp"

#include <string>

namespace praetor::http {

/// All faults as Go's multierror joins them; empty when there are none.
std::string proxy_fault(const model::service& what);
/// The faults for which a persisted registration is dropped, or an agent does
/// not start with the service in its files. With the others, the proxy fails
/// closed.
std::string stored_proxy_fault(const model::service& what);

} // namespace praetor::http
