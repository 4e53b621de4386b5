#pragma once

// What the decoders of queries and of responses share.

#include "dns/message.hpp"
#include "protocol/base/assert.hpp"

namespace praetor::dns {

inline constexpr unsigned flag_authoritative = 0x0400;
inline constexpr unsigned flag_truncated = 0x0200;

/// Type, class, TTL and length behind the name of a record.
inline constexpr std::size_t record_header_size = 10;

inline unsigned u16_at(std::string_view bytes, std::size_t i) {
  PRAETOR_ASSERT(i + 2 <= bytes.size());
  return static_cast<unsigned>(static_cast<unsigned char>(bytes[i])) << 8 |
         static_cast<unsigned char>(bytes[i + 1]);
}

/// One record as it stands in a packet.
struct raw_record {
  wire_name owner;
  std::uint16_t type = 0;
  std::uint16_t dns_class = 0;
  std::uint32_t ttl = 0;
  std::size_t data = 0;
  std::size_t data_size = 0;
};

inline bool read_record(std::string_view packet, std::size_t& at,
                        raw_record& out) {
  if (!read_name(packet, at, out.owner) ||
      packet.size() - at < record_header_size)
    return false;
  out.type = static_cast<std::uint16_t>(u16_at(packet, at));
  out.dns_class = static_cast<std::uint16_t>(u16_at(packet, at + 2));
  out.ttl = u16_at(packet, at + 4) << 16 | u16_at(packet, at + 6);
  out.data_size = u16_at(packet, at + 8);
  out.data = at + record_header_size;
  if (packet.size() - out.data < out.data_size)
    return false;
  at = out.data + out.data_size;
  return true;
}

} // namespace praetor::dns
