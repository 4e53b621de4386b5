#pragma once

#include "protocol/base/ip_address.hpp"
#include "protocol/base/time.hpp"

namespace praetor::actors::io {

/// Counts a response to a DNS client for `doctor`.
void count_dns_response(std::string_view response, const ip_address& client,
                        instant received, instant now);

} // namespace praetor::actors::io
