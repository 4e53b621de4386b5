// Follows the servers in the WAN pool. Each other datacenter has its own
// `server_client`, the actor that also forwards a client agent's requests.

#include "actors/gossip/datacenter_router.hpp"

#include "actors/acl/local_tokens.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/options.hpp"
#include "protocol/gossip/coordinate.hpp"
#include "protocol/gossip/gateway_address.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

error no_path() {
  return fail(errc::not_found, "No path to datacenter"); // Consul's words
}

// -- the datacenters ---------------------------------------------------------

bool is_federated_with(const datacenter_router_state& state,
                       const std::string& datacenter) {
  auto way = state.ways.find(datacenter);
  return state.is_enrolled
             ? way != state.ways.end() && way->second.has_responded
             : datacenter != state.datacenter;
}

void tell_ways(datacenter_router_ptr self) {
  auto& state = self->state;
  std::map<std::string, server_list> found;
  for (auto& [dc, way] : state.ways)
    found[dc]; // also those that have lost their last server
  for (auto& [name, one] : state.members) {
    auto dc = tag(one, "dc");
    if (one.status != gossip::member_status::alive || dc.empty() ||
        dc == state.datacenter)
      continue;
    if (found.size() >= datacenters_max && !found.contains(dc)) {
      log::warn("agent.server: ignoring a datacenter, the limit of {} "
                "datacenters is reached: datacenter={}",
                datacenters_max, dc);
      continue;
    }
    auto& server = found[dc].servers.emplace_back(record_of(one));
    if (state.uses_gateways)
      if (auto address = gateway_address_of(one, state.datacenter))
        server.address = to_text(*address);
  }
  for (auto& [dc, now] : found) {
    auto& way = state.ways[dc];
    if (!way.cluster)
      way.cluster = state.make_way();
    if (now == way.servers)
      continue;
    way.servers = now;
    self->send(way.cluster, at::update::value, std::move(now));
  }
}

void sort_by_distance(datacenter_router_ptr self) {
  request(self, self->state.wan, at::read::value)
      .then(
          [=](const gossip_members_ptr& pool) {
            auto& state = self->state;
            auto names = datacenters_by_distance(*pool, state.datacenter);
            std::erase_if(names, [&](const std::string& name) {
              return !is_federated_with(state, name);
            });
            names.insert(names.begin(), state.datacenter);
            state.readers->gossip.set_datacenters(std::move(names));
          },
          [](caf::error&) {
            // The prober has stopped because the node is shutting down.
          });
}

// A federation blocks key rotations, so the gossip key must not suffice to
// claim one.
void probe_datacenters(datacenter_router_ptr self) {
  if (!self->state.is_enrolled)
    return;
  for (auto& [name, way] : self->state.ways) {
    if (way.has_responded || way.servers.servers.empty() ||
        std::exchange(way.is_probing, true))
      continue;
    remote_request probe;
    probe.ticket = random_seed();
    probe.method = "GET";
    probe.target = "/v1/status/leader";
    request(self, way.cluster, at::call::value, std::move(probe))
        .then(
            [self, datacenter = name](const remote_reply& reply) {
              auto& probed = self->state.ways.at(datacenter);
              probed.is_probing = false;
              probed.has_responded = reply.failure.code == errc::ok;
              tell_ways(self);
              sort_by_distance(self);
            },
            [](caf::error&) {}); // the node is stopping
  }
}

// Joins the servers of our own datacenter to the WAN pool, so that an operator
// need not.
void flood(datacenter_router_ptr self) {
  auto& state = self->state;
  gossip_join wanted;
  for (auto& [name, one] : state.locals) {
    auto port = std::atoi(tag(one, "wan_join_port").c_str());
    auto known = state.members.find(name + "." + state.datacenter);
    bool is_there = known != state.members.end() &&
                    known->second.status == gossip::member_status::alive;
    if (one.status == gossip::member_status::alive && port > 0 && !is_there)
      wanted.addresses.push_back(host_and_port(one.at.host, port));
  }
  if (wanted.addresses.empty())
    return;
  request(self, state.wan, at::join::value, std::move(wanted))
      .then(
          [](const gossip_joined& done) {
            for (auto& why : done.failures)
              log::debug("agent.server: failed to join a server of this "
                         "datacenter in the WAN pool, will retry: {}",
                         why);
          },
          [](caf::error&) {
            // The next tick tries again.
          });
}

