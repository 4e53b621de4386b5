// How a node ends: it leaves the cluster, or merely stops.

#include "actors/node/parts.hpp"

#include "actors/base/log_line.hpp"
#include "protocol/base/duration.hpp"

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include <algorithm>
#include <condition_variable>

namespace praetor::actors {
namespace {

// Beyond it the others notice by themselves.
constexpr span hand_over_max = std::chrono::milliseconds(500);

// A server that stops waits until other agents have had no write under way for
// `drain_quiet`: their responses have left, and busy agents have moved on.
constexpr span drain_quiet = std::chrono::milliseconds(300);
constexpr span drain_max = std::chrono::seconds(2);
constexpr span drain_pause = std::chrono::milliseconds(25);

// How long a server that leaves waits to be taken out of Raft (as Consul), and
// how often it looks.
constexpr span removal_max = std::chrono::seconds(5);
constexpr span removal_pause = std::chrono::milliseconds(50);

} // namespace

// Who stops on purpose makes another lead first: that takes milliseconds, and
// noticing that a leader is gone takes an election timeout.
void node::parts::hand_over() {
  if (!core.raft || !core.readers->raft.current_leadership()->is_leader)
    return;
  caf::scoped_actor self(system);
  bool has_begun = true;
  self->request(core.raft, hand_over_max, at::transfer::value, node_id())
      .receive(
          [&](const error& why) {
            has_begun = why.code == errc::ok || why.code == errc::in_doubt;
          },
          [](caf::error&) {});
  if (!has_begun)
    return;
  // Once the next leader's commits have arrived, every write that this server
  // took as the leader has its outcome.
  caf::scoped_actor reader(system);
  reader->request(core.cluster, drain_max, at::read::value, read_mode::quorum)
      .receive([](const read_index_reply&) {}, [](caf::error&) {});
}

void node::parts::drain() {
  if (!core.raft ||
      core.readers->raft.current_leadership()->peer_addresses.size() < 2)
    return;
  core.readers->shutdown.set_draining();
  caf::scoped_actor self(system);
  auto until = io::steady_now() + drain_max;
  for (span quiet{}; quiet < drain_quiet && io::steady_now() < until;) {
    self->receive(caf::after(drain_pause) >> [] {});
    quiet = core.readers->shutdown.has_remote_writes() ? span{}
                                                       : quiet + drain_pause;
  }
}

// The leader takes a server that has left out of Raft. Until then its vote may
// be needed for just that: the last of two would never lead again.
void node::parts::await_removal() {
  auto know_others =
      core.readers->raft.current_leadership()->peer_addresses.size() > 1;
  if (!config.server || !know_others)
    return;
  caf::scoped_actor self(system);
  auto until = io::steady_now() + removal_max;
  bool is_member = true;
  while (is_member && io::steady_now() < until) {
    self->request(core.cluster, removal_pause * 5, at::members::value, false)
        .receive(
            [&](const cluster_view& seen) {
              is_member = seen.failure.code != errc::ok ||
                          std::any_of(seen.servers.begin(), seen.servers.end(),
                                      [&](auto& one) { return one.id == id; });
            },
            [](caf::error&) {});
    if (is_member)
      self->receive(caf::after(removal_pause) >> [] {});
  }
  if (is_member)
    log::warn(
        "agent.server: failed to leave the Raft configuration: timed out; "
        "remove this server with 'praetor operator raft remove-peer'");
}

void node::leave() {
  auto& parts = *parts_;
  parts.core.readers->shutdown.set_leaving();
  parts.hand_over();
  parts.gossip.leave(parts.system);
  caf::scoped_actor self(parts.system);
  // Clients that still know this server are answered meanwhile.
  if (auto drain = parts.config.performance.leave_drain_time;
      parts.config.server && drain > span{}) {
    log::info("agent.server: Waiting to drain RPC traffic: drain_time={}",
              format_duration(drain));
    self->receive(caf::after(drain) >> [] {});
  }
  parts.await_removal();
  self->request(parts.serving.own, hand_over_max, at::leave::value)
      .receive([](bool) {}, [](caf::error&) {});
}

void node::stop() {
  auto& parts = *parts_;
  parts.hand_over();
  parts.drain();
  auto& first = *parts.loops.front();
  std::mutex mutex;
  std::condition_variable changed;
  bool closed = false;
  first.post([&] {
    parts.http.stop();
    parts.proxies.stop();
    for (auto& one : parts.dns_listeners)
      one->stop();
    std::lock_guard guard(mutex);
    closed = true;
    changed.notify_one();
  });
  {
    std::unique_lock guard(mutex);
    changed.wait_for(guard, stop_time_max, [&] { return closed; });
  }
  parts.watches.stop(stop_time_max);
  {
    // Checks end before their loop does, so that no script outlives us.
    caf::scoped_actor self(parts.system);
    self->request(parts.serving.own, stop_time_max, at::stop::value)
        .receive([](bool) {}, [](caf::error&) {});
  }
  parts.core.readers->shutdown.set_draining();
  parts.carrier->stop();
  for (auto& one : parts.loops)
    one->stop();
  parts.core_loop->stop();
  if (parts.serving.last_answers)
    (void)parts.serving.last_answers->save(); // it logs a failure
  if (parts.config.server) {
    parts.leader_loop->stop();
    parts.disposer->close();
    parts.apply_loop->stop();
  }
  // A snapshot that is not finished is nothing; the log has it all.
  if (parts.core.snapshots)
    caf::anon_send_exit(parts.core.snapshots, caf::exit_reason::user_shutdown);
}

} // namespace praetor::actors
