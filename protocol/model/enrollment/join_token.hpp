#pragma once

// The text of a join token: one word that needs no quoting in a shell.

#include "protocol/model/enrollment/records.hpp"

namespace praetor::model {

inline constexpr std::string_view join_token_prefix = "praetor1_";
inline constexpr std::size_t join_addresses_max = 16;
inline constexpr std::size_t join_address_bytes_max = 512;

struct join_token {
  /// Only informs the host. Servers use their own record of the token.
  host_role role = host_role::client;
  std::string ca_pin; // as `agent_ca::pin`
  std::string secret;
  /// Servers as "host", "host:port" or cloud auto-join settings.
  std::vector<std::string> addresses;
  bool operator==(const join_token&) const = default;
};

std::string format_join_token(const join_token& token);
/// Ignores surrounding white space. Errors never quote the text.
result<join_token> parse_join_token(std::string_view text);

} // namespace praetor::model
