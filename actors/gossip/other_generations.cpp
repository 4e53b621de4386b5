// Finds the servers in the gossip pool that have another Raft log. A tag only
// prompts the question; every decision rests on what the server itself responds
// over the server link.

#include "actors/base/log_line.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/raft/generation.hpp"
#include "actors/raft/generation_zero.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/server/server.hpp"
#include "protocol/agent/cluster_choice.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using raft::log_relation;

struct reported_log {
  log_relation relation;
  std::uint64_t generation = 0;
};

using log_handler = std::function<void(std::optional<reported_log>)>;

constexpr const char* copies_file_name = "copies";
constexpr std::size_t copies_max = 64;

constexpr job_kind foreign_server_job{
    .name = "foreign-server",
    .problem =
        "A server of another cluster has joined the gossip pool, as seen",
    .advice = "Both clusters still have their own data. Stop the server that "
              "does not belong here, and correct its retry_join and bootstrap "
              "settings. To add it to this cluster without its data, run "
              "there: praetor recover -rejoin DATA_DIR",
    .level = health::severity::error,
    .grace = {}};

constexpr job_kind former_server_job{
    .name = "former-server",
    .problem =
        "A server from before a recovery or a restore is running, as seen",
    .advice = "If the reporting server is only a copy of a cluster that still "
              "has its quorum, stop that copy, and run 'praetor doctor' on the "
              "other servers. Otherwise stop the former server, which the "
              "cluster ignores. To add it as a new server, run there: praetor "
              "recover -rejoin DATA_DIR. If its data is the better one, first "
              "run 'praetor doctor' there.",
    .level = health::severity::error,
    .grace = {}};

constexpr job_kind superseded_job{
    .name = "superseded",
    .problem = "A recovery of another server has stopped all service",
    .advice = "Stop these servers, choose, and start them again. To keep the "
              "recovered cluster, run on each: praetor recover -rejoin "
              "DATA_DIR. To keep their data instead, stop the recovered "
              "servers and run that command there. Then run on each of these: "
              "rm DATA_DIR/raft/superseded, and once they have a leader: "
              "praetor kv put praetor/cluster-confirmed",
    .level = health::severity::error,
    .grace = {}};

std::uint64_t own_key(const member_reconciler_state& state) {
  return generation_key_of(*state.readers,
                           *state.readers->state.newest().shared());
}

bool is_voter(const member_reconciler_state& state, const node_id& id) {
  const auto raft = state.readers->raft.current_leadership();
  const auto server = raft->servers.find(id);
  return server != raft->servers.end() && server->second.is_voter;
}

bool may_have_other_log(const member_reconciler_state& state,
                        const gossip::member& member) {
  return state.carrier && state.raft && state.readers->raft.generation() &&
         member.status == gossip::member_status::alive &&
         member.name != state.node_name &&
         record_of(member).generation_key != own_key(state);
}

// Null until the member has responded at its present address.
template <class State>
auto* claim_of(State& state, const gossip::member& member) {
  const auto server = record_of(member);
  const auto claim = state.claims.find({server.id, server.address});
  return claim != state.claims.end() && claim->second.relation ? &claim->second
                                                               : nullptr;
}

// For a server that names no cluster.
void ask_members(member_reconciler_ptr self, const std::string& address,
                 const node_id& id, const log_handler& done) {
  auto peer = caf::actor_cast<raft_peer_actor>(
      self->state.carrier->reach(address, raft_name, io::priority::control));
  request(self, peer, at::members::value, true)
      .then(
          [=](const cluster_view& view) {
            const auto& shared = *self->state.readers;
            const auto relation = raft::relation_of(
                {id, 0}, report_generation(shared, self->state.id));
            done(reported_log{
                relation != log_relation::unnamed
                    ? relation
                    : generation_zero::relation_by_members(
                          view, *shared.raft.current_leadership())});
          },
          [=](caf::error&) { done(std::nullopt); });
}

// An operator has chosen this log after the other one was recovered from it.
bool is_confirmed_against(const shared_state& server,
                          const model::cluster_identity& recovered) {
  const auto state = server.state.newest();
  const auto* key = agent::confirmation_key;
  const auto confirmation = state->shard_for(key).get(key);
  return confirmation && confirmation->modified > state->restored &&
         confirmation->modified >= recovered.recovered_at;
}

std::string line_of_copy(std::uint64_t generation) {
  return number_to_hex(generation) + "\n";
}

bool is_known_copy(const member_reconciler_state& state,
                   std::uint64_t generation) {
  return state.known_copies.find(line_of_copy(generation)) != std::string::npos;
}

