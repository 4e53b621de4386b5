// praetor1_ROLE_PIN_SECRET[_ADDRESS...]_CHECKSUM, with the addresses in hex.

#include "protocol/model/enrollment/join_token.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"

namespace praetor::model {
namespace {

std::string join_address_from_hex(std::string_view hex) {
  std::string address;
  for (; hex.size() >= 2; hex.remove_prefix(2))
    address += static_cast<char>((hex_value(hex[0]) * 16) + hex_value(hex[1]));
  return address;
}

} // namespace

std::string format_join_token(const join_token& token) {
  auto text = std::string(join_token_prefix) + to_text(token.role) + "_" +
              token.ca_pin + "_" + token.secret;
  for (const auto& address : token.addresses)
    text += "_" + to_hex(address);
  return text + "_" + std::to_string(crc32c(text));
}

result<join_token> parse_join_token(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  constexpr std::size_t first_address = 4;
  text = trimmed(text, blanks);
  if (text.empty())
    return bad_input("the join token is empty");
  if (!text.starts_with(join_token_prefix.substr(0, text.size())))
    return bad_input("this is not a join token, or its start is truncated: a "
                     "join token begins with " +
                     std::string(join_token_prefix));
  auto damaged = bad_input("the join token is truncated or mistyped: its "
                           "checksum does not match; copy the whole token");
  auto parts = split_on(text, '_');
  if (parts.size() <= first_address ||
      parts.size() > first_address + join_addresses_max + 1)
    return damaged;
  join_token token;
  token.role = parts[1] == "server" ? host_role::server : host_role::client;
  token.ca_pin = parts[2];
  token.secret = parts[3];
  for (auto i = first_address; i + 1 < parts.size(); ++i)
    token.addresses.push_back(join_address_from_hex(parts[i]));
  if (token.ca_pin.empty() || token.secret.empty() ||
      format_join_token(token) != text)
    return damaged;
  return token;
}

} // namespace praetor::model
