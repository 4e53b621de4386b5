#include "protocol/base/ip_address.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>
#include <charconv>
#include <span>

namespace praetor {
namespace {

// An IPv6 address is written as eight groups of 16 bits.
constexpr std::size_t v6_group_count = 8;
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

// The bytes of consecutive IPv6 groups.
struct group_bytes {
  std::array<std::uint8_t, ip_address::v6_size> bytes{};
  std::size_t size = 0;
};

// Parses groups that are separated by single colons. Dotted IPv4 may replace
// the last two.
std::optional<group_bytes> parse_groups(std::string_view text,
                                        leading_zeros zeros) {
  constexpr std::size_t group_digits_max = 4;
  if (text.ends_with(':'))
    return std::nullopt;
  group_bytes parsed;
  while (!text.empty()) {
    if (auto v4 = parse_ipv4(text, zeros)) {
      if (parsed.size > embedded_v4_offset)
        return std::nullopt;
      std::copy_n(v4->bytes.data(), v4->size, &parsed.bytes[parsed.size]);
      parsed.size += v4->size;
      break;
    }
    auto digits = text.substr(0, text.find(':'));
    if (digits.empty() || digits.size() > group_digits_max ||
        parsed.size == parsed.bytes.size())
      return std::nullopt;
    unsigned group = 0;
    for (char digit : digits) {
      int value = hex_value(digit);
      if (value < 0)
        return std::nullopt;
      group = group << 4 | static_cast<unsigned>(value);
    }
    parsed.bytes[parsed.size++] = static_cast<std::uint8_t>(group >> 8);
    parsed.bytes[parsed.size++] = static_cast<std::uint8_t>(group);
    text.remove_prefix(std::min(digits.size() + 1, text.size()));
  }
  return parsed;
}

std::optional<ip_address> parse_ipv6(std::string_view text,
                                     leading_zeros zeros) {
  auto gap = text.find("::");
  if (gap == text.npos) {
    auto groups = parse_groups(text, zeros);
    if (!groups || groups->size != ip_address::v6_size)
      return std::nullopt;
    return ip_address{groups->bytes, ip_address::v6_size};
  }
  // Dotted IPv4 is valid only at the end of the address.
  if (text.find('.') < gap)
    return std::nullopt;
  auto head = parse_groups(text.substr(0, gap), zeros);
  auto tail = parse_groups(text.substr(gap + 2), zeros);
  // "::" stands for at least one group of zeros.
  if (!head || !tail || head->size + tail->size >= ip_address::v6_size)
    return std::nullopt;
  ip_address address{head->bytes, ip_address::v6_size};
  std::copy_n(tail->bytes.data(), tail->size,
              address.bytes.data() + address.size - tail->size);
  return address;
}

std::string format_dotted(std::span<const std::uint8_t> octets) {
  PRAETOR_ASSERT(octets.size() == ip_address::v4_size);
  std::string text;
  for (auto octet : octets)
    text.append(text.empty() ? "" : ".").append(std::to_string(octet));
  return text;
}

std::string format_groups(std::span<const std::uint16_t> groups) {
  std::string text;
  for (auto group : groups) {
    char digits[4];
    auto written = std::to_chars(digits, std::end(digits), group, 16);
    text.append(text.empty() ? "" : ":").append(digits, written.ptr);
  }
  return text;
}

std::string format_ipv6(const ip_address& address) {
  std::array<std::uint16_t, v6_group_count> groups{};
  for (std::size_t i = 0; i < groups.size(); ++i)
    groups[i] = static_cast<std::uint16_t>(address.bytes[2 * i] << 8 |
                                           address.bytes[2 * i + 1]);
  // "::" replaces the longest run of zero groups; the first one wins a tie.
  std::size_t gap_start = 0;
  std::size_t gap_length = 0;
  for (std::size_t i = 0, run_length = 0; i < groups.size(); ++i) {
    run_length = groups[i] == 0 ? run_length + 1 : 0;
    if (run_length > gap_length) {
      gap_start = i + 1 - run_length;
      gap_length = run_length;
    }
  }
  auto embedded_v4 = std::span(address.bytes).subspan(embedded_v4_offset);
  if (address.is_v4_mapped())
    return "::ffff:" + format_dotted(embedded_v4);
  bool is_v4_compatible =
      gap_start == 0 && gap_length == embedded_v4_offset / 2;
  if (is_v4_compatible)
    return "::" + format_dotted(embedded_v4);
  if (gap_length < 2) // a single zero group is not shortened
    return format_groups(groups);
  return format_groups(std::span(groups).first(gap_start)) + "::" +
         format_groups(std::span(groups).subspan(gap_start + gap_length));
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
  if (address.is_v4())
    return format_dotted(std::span(address.bytes).first(address.size));
  PRAETOR_ASSERT(address.size == ip_address::v6_size);
  return format_ipv6(address);
}

} // namespace praetor
