#pragma once

// The text of a join token: one word that needs no quoting in a shell.

#include "protocol/model/enrollment/records.hpp"

namespace praetor::model {

inline constexpr std::string_view join_token_prefix = "praetor1_";
inline constexpr std::size_t join_addresses_max = 16;
inline constexpr std::size_t join_address_bytes_max = 512;

/// Marks the secrets of `cluster token generate`. Others have only hex digits.
inline constexpr std::string_view generated_secret_prefix = "g";
inline bool is_generated_secret(std::string_view secret) {
  return secret.starts_with(generated_secret_prefix);
}

/// The cluster that a generated server token creates if there is none.
struct founding_plan {
  std::uint64_t servers = 3;
  /// Of both tokens, from the cluster's creation. Like the next, whole seconds.
  span ttl = join_token_ttl_max;
  span forget_after{}; // of the client token
  bool operator==(const founding_plan&) const = default;
};
status check_founding_plan(const founding_plan& plan);

struct join_token {
  /// Only informs the host. Servers use their own record of the token.
  host_role role = host_role::client;
  std::string ca_pin; // as `agent_ca::pin`
  std::string secret;
  /// Servers as "host", "host:port" or cloud auto-join settings.
  std::vector<std::string> addresses;
  std::optional<founding_plan> founding = {};
  bool operator==(const join_token&) const = default;
};

std::string format_join_token(const join_token& token);
/// Ignores surrounding white space. Errors never quote the text.
result<join_token> parse_join_token(std::string_view text);

} // namespace praetor::model
