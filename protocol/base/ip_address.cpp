#include "protocol/base/ip_address.hpp"

#include <arpa/inet.h>

#include <algorithm>

namespace praetor {
namespace {

// An IPv4 address inside an IPv6 address occupies its last four bytes.
constexpr std::size_t embedded_v4_offset = 12;
constexpr std::array<std::uint8_t, embedded_v4_offset> v4_mapped_prefix = {
    0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};

std::optional<ip_address> parse_ipv4(std::string_view text,
                                     leading_zeros zeros) {
  constexpr std::size_t octet_digits_max = 3;
  ip_address address;
  std::size_t position = 0;
  for (std::size_t i = 0; i < ip_address::v4_size; ++i) {
    if (i > 0) {
      if (position == text.size() || text[position] != '.')
        return std::nullopt;
      ++position;
    }
    auto start = position;
    unsigned octet = 0;
    while (position < text.size() && position - start < octet_digits_max &&
           text[position] >= '0' && text[position] <= '9')
      octet = octet * 10 + static_cast<unsigned>(text[position++] - '0');
    if (position == start || octet > UINT8_MAX)
      return std::nullopt;
    bool has_leading_zero = position - start > 1 && text[start] == '0';
    if (has_leading_zero && zeros == leading_zeros::rejected)
      return std::nullopt;
    address.bytes[i] = static_cast<std::uint8_t>(octet);
  }
  if (position != text.size())
    return std::nullopt;
  return address;
}

std::optional<ip_address> parse_ipv6(std::string_view text,
                                     leading_zeros zeros) {
  std::string terminated(text);
  // inet_pton rejects leading zeros in a dotted end.
  const auto end = text.rfind(':') + 1;
  if (const auto dotted = parse_ipv4(text.substr(end), zeros))
    terminated.replace(end, text.npos, format_address(*dotted));
  ip_address address{.size = ip_address::v6_size};
  if (text.find('\0') != text.npos ||
      ::inet_pton(AF_INET6, terminated.c_str(), address.bytes.data()) != 1)
    return std::nullopt;
  return address;
}

} // namespace

bool ip_address::is_v4_mapped() const {
  return size == v6_size && std::equal(v4_mapped_prefix.begin(),
                                       v4_mapped_prefix.end(), bytes.begin());
}

ip_address ip_address::unmapped() const {
  if (!is_v4_mapped())
    return *this;
  ip_address v4;
  std::copy_n(&bytes[embedded_v4_offset], v4_size, v4.bytes.begin());
  return v4;
}

std::optional<ip_address> parse_ip_address(std::string_view text,
                                           leading_zeros zeros) {
  if (text.find(':') == text.npos)
    return parse_ipv4(text, zeros);
  return parse_ipv6(text, zeros);
}

std::string format_address(const ip_address& address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(address.is_v4() ? AF_INET : AF_INET6, address.bytes.data(),
              text.data(), text.size());
  return text.data();
}

} // namespace praetor
