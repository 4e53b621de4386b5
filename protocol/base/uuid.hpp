#pragma once

// Writes hexadecimal ids, and checks those of sessions, queries and nodes that
// clients send. Errors are worded as in Consul.

#include <cstdint>
#include <string>
#include <string_view>

namespace praetor {

/// The bytes as hexadecimal digits, two lower-case ones for each.
std::string to_hex(std::string_view bytes);
std::string to_hex(unsigned char byte);
/// Sixteen digits, the most significant one first.
std::string number_to_hex(std::uint64_t number);

/// 32 digits with the dashes of a UUID.
std::string to_uuid(std::string digits);

/// `encoding/hex: invalid byte: U+007A 'z'` if the text has a character that is
/// not a hexadecimal digit; otherwise empty.
std::string hex_fault(std::string_view text);

/// "index error: ..." if no session or query can have this id; otherwise empty.
/// As in Consul, the dashes may be anywhere.
std::string uuid_fault(std::string_view id);

/// Why the text is not the id of a node; empty if it is one.
std::string node_id_fault(std::string_view text);

/// Whether the text has exactly the form of a UUID.
bool is_uuid(std::string_view text);

} // namespace praetor
