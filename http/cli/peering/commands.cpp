// The commands that manage cluster peerings and exports.

#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

#include <array>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

using peering_meta = std::map<std::string, std::string>;

opened_api begin_with_peer_name(call& c, std::string& name) {
  c.flags.text("name", name, "(Required) This cluster's name for the peer.");
  return c.begin([&] {
    return name.empty() ? "Missing the required -name flag" : c.excess(0);
  });
}

void declare_peering_meta(call& c, peering_meta& meta) {
  c.flags.pairs("meta", meta, "Metadata to store with the peering.");
}

result<json::value> fetch_peering(const client::client& api,
                                  const std::string& name) {
  auto request = api.read("/v1/peering/");
  request.id = name;
  auto response = api.call(request);
  if (response && response->status == 200)
    return parse_json_document(response->body);
  if (response && response->status == 404)
    return fail(errc::not_found, "No peering with name " + name + " found.");
  auto cause = response ? client::unexpected(*response) : response.failure();
  return fail(cause.code, "Error reading peering: " + cause.text);
}

std::string length_of_list(const json::value& object, std::string_view name) {
  return std::to_string(items_of(member_of(object, name)).size());
}

std::string peering_meta_text(const json::value& peering,
                              std::string_view separator) {
  const auto& meta = member_of(peering, "Meta");
  std::vector<std::string> pairs;
  for (const auto& [key, value] : fields_of(meta))
    pairs.push_back(printable(std::string(key) + "=" + text_of(meta, key)));
  return join_with(pairs, separator);
}

void print_strings(call& c, const json::value& list, const char* indent) {
  for (const auto& item : strings_of(list))
    c.say(indent + printable(item));
}

void print_peering(call& c, const json::value& peering) {
  const auto& stream = member_of(peering, "StreamStatus");
  auto text = [&](const char* field) {
    return printable(text_of(peering, field));
  };
  auto time = [&](const char* field) {
    auto value = text_of(stream, field);
    return value.empty() ? "<nil>" : value;
  };
  c.say("Name:         " + text("Name"));
  c.say("ID:           " + text("ID"));
  c.say("State:        " + text("State"));
  if (auto meta = peering_meta_text(peering, "\n    "); !meta.empty())
    c.say("Meta:\n    " + meta);
  c.say("\nPeer ID:               " + text("PeerID"));
  c.say("Peer Server Name:      " + text("PeerServerName"));
  c.say("Peer CA Pems:          " + length_of_list(peering, "PeerCAPems"));
  if (const auto& addresses = member_of(peering, "PeerServerAddresses");
      addresses.is_array()) {
    c.say("Peer Server Addresses:");
    print_strings(c, addresses, "    ");
  }
  c.say("\nImported Services: " + length_of_list(stream, "ImportedServices"));
  c.say("Exported Services: " + length_of_list(stream, "ExportedServices"));
  c.say("\nLast Heartbeat:    " + time("LastHeartbeat"));
  c.say("Last Send:         " + time("LastSend"));
  c.say("Last Receive:      " + time("LastReceive"));
  if (auto failure = text_of(stream, "LastError"); !failure.empty())
    c.say("Last Error:        " + printable(failure));
  c.say("\nCreate Index: " + std::to_string(number_of(peering, "CreateIndex")));
  c.say("Modify Index: " + std::to_string(number_of(peering, "ModifyIndex")));
}

int peering_generate_token(call& c) {
  std::string name;
  std::string addresses;
  peering_meta meta;
  declare_peering_meta(c, meta);
  c.flags.text("server-external-addresses", addresses,
               "Comma-separated host:port addresses, such as a load "
               "balancer's, that the peer dials instead of the servers.");
  auto api = begin_with_peer_name(c, name);
  if (!api)
    return api.exit_code();
  auto request = api->write("POST", "/v1/peering/token");
  request.body = json::serialize(
      json::object{{"PeerName", name},
                   {"Meta", json::value_from(meta)},
                   {"ServerExternalAddresses",
                    json::value_from(split_list(addresses, ','))}});
  auto response = fetch(*api, request);
  if (!response)
    return c.refuse("Error generating peering token for " + name, response);
  c.report(*response);
  return c.say(text_of(*response, "PeeringToken"));
}

