#include "protocol/base/byte_delta.hpp"

#include "protocol/base/bytes.hpp"

#include <algorithm>
#include <unordered_map>

namespace praetor {
namespace {

// Shorter matches are not looked for.
constexpr std::size_t delta_block_bytes = 64;

// Searching is slow, so it ends after this many positions without a match.
constexpr std::size_t delta_misses_max = std::size_t{128} << 10;

std::size_t equal_prefix_size(std::string_view a, std::string_view b) {
  auto limit = std::min(a.size(), b.size());
  std::size_t size = 0;
  for (std::size_t step : {1024, 32, 1})
    while (size + step <= limit && a.substr(size, step) == b.substr(size, step))
      size += step;
  return size;
}

std::size_t equal_suffix_size(std::string_view a, std::string_view b) {
  auto limit = std::min(a.size(), b.size());
  std::size_t size = 0;
  for (std::size_t step : {1024, 32, 1})
    while (size + step <= limit && a.substr(a.size() - size - step, step) ==
                                       b.substr(b.size() - size - step, step))
      size += step;
  return size;
}

// Maps the blocks of `base` from `begin` on to their offsets. Records in a list
// resemble each other, so a repeated block would mostly match the wrong record.
// Such a block maps to `npos`.
std::unordered_map<std::string_view, std::size_t>
index_delta_blocks(std::string_view base, std::size_t begin) {
  PRAETOR_ASSERT(begin <= base.size());
  std::unordered_map<std::string_view, std::size_t> offsets;
  offsets.reserve((base.size() - begin) / delta_block_bytes);
  for (auto offset = begin; offset + delta_block_bytes <= base.size();
       offset += delta_block_bytes) {
    auto [entry, is_new] =
        offsets.try_emplace(base.substr(offset, delta_block_bytes), offset);
    if (!is_new)
      entry->second = base.npos;
  }
  return offsets;
}

} // namespace

std::string make_delta(std::string_view base, std::string_view target) {
  PRAETOR_ASSERT(target.size() <= delta_version_bytes_max);
  std::string delta;
  byte_writer writer(delta);
  writer.u32(crc32c(target));
  std::size_t encoded = 0; // bytes of the target
  auto copy = [&](std::size_t position, std::size_t offset, std::size_t size) {
    PRAETOR_ASSERT(position >= encoded);
    writer.bytes(target.substr(encoded, position - encoded));
    writer.varint(offset);
    writer.varint(size);
    encoded = position + size;
  };
  auto prefix = equal_prefix_size(base, target);
  auto suffix = equal_suffix_size(base.substr(prefix), target.substr(prefix));
  base.remove_suffix(suffix);
  target.remove_suffix(suffix);
  copy(0, 0, prefix);
  auto blocks = index_delta_blocks(base, prefix);
  std::size_t misses = 0;
  for (auto position = prefix; !blocks.empty() && misses < delta_misses_max &&
                               position + delta_block_bytes <= target.size();) {
    auto block = blocks.find(target.substr(position, delta_block_bytes));
    if (block == blocks.end() || block->second == base.npos) {
      ++position;
      ++misses;
      continue;
    }
    auto offset = block->second;
    auto before = equal_suffix_size(base.substr(0, offset),
                                    target.substr(encoded, position - encoded));
    auto after =
        equal_prefix_size(base.substr(offset), target.substr(position));
    PRAETOR_ASSERT(after >= delta_block_bytes);
    copy(position - before, offset - before, before + after);
    position = encoded;
  }
  copy(target.size(), base.size(), suffix);
  return delta;
}

std::optional<std::string> apply_delta(std::string_view base,
                                       std::string_view delta) {
  byte_reader reader(delta);
  auto checksum = reader.u32();
  std::string target;
  target.reserve(base.size() + delta.size());
  while (!reader.at_end()) {
    auto literal = reader.view();
    auto offset = reader.varint();
    auto size = reader.varint();
    if (offset > base.size() || size > base.size() - offset ||
        target.size() + literal.size() + size > delta_version_bytes_max)
      return std::nullopt;
    target.append(literal).append(base.substr(offset, size));
  }
  if (reader.failed() || crc32c(target) != checksum)
    return std::nullopt;
  return target;
}

} // namespace praetor
