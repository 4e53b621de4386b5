#include "actors/raft/bootstrapper.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/messages/status_request.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/base/releases.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// How often a server checks whether enough servers are there to bootstrap.
constexpr span founding_tick = std::chrono::milliseconds(100);

// How often the log repeats that a server's release is not supported.
constexpr span unsupported_report_interval = std::chrono::seconds(30);

std::vector<node_id> unsupported_servers(const bootstrapper_state& state) {
  std::vector<node_id> found;
  for (auto& [id, check] : state.release_checks)
    if (check.is_supported == false)
      found.push_back(id);
  return found;
}

server_list everyone(const bootstrapper_state& state) {
  server_list made;
  for (auto& [id, one] : state.known)
    made.servers.push_back(one);
  made.unsupported = unsupported_servers(state);
  return made;
}

void publish_servers(bootstrapper_ptr self) {
  auto all = everyone(self->state);
  self->send(self->state.raft, at::update::value, all);
  self->send(self->state.cluster, at::update::value, all);
}

bool has_doubtful_release(const bootstrapper_state& state, const node_id& id) {
  auto check = state.release_checks.find(id);
  return check != state.release_checks.end() &&
         check->second.is_supported != true;
}

void on_release(bootstrapper_ptr self, const node_id& id,
                const std::string& address, bool is_supported) {
  auto& state = self->state;
  auto check = state.release_checks.find(id);
  if (check == state.release_checks.end())
    return;
  check->second = {is_supported,
                   state.time->now() + unsupported_report_interval};
  publish_servers(self);
  if (!is_supported)
    log::error("agent.server: waiting for an upgrade of the server at {0}, "
               "which runs a release older than {1} and cannot share a Raft "
               "log with this one. Upgrade all servers to {1} first, or stop "
               "all servers and start them with this release",
               address, oldest_supported_release);
}

// Anybody with the gossip key can forge a tag, so the server itself is asked.
void check_release(bootstrapper_ptr self, const node_id& id,
                   const std::string& address) {
  auto& state = self->state;
  auto& check = state.release_checks.at(id);
  if (state.time->now() < check.due)
    return;
  check.due = state.time->now() + server_list_exchange;
  auto there = caf::actor_cast<rpc_server_actor>(
      state.carrier->reach(address, rpc_server_name, io::priority::control));
  request(self, there, at::call::value, make_status_probe())
      .then(
          [=](const remote_reply& reply) {
            if (reply.failure.code == errc::ok && reply.status == 200)
              on_release(self, id, address, is_from_supported_release(reply));
          },
          [](caf::error&) {}); // the next check is due soon
}

void learn(bootstrapper_ptr self, const server_list& heard);

// Sends our server list to that address and merges the one that comes back.
void exchange_server_lists(bootstrapper_ptr self, const std::string& address) {
  auto& state = self->state;
  auto there = caf::actor_cast<bootstrapper_actor>(
      state.carrier->reach(address, bootstrapper_name, io::priority::control));
  request(self, there, at::join::value, everyone(state))
      .then([=](const server_list& heard) { learn(self, heard); },
            [](caf::error&) {
              // The next exchange is due soon.
            });
}

bool is_newer(const bootstrapper_state& state, const server_record& one) {
  auto found = state.known.find(one.id);
  return found == state.known.end() || one.version > found->second.version ||
         (state.seen && one.address == state.seen->at(one.id) &&
          one.address != found->second.address);
}

// Whether to accept that server's record. Logs what an operator should mend.
bool is_welcome(const bootstrapper_state& state, const server_record& one) {
  if (one.id.empty() || one.id == state.own.id || one.address.empty())
    return false;
  if ((state.seen && !state.seen->contains(one.id)) ||
      has_doubtful_release(state, one.id))
    return false;
  // A copy of a server's data directory has its ID and a later version, but
  // must not take its place.
  if (auto known = state.known.find(one.id);
      state.seen && known != state.known.end() &&
      known->second.address == state.seen->at(one.id) &&
      known->second.address != one.address)
    return false;
  if (one.datacenter != state.own.datacenter) {
    log::warn("agent.join: ignoring server {}: it is in datacenter {}, not {}",
              one.name, one.datacenter, state.own.datacenter);
    return false;
  }
  if (!state.known.contains(one.id) && state.known.size() >= server_list_max) {
    log::warn(
        "agent.join: the limit of {} servers is reached, ignoring server {}",
        server_list_max, one.name);
    return false;
  }
  return is_newer(state, one);
}

