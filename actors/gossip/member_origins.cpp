// Before a leader adds a server, that server's own Raft peer says which cluster
// it belongs to. Members of another cluster are reported and left alone.

#include "actors/base/log_line.hpp"
#include "actors/gossip/member_reconciler.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/raft/peer.hpp"
#include "actors/runtime/caf/ask.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind foreign_server_job{
    .name = "foreign-server",
    .problem =
        "A server of another cluster has joined the gossip pool, as seen",
    .advice = "Stop that server, and correct its retry_join and bootstrap "
              "settings. Both clusters still have their own data.",
    .level = health::severity::error,
    .grace = {},
    .expiry = std::chrono::seconds(15),
    .is_leader_only = true};

// Servers of earlier releases know no members until a leader finds them. One
// that leads another cluster does so within less time.
constexpr std::size_t unclear_answers_max = 5;

raft::membership_claim claim_of(const node_id& id, const cluster_view& said) {
  raft::membership_claim made;
  for (auto& one : said.servers) {
    if (one.votes)
      made.voters.push_back(one.id);
    if (one.id == id)
      made.has_log = one.last_index.value > 0;
  }
  return made;
}

void ask_claim(member_reconciler_ptr self, const raft::seen_server& one,
               const std::function<void()>& heard) {
  auto& state = self->state;
  auto& claim = state.claims[one.id];
  auto now = state.time->now();
  if (now < claim.due)
    return;
  claim.due = now + claim_interval;
  auto there = caf::actor_cast<raft_peer_actor>(
      state.carrier->reach(record_of(state.members.at(one.name)).address,
                           raft_name, io::priority::control));
  request(self, there, at::members::value, true)
      .then(
          [=, id = one.id](const cluster_view& said) {
            auto& state = self->state;
            auto found = state.claims.find(id);
            if (found == state.claims.end())
              return;
            found->second.said = claim_of(id, said);
            ++found->second.answers;
            heard();
          },
          [](caf::error&) {
            // It is asked again soon.
          });
}

raft::origin origin_of(const server_claim& claim,
                       const std::vector<raft::known_server>& known) {
  if (!claim.said)
    return raft::origin::unclear;
  auto found = raft::origin_of(*claim.said, known);
  return found == raft::origin::unclear && claim.answers > unclear_answers_max
             ? raft::origin::welcome
             : found;
}

void report(member_reconciler_ptr self, const raft::seen_server& one) {
  auto& state = self->state;
  auto& claim = state.claims.at(one.id);
  state.readers->jobs.fail(foreign_server_job, one.name, one.name);
  if (state.time->now() < claim.report_due)
    return;
  claim.report_due = state.time->now() + stranger_report_interval;
  state.dirty.insert(one.name);
  log::error("agent.server: failed to add a server, because it belongs to "
             "another cluster: server={} address={}. Both clusters keep their "
             "data. To add it to this cluster, stop it, empty its data_dir, "
             "and start it without bootstrap or bootstrap_expect = 1",
             one.name, record_of(state.members.at(one.name)).address);
}

// Who votes or follows is one of us.
bool is_settled(const std::vector<raft::known_server>& known,
                const node_id& id) {
  return std::any_of(known.begin(), known.end(), [&](auto& one) {
    return one.id == id && (one.is_self || one.votes || one.healthy);
  });
}

} // namespace

bool is_of_other_cluster(const member_reconciler_state& state,
                         const node_id& id) {
  auto found = state.claims.find(id);
  return found != state.claims.end() && found->second.report_due != instant{};
}

void note_origins(member_reconciler_ptr self,
                  const std::vector<raft::known_server>& known,
                  std::vector<raft::seen_server>& seen,
                  const std::function<void()>& heard) {
  auto& state = self->state;
  if (!state.carrier)
    return;
  for (auto& one : seen) {
    if (one.state != raft::seen_server::presence::alive ||
        is_settled(known, one.id))
      continue;
    ask_claim(self, one, heard);
    auto& claim = state.claims.at(one.id);
    auto from = origin_of(claim, known);
    if (from == raft::origin::welcome &&
        std::exchange(claim.report_due, instant{}) != instant{})
      state.dirty.insert(one.name); // it has begun anew
    one.is_of_other_cluster = from == raft::origin::other_cluster;
    one.stays_out = one.stays_out || from != raft::origin::welcome;
    if (one.is_of_other_cluster)
      report(self, one);
  }
}

} // namespace praetor::actors