// Tries the servers known before the restart again and again, until one of them
// answers or another datacenter is known by other means.
void rejoin(datacenter_router_ptr self) {
  auto& state = self->state;
  if (!state.ways.empty())
    state.remembered.clear();
  if (state.remembered.empty() || std::exchange(state.rejoins, true))
    return;
  log::info("agent.server: Attempting re-join to previously known servers "
            "of other datacenters: num_nodes={}",
            state.remembered.size());
  request(self, state.wan, at::join::value, gossip_join{{}, state.remembered})
      .then(
          [=](const gossip_joined& done) {
            self->state.rejoins = false;
            if (done.reached == 0)
              return log::warn("agent.server: Failed to re-join any "
                               "previously known server, will retry");
            self->state.remembered.clear();
            log::info("agent.server: Re-joined to previously known "
                      "servers: num_nodes={}",
                      done.reached);
          },
          [=](caf::error&) { self->state.rejoins = false; });
}

void on_news(datacenter_router_ptr self, const pool_event& news) {
  auto* heard = std::get_if<gossip::member_change>(&news.what);
  if (!heard)
    return;
  auto& state = self->state;
  bool is_wan = news.pool == wan_pool;
  auto& known = is_wan ? state.members : state.locals;
  bool matters = is_wan || is_server_of(heard->who, state.datacenter);
  if (heard->what == gossip::change::reaped || !matters)
    known.erase(heard->who.name);
  else
    known[heard->who.name] = heard->who;
  if (!matters)
    return;
  if (!is_wan)
    return flood(self);
  tell_ways(self);
  probe_datacenters(self);
  sort_by_distance(self);
}

// True if no other datacenter is reachable, or all servers of one have failed.
bool lacks_datacenter(const datacenter_router_state& state) {
  bool has_remote_server = false;
  for (auto& [name, member] : state.members) {
    auto way = state.ways.find(tag(member, "dc"));
    if (way == state.ways.end())
      continue;
    if (!way->second.servers.servers.empty())
      has_remote_server = true;
    else if (member.status == gossip::member_status::failed)
      return true;
  }
  return !has_remote_server;
}

void tick(datacenter_router_ptr self) {
  auto& state = self->state;
  repeat_join(self, state.wan, state.wanted, state.time->now(), "WAN",
              lacks_datacenter(state));
  flood(self);
  rejoin(self);
  probe_datacenters(self);
  sort_by_distance(self);
  self->state.time->remind(self, flood_interval, at::tick::value);
}

// -- requests to them --------------------------------------------------------

// The client of that datacenter, or none if no server there is known.
cluster_client_actor way_to(const datacenter_router_state& state,
                            const std::string& datacenter) {
  auto found = state.ways.find(datacenter);
  if (found == state.ways.end() || found->second.servers.servers.empty())
    return {};
  return found->second.cluster;
}

void send_to_datacenter(datacenter_router_ptr self,
                        const std::string& datacenter, remote_request what,
                        const local_token_filter::reply_handler& done) {
  auto& state = self->state;
  std::erase_if(what.headers, [](auto& header) {
    return header.name == http::datacenter_header;
  });
  what.headers.push_back({http::datacenter_header, state.datacenter});
  auto finish = [=, ticket = what.ticket](const remote_reply& given) {
    self->state.asked.erase(ticket);
    done(given);
  };
  auto refuse = [finish](error why) mutable {
    remote_reply refused;
    refused.failure = std::move(why);
    finish(std::move(refused));
  };
  auto way = way_to(state, datacenter);
  if (!way)
    return refuse(no_path());
  state.asked[what.ticket] = way;
  request(self, way, at::call::value, std::move(what))
      .then([finish](const remote_reply& given) mutable { finish(given); },
            [=](caf::error& why) mutable {
              refuse(fail(errc::internal, self->system().render(why)));
            });
}