void learn(bootstrapper_ptr self, const server_list& heard) {
  auto& state = self->state;
  std::vector<std::string> strangers;
  bool changed = false;
  for (auto& one : heard.servers) {
    if (!is_welcome(state, one))
      continue;
    changed = true;
    if (!state.known.contains(one.id)) {
      log::info("agent.server: Adding LAN server: server={} address={}",
                one.name, one.address);
      strangers.push_back(one.address);
    }
    state.known[one.id] = one;
  }
  if (!changed)
    return;
  publish_servers(self);
  for (auto& address : strangers)
    exchange_server_lists(self, address);
}

// Contacts servers that gossip sees and that have not sent us their record from
// this address.
void exchange_with_strangers(bootstrapper_ptr self) {
  auto& state = self->state;
  if (!state.seen)
    return;
  for (auto& [id, address] : *state.seen) {
    auto found = state.known.find(id);
    if (has_doubtful_release(state, id))
      check_release(self, id, address);
    else if (found == state.known.end() || found->second.address != address)
      exchange_server_lists(self, address);
  }
}

// Gossip's list is complete, so servers that are not in it are forgotten.
void on_seen(bootstrapper_ptr self, const server_list& now) {
  auto& state = self->state;
  auto& seen = state.seen.emplace();
  const auto were_unsupported = unsupported_servers(state);
  // A verdict outlasts its server's absence, because Raft knows the address.
  for (auto& one : now.servers) {
    seen.emplace(one.id, one.address);
    if (one.claims_unsupported_release && one.id != state.own.id)
      state.release_checks.try_emplace(one.id);
    else
      state.release_checks.erase(one.id);
  }
  std::erase_if(state.release_checks, [&](const auto& check) {
    return !seen.contains(check.first) && check.second.is_supported != false;
  });
  seen.erase(state.own.id);
  std::erase_if(state.known, [&](auto& each) {
    return each.first != state.own.id && !seen.contains(each.first);
  });
  if (unsupported_servers(state) != were_unsupported)
    publish_servers(self);
  exchange_with_strangers(self);
}

// Contacts the other servers in turn: what one has missed, another knows.
void exchange_with_next(bootstrapper_ptr self, instant now) {
  auto& state = self->state;
  if (now < state.exchange_due)
    return;
  state.exchange_due = now + server_list_exchange;
  exchange_with_strangers(self);
  if (state.known.size() < 2)
    return;
  auto next = state.known.upper_bound(state.asked_last);
  if (next == state.known.end())
    next = state.known.begin();
  if (next->first == state.own.id && ++next == state.known.end())
    next = state.known.begin();
  state.asked_last = next->first;
  exchange_server_lists(self, next->second.address);
}

// -- bootstrapping -----------------------------------------------------------

// The servers that would form the cluster, by id. None if one of them belongs
// to a cluster already, if their `bootstrap_expect` differ, or if too few are
// known. Servers without `bootstrap_expect` take part as well.
std::vector<node_id> founders(const bootstrapper_state& state) {
  // A server of an unsupported release may belong to a cluster too.
  for (const auto& id : unsupported_servers(state))
    if (state.seen->contains(id))
      return {};
  std::vector<node_id> found;
  std::uint64_t wanted = 0;
  for (auto& [id, one] : state.known) {
    if (one.has_history ||
        (wanted > 0 && one.expect > 0 && one.expect != wanted))
      return {};
    wanted = std::max(wanted, one.expect);
    found.push_back(id);
  }
  bool enough = wanted > 1 && found.size() >= wanted;
  return enough ? found : std::vector<node_id>();
}

