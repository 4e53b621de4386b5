#include "protocol/gossip/memberlist.hpp"

#include "protocol/base/assert.hpp"

namespace praetor::gossip {

bool is_memberlist_stream(std::string_view bytes) {
  // Message type 9, then a MessagePack map whose first key is "Algo".
  if (bytes.starts_with("\x09\x82\xa4"
                        "Algo"))
    return true;
  // Message type 10, a big-endian length below 16 MiB, and the version of the
  // encryption, 0 or 1.
  if (bytes.size() < 6)
    return false;
  auto byte = [bytes](std::size_t at) {
    PRAETOR_ASSERT(at < bytes.size());
    return static_cast<unsigned char>(bytes[at]);
  };
  if (byte(0) != 10 || byte(1) != 0 || byte(5) > 1)
    return false;
  // Our own streams begin with a little-endian length, which can look the
  // same: its last byte is zero. A length of 10 is followed by our version
  // number, which is less than the size of any encrypted message.
  constexpr unsigned encrypted_bytes_min = 29; // version, nonce and tag
  return byte(3) != 0 || (byte(2) == 0 && byte(4) >= encrypted_bytes_min);
}

} // namespace praetor::gossip
