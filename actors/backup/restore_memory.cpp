#include "actors/backup/restore_memory.hpp"

#include "actors/base/host_limits.hpp"
#include "actors/metrics/process.hpp"
#include "storage/state/quota/growth.hpp"

#include <algorithm>
#include <malloc.h>

namespace praetor::actors {
namespace {

// Leaves room for thread stacks, the Raft log and requests.
std::uint64_t memory_for_states(std::uint64_t memory) {
  return memory - std::min(memory / 3, std::uint64_t{192} << 20U);
}

// Other servers report only their quotas. This inverts the default.
std::uint64_t memory_behind_quota(std::uint64_t quota,
                                  std::uint64_t memory_max) {
  auto memory = memory_max;
  while (storage::default_quota(memory) > quota)
    memory -= memory / 256 + 1;
  return memory;
}

} // namespace

status check_decoding_memory(const storage::state& partial) {
  static const auto limit = memory_for_states(usable_memory());
  auto fits = [] { return read_own_memory().resident_bytes <= limit; };
  if (storage::state_memory(partial) <= limit / 4 || fits())
    return {};
  ::malloc_trim(0); // free parts of the heap are resident too
  if (fits())
    return {};
  return fail(errc::too_large,
              "failed to read the snapshot: its state and the current one need "
              "more than the " +
                  std::to_string(limit >> 20U) +
                  " MiB of memory that this server has for them");
}

status check_restore_memory(const shared_state& server,
                            std::uint64_t state_bytes,
                            std::uint64_t archive_bytes) {
  auto newest = server.state.newest();
  auto needed =
      storage::state_memory(*newest) + state_bytes +
      std::min<std::uint64_t>(archive_bytes, storage::restore_bytes_max);
  const std::uint64_t lowest = server.quota.lowest;
  auto memory = lowest < server.quota.own
                    ? memory_behind_quota(lowest, usable_memory())
                    : usable_memory();
  if (needed <= memory_for_states(memory))
    return {};
  return fail(errc::too_large,
              "it needs " + std::to_string(needed >> 20U) +
                  " MiB of memory together with the current state, but the "
                  "server with the lowest storage quota has " +
                  std::to_string(memory_for_states(memory) >> 20U) +
                  " MiB for that");
}

} // namespace praetor::actors