// The lowest id among the servers with `bootstrap_expect` bootstraps.
bool is_first(const bootstrapper_state& state) {
  for (auto& [id, one] : state.known)
    if (one.expect > 1)
      return id == state.own.id;
  return false;
}

bool may_found(const bootstrapper_state& state) {
  return !state.own.has_history &&
         std::any_of(state.known.begin(), state.known.end(),
                     [](auto& each) { return each.second.expect > 1; });
}

// Prevents two clusters: while a promise lasts, no other set of servers gets
// one.
bool promise(bootstrapper_ptr self, const std::vector<node_id>& all) {
  auto& state = self->state;
  auto now = state.time->now();
  bool free = state.promised.empty() || now >= state.promised_until ||
              state.promised == all;
  if (!free || founders(state) != all)
    return false;
  state.promised = all;
  state.promised_until = now + bootstrap_promise;
  return true;
}

void note_history(bootstrapper_ptr self) {
  auto& own = self->state.own;
  if (std::exchange(own.has_history, true))
    return;
  ++own.version;
  self->state.known[own.id] = own;
}

void begin(bootstrapper_ptr self, const std::vector<node_id>& all) {
  log::info("agent.server: Found expected number of peers, attempting "
            "bootstrap: servers={}",
            all.size());
  request(self, self->state.raft, at::bootstrap::value, all)
      .then(
          [self](const error& why) {
            if (why.code == errc::ok)
              note_history(self);
            else
              log::warn("agent.server: failed to bootstrap the cluster: {}",
                        why.text);
          },
          [](caf::error&) {});
}

// Asks the founders one after the other. A failure or refusal ends the attempt
// until the next tick.
void ask_promise(bootstrapper_ptr self, std::vector<node_id> all,
                 std::size_t next) {
  auto& state = self->state;
  if (next < all.size() && all[next] == state.own.id)
    ++next;
  if (next >= all.size()) {
    state.asks_for_promises = false;
    if (founders(state) == all)
      begin(self, all);
    return;
  }
  // Gossip may have dropped the server while an earlier one was asked.
  auto server = state.known.find(all[next]);
  if (server == state.known.end()) {
    state.asks_for_promises = false;
    return;
  }
  auto there = caf::actor_cast<bootstrapper_actor>(state.carrier->reach(
      server->second.address, bootstrapper_name, io::priority::control));
  request(self, there, at::bootstrap::value, all)
      .then(
          [=](bool promised) {
            if (promised)
              ask_promise(self, all, next + 1);
            else
              self->state.asks_for_promises = false;
          },
          [=](caf::error&) { self->state.asks_for_promises = false; });
}

void begin_if_due(bootstrapper_ptr self) {
  auto& state = self->state;
  auto all = founders(state);
  if (all.empty() || !is_first(state) || state.asks_for_promises ||
      !promise(self, all))
    return;
  state.asks_for_promises = true;
  ask_promise(self, std::move(all), 0);
}

void tick(bootstrapper_ptr self) {
  auto& state = self->state;
  auto now = state.time->now();
  exchange_with_next(self, now);
  begin_if_due(self);
  auto pause = may_found(state) ? founding_tick : server_list_exchange;
  state.time->remind(self, pause, at::tick::value);
}

} // namespace

bootstrapper_actor::behavior_type
bootstrapper(bootstrapper_ptr self, std::shared_ptr<bootstrapper_parts> parts) {
  auto& state = self->state;
  static_cast<bootstrapper_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.carrier && state.time && !state.own.id.empty());
  state.known[state.own.id] = state.own;
  self->send(self, at::tick::value);
  return {
      [=](at::join, const server_list& heard) {
        learn(self, heard);
        return everyone(self->state);
      },
      [=](at::bootstrap, const std::vector<node_id>& all) {
        return promise(self, all);
      },
      [=](at::lead, bool known) {
        if (known)
          note_history(self);
      },
      [=](at::update, const server_list& now) { on_seen(self, now); },
      [=](at::tick) { tick(self); },
  };
}

} // namespace praetor::actors
