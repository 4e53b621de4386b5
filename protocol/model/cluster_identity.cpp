#include "protocol/model/cluster_identity.hpp"

#include "protocol/base/uuid.hpp"
#include "protocol/model/archive.hpp"

#include <algorithm>
#include <utility>

namespace praetor::model {
namespace {

// No cluster sustains so many writes, so the clock outruns every lost index.
// With this rate and earliest origin, indexes have at most 14 digits until
// 2070, and Lua and JavaScript print them exactly.
constexpr std::int64_t nanoseconds_per_index = 16'000;
constexpr wall_ns index_clock_origin = 1'672'531'200 * std::nano::den; // 2023
// The step if the clock is behind the index, as when it was wrong at some time.
constexpr modify_index step_without_clock = modify_index{1} << 32;

void identity_fields(auto& archive, auto& identity) {
  auto id_fields = [](auto& inner, auto& id) {
    auto& [cluster, generation] = id;
    inner.number(cluster);
    inner.number(generation);
  };
  auto& [id, recovered_from, restored_from, index_origin, recovered_at,
         saved_at] = identity;
  id_fields(archive, id);
  archive.list(recovered_from, id_fields);
  archive.list(restored_from, id_fields);
  archive.wide(index_origin);
  archive.number(recovered_at);
  archive.wide(saved_at);
}

bool has_match(const std::vector<generation_id>& ids,
               const generation_id& wanted) {
  return std::ranges::any_of(
      ids, [&](const generation_id& id) { return id.matches(wanted); });
}

void add_ancestor(std::vector<generation_id>& ancestors, generation_id added) {
  std::erase(ancestors, added);
  ancestors.insert(ancestors.begin(), added);
  if (ancestors.size() > cluster_identity::ancestors_max)
    ancestors.pop_back();
}

} // namespace

bool cluster_identity::is_recovery_of(const generation_id& earlier) const {
  return has_match(recovered_from, earlier);
}

bool cluster_identity::descends_from(const generation_id& earlier) const {
  return is_recovery_of(earlier) || has_match(restored_from, earlier);
}

cluster_identity recovered(cluster_identity parent, std::uint64_t generation) {
  add_ancestor(parent.recovered_from, parent.id);
  parent.id.generation = generation;
  return parent;
}

cluster_identity restored(cluster_identity running,
                          const cluster_identity& backup) {
  running.index_origin = std::min(running.index_origin, backup.index_origin);
  auto sources = backup.restored_from;
  sources.insert(sources.begin(), backup.recovered_from.begin(),
                 backup.recovered_from.end());
  sources.insert(sources.begin(), backup.id);
  for (; !sources.empty(); sources.pop_back())
    if (!running.has_written(sources.back()))
      add_ancestor(running.restored_from, sources.back());
  return running;
}

wall_ns index_origin_of(modify_index newest, wall_ns now) {
  const auto elapsed = std::max<wall_ns>(now, 0) / nanoseconds_per_index;
  return std::cmp_less(newest, elapsed)
             ? now - static_cast<wall_ns>(newest) * nanoseconds_per_index
             : 0;
}

modify_index index_after_loss(modify_index newest, wall_ns now,
                              wall_ns origin) {
  origin = std::max(origin, index_clock_origin);
  const auto by_clock = static_cast<modify_index>(
      (std::max(now, origin) - origin) / nanoseconds_per_index);
  return by_clock > newest ? by_clock : newest + step_without_clock;
}

std::string encode_cluster_identity(const cluster_identity& identity) {
  return archive::written(
      [&](archive::writer& out) { identity_fields(out, identity); });
}

result<cluster_identity> decode_cluster_identity(std::string_view bytes) {
  archive::reader in{byte_reader(bytes)};
  cluster_identity identity;
  identity_fields(in, identity);
  if (in.failed() || !in.in.at_end() ||
      std::max(identity.recovered_from.size(), identity.restored_from.size()) >
          cluster_identity::ancestors_max)
    return fail(errc::corrupt, "failed to decode the cluster's identity");
  return identity;
}

} // namespace praetor::model
