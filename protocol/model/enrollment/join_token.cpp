// praetor1_ROLE_PIN_SECRET[_ADDRESS...]_CHECKSUM, with the addresses in hex.
// With a founding plan, ROLE is server-SERVERS-TTL-FORGET_AFTER, in seconds.

#include "protocol/model/enrollment/join_token.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"

#include <charconv>

namespace praetor::model {
namespace {

std::string join_address_from_hex(std::string_view hex) {
  std::string address;
  for (; hex.size() >= 2; hex.remove_prefix(2))
    address += static_cast<char>((hex_value(hex[0]) * 16) + hex_value(hex[1]));
  return address;
}

std::string format_token_role(const join_token& token) {
  std::string text = to_text(token.role);
  if (const auto& plan = token.founding) {
    text += "-" + std::to_string(plan->servers);
    for (const auto time : {plan->ttl, plan->forget_after})
      text += "-" + std::to_string(time / std::chrono::seconds(1));
  }
  return text;
}

// The caller detects malformed text by formatting the token again.
void parse_token_role(std::string_view text, join_token& token) {
  const auto words = split_on(text, '-');
  if (words.empty() || words[0] != "server")
    return;
  token.role = host_role::server;
  auto number = [](std::string_view digits) {
    std::uint32_t value = 0;
    std::from_chars(digits.begin(), digits.end(), value);
    return value;
  };
  if (words.size() == 4)
    token.founding = {number(words[1]), std::chrono::seconds(number(words[2])),
                      std::chrono::seconds(number(words[3]))};
}

} // namespace

status check_founding_plan(const founding_plan& plan) {
  if (plan.servers == 0 || plan.servers > join_addresses_max)
    return bad_input("-servers must be between 1 and 16");
  if (plan.ttl < std::chrono::minutes(1) || plan.ttl > join_token_ttl_max)
    return bad_input("-ttl must be between 1m and 3650d");
  return plan.forget_after == span{} ? status()
                                     : check_forget_after(plan.forget_after);
}

std::string format_join_token(const join_token& token) {
  auto text = std::string(join_token_prefix) + format_token_role(token) + "_" +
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
  parse_token_role(parts[1], token);
  token.ca_pin = parts[2];
  token.secret = parts[3];
  for (auto i = first_address; i + 1 < parts.size(); ++i)
    token.addresses.push_back(join_address_from_hex(parts[i]));
  if (token.ca_pin.empty() || token.secret.empty() ||
      (token.founding && !check_founding_plan(*token.founding)) ||
      format_join_token(token) != text)
    return damaged;
  return token;
}

} // namespace praetor::model