local_token_filter token_filter_of(datacenter_router_ptr self) {
  const auto& state = self->state;
  return {state.readers.get(), state.datacenter, state.acl_primary,
          std::bind_front(send_to_datacenter, self)};
}

caf::typed_response_promise<remote_reply> call(datacenter_router_ptr self,
                                               const std::string& datacenter,
                                               remote_request what) {
  auto promise = self->make_response_promise<remote_reply>();
  token_filter_of(self).forward(
      datacenter, std::move(what),
      [promise](const remote_reply& reply) mutable { promise.deliver(reply); });
  return promise;
}

caf::typed_response_promise<remote_packet>
resolve(datacenter_router_ptr self, const std::string& datacenter,
        remote_question what) {
  if (token_filter_of(self).is_local(what.token))
    what.token.clear();
  auto promise = self->make_response_promise<remote_packet>();
  auto finish = [promise](const remote_packet& given) mutable {
    promise.deliver(given);
  };
  if (auto way = way_to(self->state, datacenter))
    request(self, way, at::resolve::value, what)
        .then(finish, [finish](caf::error&) mutable { finish({}); });
  else
    finish({});
  return promise;
}

// -- prepared queries --------------------------------------------------------

// The nearest datacenters, then those that the query names, each once and only
// if it is known.
std::vector<std::string> wanted_order(const datacenter_router_state& state,
                                      const model::query_failover& wanted) {
  std::vector<std::string> order;
  auto add = [&](const std::string& name) {
    bool is_new = std::find(order.begin(), order.end(), name) == order.end();
    if (is_new && state.ways.contains(name))
      order.push_back(name);
  };
  auto all = state.readers->gossip.datacenters(); // ours first
  auto nearest = static_cast<std::size_t>(std::max(0, wanted.nearest_n));
  for (std::size_t i = 1; i < all->size() && order.size() < nearest; ++i)
    add((*all)[i]);
  if (wanted.datacenters)
    for (auto& name : *wanted.datacenters)
      add(name);
  // Peer targets are served from the local state, before this actor is asked.
  for (auto& target : wanted.targets)
    if (target.peer.empty())
      add(target.datacenter);
  return order;
}

std::vector<model::service_entry> unpack(const remote_entries& given) {
  std::vector<model::service_entry> entries;
  for (auto& bytes : given.entries) {
    auto command = model::decode_command(bytes);
    auto* one =
        command ? std::get_if<model::catalog_register>(&*command) : nullptr;
    if (!one || !one->service)
      continue;
    auto& made = entries.emplace_back();
    made.node = std::make_shared<const model::node>(std::move(one->node));
    made.service =
        std::make_shared<const model::service>(*std::move(one->service));
    for (auto& check : one->checks)
      made.checks.push_back(
          std::make_shared<const model::check>(std::move(check)));
  }
  return entries;
}

/// The execution of a query in one datacenter after the other.
struct failover {
  remote_query packed;
  std::vector<std::string> left; // in reverse order
  failover_answer so_far;
  caf::typed_response_promise<failover_answer> promise;
};

