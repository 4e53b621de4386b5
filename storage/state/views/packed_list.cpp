#include "storage/state/views/packed_list.hpp"

#include "protocol/base/bytes.hpp"

#include <zlib.h>

namespace praetor::storage {

std::string pack_list(std::string_view patch) {
  std::string packed;
  byte_writer(packed).varint(patch.size());
  const auto start = packed.size();
  auto size = compressBound(patch.size());
  packed.resize(start + size);
  if (compress2(reinterpret_cast<Bytef*>(packed.data() + start), &size,
                reinterpret_cast<const Bytef*>(patch.data()), patch.size(),
                Z_BEST_SPEED) != Z_OK)
    return {};
  return packed.substr(0, start + size);
}

std::optional<std::string> unpack_list(std::string_view packed) {
  constexpr std::size_t deflate_ratio_max = 1032;
  constexpr std::size_t patch_bytes_max = std::size_t{256} << 20U;
  byte_reader input(packed);
  uLongf size = input.varint();
  packed.remove_prefix(packed.size() - input.left());
  if (size > std::min(packed.size() * deflate_ratio_max, patch_bytes_max))
    return std::nullopt;
  std::string patch(size, '\0');
  if (uncompress(reinterpret_cast<Bytef*>(patch.data()), &size,
                 reinterpret_cast<const Bytef*>(packed.data()),
                 packed.size()) != Z_OK ||
      size != patch.size())
    return std::nullopt;
  return patch;
}

} // namespace praetor::storage
