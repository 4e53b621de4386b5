#include "actors/agent/membership/members.hpp"

#include "actors/base/log_line.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/gossip/service.hpp"
#include "http/records/agent/list_filter.hpp"
#include "http/records/agent/members.hpp"
#include "protocol/health/wording.hpp"

namespace praetor::actors {
namespace {

int serf_status_number(gossip::member_status status) {
  switch (status) {
  case gossip::member_status::alive:
    return 1;
  case gossip::member_status::leaving:
    return 2;
  case gossip::member_status::left:
    return 3;
  case gossip::member_status::failed:
    return 4;
  }
  return 0;
}

std::vector<model::member> readable_members(const gossip_members& pool,
                                            http::acl_list_filter& acls) {
  std::vector<model::member> members;
  for (auto& [name, member] : pool.members)
    if (acls.may_read(model::resource::node, name))
      members.push_back(
          {name, member.at.host, member.at.port,
           gossip::unpack_tags(member.tags).value_or(gossip::tag_map()),
           serf_status_number(member.status)});
  return members;
}

http::server_coordinates coordinates_by_datacenter(const gossip_members& pool) {
  http::server_coordinates datacenters;
  for (auto& [name, member] : pool.members) {
    if (!is_server(member) || !gossip::is_present(member))
      continue;
    auto datacenter = tag(member, "dc");
    // The datacenter is listed even if none of its servers has a coordinate.
    auto& servers = datacenters[datacenter];
    auto coordinate = pool.coordinates.find(name);
    if (coordinate == pool.coordinates.end())
      continue;
    auto node_name = name; // WAN members are named NODE.DATACENTER
    if (node_name.ends_with("." + datacenter))
      node_name.resize(node_name.size() - datacenter.size() - 1);
    servers.push_back({node_name, "", coordinate->second});
  }
  return datacenters;
}

// Failed members stay, so that an alert can report them. A token that may read
// an agent may also know its address.
model::string_map scrape_targets(const gossip_members_ptr& pool,
                                 const model::rights& rights, int port) {
  model::string_map targets;
  for (const auto& [name, member] : pool->members)
    if (member.status != gossip::member_status::left &&
        (!rights ||
         rights->allows(model::resource::agent, name, model::access::read)))
      targets[name] =
          health::join_host_port(member.at.host, std::to_string(port));
  return targets;
}

} // namespace

model::member local_member(const agent_info& info, bool in_wan) {
  auto identity = in_wan ? make_wan_identity(info.config, info.node.id)
                         : make_identity(info.config, info.node.id);
  model::member member;
  member.name = info.node.name + (in_wan ? "." + info.config.datacenter : "");
  member.address = std::move(identity.at.host);
  member.port = identity.at.port;
  member.tags = std::move(identity.tags);
  return member;
}

void list_members(caf::scheduled_actor* self, const agent_context& context,
                  const authorized<http::agent::members>& call,
                  const reply_callback& respond) {
  auto& prober = call.request.wan ? context.wan : context.lan;
  if (!prober) {
    // A server without WAN gossip reports itself as the only WAN member.
    std::vector<model::member> members;
    if (context.config().server)
      members.push_back(local_member(*context.info, true));
    return respond(
        http::render_members(members, call.request.filter, call.pretty));
  }
  const auto& ports = context.config().ports;
  const auto port = ports.https > 0 ? ports.https : ports.http;
  request(self, prober, at::read::value)
      .then(
          [call, respond, port](const gossip_members_ptr& pool) {
            if (call.request.as_targets)
              return respond(http::render_scrape_targets(
                  scrape_targets(pool, call.rights, port), call.pretty));
            http::acl_list_filter acls(call.rights, call.token);
            auto members = readable_members(*pool, acls);
            respond(acls.with_header(http::render_members(
                members, call.request.filter, call.pretty)));
          },
          respond_with_error(self, respond));
}

void join_gossip_pool(caf::scheduled_actor* self, const agent_context& context,
                      const authorized<http::agent::join>& call,
                      const reply_callback& respond) {
  auto& config = context.config();
  bool wan = call.request.wan;
  if (wan && !config.server)
    return respond(
        http::error_reply(500, "Must be a server to join WAN cluster"));
  if (wan && config.connect.enable_mesh_gateway_wan_federation)
    return respond(
        http::error_reply(500, "WAN join is disabled when wan federation via "
                               "mesh gateways is enabled"));
  auto port =
      ":" + std::to_string(wan ? config.ports.serf_wan : config.ports.serf_lan);
  auto address = call.request.address;
  if (address.find(':') == std::string::npos)
    address += port;
  auto& own_host =
      wan ? config.addresses.advertise_wan : config.addresses.advertise;
  int own_port = wan ? wan_ports(config).serf_wan : lan_ports(config).serf_lan;
  if (address == own_host + ":" + std::to_string(own_port))
    return respond(http::empty_reply(200));
  auto& prober = wan ? context.wan : context.lan;
  if (!prober)
    return respond(http::error_reply(
        500, "failed to join the WAN pool: WAN gossip is disabled "
             "on this server (ports.serf_wan is -1)"));
  request(self, prober, at::join::value, gossip_join{{address}})
      .then(
          [respond](const gossip_joined& joined) {
            respond(joined.reached > 0
                        ? http::empty_reply(200)
                        : http::error_reply(
                              500, model::joined_faults(joined.failures)));
          },
          respond_with_error(self, respond));
}

void force_leave(caf::scheduled_actor* self, const agent_context& context,
                 const authorized<http::agent::force_leave>& call,
                 const reply_callback& respond) {
  auto& name = call.request.name;
  auto& pool = call.request.wan ? context.wan : context.lan;
  if (call.request.wan && !pool)
    return respond(http::error_reply(
        500, "Must be a server to force-leave a node from the WAN cluster"));
  log::info("agent: Force leaving node: node={}", name);
  if (context.wan && !call.request.wan) {
    auto suffix = "." + context.config().datacenter;
    auto wan_name = name.ends_with(suffix) ? name : name + suffix;
    // Only the result in the LAN pool is reported to the caller.
    request(self, context.wan, at::remove::value,
            gossip_force_leave{wan_name, call.request.prune})
        .then([](const error&) {}, [](caf::error&) {});
  }
  request(self, pool, at::remove::value,
          gossip_force_leave{name, call.request.prune})
      .then(
          [name, respond](const error& failure) {
            if (failure.code == errc::ok)
              return respond(http::empty_reply(200));
            respond(http::error_reply(
                500, failure.code == errc::not_found
                         ? "agent: No node found with name '" + name + "'"
                         : failure.text));
          },
          respond_with_error(self, respond));
}

void list_server_coordinates(
    caf::scheduled_actor* self, const agent_context& context,
    const authorized<http::agent::datacenter_coordinates>& call,
    const reply_callback& respond) {
  request(self, context.wan ? context.wan : context.lan, at::read::value)
      .then(
          [pretty = call.pretty, respond](const gossip_members_ptr& pool) {
            respond(http::render_server_coordinates(
                coordinates_by_datacenter(*pool), pretty));
          },
          respond_with_error(self, respond));
}

} // namespace praetor::actors
