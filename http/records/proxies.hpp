#pragma once

// What is wrong with services that stand for others. Their upstreams are kept
// as JSON, so they are looked at here.

#include "protocol/model/records.hpp"

#include <string>

namespace praetor::http {

/// All faults as Go's multierror joins them; empty when there are none.
std::string proxy_fault(const model::service& what);
/// The faults for which an agent does not start with the service in its files.
/// Earlier releases started with the others, so those only cause a warning.
std::string configured_proxy_fault(const model::service& what);
/// The faults for which a persisted registration is dropped. One with settings
/// that cannot be enforced is kept, and its proxy fails closed.
std::string stored_proxy_fault(const model::service& what);

} // namespace praetor::http
