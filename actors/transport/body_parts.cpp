#include "actors/transport/body_parts.hpp"

#include <zlib.h>

namespace praetor::actors::io {
namespace {

std::string compress_to_half(std::string_view plain) {
  std::string buffer(plain.size() / 2, '\0');
  uLongf size = buffer.size();
  auto code = compress2(reinterpret_cast<Bytef*>(buffer.data()), &size,
                        reinterpret_cast<const Bytef*>(plain.data()),
                        plain.size(), Z_BEST_SPEED);
  return buffer.substr(0, code == Z_OK ? size : 0);
}

} // namespace

// zlib is slowest where it gains least, as on encrypted values in Base64.
std::string compress_part(std::string_view plain) {
  constexpr std::size_t sample_bytes = 4U << 10;
  if (compress_to_half(plain.substr(0, sample_bytes)).empty())
    return {};
  return compress_to_half(plain);
}

bool append_part(std::string& body, std::string_view part,
                 std::size_t plain_bytes) {
  if (plain_bytes > part_bytes_max || part.size() > plain_bytes)
    return false;
  if (part.size() == plain_bytes) {
    body += part;
    return true;
  }
  const auto offset = body.size();
  body.resize(offset + plain_bytes);
  uLongf size = plain_bytes;
  auto code =
      uncompress(reinterpret_cast<Bytef*>(body.data() + offset), &size,
                 reinterpret_cast<const Bytef*>(part.data()), part.size());
  return code == Z_OK && size == plain_bytes;
}

} // namespace praetor::actors::io
