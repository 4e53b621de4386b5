#pragma once

#include <cstdint>
#include <string_view>

namespace praetor {

/// The client to which an entry of a shared cache or queue is charged. The
/// default value represents the agent itself.
enum class client_id : std::uint64_t {};

/// `node` is the agent that the client has contacted, because the clients of
/// all agents may have the same loopback address.
inline client_id client_at(std::string_view address,
                           std::string_view node = {}) {
  const std::hash<std::string_view> hash;
  return client_id{hash(address) ^ (hash(node) << 1U)};
}

/// A client is its ACL token, or its address if it has none. The token must be
/// valid, or a client could get any number of shares by inventing tokens.
inline client_id client_of(std::string_view token, std::string_view address,
                           std::string_view node = {}) {
  return token.empty() ? client_at(address, node)
                       : client_id{std::hash<std::string_view>()(token)};
}

} // namespace praetor
