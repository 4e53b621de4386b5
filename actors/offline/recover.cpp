// Recovery after a disaster: what the data directories that are left still
// have, what is lost with the others, and the way on. Nothing is written before
// the operator has said yes.

#include "actors/offline/recover.hpp"

#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/offline/new_server.hpp"
#include "actors/offline/survivor.hpp"
#include "actors/raft/generation.hpp"
#include "actors/raft/peers_file.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/cluster_identity.hpp"

#include <algorithm>
#include <filesystem>
#include <istream>
#include <ostream>
#include <utility>

namespace praetor::actors {
namespace {

using http::cli::recovery;
using http::cli::streams;

constexpr const char* record_name = "recovery.log";
constexpr std::size_t record_bytes_max = std::size_t{16} << 20;

enum class step_kind : unsigned char {
  name_servers, // raft/peers.json says who the servers are from now on
  begin_anew,   // as the only server, with the state that could be read
  join_anew,    // as a new server, without a past
  rejoin,       // the same, although its data is intact
};

struct step {
  step_kind what;
  const survivor* where;
};

struct plan {
  std::string nonce = number_to_hex(random_seed());
  std::string text;
  std::vector<step> steps;      // none: nothing has to be done
  std::vector<node_id> servers; // for `name_servers`
};

std::string place_of(const survivor& one) {
  return "index " + std::to_string(one.last.value) + ", term " +
         std::to_string(one.last_term.value);
}

std::string describe(const survivor& one) {
  auto out = one.directory + ":\n  server " + one.id +
             ", last entry: " + place_of(one) +
             "\n  state: " + contents_of(one.state) +
             "\n  generation: " + number_to_hex(one.generation) +
             (one.is_superseded ? ", superseded by a recovery\n" : "\n");
  for (auto& why : one.damage)
    out += "  damaged: " + why + "\n";
  for (auto& cause : one.history_damage)
    out += "  incomplete change history: " + cause + "\n";
  return out;
}

// The server whose last entry is newer has more, as in an election (paper,
// section 5.4.1).
bool is_older(const survivor& a, const survivor& b) {
  return std::pair(a.last_term, a.last) < std::pair(b.last_term, b.last);
}

// The others are a majority, so they have everything that was committed.
plan plan_joining(const std::vector<survivor>& all) {
  plan made;
  for (auto& one : all)
    if (!one.damage.empty()) {
      made.steps.push_back({step_kind::join_anew, &one});
      made.text += one.directory +
                   " is damaged, but no data is lost, because the other "
                   "servers have every committed write. Its raft directory "
                   "will be renamed to raft.damaged, and the server will "
                   "rejoin as a new server when it starts.\n";
    }
  if (!made.steps.empty())
    return made;
  bool is_history_intact = std::ranges::all_of(all, [](const survivor& server) {
    return server.history_damage.empty();
  });
  made.text =
      is_history_intact
          ? "No data is lost and no repair is needed"
          : "Only change history is lost, which this command cannot repair";
  made.text += ": start the servers. "
               "They identify each other by node ID. If their addresses have "
               "changed, list the new ones in retry_join.\n";
  return made;
}

plan plan_rejoining(const std::vector<survivor>& all) {
  plan made;
  for (const auto& one : all) {
    made.steps.push_back({step_kind::rejoin, &one});
    made.text += one.directory +
                 " will rejoin as a new server, and get all data from the "
                 "running servers; its raft directory will be renamed to "
                 "raft.former.\n";
  }
  made.text += "Writes that only these directories have will not be in the "
               "cluster.\n";
  if (std::ranges::any_of(all, [](const survivor& one) {
        return one.state.enrollment != nullptr;
      }))
    made.text += "A server that the cluster has revoked, as a restore into new "
                 "servers does, cannot rejoin this way. Empty its data "
                 "directory, and run 'praetor cluster join' with a new server "
                 "token.\n";
  return made;
}

model::generation_id generation_of(const survivor& one) {
  return {one.state.identity ? one.state.identity->id.cluster : 0,
          one.generation};
}

// Either would make the operator believe that the cluster is whole again.
std::string obstacle_to_recovery(const std::vector<survivor>& all) {
  for (const auto& one : all) {
    if (one.is_superseded)
      return one.directory +
             " has stopped serving, because another server was recovered. To "
             "join that server, rerun with -rejoin. To keep this data instead, "
             "stop that server, and delete " +
             one.directory + "/raft/" + superseded_file_name;
    for (const auto& other : all)
      if (one.damage.empty() && other.damage.empty() &&
          !generation_of(one).matches(generation_of(other)))
        return one.directory + " and " + other.directory +
               " belong to different clusters or generations. Recover the one "
               "whose data you want, and use -rejoin for the other";
  }
  return {};
}

plan plan_going_on(const std::vector<survivor>& all, std::size_t voters) {
  plan made;
  auto& newest = *std::max_element(all.begin(), all.end(), is_older);
  bool is_intact = newest.damage.empty();
  made.text =
      "The cluster had " + counted(voters, "voting server", "voting servers") +
      ", and too few remain to elect a leader.\nRecoverable: all writes up "
      "to Raft log " +
      place_of(newest) + ", from " + newest.directory +
      ".\nLost: writes that only the missing servers had, which may include "
      "the most recent acknowledged writes" +
      (is_intact ? "" : ", and all log entries after the damaged one") + ".\n";
  for (auto& one : all) {
    auto what = is_intact && one.damage.empty() ? step_kind::name_servers
                : &one == &newest               ? step_kind::begin_anew
                                                : step_kind::join_anew;
    if (what == step_kind::name_servers)
      made.servers.push_back(one.id);
    made.text +=
        one.directory + (what == step_kind::join_anew
                             ? " will rejoin as a new server; its raft "
                               "directory will be renamed to raft.damaged.\n"
                         : what == step_kind::begin_anew
                             ? " will restart as the only server; its raft "
                               "directory will be renamed to raft.damaged.\n"
                             : " will remain a voting server.\n");
    made.steps.push_back({what, &one});
  }
  made.text +=
      "If the missing servers can still be started, start them instead. "
      "If a majority of the servers is still running, cancel and rerun with "
      "-others-run.\nThis begins a new generation of the cluster. A missing "
      "server that returns stops serving when it meets a recovered one.\n";
  if (newest.generation == 0 && !newest.state.identity)
    made.text += "It also ends the rollback: release 0.6.0 cannot start on "
                 "recovered data, or join the recovered cluster.\n";
  std::sort(made.servers.begin(), made.servers.end());
  return made;
}

// Former servers that have seen these run beside them take their generation for
// a copy, which stops no server. They do not know the next one.
plan plan_next_generation(const std::vector<survivor>& all) {
  plan made;
  for (const auto& one : all) {
    made.steps.push_back({step_kind::name_servers, &one});
    made.servers.push_back(one.id);
  }
  std::ranges::sort(made.servers);
  made.text =
      "These are all voting servers of an earlier recovery, and they can start "
      "without a repair.\nIf they were a copy that is now to replace a lost "
      "cluster, apply this plan. It begins a new generation, so that a server "
      "of that cluster stops serving when it returns. Writes that only that "
      "cluster had are lost.\n";
  return made;
}

plan make_plan(const std::vector<survivor>& all, bool others_run) {
  PRAETOR_ASSERT(!all.empty());
  const auto& newest = *std::max_element(all.begin(), all.end(), is_older);
  const auto& members = newest.members.voters;
  auto left = std::count_if(all.begin(), all.end(), [&](auto& one) {
    return one.damage.empty() &&
           std::binary_search(members.begin(), members.end(), one.id);
  });
  const auto& identity = newest.state.identity;
  if (!others_run && identity && !identity->recovered_from.empty() &&
      std::cmp_equal(left, members.size()) && all.size() == members.size())
    return plan_next_generation(all);
  bool has_majority = static_cast<std::size_t>(left) * 2 > members.size();
  return others_run || has_majority ? plan_joining(all)
                                    : plan_going_on(all, members.size());
}

// -- carrying it out
// -----------------------------------------------------------

// Nothing is deleted: an expert may still find something in it.
status set_aside(const std::string& directory, const std::string& suffix) {
  auto from = directory + "/raft";
  auto to = from + suffix;
  std::error_code ignored;
  for (int i = 2; std::filesystem::exists(to, ignored); ++i)
    to = from + suffix + "-" + std::to_string(i);
  storage::posix_disk disk;
  if (auto ok = disk.rename(from, to); !ok)
    return ok;
  return disk.sync_directory(directory);
}

status carry_out(const step& one, const plan& whole) {
  storage::posix_disk disk;
  auto& where = *one.where;
  auto raft = where.directory + "/raft";
  if (one.what == step_kind::name_servers)
    return storage::replace_file(disk, raft, peers_file_name,
                                 format_peers(whole.servers, whole.nonce));
  auto ttl_clock = disk.read_all(raft + "/ttl_clock", record_bytes_max);
  if (auto ok =
          set_aside(where.directory,
                    one.what == step_kind::rejoin ? ".former" : ".damaged");
      !ok)
    return ok;
  if (one.what == step_kind::begin_anew) {
    auto ok = write_server({where.state, where.last, where.last_term,
                            where.current, where.generation},
                           where.id, raft);
    // The ends of the recovered keys and sessions go by that clock.
    return ok && ttl_clock
               ? storage::replace_file(disk, raft, "ttl_clock", *ttl_clock)
               : ok;
  }
  // Under its old id it would have a vote that it does not remember.
  return storage::replace_file(disk, where.directory, "node-id", make_uuid());
}

status record(const std::string& directory, const std::string& text) {
  storage::posix_disk disk;
  auto before = disk.read_all(directory + "/" + record_name, record_bytes_max);
  return storage::replace_file(disk, directory, record_name,
                               (before ? *before : "") +
                                   format_rfc3339(wall_now()) + "\n" + text +
                                   "\n");
}

bool says_yes(const streams& to) {
  to.out << "Type \"yes\" to apply this plan: " << std::flush;
  std::string line;
  std::getline(to.in, line);
  return line == "yes";
}

int refuse_recovery(const streams& to, const std::string& why) {
  to.err << "Failed to recover: " << why << "\n" << std::flush;
  return 1;
}

} // namespace

int recover_servers(const recovery& what, const streams& to) {
  std::vector<survivor> all;
  std::string text;
  for (auto& directory : what.directories) {
    auto one = read_survivor(directory);
    if (!one)
      return refuse_recovery(to, one.failure().text);
    text += describe(*one);
    all.push_back(*std::move(one));
  }
  if (auto why = what.rejoins ? "" : obstacle_to_recovery(all); !why.empty())
    return refuse_recovery(to, why);
  auto chosen =
      what.rejoins ? plan_rejoining(all) : make_plan(all, what.others_run);
  text += "\n" + chosen.text;
  to.out << text << std::flush;
  if (chosen.steps.empty())
    return 0;
  for (auto& one : chosen.steps)
    if (one.what == step_kind::begin_anew && one.where->last.value == 0)
      return refuse_recovery(
          to, "no snapshot or log entry is readable: start the servers with "
              "empty data directories and restore a snapshot");
  if (!what.is_agreed && !says_yes(to)) {
    to.out << "Nothing was changed.\n" << std::flush;
    return 1;
  }
  for (auto& one : chosen.steps) {
    auto& directory = one.where->directory;
    if (auto ok = carry_out(one, chosen); !ok)
      return refuse_recovery(to, directory + ": " + ok.failure().text);
    if (auto ok = record(directory, text); !ok)
      return refuse_recovery(to, directory + ": " + ok.failure().text);
  }
  to.out << "Recovery is complete. This report is saved as " << record_name
         << " in each data directory. Start the servers.\n"
         << std::flush;
  return 0;
}

} // namespace praetor::actors
