// The format: a version (1 byte: 1), whether the node left (0 or 1), the number
// of members (a varint), and for each its name, host and port (a varint).
// The node ID and a zero byte precede the name, and a zero byte follows that of
// a client agent. A file may lack both.

#include "protocol/model/known_members.hpp"

#include "protocol/base/bytes.hpp"

namespace praetor::model {
namespace {

constexpr std::uint8_t members_version = 1;

} // namespace

std::string encode(const known_members& what) {
  PRAETOR_ASSERT(what.others.size() <= known_members_max);
  std::string bytes;
  byte_writer out(bytes);
  out.u8(members_version);
  out.boolean(what.left);
  out.varint(what.others.size());
  for (auto& one : what.others) {
    PRAETOR_ASSERT(one.port != 0);
    out.bytes((one.id.empty() ? one.name : one.id + '\0' + one.name) +
              std::string(one.is_client ? 1 : 0, '\0'));
    out.bytes(one.host);
    out.varint(one.port);
  }
  return bytes;
}

result<known_members> decode_known_members(std::string_view bytes) {
  byte_reader in(bytes);
  auto version = in.u8();
  if (version != members_version)
    return fail(errc::unsupported,
                "the saved member list has the unsupported format version " +
                    std::to_string(version));
  known_members found;
  found.left = in.boolean();
  auto count = in.count();
  if (count > known_members_max)
    return fail(errc::corrupt,
                std::to_string(count) +
                    " members in the saved member list; the limit is " +
                    std::to_string(known_members_max));
  for (; count > 0; --count) {
    auto& one = found.others.emplace_back();
    one.name = in.bytes();
    one.is_client = one.name.ends_with('\0');
    if (one.is_client)
      one.name.pop_back();
    if (auto end = one.name.find('\0'); end != 0 && end != std::string::npos) {
      one.id = one.name.substr(0, end);
      one.name.erase(0, end + 1);
    }
    one.host = in.bytes();
    auto port = in.varint();
    if (in.failed() || port == 0 || port > UINT16_MAX)
      return fail(
          errc::corrupt,
          "an entry of the saved member list is truncated or has no port");
    one.port = static_cast<std::uint16_t>(port);
  }
  if (in.failed() || !in.at_end())
    return fail(errc::corrupt,
                "the saved member list is truncated or has trailing bytes");
  return found;
}

} // namespace praetor::model
