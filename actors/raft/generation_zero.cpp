#include "actors/raft/generation_zero.hpp"

#include "protocol/base/strings.hpp"

namespace praetor::actors::generation_zero {
namespace {

constexpr std::size_t history_servers_max = 64;

} // namespace

raft::log_relation relation_by_members(const cluster_view& theirs,
                                       const leadership& own) {
  auto relation = raft::log_relation::empty;
  for (const auto& server : theirs.servers) {
    if (!server.votes)
      continue;
    if (auto ours = own.servers.find(server.id);
        ours != own.servers.end() && ours->second.is_voter)
      return raft::log_relation::same;
    relation = raft::log_relation::unrelated;
  }
  return relation;
}

model::cluster_identity history::identity() const {
  model::cluster_identity unnamed;
  if (is_restored)
    unnamed.restored_from.emplace_back();
  return unnamed;
}

void write_history(byte_writer& output, const storage::state& state,
                   bool is_confirmed) {
  std::vector<std::pair<std::uint64_t, modify_index>> servers;
  state.catalog.each_instance("consul", [&](const auto& instance) {
    if (auto node = state.catalog.node(instance->node))
      servers.emplace_back(fnv1a(node->id),
                           std::max(node->modified, instance->modified));
    return servers.size() < history_servers_max;
  });
  output.varint(state.applied);
  output.boolean(state.restored > 0);
  output.boolean(is_confirmed);
  output.varint(servers.size());
  for (const auto& [id_hash, modified] : servers) {
    output.u64(id_hash);
    output.varint(modified);
  }
}

std::optional<history> read_history(byte_reader& input) {
  const history read{input.varint(), input.boolean(), input.boolean()};
  for (auto count = input.varint(); count > 0 && !input.failed(); --count) {
    std::ignore = input.u64();
    std::ignore = input.varint();
  }
  return input.failed() ? std::nullopt : std::optional(read);
}

} // namespace praetor::actors::generation_zero
