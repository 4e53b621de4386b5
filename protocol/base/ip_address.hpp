#pragma once

// IPv4 and IPv6 addresses and their text forms.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace praetor {

struct ip_address {
  static constexpr std::size_t v4_size = 4;
  static constexpr std::size_t v6_size = 16;

  /// In network byte order. The bytes after the first `size` are 0.
  std::array<std::uint8_t, v6_size> bytes{};
  std::size_t size = v4_size;

  bool is_v4() const { return size == v4_size; }
  /// Whether this is an IPv4-mapped IPv6 address such as "::ffff:10.0.0.1"
  /// (RFC 4291, section 2.5.5.2). `is_v4` is false for such an address.
  bool is_v4_mapped() const;
  /// Converts an IPv4-mapped address to IPv4; any other stays as it is.
  ip_address unmapped() const;

  int bit_count() const { return static_cast<int>(8 * size); }
  std::string_view view() const {
    return {reinterpret_cast<const char*>(bytes.data()), size};
  }

  friend bool operator==(const ip_address&, const ip_address&) = default;
};

/// How to treat an IPv4 octet such as "010". Some programs read it as octal, so
/// settings reject it. Addresses in the catalog may have it; it is decimal
/// there and has at most three digits.
enum class leading_zeros : std::uint8_t { rejected, allowed };

/// Parses dotted IPv4, or IPv6 (RFC 4291, section 2.2). Rejects zones
/// ("%eth0"), brackets, ports and white space.
std::optional<ip_address>
parse_ip_address(std::string_view text,
                 leading_zeros zeros = leading_zeros::rejected);

/// Returns the canonical text (RFC 5952). As with inet_ntop, IPv4-mapped and
/// IPv4-compatible addresses end in dotted form.
std::string format_address(const ip_address& address);

} // namespace praetor
