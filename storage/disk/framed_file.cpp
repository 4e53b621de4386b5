#include "storage/disk/framed_file.hpp"

#include "protocol/base/bytes.hpp"

namespace praetor::storage {

std::string frame(std::uint32_t magic, std::string_view content) {
  std::string bytes;
  byte_writer out(bytes);
  out.u32(magic);
  bytes += content;
  out.u32(crc32c(bytes));
  PRAETOR_ASSERT(bytes.size() == content.size() + frame_size);
  return bytes;
}

result<std::string_view> unframe(std::uint32_t magic, std::string_view bytes) {
  if (bytes.size() < frame_size)
    return fail(errc::corrupt, "the file is truncated to " +
                                   std::to_string(bytes.size()) + " bytes");
  if (byte_reader(bytes).u32() != magic)
    return fail(errc::corrupt, "unexpected file type");
  auto covered = bytes.substr(0, bytes.size() - 4);
  if (byte_reader(bytes.substr(covered.size())).u32() != crc32c(covered))
    return fail(errc::corrupt, "checksum mismatch");
  return covered.substr(4);
}

} // namespace praetor::storage
