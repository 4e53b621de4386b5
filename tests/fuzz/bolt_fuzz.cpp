// Any bytes as the log of a Consul server, whose commands are applied: what is
// read must be a state that keeps its invariants.

#include "protocol/base/assert.hpp"
#include "storage/consul/raft_log.hpp"
#include "storage/consul/replay.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  storage::byte_source file{
      [&](std::uint64_t at, std::size_t count) -> result<std::string> {
        return std::string(at < bytes.size() ? bytes.substr(at, count) : "");
      },
      bytes.size()};
  constexpr log_index before_the_seed{13};
  storage::consul_replay replay({storage::state()});
  auto facts = storage::read_consul_log(
      file, before_the_seed, [&](log_index at, std::string_view command) {
        return replay.apply(at, command);
      });
  if (!facts || facts->last.value == 0)
    return 0;
  auto found = std::move(replay).finish(facts->last);
  if (!found)
    return 0;
  for (auto& shard : found->made.shards)
    shard.check_invariants();
  found->made.catalog.check_invariants();
  found->made.queries.check_invariants();
  found->made.acl.check_invariants();
  storage::mesh_of(found->made).check_invariants();
  return 0;
}
