#include "dns/recursion.hpp"

#include "dns/name.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor::dns {
namespace {

constexpr unsigned response_bit = 0x80; // of the third byte
constexpr unsigned opcode_mask = 0x78;
constexpr unsigned truncated_bit = 0x02;
constexpr unsigned code_mask = 0x0F; // of the fourth

/// Type and class of a question.
constexpr std::size_t kind_bytes = 4;

unsigned byte_of(std::string_view packet, std::size_t i) {
  PRAETOR_ASSERT(i < packet.size());
  return static_cast<unsigned char>(packet[i]);
}

unsigned word_of(std::string_view packet, std::size_t i) {
  return byte_of(packet, i) << 8 | byte_of(packet, i + 1);
}

unsigned question_count(std::string_view packet) {
  return word_of(packet, 4);
}

/// The only question of a packet; false when it has another number of them or
/// is cut off.
bool read_question(std::string_view packet, wire_name& name,
                   std::string_view& kind) {
  auto at = header_size;
  if (question_count(packet) != 1 || !read_name(packet, at, name) ||
      packet.size() - at < kind_bytes)
    return false;
  kind = packet.substr(at, kind_bytes);
  return true;
}

} // namespace

std::string make_address_query(std::string_view host, std::uint16_t wanted) {
  PRAETOR_ASSERT(wanted == type::a || wanted == type::aaaa ||
                 wanted == type::srv);
  std::string packet("\0\0\x01\0\0\x01\0\0\0\0\0\0", header_size);
  if (!append_name(packet, host))
    return {};
  packet += '\0';
  packet += static_cast<char>(wanted);
  packet += std::string_view("\0\x01", 2); // IN
  PRAETOR_ASSERT(packet.size() > header_size);
  return packet;
}

void set_id(std::string& packet, std::uint16_t id) {
  PRAETOR_ASSERT(packet.size() >= 2);
  packet[0] = static_cast<char>(id >> 8);
  packet[1] = static_cast<char>(id & 0xFF);
}

std::uint16_t id_of(std::string_view packet) {
  PRAETOR_ASSERT(packet.size() >= 2);
  return static_cast<std::uint16_t>(static_cast<unsigned char>(packet[0]) << 8 |
                                    static_cast<unsigned char>(packet[1]));
}

bool is_reply_to(std::string_view packet, std::string_view query) {
  PRAETOR_ASSERT(query.size() >= header_size);
  if (packet.size() < header_size || id_of(packet) != id_of(query) ||
      (byte_of(packet, 2) & response_bit) == 0 ||
      ((byte_of(packet, 2) ^ byte_of(query, 2)) & opcode_mask) != 0)
    return false;
  if (question_count(packet) == 0)
    return !is_settled(packet);
  wire_name asked, repeated;
  std::string_view kind, repeated_kind;
  return read_question(query, asked, kind) &&
         read_question(packet, repeated, repeated_kind) &&
         kind == repeated_kind &&
         equals_ignoring_case(asked.view(), repeated.view());
}

bool is_settled(std::string_view reply) {
  if (reply.size() < header_size || (byte_of(reply, 2) & response_bit) == 0)
    return false;
  auto code = byte_of(reply, 3) & code_mask;
  return code == static_cast<unsigned>(rcode::no_error) ||
         code == static_cast<unsigned>(rcode::name_error) ||
         is_truncated(reply);
}

bool is_truncated(std::string_view reply) {
  return reply.size() >= header_size &&
         (byte_of(reply, 2) & truncated_bit) != 0;
}

std::vector<ip_address> addresses_in(std::string_view reply) {
  std::vector<ip_address> found;
  dns::reply names{query_message{}};
  for (auto& one : decode_answers(reply, names)) {
    if (one.type != type::a && one.type != type::aaaa)
      continue;
    auto& made = found.emplace_back();
    made.size = one.fixed_size;
    std::copy_n(one.fixed.begin(), made.size, made.bytes.begin());
  }
  return found;
}

std::size_t udp_reply_size_max(std::string_view query) {
  query_message asked;
  if (decode_query(query, asked) != decoded::query || !asked.extension)
    return plain_udp_size_max;
  return std::max<std::size_t>(asked.extension->udp_size, plain_udp_size_max);
}

std::string server_failure(std::string_view query, bool recursion_available) {
  query_message asked;
  if (decode_query(query, asked) == decoded::ignored)
    return {};
  reply message(asked);
  message.code = rcode::server_failure;
  message.recursion_available = recursion_available;
  message.extension = asked.extension;
  return encode(message, true);
}

} // namespace praetor::dns
