#include "http/cli/acl/acl_grants.hpp"

#include "http/cli/text.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

error malformed(const char* flag, const std::string& text) {
  return bad_input(std::string("Malformed -") + flag +
                   " argument: " + health::quote(text));
}

result<json::array> service_identities(const std::vector<std::string>& texts) {
  json::array out;
  for (const auto& text : texts) {
    auto parts = split_on(text, ':');
    if (parts.size() > 2 || text.ends_with(':'))
      return malformed("service-identity", text);
    json::object one{{"ServiceName", parts[0]}};
    if (parts.size() == 2)
      one["Datacenters"] = json::value_from(split_on(parts[1], ','));
    out.emplace_back(std::move(one));
  }
  return out;
}

result<json::array> node_identities(const std::vector<std::string>& texts) {
  json::array out;
  for (const auto& text : texts) {
    auto parts = split_on(text, ':');
    if (parts.size() != 2)
      return malformed("node-identity", text);
    out.emplace_back(
        json::object{{"NodeName", parts[0]}, {"Datacenter", parts[1]}});
  }
  return out;
}

/// The record's list of that name, emptied unless it is kept.
json::array& list_of(json::object& record, const char* name, bool is_kept) {
  auto& list = record[name];
  if (!is_kept || !list.is_array())
    list = json::array();
  return list.get_array();
}

/// Adds the entry, or replaces the one whose members `same` are equal.
void put(json::array& to, const json::value& entry,
         std::initializer_list<const char*> same) {
  auto found = std::find_if(to.begin(), to.end(), [&](const json::value& one) {
    return std::all_of(same.begin(), same.end(), [&](const char* member) {
      return member_of(one, member) == member_of(entry, member);
    });
  });
  if (found == to.end())
    to.push_back(entry);
  else
    *found = entry;
}

/// Adds a link unless the list has it: that one has both id and name.
void put_link(json::array& to, const char* member, const std::string& value) {
  if (std::none_of(to.begin(), to.end(), [&](const json::value& link) {
        return text_of(link, member) == value;
      }))
    to.emplace_back(json::object{{member, value}});
}

status add_links(const client::client& api, const acl_kind& kind,
                 const std::vector<std::string>& names,
                 const std::vector<std::string>& ids, json::array& to) {
  // The agent resolves names; ids may be shortened and are resolved here.
  for (const auto& name : names)
    put_link(to, "Name", name);
  for (const auto& id : ids) {
    auto whole = whole_id(api, kind, id);
    if (!whole)
      return bad_input("Error resolving " + kind.noun +
                       " ID : " + whole.failure().text);
    put_link(to, "ID", *whole);
  }
  return {};
}

} // namespace

void grants::declare(flag_set& to, bool has_roles, bool appends) {
  std::string prefix = appends ? "append-" : "";
  std::string purpose = appends ? " to add to the existing ones" : " to attach";
  to.texts(prefix + "policy-id", policy_ids,
           "ID or unique ID prefix of a policy" + purpose + ".");
  to.texts(prefix + "policy-name", policy_names,
           "Name of a policy" + purpose + ".");
  if (has_roles) {
    to.texts(prefix + "role-id", role_ids,
             "ID or unique ID prefix of a role" + purpose + ".");
    to.texts(prefix + "role-name", role_names,
             "Name of a role" + purpose + ".");
  }
  to.texts(prefix + "service-identity", services,
           "Service identity" + purpose +
               ", as SERVICE or SERVICE:DATACENTER,DATACENTER.");
  to.texts(prefix + "node-identity", nodes,
           "Node identity" + purpose + ", as NODE:DATACENTER.");
}

bool grants::empty() const {
  return !has_policies() && !has_roles() && services.empty() && nodes.empty();
}

void template_grants::declare(call& c) {
  auto& to = c.flags;
  declare_template_variable(c, variables);
  if (!is_update)
    return replacing.declare(to, "", "to attach");
  replacing.declare(to, "replace-", "to replace the existing ones");
  appended.declare(to, "append-", "to add to the existing ones");
}

status template_grants::apply(json::object& record) const {
  if (!replacing.empty() && !appended.empty())
    return bad_input("Cannot combine -append-templated-policy "
                     "flags with -replace-templated-policy flags");
  if (!is_update && !replacing.name.empty() && !replacing.file.empty())
    return bad_input(
        "Cannot combine -templated-policy with -templated-policy-file");
  auto links =
      template_links(replacing.empty() ? appended : replacing, variables);
  if (!links)
    return links.failure();
  auto& linked = list_of(record, "TemplatedPolicies", replacing.empty());
  linked.insert(linked.end(), links->begin(), links->end());
  return {};
}

status add_grants(const client::client& api, const grants& what,
                  const kept_grants& kept, json::object& to) {
  auto services = service_identities(what.services);
  if (!services)
    return services.failure();
  auto nodes = node_identities(what.nodes);
  if (!nodes)
    return nodes.failure();
  if (auto ok = add_links(api, acl_policies, what.policy_names, what.policy_ids,
                          list_of(to, "Policies", kept.policies));
      !ok)
    return ok;
  if (auto ok = add_links(api, acl_roles, what.role_names, what.role_ids,
                          list_of(to, "Roles", kept.roles));
      !ok)
    return ok;
  auto& own_services = list_of(to, "ServiceIdentities", kept.services);
  for (const auto& service : *services)
    put(own_services, service, {"ServiceName"});
  auto& own_nodes = list_of(to, "NodeIdentities", kept.nodes);
  for (const auto& node : *nodes)
    put(own_nodes, node, {"NodeName", "Datacenter"});
  return {};
}

} // namespace praetor::http::cli
