#include "storage/state/catalog/member_catalog.hpp"

#include "protocol/model/later_json.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/migration/migration.hpp"
#include "protocol/model/migration/mirror_plan.hpp"

#include <algorithm>
#include <unordered_set>

namespace praetor::storage {
namespace {

constexpr const char* alive_output = "Agent alive and reachable";
constexpr const char* failed_output = "Agent not live or unreachable";

model::check health_of(const catalog_table& in, const member_view& member) {
  model::check made;
  made.id = alive_check;
  made.name = "Serf Health Status";
  bool alive = member.state == presence::alive;
  made.status =
      alive ? model::check_status::passing : model::check_status::critical;
  made.output = alive ? alive_output : failed_output;
  // The confirmation wakes the watchers of all its services again.
  model::set_unconfirmed(made, !alive && member.is_unconfirmed &&
                                   !in.sessions_of_node(member.name).empty());
  return made;
}

model::service service_of(const catalog_table& in, const member_view& member) {
  model::service made;
  made.id = made.name = server_service;
  made.port = member.server_port;
  auto meta = member.server_meta;
  if (is_removed(in, member.name, member.id))
    meta.emplace(removed_tag, member.id);
  made.meta = std::move(meta);
  return made;
}

bool shows_node(const catalog_table& in, const member_view& member) {
  auto known = in.node(member.name);
  return known && known->address == member.address && known->id == member.id;
}

// Whether the catalogue has another node by this name and takes it for alive.
// Until that check is gone, nobody else gets the name.
bool is_replaced(const catalog_table& in, const member_view& member) {
  auto known = in.node(member.name);
  // Applying the log also takes a service's check for this.
  auto health = in.check(member.name, alive_check);
  return known && !known->id.empty() && !member.id.empty() &&
         !model::equal_folded(known->id, member.id) && health &&
         health->status == model::check_status::passing;
}

bool shows_health(const catalog_table& in, const member_view& member) {
  auto known = member_check(in, member.name);
  auto wanted = health_of(in, member);
  return known && known->status == wanted.status &&
         (member.is_unconfirmed || !model::is_unconfirmed(*known));
}

bool shows_service(const catalog_table& in, const member_view& member) {
  if (!member.is_server)
    return true;
  auto known = server_instance(in, member.name);
  auto wanted = service_of(in, member);
  return known && known->port == wanted.port && known->meta == wanted.meta;
}

model::command registered(const catalog_table& in, const member_view& member) {
  model::catalog_register made;
  // An entry that is already right stays as it is, because the node may have
  // registered more details itself. A new node may do so while this command is
  // on its way.
  made.skip_node_update = !in.node(member.name) || shows_node(in, member);
  made.node.name = member.name;
  made.node.id = member.id;
  made.node.address = member.address;
  made.node.datacenter = member.datacenter;
  if (member.state == presence::alive && member.is_server)
    made.service = service_of(in, member);
  made.checks.push_back(health_of(in, member));
  return made;
}

// Whether the member has the ID of another node, which was registered without
// an agent. Registering the member with that ID would delete the other node.
bool has_external_id(const catalog_table& in, const member_view& member) {
  auto owner = in.node_by_id(member.id);
  return owner && !model::equal_folded(owner->name, member.name) &&
         !member_check(in, owner->name);
}

catalog_table::service_ptr live_server(const catalog_table& in,
                                       const std::string& node) {
  auto health = member_check(in, node);
  bool is_alive = health && health->status == model::check_status::passing;
  return is_alive ? server_instance(in, node) : nullptr;
}

// Whether the node is a live migration's copy of a host that runs Consul again.
bool has_returned_to_consul(const catalog_table& in, const std::string& name) {
  auto node = in.node(name);
  return node && is_copy_from(model::mirror_side::consul, *node) &&
         !member_check(in, name);
}

} // namespace

catalog_table::check_ptr member_check(const catalog_table& in,
                                      std::string_view node) {
  auto check = in.check(node, alive_check);
  return check && is_member_check(*check) ? check : nullptr;
}

catalog_table::service_ptr server_instance(const catalog_table& in,
                                           std::string_view node) {
  auto instance = in.service(node, server_service);
  return instance && instance->name == server_service && member_check(in, node)
             ? instance
             : nullptr;
}

std::vector<catalog_table::service_ptr>
server_instances(const catalog_table& in) {
  auto instances = in.instances(server_service);
  std::erase_if(instances, [&](const auto& instance) {
    return instance != server_instance(in, instance->node);
  });
  return instances;
}

bool is_reserved_check_id(std::string_view id) {
  constexpr std::array reserved{alive_check, model::consul_health_check,
                                model::mirrored_health_check,
                                model::node_maintenance_id};
  return std::ranges::any_of(reserved, [&](const char* name) {
    return model::equal_folded(id, name);
  });
}

std::vector<model::command> to_show(const catalog_table& in,
                                    const member_view& member) {
  if (member.state != presence::alive &&
      has_returned_to_consul(in, member.name))
    return {};
  if (!member.id.empty() && has_external_id(in, member)) {
    auto without_id = member;
    without_id.id.clear();
    return to_show(in, without_id);
  }
  auto known = in.node(member.name);
  switch (member.state) {
  case presence::alive: {
    if (shows_node(in, member) && shows_health(in, member) &&
        shows_service(in, member))
      return {};
    std::vector<model::command> found;
    if (is_replaced(in, member))
      found.push_back(model::catalog_deregister{member.name, "", alive_check});
    found.push_back(registered(in, member));
    return found;
  }
  case presence::failed:
    // A member that was never seen alive does not belong in the catalogue.
    if (!known || shows_health(in, member))
      return {};
    return {registered(in, member)};
  case presence::gone:
    if (!known)
      return {};
    return {model::catalog_deregister{member.name, "", ""}};
  }
  return {};
}

std::vector<std::string>
unlisted_nodes(const catalog_table& in,
               const std::vector<std::string>& members) {
  std::unordered_set<std::string_view> known(members.begin(), members.end());
  std::vector<std::string> found;
  in.node_records().each_from("", [&](const std::string& folded, auto&) {
    if (!known.contains(folded))
      if (auto check = member_check(in, folded))
        found.push_back(check->node);
    return true;
  });
  return found;
}

std::optional<model::command> to_record_removal(const catalog_table& in,
                                                const std::string& node,
                                                const node_id& id) {
  auto server = live_server(in, node);
  if (!server)
    return std::nullopt;
  member_view member;
  member.server_port = server->port;
  member.server_meta = server->meta.value_or(model::string_map());
  member.server_meta.erase(removed_tag);
  if (!id.empty())
    member.server_meta.emplace(removed_tag, id);
  model::catalog_register command;
  command.node = *in.node(node);
  command.skip_node_update = true;
  command.service = service_of(in, member);
  return command;
}

bool is_removed(const catalog_table& in, const std::string& node,
                const node_id& id) {
  auto server = live_server(in, node);
  if (!server || !server->meta)
    return false;
  auto found = server->meta->find(removed_tag);
  return found != server->meta->end() && found->second == id;
}

} // namespace praetor::storage
