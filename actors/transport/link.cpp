#include "actors/transport/link.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/transport/link_channel.hpp"
#include "protocol/health/wording.hpp"

#include <caf/actor_cast.hpp>

#include <charconv>
#include <future>
#include <unistd.h>

namespace praetor::actors::io {
namespace {

constexpr job_kind rpc_limit_job{
    .name = "rpc-connections",
    .problem = "RPC connections are rejected",
    .advice = "Raise limits.rpc_max_conns_per_client, and reload the agent "
              "(systemctl reload praetor, or SIGHUP).",
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::seconds(20),
    .must_recur = true};

/// Ticks between two searches for channels whose handles nobody holds. One that
/// is found twice in a row is closed, with its socket.
constexpr int ticks_per_look = 64;
/// Servers accept few anonymous connections, so those are closed sooner.
constexpr int ticks_per_anonymous_look = 4;

// Returns when the work is done.
void run_on(loop& where, const std::function<void()>& work) {
  if (where.on_thread())
    return work();
  std::promise<void> done;
  where.post([&] {
    work();
    done.set_value();
  });
  done.get_future().wait();
}

} // namespace

// -- the core -----------------------------------------------------------------

link_core::link_core(caf::actor_system& with, loop& lives_on,
                     link_settings made_with)
    : link_loop(*this, lives_on, made_with.handshake_workers, made_with.seed),
      system(with), settings(std::move(made_with)),
      accepted_of_one(settings.limits.accepted_of_one_max),
      handshakes(settings.handshake_workers, poster()) {}

bool link_core::post_if_started(loop& where, std::function<void()> work) {
  const std::scoped_lock lock(mutex);
  if (now == phase::started)
    where.post(std::move(work));
  return now == phase::started;
}

void link_core::begin() {
  begin_turns(!listeners.empty());
  for (auto& one : listeners)
    one->start_here(on);
  std::vector<std::shared_ptr<channel>> all;
  {
    std::lock_guard guard(mutex);
    for (auto& [key, one] : peers)
      all.push_back(one.to);
  }
  for (auto& one : all)
    one->dial();
}

void link_core::end() {
  decltype(peers) old;
  {
    std::lock_guard guard(mutex);
    old.swap(peers);
    offers.clear();
  }
  listeners.clear();
  for (auto& [key, one] : old)
    one.to->end();
  end_turns();
  handshakes.stop();
  if (on.on_thread())
    on.drain();
}

void link_core::accept(int socket, std::string peer) {
  if (accepted >= settings.limits.accepted_max) {
    ::close(socket);
    log::warn("agent.link: rejected a connection: from={} error=\"the limit of "
              "{} connections is reached\"",
              peer, accepted.load());
    return;
  }
  if (!accepted_of_one.add(peer)) {
    ::close(socket);
    process_jobs().fail(rpc_limit_job,
                        "too many from " + peer.substr(0, peer.rfind(':')));
    log::error("agent.server.rpc: rejecting RPC conn from because "
               "rpc_max_conns_per_client exceeded: conn=from={}",
               peer);
    return;
  }
  ++accepted;
  if (settings.on_accept)
    settings.on_accept();
  auto one =
      std::make_shared<connection>(*this, priority::control, std::move(peer));
  connections.insert(one);
  one->accept(socket);
}

bool link_core::is_server_host(const std::string& host) {
  const std::scoped_lock lock(mutex);
  return std::ranges::any_of(peers, [&](const auto& entry) {
    return entry.second.to->host() == host;
  });
}

void link_core::count_closed(const connection& one) {
  const auto before = accepted--;
  PRAETOR_ASSERT(before > 0);
  accepted_of_one.remove(one.peer());
  if (one.is_stranger()) {
    PRAETOR_ASSERT(strangers > 0);
    --strangers;
  }
}

void link_core::after_tick() {
  if (++ticks_ % ticks_per_anonymous_look == 0)
    drop_unheld();
}

void link_core::drop_unheld() {
  std::vector<peer> gone;
  {
    std::lock_guard guard(mutex);
    for (auto at = peers.begin(); at != peers.end();) {
      if (ticks_ % ticks_per_look != 0 &&
          !at->first.first.starts_with(anonymous_prefix)) {
        ++at;
        continue;
      }
      auto& one = at->second;
      bool held = !one.to->is_idle();
      for (auto& [name, handle] : one.handles)
        held = held || handle->strong_refs > 1;
      if (!held && one.unheld) {
        told.erase(at->first.first);
        failures.erase(at->first.first);
        gone.push_back(std::move(one));
        at = peers.erase(at);
        continue;
      }
      one.unheld = !held;
      ++at;
    }
  }
  for (auto& one : gone)
    one.to->end();
}

// -- the carrier --------------------------------------------------------------

result<std::unique_ptr<link>> link::make(caf::actor_system& system, loop& on,
                                         link_settings settings) {
  PRAETOR_ASSERT(settings.cluster.size() <= 255);
  PRAETOR_ASSERT(settings.node.size() <= 255);
  auto core = std::make_shared<link_core>(system, on, std::move(settings));
  for (auto& where : core->settings.listen) {
    auto parts = health::split_host_port(where);
    if (!parts)
      return parts.failure();
    int port = -1;
    auto* end = parts->port.data() + parts->port.size();
    auto read = std::from_chars(parts->port.data(), end, port);
    if (read.ptr != end || port < 0 || port > 65'535)
      return fail(errc::bad_input,
                  "listen tcp: \"" + where +
                      "\" must have a port between 0 and 65535");
    auto made = listener::tcp(parts->host, port,
                              [raw = core.get()](int socket, std::string peer) {
                                raw->accept(socket, std::move(peer));
                              });
    if (!made)
      return made.failure();
    core->ports.push_back((*made)->port());
    core->listeners.push_back(*std::move(made));
  }
  return std::unique_ptr<link>(new link(std::move(core)));
}

link::~link() {
  stop();
}

caf::actor link::reach(const std::string& address, caf::atom_value name,
                       priority by) {
  auto& core = *core_;
  auto& own = core.settings.own_addresses;
  std::lock_guard guard(core.mutex);
  // Messages to this node itself need no connection.
  if (std::find(own.begin(), own.end(), address) != own.end()) {
    auto offered = core.offers.find(static_cast<std::uint64_t>(name));
    if (offered != core.offers.end())
      return caf::actor_cast<caf::actor>(offered->second.front());
  }
  auto key = std::pair(address, by);
  auto found = core.peers.find(key);
  if (found == core.peers.end()) {
    auto to = std::make_shared<channel>(core_, address, by);
    if (core.now == link_core::phase::ended ||
        core.peers.size() >= core.settings.limits.peers_max) {
      if (core.now != link_core::phase::ended)
        log::warn("agent.link: failed to connect: address={} error=\"the limit "
                  "of {} peers is reached\"",
                  address, core.peers.size());
      to->end();
      return caf::actor_cast<caf::actor>(
          make_remote_ref(core.system, std::move(to), name));
    }
    found = core.peers.emplace(key, link_core::peer{to, {}, false}).first;
    if (core.now == link_core::phase::started)
      core.on.post([to] { to->dial(); });
  }
  auto& handle = found->second.handles[name];
  if (!handle)
    handle = make_remote_ref(core.system, found->second.to, name);
  found->second.unheld = false;
  return caf::actor_cast<caf::actor>(handle);
}

void link::offer(caf::atom_value name, caf::actor who) {
  std::lock_guard guard(core_->mutex);
  PRAETOR_ASSERT(core_->now == link_core::phase::made);
  core_->offers[static_cast<std::uint64_t>(name)] = {
      caf::actor_cast<caf::strong_actor_ptr>(std::move(who))};
}

void link::offer_each(caf::atom_value name, std::vector<placed_actor> all) {
  auto& core = *core_;
  const std::scoped_lock lock(core.mutex);
  PRAETOR_ASSERT(core.now == link_core::phase::made);
  PRAETOR_ASSERT(core.client_loops.empty());
  for (auto& [where, who] : all) {
    core.client_loops.push_back(std::make_unique<link_loop>(
        core, *where, core.settings.handshake_workers / all.size(),
        core.chance.next()));
    core.offers[static_cast<std::uint64_t>(name)].push_back(
        caf::actor_cast<caf::strong_actor_ptr>(std::move(who)));
  }
}

void link::limit_connections(int per_client) {
  core_->accepted_of_one.set_limit(per_client);
}

void link::set_gateways(const gateway_routes& routes) {
  PRAETOR_ASSERT(core_->on.on_thread());
  if (core_->gateways == routes)
    return;
  core_->gateways = routes;
  core_->working_gateways.clear();
}

span link::round_trip(const std::string& address) {
  PRAETOR_ASSERT(core_->on.on_thread());
  const std::scoped_lock lock(core_->mutex);
  auto found = core_->peers.find({address, priority::bulk});
  return found == core_->peers.end() ? span{} : found->second.to->round_trip();
}

std::optional<error> link::last_failure(const std::string& address) {
  return core_->failures.find(address);
}

void link::start() {
  std::lock_guard guard(core_->mutex);
  PRAETOR_ASSERT(core_->now == link_core::phase::made);
  core_->now = link_core::phase::started;
  core_->on.post([core = core_] { core->begin(); });
}

void link::stop() {
  bool started = false;
  {
    std::lock_guard guard(core_->mutex);
    if (core_->now == link_core::phase::ended)
      return;
    started = core_->now == link_core::phase::started;
    core_->now = link_core::phase::ended;
  }
  if (!started)
    return core_->end();
  // These go first, because their connections use the offers.
  for (auto& part : core_->client_loops)
    run_on(part->on, [&] { part->end_turns(); });
  run_on(core_->on, [&] { core_->end(); });
}

const std::vector<int>& link::ports() const {
  return core_->ports;
}

const link_counts& link::counts() const {
  return core_->counts;
}

} // namespace praetor::actors::io