// The addresses that expose a copy are lost when all servers restart together.
// Without a leader, this log may really have been given up for the other one.
void remember_copy(member_reconciler_state& state, std::uint64_t generation) {
  if (!state.readers->raft.current_leadership()->leader_known ||
      is_known_copy(state, generation))
    return;
  const auto line = line_of_copy(generation);
  if (state.known_copies.size() >= copies_max * line.size())
    state.known_copies.erase(0, line.size());
  state.known_copies += line;
  state.readers->jobs.report(
      data_dir_job, state.save_copies(state.known_copies), copies_file_name);
}

void set_home(member_reconciler_state& state, const node_id& id,
              const std::string& address) {
  if (std::exchange(state.homes[id], address) != address)
    state.readers->raft.set_server_homes(state.homes);
}

// Where the server was when it last had this log; empty if that is unknown.
std::string recorded_address(const member_reconciler_state& state,
                             const node_id& id) {
  const auto newest = state.readers->state.newest();
  if (const auto node = newest->catalog.node_by_id(id))
    if (auto instance = storage::server_instance(newest->catalog, node->name))
      return host_and_port(node->address, instance->port);
  // The roster follows gossip, and so may have the address of a copy.
  if (const auto home = state.homes.find(id); home != state.homes.end())
    return home->second;
  const auto& roster = newest->journal.roster().servers;
  const auto listed = std::ranges::find(roster, id, &model::raft_server::id);
  return listed == roster.end() ? std::string() : listed->address;
}

// A server that has just started has not seen a failed voter run, but the other
// servers of its log may have.
void adopt_homes(member_reconciler_state& state,
                 const raft::server_homes& homes) {
  for (const auto& [id, address] : homes)
    if (address == recorded_address(state, id))
      set_home(state, id, address);
}

// Reports nothing unless the server with this ID responds at the address.
void ask_relation(member_reconciler_ptr self, const std::string& address,
                  const node_id& id, const log_handler& done) {
  auto source =
      caf::actor_cast<generation_source_actor>(self->state.carrier->reach(
          address, generation_source_name, io::priority::control));
  request(self, source, at::read::value)
      .then(
          [=](const std::string& bytes) {
            const auto report = raft::decode_generation_report(bytes);
            if (!report || report->server != id)
              return done(std::nullopt);
            const auto relation = raft::relation_of(
                *report,
                report_generation(*self->state.readers, self->state.id));
            if (relation == log_relation::same)
              adopt_homes(self->state, report->homes);
            if (relation == log_relation::unnamed)
              return ask_members(self, address, id, done);
            const auto generation = report->generation.value_or(0);
            const bool is_rejected =
                relation == log_relation::later &&
                (is_known_copy(self->state, generation) ||
                 is_confirmed_against(*self->state.readers, *report->identity));
            done(reported_log{is_rejected ? log_relation::unrelated : relation,
                              generation});
          },
          [=](caf::error& cause) {
            if (cause == caf::sec::remote_lookup_failed)
              return ask_members(self, address, id, done);
            done(std::nullopt);
          });
}

void report_superseded(member_reconciler_state& state) {
  const auto& voter = state.superseded_by;
  const auto node =
      state.readers->state.newest().shared()->catalog.node_by_id(voter);
  state.readers->jobs.set_problem(
      superseded_job, voter.empty() ? ""
                                    : (node ? node->name : voter) +
                                          " was recovered without them; "
                                          "DATA_DIR is " +
                                          state.data_dir);
}

void set_superseded(member_reconciler_state& state, const node_id& voter) {
  if (std::exchange(state.superseded_by, voter) == voter)
    return;
  state.readers->raft.set_superseded(!voter.empty());
  state.readers->jobs.report(data_dir_job, state.save_superseded(voter),
                             superseded_file_name);
  report_superseded(state);
  if (voter.empty())
    log::warn("agent.server: serving again, because the recovered server has "
              "returned with its data from before the recovery");
  else
    log::error("agent.server: stopped serving, because a voter was recovered "
               "without this server: voter={}. Its data is unchanged; run "
               "'praetor doctor' for the next steps",
               voter);
}

// Only the voter that has stopped this server can make it resume.
bool may_decide(const member_reconciler_state& state, const node_id& voter) {
  return state.superseded_by.empty() || state.superseded_by == voter;
}

bool has_other_home(const member_reconciler_state& state,
                    const server_record& voter) {
  const auto home = state.homes.find(voter.id);
  return state.superseded_by.empty() && home != state.homes.end() &&
         home->second != voter.address;
}

