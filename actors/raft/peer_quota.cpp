// Enforces the storage quota where every write enters the log. All servers have
// the same data, so they only need to exchange their quotas.

#include "actors/base/log_line.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/admit.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/quota/growth.hpp"
#include "storage/state/quota/owners.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr span quota_interval = std::chrono::seconds(1);
// A server without a quota has no actor to report one.
constexpr span quota_lookup_retry = std::chrono::seconds(30);

constexpr const char* quota_advice =
    "To list the largest owners of data, run: praetor operator clients. Delete "
    "unused data, or give the server more memory or a higher "
    "limits.storage_quota_bytes. See docs/reference/storage-quota.md.";
constexpr job_kind quota_warning_job{.name = "storage-quota",
                                     .problem =
                                         "Stored data exceeds 75% of the quota",
                                     .advice = quota_advice,
                                     .grace = {}};
constexpr job_kind quota_rejection_job{.name = "storage-full",
                                       .problem =
                                           "The storage quota rejects writes",
                                       .advice = quota_advice,
                                       .level = health::severity::error,
                                       .grace = {},
                                       .expiry = std::chrono::minutes(1),
                                       .is_leader_only = true};

std::string describe_quota_use(std::uint64_t used, std::uint64_t quota) {
  constexpr double mebibyte = 1U << 20U;
  return fmt::format("{:.1f} of {:.1f} MiB are in use",
                     static_cast<double>(used) / mebibyte,
                     static_cast<double>(quota) / mebibyte);
}

bool is_near_quota(std::uint64_t used, std::uint64_t quota) {
  return used > quota / 4 * 3;
}

using owner_search_actor =
    caf::typed_actor<caf::replies_to<at::read>::with<std::string>>;

owner_search_actor::behavior_type
owner_search(std::shared_ptr<const shared_state> node) {
  return {[node = std::move(node)](at::read) {
    auto newest = node->state.newest();
    const auto used = storage::state_memory(*newest);
    auto text = describe_quota_use(used, node->quota.own);
    for (const auto& owner : storage::largest_owners(*newest, 1))
      text += fmt::format(", {}% of it by {} (delete unused ones with: {})",
                          owner.bytes * 100 / used, owner.description,
                          owner.removal);
    return text;
  }};
}

// There can be as many owners as records, so a worker finds the largest.
void warn_of_quota(raft_peer_ptr self) {
  static constexpr int pause_factor = 20; // bounds its share of the time
  auto& state = self->state;
  const auto began = state.time->now();
  if (began < state.owner_search_due)
    return;
  state.owner_search_due = instant::max();
  const std::shared_ptr<const shared_state> node = state.readers;
  request(self, self->system().spawn(owner_search, node), at::read::value)
      .then(
          [self, began](const std::string& usage) {
            self->state.owner_search_due =
                began + (pause_factor * (self->state.time->now() - began));
            self->state.readers->jobs.fail(quota_warning_job, usage);
          },
          [self](caf::error&) { self->state.owner_search_due = {}; });
}

void find_lowest_quota(raft_peer_state& state) {
  auto lowest = state.readers->quota.own;
  state.quota_server = state.own_name;
  for (const auto& [id, server] : state.neighbours)
    if (server.quota > 0 && server.quota < lowest &&
        state.core->members().is_voter(id)) {
      lowest = server.quota;
      state.quota_server = server.name;
    }
  state.readers->quota.lowest = lowest;
  settle_quota(state);
}

// A server that is down retains its quota, because it must be able to return.
void request_quota(raft_peer_ptr self, const node_id& id) {
  auto& state = self->state;
  auto found = state.neighbours.find(id);
  if (found == state.neighbours.end() || !found->second.quota_source ||
      state.time->now() < found->second.quota_due)
    return;
  found->second.quota_due = state.time->now() + quota_lookup_retry;
  request(self, found->second.quota_source, at::read::value)
      .then(
          [self, id](std::uint64_t quota) {
            auto& server = self->state.neighbours.at(id);
            server.quota_due = {};
            if (std::exchange(server.quota, quota) != quota)
              find_lowest_quota(self->state);
          },
          [self, id](caf::error& cause) {
            if (cause != caf::sec::remote_lookup_failed)
              self->state.neighbours.at(id).quota_due = {};
          });
}

// Deleting keys must free their space sooner than tombstones usually expire.
// Blocking queries still get one interval to see the deletion.
void reap_for_space(raft_peer_ptr self, const storage::state& current) {
  auto& state = self->state;
  auto upto = std::exchange(state.reapable, storage::newest_index(current));
  const std::uint64_t quota = state.readers->quota.lowest;
  auto used = storage::state_memory(current);
  auto is_ripe = [&](const auto& shard) {
    return shard.oldest_tombstone() <= upto;
  };
  if (state.leads && !state.refused_save && is_near_quota(used, quota) &&
      storage::tombstone_bytes(current) > quota - std::min(quota, used) &&
      std::ranges::any_of(current.shards, is_ripe) &&
      append_own(state, model::reap_tombstones{upto}))
    flush_soon(self);
}

