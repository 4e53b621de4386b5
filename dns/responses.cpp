// Decodes the responses of recursors and of other agents.

#include "dns/wire.hpp"

#include <algorithm>
#include <map>

namespace praetor::dns {
namespace {

/// Records of one recursor's reply that are looked at.
constexpr unsigned upstream_records_max = 64;

bool is_followed(std::uint16_t type) {
  return type == type::a || type == type::aaaa || type == type::cname ||
         type == type::txt;
}

// Names may be compressed, so they cannot be copied as bytes.
std::optional<record> decode_record(std::string_view packet,
                                    const raw_record& raw, reply& into) {
  constexpr std::size_t srv_numbers_size = 6;
  record decoded{
      .owner = into.keep(raw.owner.view()), .type = raw.type, .ttl = raw.ttl};
  packet = packet.substr(0, raw.data + raw.data_size);
  auto at = raw.data;
  auto read_fixed = [&](std::size_t size) {
    if (size > packet.size() - at || size > decoded.fixed.size())
      return false;
    std::ranges::copy(packet.substr(at, size), decoded.fixed.begin());
    decoded.fixed_size = static_cast<std::uint8_t>(size);
    at += size;
    return true;
  };
  auto read_target = [&](span_ref& target) {
    wire_name name;
    if (!read_name(packet, at, name))
      return false;
    target = into.keep(name.view());
    return true;
  };
  bool is_valid = true;
  if (raw.type == type::a || raw.type == type::aaaa)
    is_valid = read_fixed(raw.data_size);
  else if (raw.type == type::srv)
    is_valid = read_fixed(srv_numbers_size) && read_target(decoded.target);
  else if (raw.type == type::soa)
    is_valid = read_target(decoded.target) && read_target(decoded.mailbox) &&
               read_fixed(decoded.fixed.size());
  else if (raw.type == type::cname || raw.type == type::ns ||
           raw.type == type::ptr)
    is_valid = read_target(decoded.target);
  else
    decoded.text = into.keep(packet.substr(at));
  return is_valid ? std::optional(decoded) : std::nullopt;
}

} // namespace

bool decode_response(std::string_view packet, reply& into) {
  std::size_t at = header_size;
  wire_name name;
  if (packet.size() < header_size || !read_name(packet, at, name) ||
      packet.size() - at < 4)
    return false;
  at += 4;
  const auto flags = u16_at(packet, 2);
  into.code = static_cast<rcode>(flags & 0xFU);
  into.authoritative = (flags & flag_authoritative) != 0;
  into.truncated = (flags & flag_truncated) != 0;
  std::size_t count_at = 4;
  for (auto* section : {&into.answers, &into.authority, &into.additional})
    for (auto count = u16_at(packet, count_at += 2); count > 0; --count) {
      raw_record raw;
      auto decoded = read_record(packet, at, raw)
                         ? decode_record(packet, raw, into)
                         : std::nullopt;
      if (!decoded)
        return false;
      if (raw.type != type::opt)
        section->push_back(*decoded);
    }
  return true;
}

std::vector<record> decode_answers(std::string_view packet, reply& into) {
  std::vector<record> records;
  if (packet.size() < header_size)
    return records;
  std::size_t at = header_size;
  wire_name name;
  for (unsigned n = u16_at(packet, 4); n > 0; --n) {
    if (!read_name(packet, at, name) || packet.size() - at < 4)
      return records;
    at += 4;
  }
  raw_record one;
  unsigned count = std::min(u16_at(packet, 6), upstream_records_max);
  for (unsigned n = 0; n < count; ++n) {
    if (!read_record(packet, at, one))
      return records;
    if (!is_followed(one.type))
      continue;
    auto data = packet.substr(one.data, one.data_size);
    record made;
    made.type = one.type;
    made.ttl = one.ttl;
    if (one.type == type::cname) {
      auto inside = one.data;
      if (!read_name(packet, inside, name))
        return records;
      made.target = into.keep(name.view());
    } else if (one.type == type::txt) {
      made.text = into.keep(data);
    } else {
      if (data.size() != (one.type == type::a ? 4u : 16u))
        continue;
      made.fixed_size = static_cast<std::uint8_t>(data.size());
      std::copy(data.begin(), data.end(), made.fixed.begin());
    }
    made.owner = into.keep(one.owner.view());
    records.push_back(made);
  }
  return records;
}

srv_response decode_srv_response(std::string_view packet) {
  constexpr std::size_t port_offset = 4; // after priority and weight
  std::size_t at = header_size;
  wire_name name;
  if (packet.size() < header_size || !read_name(packet, at, name) ||
      packet.size() - at < 4)
    return {};
  at += 4;
  srv_response response{static_cast<rcode>(u16_at(packet, 2) & 0xF), {}};
  std::map<std::string, std::string> addresses;
  for (raw_record record; at < packet.size();) {
    if (!read_record(packet, at, record))
      return {};
    if (record.type == type::srv) {
      auto name_at = record.data + port_offset + 2;
      if (name_at >= at || !read_name(packet, name_at, name))
        return {};
      auto& target = response.targets.emplace_back();
      append_text(target.name, name.view());
      target.port =
          static_cast<std::uint16_t>(u16_at(packet, record.data + port_offset));
    } else if ((record.type == type::a && record.data_size == 4) ||
               (record.type == type::aaaa && record.data_size == 16)) {
      ip_address address;
      address.size = record.data_size;
      std::copy_n(&packet[record.data], address.size, address.bytes.begin());
      std::string owner;
      append_text(owner, record.owner.view());
      addresses[owner] = format_address(address);
    }
  }
  for (auto& target : response.targets)
    target.address = addresses[target.name];
  // An SRV record and its address, each with the longest name.
  constexpr std::size_t instance_bytes_max = 1024;
  response.is_full = response.targets.size() >= tcp_srv_answers_max ||
                     packet.size() + instance_bytes_max > message_size_max;
  return response;
}

} // namespace praetor::dns