// Gossip may lead to a recovered copy of the voter's data directory. The voter
// then still responds at its recorded address, or it has run there while this
// server or another voter ran. So all voters are asked before this one stops.
void stop_unless_copy(member_reconciler_ptr self, const server_record& voter,
                      std::uint64_t generation) {
  auto& state = self->state;
  const auto address = recorded_address(state, voter.id);
  if (address != voter.address && has_other_home(state, voter))
    return remember_copy(state, generation);
  if (address.empty() || address == voter.address)
    return set_superseded(state, voter.id);
  std::map<node_id, std::string> voters{{voter.id, address}};
  const auto raft = state.readers->raft.current_leadership();
  for (const auto& [id, server] : raft->servers)
    if (auto known = recorded_address(state, id);
        server.is_voter && id != state.id && !known.empty())
      voters.emplace(id, std::move(known));
  struct survey {
    std::size_t awaited = 0;
    bool has_original = false;
  };
  auto asked = std::make_shared<survey>(survey{voters.size()});
  for (const auto& [id, known] : voters)
    ask_relation(self, known, id,
                 [=, &state, is_original = id == voter.id](auto reported) {
                   if (is_original && reported &&
                       reported->relation == log_relation::same) {
                     asked->has_original = true;
                     set_home(state, voter.id, address);
                   }
                   if (--asked->awaited > 0 || !may_decide(state, voter.id))
                     return;
                   const bool is_copy =
                       asked->has_original || has_other_home(state, voter);
                   set_superseded(state, is_copy ? node_id() : voter.id);
                 });
}

void forget_homes_of_former_servers(member_reconciler_state& state) {
  const auto is_former = [&](const auto& home) {
    return !is_voter(state, home.first) &&
           std::ranges::none_of(state.server_members, [&](const auto& server) {
             return tag(server.second, "id") == home.first;
           });
  };
  if (std::erase_if(state.homes, is_former) > 0)
    state.readers->raft.set_server_homes(state.homes);
}

// A voter that gossip does not report may have been recovered, and have dropped
// this server from its own pool.
std::vector<server_record>
servers_to_ask(const member_reconciler_state& state) {
  std::vector<server_record> servers;
  std::set<node_id> live{state.id};
  const auto raft = state.readers->raft.current_leadership();
  // The others must pass on where a failed voter ran before they restart too.
  const bool lacks_home =
      std::ranges::any_of(raft->servers, [&](const auto& server) {
        return server.second.is_voter && server.first != state.id &&
               !state.homes.contains(server.first);
      });
  for (const auto& [name, member] : state.server_members) {
    if (member.status != gossip::member_status::alive)
      continue;
    auto server = record_of(member);
    live.insert(server.id);
    if (may_have_other_log(state, member) || server.id == state.superseded_by ||
        (is_voter(state, server.id) ? lacks_home && server.id != state.id
                                    : state.leads))
      servers.push_back(std::move(server));
  }
  for (const auto& [id, server] : raft->servers)
    if (server.is_voter && !live.contains(id))
      if (auto address = recorded_address(state, id); !address.empty())
        servers.push_back({.id = id, .address = std::move(address)});
  return servers;
}

void on_relation(member_reconciler_ptr self, const server_record& server,
                 const reported_log& reported) {
  auto& state = self->state;
  const auto relation = reported.relation;
  const auto claim = state.claims.find({server.id, server.address});
  if (claim == state.claims.end())
    return;
  if (std::exchange(claim->second.relation, relation) != relation &&
      !server.name.empty())
    state.dirty.insert(server.name);
  if (relation == log_relation::same && server.id == state.superseded_by)
    set_superseded(state, {});
  if (relation == log_relation::later && may_decide(state, server.id) &&
      is_voter(state, server.id))
    stop_unless_copy(self, server, reported.generation);
}

void log_foreign_server(const member_reconciler_state& state,
                        const server_record& server, server_claim& claim) {
  if (!state.leads || state.time->now() < claim.report_due)
    return;
  claim.report_due = state.time->now() + stranger_report_interval;
  log::error("agent.server: failed to add a server, because it belongs to "
             "{}: server={} address={}. Its data is unchanged. To add it to "
             "this cluster, stop it, run 'praetor recover -rejoin' on its "
             "data_dir, and start it without bootstrap or bootstrap_expect = 1",
             claim.relation == log_relation::earlier ? "an earlier generation"
                                                     : "another cluster",
             server.name, server.address);
}

void report_foreign_servers(member_reconciler_state& state) {
  server_list foreign;
  std::string former_names;
  std::string other_names;
  for (const auto& [name, member] : state.server_members) {
    auto* claim = claim_of(state, member);
    if (member.status != gossip::member_status::alive || !claim ||
        !claim->is_foreign())
      continue;
    foreign.servers.push_back(record_of(member));
    log_foreign_server(state, foreign.servers.back(), *claim);
    auto& names =
        claim->relation == log_relation::earlier ? former_names : other_names;
    names += (names.empty() ? "" : ", ") + name;
  }
  auto& shared = *state.readers;
  shared.raft.set_foreign_servers(std::move(foreign));
  shared.jobs.set_problem(former_server_job, former_names);
  shared.jobs.set_problem(foreign_server_job,
                          state.superseded_by.empty() ? other_names : "");
  report_superseded(state);
}

} // namespace

