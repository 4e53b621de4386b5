#include "storage/state/kv/reaping.hpp"

#include <limits>

namespace praetor::storage {
namespace {

bool has_more_upto(const state& now, modify_index upto, std::size_t most) {
  std::size_t count = 0;
  for (auto& shard : now.shards)
    shard.each_tombstone_upto(upto, [&](auto&) { return ++count <= most; });
  return count > most;
}

} // namespace

modify_index next_reaping(const state& now, modify_index ripe,
                          std::size_t most) {
  auto oldest = std::numeric_limits<modify_index>::max();
  for (auto& shard : now.shards)
    oldest = std::min(oldest, shard.oldest_tombstone());
  if (oldest > ripe)
    return 0;
  auto upto = ripe;
  while (upto > oldest && has_more_upto(now, upto, most))
    upto = oldest + (upto - oldest) / 2;
  return upto;
}

} // namespace praetor::storage