int peering_establish(call& c) {
  std::string name;
  std::string argument;
  peering_meta meta;
  declare_peering_meta(c, meta);
  c.flags.text("peering-token", argument,
               "(Required) The token that the peer generated. Use @FILE to "
               "read it from a file, or - for standard input.");
  auto api = begin_with_peer_name(c, name);
  if (!api)
    return api.exit_code();
  if (argument.empty())
    return c.refuse("Missing the required -peering-token flag");
  auto token = argument_word(argument, c.to.in);
  if (!token)
    return c.refuse("Error reading peering token", token);
  auto request = api->write("POST", "/v1/peering/establish");
  request.body =
      json::serialize(json::object{{"PeerName", name},
                                   {"PeeringToken", *token},
                                   {"Meta", json::value_from(meta)}});
  if (auto response = api->call_ok(request); !response)
    return c.refuse("Error establishing peering for " + name, response);
  return c.say("Successfully established peering connection with " + name);
}

int peering_delete(call& c) {
  std::string name;
  auto api = begin_with_peer_name(c, name);
  if (!api)
    return api.exit_code();
  auto request = api->write("DELETE", "/v1/peering/");
  request.id = name;
  const bool was_absent = is_absent(*api, request);
  if (auto response = api->call_ok(request); !response)
    return c.refuse("Error deleting peering for " + name, response);
  if (was_absent)
    c.warn("peering " + name + " does not exist, so nothing was deleted");
  return c.say("Successfully submitted peering connection, " + name +
               ", for deletion");
}

int peering_list(call& c) {
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto peerings = fetch(*api, api->read("/v1/peerings"));
  if (!peerings)
    return c.refuse("Error listing peerings", peerings);
  c.report(*peerings);
  std::vector<row> rows{
      {"Name", "State", "Imported Svcs", "Exported Svcs", "Meta"}};
  for (const auto& peering : items_of(*peerings)) {
    const auto& stream = member_of(peering, "StreamStatus");
    rows.push_back({text_of(peering, "Name"), text_of(peering, "State"),
                    length_of_list(stream, "ImportedServices"),
                    length_of_list(stream, "ExportedServices"),
                    peering_meta_text(peering, ",")});
  }
  return c.say(rows.size() > 1 ? columns(rows)
                               : "There are no peering connections.");
}

int show_named_peering(call& c, void (*show)(call&, const json::value&)) {
  std::string name;
  auto api = begin_with_peer_name(c, name);
  if (!api)
    return api.exit_code();
  auto peering = fetch_peering(*api, name);
  if (!peering)
    return c.refuse(peering.failure().text);
  show(c, *peering);
  return 0;
}

int peering_read(call& c) {
  return show_named_peering(c, [](call& out, const json::value& peering) {
    out.report(peering);
    print_peering(out, peering);
  });
}

int peering_exported_services(call& c) {
  return show_named_peering(c, [](call& out, const json::value& peering) {
    const auto& names =
        member_of(member_of(peering, "StreamStatus"), "ExportedServices");
    json::array services;
    for (const auto& name : items_of(names))
      services.emplace_back(json::object{{"ID", name}});
    out.report(services);
    print_strings(out, names, "");
  });
}

constexpr auto peering_command_table = std::to_array<command>({
    {"peering", "Manage cluster peerings", "<subcommand> [options] [args]", "",
     connection::none, nullptr},
    {"peering delete", "Delete a peering", "-name NAME [options]",
     "Deletes a peering and the services imported from the peer, and revokes "
     "its unused peering token.",
     connection::agent, peering_delete},
    {"peering establish", "Establish a peering from a token",
     "-name NAME -peering-token TOKEN [options]",
     "Connects this cluster to the cluster that generated the peering token.",
     connection::agent, peering_establish},
    {"peering exported-services", "List the services exported to a peer",
     "-name NAME [options]",
     "Lists the services that this cluster exports to one peer.",
     connection::agent, peering_exported_services},
    {"peering generate-token", "Generate a peering token",
     "-name NAME [options]",
     "Prints a secret token with which another cluster can establish a peering "
     "once. It replaces any unused token for the same name.",
     connection::agent, peering_generate_token},
    {"peering list", "List peerings", "[options]",
     "Lists all peerings with their states.", connection::agent, peering_list},
    {"peering read", "Read a peering", "-name NAME [options]",
     "Prints a peering and the status of its stream.", connection::agent,
     peering_read},
    {"services export", "Export a service to peers",
     "-name NAME -consumer-peers PEERS [options]",
     "Adds a service and its consumers to the exported-services config entry.",
     connection::agent, services_export},
    {"services imported-services", "List imported services", "[options]",
     "Lists the services that peers export to this cluster.",
     connection::servers, services_imported},
});

} // namespace

std::span<const command> peering_commands() {
  return peering_command_table;
}

} // namespace praetor::http::cli
