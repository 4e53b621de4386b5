#pragma once

// IP addresses as DNS sees them: in the catalog, and in the names HEX.addr,
// in-addr.arpa and ip6.arpa. The parsers convert an IPv4-mapped address to
// IPv4, so that it is served as an A record.

#include "protocol/base/ip_address.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace praetor::dns {

/// Parses an address from the catalog or a hosts file, where octets may have
/// leading zeros. Returns nothing for other text, such as a host name.
std::optional<ip_address> parse_address(std::string_view text);

/// The first label of HEX.addr: two lower case digits for each byte.
std::string format_hex(const ip_address& address);

/// Parses "4.3.2.1.in-addr.arpa" or 32 reversed digits before "ip6.arpa", in
/// lower case.
std::optional<ip_address> parse_reverse(std::string_view name);

/// Whether the name, in lower case, is above the reverse name of some address.
bool is_above_reverse(std::string_view name);

} // namespace praetor::dns
