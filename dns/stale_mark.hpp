#pragma once

#include "dns/answer.hpp"

namespace praetor::dns {

/// Adds the extended error "Stale Answer" or "Stale NXDOMAIN Answer" (RFC 8914)
/// to one of our responses. Does nothing for a query without EDNS, a failure,
/// or a response that has an extended error already.
///
/// A full response stays unmarked, because its records matter more (section 3).
void mark_stale(std::string& response, std::string_view query, transport via);

} // namespace praetor::dns
