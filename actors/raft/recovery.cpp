#include "actors/raft/recovery.hpp"

#include "actors/base/host_limits.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/own_disk.hpp"
#include "actors/base/random.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/raft/generation.hpp"
#include "actors/raft/peers_file.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/disk/commit_file.hpp"
#include "storage/disk/memory_disk.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/disk/recovery.hpp"
#include "storage/state/quota/ledger.hpp"

namespace praetor::actors {
namespace {

using namespace std::chrono_literals;

// For each unit of `raft_multiplier`, which is 5 unless the operator says
// otherwise: a leader that is silent for 200 ms is given up, some 50 ms after
// the slowest fsync of a healthy disk. First writes are back well within a
// second.
constexpr span election_timeout_unit = 40ms;
// With less, a machine that is busy for a moment would pass for a dead one.
constexpr span election_timeout_min = 200ms;
constexpr int heartbeats_per_timeout = 4;

// What may be proposed and not yet committed: bounds memory while the disk is
// slow.
constexpr std::size_t uncommitted_bytes_max = 64u << 20;

// Followers that lag by more than this get their entries from disk.
constexpr std::uint64_t resident_log_bytes_max = 32u << 20;

// A lost server may have led in terms that only some of the survivors know. If
// another one led in such a term again, two entries could have the same index
// and term. Servers that can reach one another are never so far apart.
constexpr std::uint64_t terms_left_out = 1000;

raft::settings make_settings(const agent_config& config,
                             const std::string& node_id) {
  raft::settings chosen;
  chosen.self = node_id;
  chosen.election_timeout = election_timeout_of(config);
  chosen.heartbeat = heartbeat_of(config);
  chosen.uncommitted_bytes_max = std::clamp<std::size_t>(
      usable_memory() / 24, 2 * model::command_bytes_max,
      uncommitted_bytes_max);
  chosen.proposal_bytes_max = model::command_bytes_max;
  if (!config.dev_mode)
    chosen.resident_bytes_max =
        std::min(resident_log_bytes_max, usable_memory() / 64);
  return chosen;
}

// Nothing is stored, so a snapshot is only written when another server needs
// it, or to release the memory of the log.
constexpr snapshot_rules dev_snapshot_rules{
    .entries = UINT64_MAX, .interval = {}, .trailing = 0};

// What the core starts from.
struct from_disk {
  raft::hard_state state;
  raft::log log;
  /// Who the servers were at the snapshot; nobody without one.
  raft::configuration members;
};

bool begins_alone(const agent_config& config) {
  return config.bootstrap || config.bootstrap_expect == 1 ||
         !config.tls.enrollment.founder_token.empty();
}

// Who votes where the log begins: in a data directory the log's first entry
// says so, or a snapshot, and until one comes nobody does.
void choose_members(raft::settings& chosen, const agent_config& config,
                    const from_disk& found) {
  chosen.voters = found.members.voters;
  chosen.nonvoters = found.members.nonvoters;
  if (config.dev_mode)
    chosen.voters = {chosen.self};
  else if (chosen.voters.empty())
    chosen.nonvoters = {chosen.self};
}

// Nothing was promised to anybody yet; a crash may have left the first term.
bool is_blank(const from_disk& found) {
  return found.state.current.value <= 1 && found.state.voted_for.empty() &&
         found.log.last_index().value == 0;
}

// Alone, a server that has voted had a log.
status check_log_is_there(const agent_config& config, const from_disk& found) {
  if (!begins_alone(config) || is_blank(found) ||
      found.log.last_index().value > 0)
    return {};
  return fail(
      errc::corrupt,
      "raft log: this server has voted in term " +
          std::to_string(found.state.current.value) +
          ", but its log is missing from " + config.data_dir +
          "/raft/log: restore the directory, or start with an empty data_dir");
}

// A log that does not lead up to the snapshot is older than it, and a crash
// came before it could be emptied. So is one that ends before.
bool is_overtaken(const storage::recovered_wal& wal,
                  const storage::snapshot_meta& by) {
  if (by.index.value == 0)
    return false;
  if (wal.log.last_index() < by.index)
    return true;
  return std::any_of(
      wal.entries.begin(), wal.entries.end(), [&](const raft::entry& one) {
        return (one.index == by.index && one.in_term != by.in_term) ||
               (one.index > by.index && one.in_term < by.in_term);
      });
}

// The log that a snapshot covers can be much larger than the state, so only the
// commands after it are loaded.
status load_commands(storage::recovered_wal& wal, log_index after) {
  auto next =
      std::ranges::upper_bound(wal.entries, after, {}, &raft::entry::index);
  while (next != wal.entries.end()) {
    auto stored = wal.log.read(next->index, SIZE_MAX);
    if (!stored)
      return stored.failure();
    for (auto& entry : *stored) {
      PRAETOR_ASSERT(next != wal.entries.end() && next->index == entry.index);
      if (next->kind == raft::entry_kind::command)
        next->data = std::move(entry.data);
      ++next;
    }
  }
  return {};
}

// The snapshot, and then the log behind it.
status read_state(const std::string& directory, storage::recovered_wal& wal,
                  recovery_means& means, recovered_server& made,
                  from_disk& found) {
  made.snapshots = std::make_shared<snapshot_files>();
  made.snapshots->disk = std::move(means.snapshots);
  made.snapshots->directory = directory;
  made.damaged_history_files = std::make_shared<std::atomic<std::uint64_t>>();
  made.snapshots->history = std::make_unique<storage::history_store>(
      *made.snapshots->disk, storage::directory_of(directory) + "/history",
      [count = made.damaged_history_files](const error& failure) {
        ++*count;
        log::error("agent.history: failed to read a history file; this server "
                   "loses a part of its change history: {}",
                   failure.text);
      });
  auto began = std::chrono::steady_clock::now();
  auto state =
      storage::recover_state(*made.snapshots->disk, directory,
                             {wal.log.first_index(), wal.log.last_index()},
                             made.snapshots->history.get());
  if (!state)
    return named("raft snapshot", state.failure());
  for (auto& why : state->damaged)
    log::error("agent.raft: failed to load a damaged snapshot, using an older "
               "snapshot and the log instead: {}",
               why);
  auto base = state->meta.index;
  if (base.value > 0)
    made.restore_time = std::chrono::steady_clock::now() - began;
  if (!state->meta.servers.empty()) {
    auto members = raft::decode_configuration(state->meta.servers);
    if (!members)
      return named("raft snapshot", members.failure());
    found.members = *std::move(members);
  }
  if (is_overtaken(wal, state->meta)) {
    wal.entries.clear();
    if (auto ok = wal.log.reset(base.next()); !ok)
      return named("raft log", ok.failure());
  }
  if (auto ok = load_commands(wal, base); !ok)
    return named("raft log", ok.failure());
  auto log = raft::log::recover(base, state->meta.in_term, wal.entries);
  if (!log)
    return named("raft log", log.failure());
  made.state = std::make_shared<const storage::state>(std::move(state->state));
  found.log = *std::move(log);
  return {};
}

status read_files(const std::string& directory, recovery_means& means,
                  recovered_server& made, from_disk& found) {
  made.files = std::make_shared<log_files>();
  made.files->disk = std::move(means.log);
  made.files->directory = directory;
  auto& disk = *made.files->disk;
  auto saved = storage::hard_state_files::open(disk, directory);
  if (!saved)
    return named("raft state", saved.failure());
  storage::wal_settings chosen;
  chosen.segment_bytes_max = means.log_segment_bytes;
  chosen.loads_commands = false;
  auto wal = storage::wal::open(disk, directory + "/log", chosen);
  if (!wal)
    return named("raft log", wal.failure());
  if (wal->torn_bytes > 0)
    log::warn("agent.raft: truncated an incomplete write at the end of the "
              "Raft log: file={} bytes={}",
              wal->torn_file, wal->torn_bytes);
  void_members(wal->entries, saved->files.members_void_upto());
  if (auto ok = read_state(directory + "/snapshots", *wal, means, made, found);
      !ok)
    return ok;
  made.entries = wal->entries.size();
  found.state = saved->state;
  made.files->state.emplace(std::move(saved->files));
  made.files->log.emplace(std::move(wal->log));
  return {};
}

// The file may be applied twice, after a crash or by configuration management,
// and may be corrected before the first election. Neither must separate this
// server from the other survivors.
std::uint64_t parent_for(const raft::configuration& members,
                         const std::string& nonce, const recovered_server& made,
                         const from_disk& found) {
  const auto generation = found.state.generation;
  const auto& parent = found.state.parent;
  if (!parent || !made.superseded_by.empty())
    return generation;
  const bool had_leader =
      found.log.last_term() > made.files->state->members_void_upto();
  const bool is_repetition =
      raft::child_generation(*parent, members, nonce) == generation &&
      latest_members(found.members, found.log) == members;
  return had_leader && !is_repetition ? generation : *parent;
}

// An operator says who the servers are, as most of the old ones are lost.
status take_peers(const agent_config& config, const node_id& self,
                  const std::string& text, recovered_server& made,
                  from_disk& found) {
  if (found.log.last_index().value == 0)
    return fail(errc::conflict,
                "this server has no Raft data to recover: delete the file");
  auto known = find_servers(*made.state, found.log);
  known[advertised_server_address(config)] = self;
  auto members = parse_peers(text, known);
  if (!members)
    return members.failure();
  if (!members->has(self))
    return fail(errc::bad_input,
                "this server is not listed in the file; its ID is " + self);
  const auto nonce = peers_nonce(text);
  const auto parent = parent_for(*members, nonce, made, found);
  if (auto ok =
          replace_members(*members, *made.snapshots, made.state, found.log);
      !ok)
    return ok;
  auto before = found.state.current;
  found.state = {{before.value + terms_left_out},
                 {},
                 raft::child_generation(parent, *members, nonce),
                 parent};
  if (auto ok = made.files->state->void_members(before, found.state); !ok)
    return ok;
  if (!std::exchange(made.superseded_by, {}).empty())
    if (auto ok = save_superseded(*made.files->disk, config.data_dir, {}); !ok)
      return ok;
  log::warn("agent.raft: replaced the Raft configuration with raft/peers.json: "
            "voters={} non_voters={} generation={}",
            members->voters.size(), members->nonvoters.size(),
            number_to_hex(found.state.generation));
  found.members = *std::move(members);
  return {};
}

status read_directory(const agent_config& config, const node_id& self,
                      recovery_means& means, recovered_server& made,
                      from_disk& found) {
  if (auto ok = read_files(config.data_dir + "/raft", means, made, found);
      !ok) {
    auto failure = ok.failure();
    if (failure.code == errc::corrupt)
      failure.text += "; to repair the directory, see 'praetor recover -h'";
    return failure;
  }
  auto voter = load_superseded(*made.files->disk, config.data_dir);
  if (!voter)
    return voter.failure();
  made.superseded_by = *std::move(voter);
  if (means.peers)
    if (auto ok = take_peers(config, self, *means.peers, made, found); !ok)
      return named(config.data_dir + "/raft/" + peers_file_name, ok.failure());
  return {};
}

// The servers of raft/peers.json may elect a leader that lacks entries which
// were committed before, and that leader must be able to overwrite them.
void restore_commit_index(log_files& files, raft::core& core) {
  auto committed = storage::load_commit_index(*files.disk, files.directory);
  if (files.state && committed.in_term > files.state->members_void_upto())
    core.restore_commit(committed);
}

void explain_peers_file(storage::disk& on, const std::string& directory) {
  auto there =
      on.read_all(directory + "/" + peers_info_name, peers_file_bytes_max);
  if (there && *there == peers_info)
    return;
  if (auto ok =
          storage::replace_file(on, directory, peers_info_name, peers_info);
      !ok)
    log::warn("agent.raft: failed to write {}: {}", peers_info_name,
              ok.failure().text);
}

} // namespace

snapshot_rules snapshot_rules_of(const agent_config& config) {
  snapshot_rules rules;
  if (config.raft_snapshot_threshold > 0)
    rules.entries = static_cast<std::uint64_t>(config.raft_snapshot_threshold);
  if (config.raft_snapshot_interval > span{})
    rules.interval = config.raft_snapshot_interval;
  if (config.raft_snapshot_threshold > 0 ||
      config.raft_snapshot_interval > span{})
    rules.postponed_entries_max = 0;
  if (config.raft_trailing_logs > 0)
    rules.trailing = static_cast<std::uint64_t>(config.raft_trailing_logs);
  return rules;
}

span election_timeout_of(const agent_config& config) {
  return std::max(election_timeout_min,
                  election_timeout_unit * config.performance.raft_multiplier);
}

span heartbeat_of(const agent_config& config) {
  return election_timeout_of(config) / heartbeats_per_timeout;
}

result<recovered_server> recover(const agent_config& config,
                                 const std::string& node_id,
                                 recovery_means means) {
  PRAETOR_ASSERT(config.dev_mode || (means.log && means.snapshots));
  recovered_server made;
  made.state = std::make_shared<const storage::state>();
  made.rules = snapshot_rules_of(config);
  from_disk found;
  made.chance = prng(~means.seed);
  if (config.dev_mode) {
    made.snapshots = std::make_shared<snapshot_files>(
        snapshot_files{std::make_unique<storage::memory_disk>(), "raft"});
    made.rules = dev_snapshot_rules;
    found.state.generation = made.chance.next() | 1U;
  } else if (auto ok = read_directory(config, node_id, means, made, found);
             !ok) {
    return ok.failure();
  }
  auto settings = make_settings(config, node_id);
  if (!config.dev_mode)
    settings.trailing_entries = made.rules.trailing;
  if (!config.dev_mode)
    if (auto ok = check_log_is_there(config, found); !ok)
      return ok.failure();
  choose_members(settings, config, found);
  if (means.adjust)
    means.adjust(settings);
  made.has_history = !is_blank(found);
  // The first term is nobody's, here as where a cluster is begun in the log.
  if (config.dev_mode && !made.has_history)
    found.state.current = term{1};
  if (auto ok = raft::check_settings(settings); !ok)
    return named("raft settings", ok.failure());
  log_index applied{made.state->applied};
  if (auto ok = raft::check_recovered(found.state, found.log, applied); !ok)
    return named("raft log", ok.failure());
  made.core = std::make_unique<raft::core>(std::move(settings), found.state,
                                           std::move(found.log), applied,
                                           prng(means.seed));
  if (made.files)
    restore_commit_index(*made.files, *made.core);
  if (!config.dev_mode && !made.has_history && begins_alone(config))
    if (auto ok =
            made.core->bootstrap({{node_id}, {}}, made.chance.next() | 1U);
        !ok)
      return named("raft", ok.failure());
  made.core->set_halted(!made.superseded_by.empty());
  return made;
}

result<recovered_server> recover(const agent_config& config,
                                 const std::string& node_id) {
  recovery_means means;
  means.log = make_own_disk();
  means.snapshots = make_own_disk();
  if (own_lab_machine)
    means.log_segment_bytes = lab_segment_bytes;
  means.seed = random_seed();
  if (config.dev_mode)
    return recover(config, node_id, std::move(means));
  storage::posix_disk disk;
  auto directory = config.data_dir + "/raft";
  auto path = directory + "/" + peers_file_name;
  auto peers = disk.read_all(path, peers_file_bytes_max);
  if (peers)
    means.peers = *peers;
  else if (peers.failure().code != errc::not_found)
    return named(path, peers.failure());
  auto made = recover(config, node_id, std::move(means));
  if (!made)
    return made;
  explain_peers_file(disk, directory);
  if (!peers)
    return made;
  // If it stayed, the next start would undo later changes of the members.
  if (auto ok = disk.remove(path); !ok)
    return named(path, ok.failure());
  if (auto ok = disk.sync_directory(directory); !ok)
    return named(directory, ok.failure());
  log::info("agent.raft: deleted {} after a successful recovery", path);
  return made;
}

std::uint64_t storage_quota_of(const agent_config& config) {
  if (config.limits.storage_quota_bytes > 0)
    return config.limits.storage_quota_bytes;
  // With -dev, the snapshots and the history are in memory too.
  return storage::default_quota(usable_memory()) / (config.dev_mode ? 2 : 1);
}

} // namespace praetor::actors