// The names of deregistered mesh services would otherwise fill the quota for
// good.
void reap_mesh_for_space(raft_peer_ptr self, const storage::state& current) {
  auto& state = self->state;
  const std::uint64_t quota = state.readers->quota.lowest;
  const auto changed = current.catalog.services_changed();
  if (!state.leads || state.refused_save || changed == state.mesh_reaped ||
      current.catalog.connect_index_bytes() <= quota / 16 ||
      !append_own(state,
                  model::reap_mesh_indexes{storage::newest_index(current)}))
    return;
  state.mesh_reaped = changed;
  flush_soon(self);
}

error reject_for_quota(raft_peer_state& state, const storage::growth& write) {
  const auto needed = write.bytes;
  auto usage =
      describe_quota_use(state.ledger.used(), state.readers->quota.lowest) +
      " (limits.storage_quota_bytes of server " + state.quota_server + ")";
  if (!write.owner.empty())
    usage += ", which leaves no room for " + write.owner;
  if (std::exchange(state.rejected_bytes, needed) == 0)
    log::warn("agent.raft: the storage quota rejects writes: {}. {}", usage,
              quota_advice);
  state.measured->count("state.quota.rejected", state.time->now());
  state.readers->jobs.fail(quota_rejection_job, usage);
  return fail(errc::unavailable, "storage quota exceeded: the write needs " +
                                     std::to_string(needed) + " bytes, but " +
                                     usage +
                                     "; delete data or raise the quota");
}

// A single write may be larger than the whole quota, and so never fit.
void log_end_of_rejections(raft_peer_state& state) {
  const std::uint64_t quota = state.readers->quota.lowest;
  if (!state.leads)
    state.rejected_bytes = 0;
  if (state.rejected_bytes == 0 ||
      !state.ledger.admits({.bytes = std::min(state.rejected_bytes, quota / 4),
                            .owner_bytes = quota}))
    return;
  state.rejected_bytes = 0;
  log::info("agent.raft: the storage quota accepts writes again: {}",
            describe_quota_use(state.ledger.used(), quota));
}

} // namespace

void settle_quota(raft_peer_state& state) {
  if (state.readers->quota.own == 0 || !state.core->is_leader())
    return;
  auto newest = state.readers->state.newest();
  state.ledger.settle({newest->applied}, storage::state_memory(*newest));
  // The size of the data is unknown until the earlier terms are applied.
  if (state.leads)
    state.ledger.set_quota(state.readers->quota.lowest);
}

bool needs_measuring(const raft_peer_state& state, const proposal& write) {
  if (state.readers->quota.own == 0 || !state.core->is_leader())
    return false;
  if (write.growth)
    return state.leads && write.has_growing_output &&
           !state.ledger.admits(*write.growth);
  return !state.leads ||
         !state.ledger.rough_growth(write.data.shared()->size());
}

proposal measure_growth(const shared_state& node, proposal write) {
  auto previous = std::exchange(write.growth, storage::growth{});
  write.has_growing_output = false;
  auto command = model::decode_logged(*write.data);
  write.decoding = command ? status() : command.failure();
  if (!command)
    return write;
  auto newest = node.state.newest();
  write.growth = storage::growth_of(*newest, command->what);
  if (!storage::truncate_outputs(*newest, command->what))
    return write;
  if (!previous) {
    write.has_growing_output = true;
  } else if (auto truncated = admit(command->what, command_origin::server, node,
                                    command->when)) {
    write.data = truncated->data;
    write.growth = storage::growth_of(*newest, command->what);
  }
  return write;
}

result<std::uint64_t> fit_into_quota(raft_peer_state& state, proposal& write) {
  if (state.readers->quota.own == 0 || !state.core->is_leader())
    return std::uint64_t{0};
  while (needs_measuring(state, write)) // at most twice
    write = measure_growth(*state.readers, std::move(write));
  auto growth = write.growth
                    ? write.growth
                    : state.ledger.rough_growth(write.data.shared()->size());
  PRAETOR_ASSERT(growth);
  if (!state.leads && growth->bytes > 0)
    return no_leader(); // the sender retries once the state has caught up
  if (!state.ledger.admits(*growth))
    return reject_for_quota(state, *growth);
  return growth->bytes;
}

void watch_quota(raft_peer_ptr self) {
  auto& state = self->state;
  auto& shared = *state.readers;
  if (shared.quota.own == 0 || state.time->now() < state.quota_due)
    return;
  state.quota_due = state.time->now() + quota_interval;
  for (const auto& id : state.core->members().voters)
    request_quota(self, id);
  auto newest = shared.state.newest();
  // Resetting the quota makes the reserves begin at the restored state's size.
  if (newest->restored > state.reapable)
    state.ledger.set_quota(UINT64_MAX);
  find_lowest_quota(state);
  auto used = storage::state_memory(*newest);
  if (is_near_quota(used, shared.quota.own))
    warn_of_quota(self);
  else
    shared.jobs.succeed(quota_warning_job);
  if (!is_near_quota(used, shared.quota.lowest))
    shared.jobs.forget(quota_rejection_job);
  log_end_of_rejections(state);
  reap_for_space(self, *newest);
  reap_mesh_for_space(self, *newest);
}

} // namespace praetor::actors
