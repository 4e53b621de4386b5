// Lists the hosts on each side. A host that starts praetor on its Consul
// configuration knows only Consul's servers, so the leader joins it instead.

#include "actors/migration/mirror/mirror_state.hpp"
#include "actors/runtime/caf/ask.hpp"

namespace praetor::actors::mirror {
namespace {

using gossip::member_status;

// A host that has just stopped is invited with every survey.
constexpr span eager_invitation_time = std::chrono::minutes(5);
constexpr span late_invitation_interval = std::chrono::seconds(10);
// Leaves most of gossip's streams to its other work.
constexpr std::ptrdiff_t invitations_in_flight_max = 32;

void send_invitation(mirror_ptr self, const std::string& address) {
  // A failure is the normal result until the host starts praetor.
  auto schedule_next = [=] {
    auto& invited = self->state.invitations.at(address);
    invited.due = self->state.loop->now();
    if (invited.due - invited.first > eager_invitation_time)
      invited.due += late_invitation_interval;
  };
  self->state.invitations.at(address).due = instant::max();
  request(self, self->state.lan, at::join::value, gossip_join{{address}})
      .then([=](const gossip_joined&) { schedule_next(); },
            [=](caf::error&) { schedule_next(); });
}

void invite(mirror_ptr self, const std::set<std::string>& addresses) {
  auto& invitations = self->state.invitations;
  auto is_in_flight = [](const auto& entry) {
    return entry.second.due == instant::max();
  };
  std::erase_if(invitations, [&](const auto& entry) {
    return !is_in_flight(entry) && !addresses.contains(entry.first);
  });
  auto now = self->state.loop->now();
  std::multimap<instant, std::string> by_due;
  for (const auto& address : addresses) {
    invitations.try_emplace(address, invitation{now, {}});
    by_due.emplace(invitations.at(address).due, address);
  }
  auto in_flight = std::ranges::count_if(invitations, is_in_flight);
  for (const auto& [due, address] : by_due)
    if (due <= now && in_flight++ < invitations_in_flight_max)
      send_invitation(self, address);
}

std::set<std::string> vacant_addresses(const mirror_state& state,
                                       const gossip_members& pool) {
  std::set<std::string> vacant;
  std::set<std::string> in_use;
  for (const auto& [name, member] : pool.members) {
    if (gossip::is_present(member))
      in_use.insert(to_text(member.at));
    else if (gossip::tag_of(member.tags, "role") != "consul")
      vacant.insert(to_text(member.at));
  }
  for (const auto& [name, member] : state.consul_members) {
    if (member.status == member_status::alive)
      in_use.insert(to_text(member.address));
    else if (!member.is_server)
      vacant.insert(to_text(member.address));
  }
  for (const auto& address : in_use)
    vacant.erase(address);
  return vacant;
}

// Both member lists forget a host some time after it has stopped.
void remember_hosts(const mirror_state& state, const gossip_members& pool) {
  auto& progress = *state.progress;
  if (auto record = state.shared->state.newest().shared()->migration;
      record && progress.seen_hosts.empty())
    progress.seen_hosts.insert(record->hosts.begin(), record->hosts.end());
  for (const auto& [name, member] : state.consul_members)
    if (!member.is_server)
      progress.add_seen_host(member.name);
  progress.failed_praetor_hosts.clear();
  for (const auto& [name, member] : pool.members) {
    if (gossip::tag_of(member.tags, "role") == "consul")
      continue;
    progress.add_seen_host(name);
    auto other = state.consul_members.find(model::fold(name));
    if (member.status == member_status::failed &&
        (other == state.consul_members.end() ||
         other->second.status != member_status::alive))
      progress.failed_praetor_hosts.push_back(name);
  }
}

void report_hosts(const mirror_state& state, const gossip_members& pool) {
  auto& progress = *state.progress;
  remember_hosts(state, pool);
  progress.praetor_hosts = progress.praetor_servers = {};
  progress.consul_hosts = progress.consul_servers = {};
  for (const auto& [name, member] : pool.members)
    if (gossip::is_present(member))
      (gossip::tag_of(member.tags, "role") == "consul"
           ? progress.praetor_servers
           : progress.praetor_hosts)
          .push_back(name);
  auto newest = state.shared->state.newest();
  for (const auto& [name, member] : state.consul_members) {
    // A failed host counts, because it would return to Consul.
    if (member.status == member_status::left)
      continue;
    if (member.is_server)
      progress.consul_servers.push_back(member.name);
    // Applications on a server would keep using Consul after the cut-over.
    if (!member.is_server || state.consul_sessions.contains(name) ||
        !newest->catalog.services_of_node(name).empty())
      progress.consul_hosts.push_back(member.name);
  }
}

} // namespace

void survey_hosts(mirror_ptr self, const on_status& done) {
  if (!self->state.lan) {
    report_hosts(self->state, {});
    return done({});
  }
  request(self, self->state.lan, at::read::value)
      .then(
          [=](const gossip_members_ptr& pool) {
            report_hosts(self->state, *pool);
            invite(self, vacant_addresses(self->state, *pool));
            done({});
          },
          [=](caf::error& why) {
            done(fail(errc::unavailable, "failed to list the members: " +
                                             self->system().render(why)));
          });
}

} // namespace praetor::actors::mirror
