// catalog datacenters, nodes and services.

#include "http/cli/commands.hpp"
#include "http/cli/terminal.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <ostream>
#include <set>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

using metadata = std::map<std::string, std::string>;

void add_selectors(client::request& ask, const metadata& wanted,
                   const std::string& peer) {
  ask.add_unless_empty("peer", peer);
  for (const auto& [name, value] : wanted)
    ask.query.emplace_back("node-meta", name + ":" + value);
}

/// "lan=10.0.0.1, wan=10.0.0.2"
std::string listed(const json::value& object) {
  std::set<std::string> parts;
  for (const auto& member : fields_of(object))
    parts.insert(std::string(member.key()) + "=" +
                 text_of(object, member.key()));
  return join_with({parts.begin(), parts.end()}, ", ");
}

/// The nodes of service instances, once each, as /v1/catalog/nodes lists them.
json::array nodes_of_instances(const json::value& instances) {
  json::array nodes;
  std::set<std::string> seen;
  for (const auto& instance : items_of(instances)) {
    if (!seen.insert(text_of(instance, "Node")).second)
      continue;
    json::object node;
    for (auto* field :
         {"ID", "Node", "Address", "Datacenter", "TaggedAddresses"})
      node[field] = member_of(instance, field);
    node["Meta"] = member_of(instance, "NodeMeta");
    nodes.push_back(std::move(node));
  }
  return nodes;
}

std::string node_table(const json::value& nodes, bool in_detail) {
  std::vector<row> rows{{"Node", "ID", "Address", "DC"}};
  if (in_detail)
    rows[0].insert(rows[0].end(), {"TaggedAddresses", "Meta"});
  for (const auto& node : items_of(nodes)) {
    auto id = text_of(node, "ID");
    row r{text_of(node, "Node"), in_detail ? id : id.substr(0, 8),
          text_of(node, "Address"), text_of(node, "Datacenter")};
    if (in_detail) {
      r.push_back(listed(member_of(node, "TaggedAddresses")));
      r.push_back(listed(member_of(node, "Meta")));
    }
    rows.push_back(std::move(r));
  }
  return columns(rows);
}

/// The tags of each service; names and tags are sorted.
std::map<std::string, std::set<std::string>>
tags_by_name(const json::value& got, bool of_node) {
  std::map<std::string, std::set<std::string>> out;
  const auto& services = of_node ? member_of(got, "Services") : got;
  for (const auto& member : fields_of(services)) {
    const auto& value = member.value();
    auto name = of_node ? text_of(value, "Service") : std::string(member.key());
    auto& tags = out[name];
    for (const auto& tag :
         strings_of(of_node ? member_of(value, "Tags") : value))
      tags.insert(tag);
  }
  return out;
}

int report_no_match(call& c, const std::string& records) {
  c.refuse("No " + records +
           " match the given query - try expanding your search.");
  if (is_terminal(c.to.err)) // scripts compare the whole message
    c.warn_of_hidden_results();
  return 0;
}

} // namespace

int catalog_datacenters(call& c) {
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto got = fetch(*api, {.path = "/v1/catalog/datacenters"});
  if (!got)
    return c.refuse("Error listing datacenters", got);
  c.report(*got);
  for (const auto& name : strings_of(*got))
    c.say(printable(name));
  return 0;
}

int catalog_nodes(call& c) {
  bool in_detail = false;
  std::string filter;
  std::string near;
  metadata wanted;
  std::string service;
  c.flags.boolean("detailed", in_detail,
                  "Print full node IDs, tagged addresses and metadata.");
  c.flags.text("filter", filter, "Filter expression that nodes must match.");
  c.flags.text("near", near,
               "Sort by estimated round-trip time from this node. Use _agent "
               "for the local agent.");
  c.flags.pairs("node-meta", wanted, "List only nodes with this metadata.");
  c.flags.text("service", service,
               "List only nodes that provide this service.");
  std::string peer;
  c.flags.text("peer", peer, "List the nodes imported from this peer.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto ask = api->read(service.empty() ? "/v1/catalog/nodes"
                                       : "/v1/catalog/service/" + service);
  ask.add_unless_empty("near", near);
  ask.add_unless_empty("filter", filter);
  add_selectors(ask, wanted, peer);
  auto got = fetch(*api, ask);
  if (!got)
    return c.refuse("Error listing nodes", got);
  if (!service.empty())
    *got = nodes_of_instances(*got);
  c.report(*got);
  if (items_of(*got).empty())
    return report_no_match(c, "nodes");
  return c.say(node_table(*got, in_detail));
}

int catalog_services(call& c) {
  std::string node;
  metadata wanted;
  bool with_tags = false;
  c.flags.text("node", node,
               "List only the services of the node with this ID or name.");
  c.flags.pairs("node-meta", wanted,
                "List only the services of nodes with this metadata.");
  c.flags.boolean("tags", with_tags, "Print the tags of each service.");
  std::string peer;
  c.flags.text("peer", peer, "List the services imported from this peer.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto ask = api->read(node.empty() ? "/v1/catalog/services"
                                    : "/v1/catalog/node/" + node);
  add_selectors(ask, wanted, peer);
  auto got = fetch(*api, ask);
  if (!got)
    return c.refuse((node.empty() ? "Error listing services: "
                                  : "Error listing services for node: ") +
                    got.failure().text);
  auto services = tags_by_name(*got, !node.empty());
  c.report(json::value_from(services));
  if (services.empty())
    return report_no_match(c, "services");
  std::vector<row> rows;
  for (const auto& [name, tags] : services) {
    auto joined = join_with({tags.begin(), tags.end()}, ",");
    rows.push_back(with_tags ? row{name, joined} : row{name});
  }
  // Consul trims the text as a whole, and so the end of its last line only.
  auto text = tabbed(rows, 6);
  text.erase(text.find_last_not_of(" \n") + 1);
  return c.say(text);
}

} // namespace praetor::http::cli