bool is_of_other_generation(const member_reconciler_state& state,
                            const gossip::member& member) {
  const auto key = record_of(member).generation_key;
  return key != 0 && key != superseded_key && key != own_key(state);
}

void watch_for_recovery(member_reconciler_parts& parts, const server& core,
                        const std::string& data_dir,
                        std::shared_ptr<storage::disk> disk) {
  parts.data_dir = data_dir;
  parts.superseded_by = core.superseded_by;
  // Without a data directory, a restart loses the log too.
  if (data_dir.empty() || !core.raft)
    return;
  parts.save_superseded = [data_dir, disk](const node_id& voter) {
    return save_superseded(*disk, data_dir, voter);
  };
  const auto directory = data_dir + "/raft";
  auto saved = disk->read_all(directory + "/" + copies_file_name,
                              (copies_max + 1) * line_of_copy(0).size());
  if (saved)
    parts.known_copies = *std::move(saved);
  else if (saved.failure().code != errc::not_found)
    core.readers->jobs.report(data_dir_job, saved, copies_file_name);
  parts.save_copies = [directory,
                       disk = std::move(disk)](const std::string& lines) {
    return storage::replace_file(*disk, directory, copies_file_name, lines);
  };
}

void add_generation_tag(const member_reconciler_state& state,
                        gossip::tag_map& changes) {
  const auto own = state.members.find(state.node_name);
  const auto key =
      state.superseded_by.empty() ? own_key(state) : superseded_key;
  if (own == state.members.end() ||
      (key == 0 && tag(own->second, generation_tag).empty()))
    return;
  changes[generation_tag] = key == 0 ? "" : number_to_hex(key);
  // Feature gates depend on the other tags.
  if (gossip::pack_tags(gossip::merge_tags(own->second.tags, changes)).size() >
      gossip::tags_bytes_max)
    changes[generation_tag].clear();
}

void note_home(member_reconciler_state& state, const gossip::member& member) {
  if (!state.raft || member.status != gossip::member_status::alive ||
      !is_server_of(member, state.datacenter))
    return;
  const auto server = record_of(member);
  if (!state.homes.contains(server.id) ||
      server.address == recorded_address(state, server.id))
    set_home(state, server.id, server.address);
}

void review_generations(member_reconciler_ptr self,
                        const std::function<void()>& heard) {
  auto& state = self->state;
  if (!state.carrier || !state.raft || !state.readers->raft.generation())
    return;
  forget_homes_of_former_servers(state);
  auto former_claims = std::exchange(state.claims, {});
  for (const auto& server : servers_to_ask(state)) {
    const std::pair key(server.id, server.address);
    auto& claim = state.claims[key] = former_claims[key];
    if (state.time->now() < claim.due)
      continue;
    claim.due = state.time->now() + claim_interval;
    ask_relation(self, server.address, server.id,
                 [=](const std::optional<reported_log>& reported) {
                   if (!reported)
                     return;
                   on_relation(self, server, *reported);
                   heard();
                 });
  }
  report_foreign_servers(state);
}

void mark_other_generations(const member_reconciler_state& state,
                            const std::vector<raft::known_server>& known,
                            std::vector<raft::seen_server>& seen) {
  if (!state.carrier)
    return;
  for (auto& server : seen) {
    // A server that votes or follows has this log.
    const bool is_settled = std::ranges::any_of(known, [&](const auto& member) {
      return member.id == server.id &&
             (member.is_self || member.votes || member.healthy);
    });
    if (server.state != raft::seen_server::presence::alive || is_settled)
      continue;
    const auto member = state.server_members.find(server.name);
    const auto* claim = member == state.server_members.end()
                            ? nullptr
                            : claim_of(state, member->second);
    server.is_of_other_cluster = claim && claim->is_foreign();
    server.stays_out |= !claim || server.is_of_other_cluster;
  }
}

bool hide_other_generation(const member_reconciler_state& state,
                           const gossip::member& member,
                           storage::member_view& view) {
  using storage::presence;
  if (!view.is_server || view.state == presence::gone)
    return true;
  const auto node =
      state.readers->state.newest().shared()->catalog.node(member.name);
  const bool has_node = node && node->id == view.id;
  if (view.state == presence::alive) {
    const auto* claim = claim_of(state, member);
    if (!claim)
      return !may_have_other_log(state, member);
    if (!claim->is_foreign())
      return true;
    if (!has_node)
      return false;
    view.state = is_voter(state, view.id) ? presence::failed : presence::gone;
  }
  // The member may be a copy of the server, which only its address exposes.
  if (has_node)
    view.address = node->address;
  return true;
}

} // namespace praetor::actors