void ask_next(datacenter_router_ptr self,
              const std::shared_ptr<failover>& job) {
  if (job->left.empty()) {
    job->promise.deliver(std::move(job->so_far));
    return;
  }
  auto where = std::move(job->left.back());
  job->left.pop_back();
  ++job->so_far.failovers;
  auto failed = [=](const std::string& why) {
    log::warn("agent.server: Failed querying for service in datacenter: "
              "datacenter={} error=\"{}\"",
              where, why);
    ask_next(self, job);
  };
  auto way = way_to(self->state, where);
  if (!way)
    return failed(no_path().text);
  request(self, way, at::execute::value, job->packed)
      .then(
          [=](const remote_entries& given) {
            if (given.failure.code != errc::ok)
              return failed(given.failure.text);
            job->so_far.datacenter = where;
            job->so_far.entries = unpack(given);
            if (!job->so_far.entries.empty())
              job->left.clear();
            ask_next(self, job);
          },
          [=](caf::error& why) { failed(self->system().render(why)); });
}

caf::typed_response_promise<failover_answer> execute(datacenter_router_ptr self,
                                                     failover_question asked) {
  if (token_filter_of(self).is_local(asked.query.token))
    asked.query.token.clear();
  auto job = std::make_shared<failover>();
  job->packed.definition = model::encode(model::query_put{asked.query, false});
  job->packed.connect = asked.connect;
  job->packed.limit = asked.limit;
  job->left = wanted_order(self->state, asked.query.wanted.failover);
  std::reverse(job->left.begin(), job->left.end());
  job->promise = self->make_response_promise<failover_answer>();
  ask_next(self, job);
  return job->promise;
}

} // namespace

std::vector<std::string> datacenters_by_distance(const gossip_members& pool,
                                                 const std::string& ours) {
  std::map<std::string, std::vector<span>> found;
  auto own = pool.coordinates.find(pool.self);
  for (auto& [name, one] : pool.members) {
    auto dc = tag(one, "dc");
    bool is_there =
        gossip::is_present(one) || one.status == gossip::member_status::failed;
    if (dc.empty() || dc == ours || !is_there)
      continue;
    auto theirs = pool.coordinates.find(name);
    bool is_known =
        own != pool.coordinates.end() && theirs != pool.coordinates.end();
    found[dc].push_back(is_known ? gossip::distance(own->second, theirs->second)
                                 : span::max());
  }
  std::vector<std::pair<span, std::string>> order;
  for (auto& [dc, trips] : found) {
    std::sort(trips.begin(), trips.end());
    order.emplace_back(trips[trips.size() / 2], dc);
  }
  std::sort(order.begin(), order.end());
  std::vector<std::string> names;
  for (auto& [trip, dc] : order)
    names.push_back(std::move(dc));
  return names;
}

datacenter_router_actor::behavior_type
datacenter_router(datacenter_router_ptr self,
                  std::shared_ptr<datacenter_router_parts> parts) {
  auto& state = self->state;
  static_cast<datacenter_router_parts&>(state) = std::move(*parts);
  PRAETOR_ASSERT(state.wan && state.lan && state.readers && state.time &&
                 state.make_way);
  for (auto& pool : {state.wan, state.lan})
    self->send(pool, at::subscribe::value,
               caf::actor_cast<gossip_listener_actor>(self));
  self->send(self, at::join::value);
  self->send(self, at::tick::value);
  return {
      [=](at::call, const std::string& where, const remote_request& what) {
        return call(self, where, what);
      },
      [=](at::unwatch, std::uint64_t ticket) {
        auto& asked = self->state.asked;
        auto found = asked.find(ticket);
        if (found != asked.end())
          self->send(found->second, at::unwatch::value, ticket);
      },
      [=](at::resolve, const std::string& where, const remote_question& what) {
        return resolve(self, where, what);
      },
      [=](at::execute, const failover_question& asked) {
        return execute(self, asked);
      },
      [=](at::report, const pool_event& news) { on_news(self, news); },
      [=](at::join) {
        auto& state = self->state;
        join_at_start(self, state.wan, state.wanted, "WAN");
        join_pool(self, state.wan, state.wanted, *state.time, "WAN");
      },
      [=](at::tick) { tick(self); },
  };
}

} // namespace praetor::actors
