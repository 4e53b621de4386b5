#pragma once

// Measures the time from a DNS query to its response, as dns.domain_query or
// dns.ptr_query.

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"

namespace praetor::actors {

class metrics_registry;

/// The same query, whose response is timed. `metrics` and `time` outlive it.
dns_question timed_query(dns_question query, metrics_registry& metrics,
                         const clock& time);

/// For a query that goes to a recursor, whose time is not ours. Does nothing if
/// the query is not timed.
void cancel_timing(const dns_question& query);

} // namespace praetor::actors
