// services register, deregister and exported-services.

#include "http/cli/commands.hpp"
#include "http/cli/service_file.hpp"
#include "http/cli/text.hpp"
#include "http/pattern.hpp"
#include "http/warning_header.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter.hpp"

#include <boost/json.hpp>

#include <charconv>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* no_service_in_files =
    "Error: the files have no service or services block";

struct registration {
  std::string name;
  std::string id;
  std::string kind;
  std::string address;
  std::string socket_path;
  std::int64_t port = 0;
  std::vector<std::string> tags;
  std::map<std::string, std::string> meta;
  std::map<std::string, std::string> tagged;
  bool operator==(const registration&) const = default;

  void declare(flag_set& to) {
    to.text("name", name, "Name of the service.");
    to.text("id", id,
            "ID of the service instance. Defaults to the service name.");
    to.text("kind", kind,
            "Kind of the service, such as mesh-gateway. Omit it for an "
            "ordinary service.");
    to.text("address", address,
            "Address of the service. Defaults to the node's address.");
    to.number("port", port, "Port of the service.");
    to.text("socket", socket_path,
            "Unix socket of the service, instead of -address and -port.");
    to.texts("tag", tags, "Tag to add to the service.");
    to.pairs("meta", meta, "Metadata to set on the service.");
    to.pairs("tagged-address", tagged,
             "Tagged address of the service, as NAME=HOST:PORT.");
  }
};

/// "host:port" in two; the host may be an IPv6 address in brackets.
result<json::value> tagged_address(const std::string& text) {
  auto colon = text.rfind(':');
  auto bracket = text.rfind(']');
  if (colon == std::string::npos ||
      (bracket != std::string::npos && colon < bracket))
    return bad_input("address " + text + ": missing port in address");
  auto host = text.substr(0, colon);
  auto digits = text.substr(colon + 1);
  int port = 0;
  auto [end, problem] =
      std::from_chars(digits.data(), digits.data() + digits.size(), port);
  if (problem != std::errc() || end != digits.data() + digits.size())
    return bad_input("address " + text + ": the port must be an integer");
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']')
    host = host.substr(1, host.size() - 2);
  return json::value{{"Address", host}, {"Port", port}};
}

result<json::value> body_of(const registration& r) {
  json::object out;
  if (!r.kind.empty())
    out["Kind"] = r.kind;
  if (!r.id.empty())
    out["ID"] = r.id;
  out["Name"] = r.name;
  if (!r.tags.empty())
    out["Tags"] = json::array(r.tags.begin(), r.tags.end());
  if (r.port != 0)
    out["Port"] = r.port;
  if (!r.address.empty())
    out["Address"] = r.address;
  if (!r.socket_path.empty())
    out["SocketPath"] = r.socket_path;
  json::object tagged;
  for (const auto& [name, text] : r.tagged) {
    auto address = tagged_address(text);
    if (!address)
      return address.failure();
    tagged[name] = *address;
  }
  if (!tagged.empty())
    out["TaggedAddresses"] = tagged;
  if (!r.meta.empty())
    out["Meta"] = json::value_from(r.meta);
  return json::value(out);
}

std::vector<std::string> consumers_of(const json::value& service,
                                      std::string_view kind) {
  return strings_of(member_of(member_of(service, "Consumers"), kind));
}

/// The record that filters ask about.
model::exported_service exported_record(const json::value& service) {
  model::exported_service out;
  out.name = text_of(service, "Service");
  out.name_space = text_of(service, "Namespace");
  for (auto& name : consumers_of(service, "Peers"))
    out.consumers.push_back({"", name, ""});
  for (auto& name : consumers_of(service, "Partitions"))
    out.consumers.push_back({name, "", ""});
  return out;
}

std::string exports_table(const json::array& services) {
  std::vector<row> rows{{"Service", "Consumer Peers"}};
  for (const auto& one : services) {
    rows.push_back(
        {text_of(one, "Service"), join_with(consumers_of(one, "Peers"), ", ")});
  }
  return columns(rows);
}

int register_all(call& c, const std::vector<json::value>& all) {
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  if (all.empty())
    return c.refuse(no_service_in_files);
  for (const auto& service : all) {
    auto ask = api->write("PUT", "/v1/agent/service/register");
    ask.body = compact(service) + "\n";
    auto done = api->call_ok(ask);
    if (!done)
      return c.refuse("Error registering service \"" +
                          printable(text_of(service, "Name")) + "\"",
                      done);
    for (const auto& warning :
         split_warnings(done->headers["x-praetor-warning"]))
      c.warn(warning);
    c.say("Registered service: " + printable(text_of(service, "Name")));
  }
  return 0;
}

} // namespace

int services_register(call& c) {
  registration r;
  r.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  bool by_files = !c.arguments().empty();
  if (!by_files && r.name.empty())
    return c.refuse(
        "Service registration requires at least one argument or flags.");
  if (by_files && !(r.name.empty() && r.id.empty()))
    return c.refuse(
        "Service registration requires arguments or -id, not both.");
  if (by_files && r != registration())
    return c.misuse("Flags that describe the service cannot be combined with a "
                    "file. Put their values into the file.");
  if (by_files) {
    auto all =
        read_service_files(c.arguments(), c.to.err, c.node.check_services);
    return all ? register_all(c, *all) : c.refuse("Error", all);
  }
  if (r.port < 0 || r.port > UINT16_MAX)
    return c.misuse("The value of -port must be from 0 to 65535");
  if (!r.socket_path.empty() && (r.port != 0 || !r.address.empty()))
    return c.misuse("-socket cannot be combined with -address or -port");
  auto body = body_of(r);
  if (!body)
    return c.refuse("Invalid Tagged Address", body);
  return register_all(c, {*body});
}

int services_deregister(call& c) {
  std::string id;
  c.flags.text("id", id, "ID of the service instance to deregister.");
  if (auto code = c.parse())
    return *code;
  bool by_files = !c.arguments().empty();
  if (!by_files && id.empty())
    return c.refuse(
        "Service deregistration requires at least one argument or -id.");
  if (by_files && !id.empty())
    return c.refuse(
        "Service deregistration requires arguments or -id, not both.");
  std::vector<json::value> all{json::value{{"ID", id}}};
  if (by_files) {
    auto found = read_service_files(c.arguments(), c.to.err);
    if (!found)
      return c.refuse("Error", found);
    all = *found;
    if (all.empty())
      return c.refuse(no_service_in_files);
  }
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  for (const auto& service : all) {
    auto which = text_of(service, "ID");
    if (which.empty())
      which = text_of(service, "Name");
    auto ask = api->write("PUT", "/v1/agent/service/deregister/");
    ask.id = which;
    auto done = api->call_ok(ask);
    if (!done)
      return c.refuse(
          "Error deregistering service \"" + printable(which) + "\"", done);
    c.say("Deregistered service: " + printable(which));
  }
  return 0;
}

int services_exported(call& c) {
  std::string filter;
  c.flags.text("filter", filter,
               "Filter expression that services must match, such as '\"east\" "
               "in Consumers.Peers'.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto by = model::parse_filter(filter, model::record_kind::exported_service,
                                compile_pattern);
  if (!by)
    return c.refuse("Error while creating filter", by);
  auto got = fetch(*api, api->read("/v1/exported-services"));
  if (!got)
    return c.refuse("Error reading exported services", got);
  json::array found;
  for (const auto& one : items_of(*got))
    if (matches(*by, exported_record(one)))
      found.push_back(one);
  c.report(found);
  if (found.empty())
    return c.say("No exported services found");
  return c.say(exports_table(found));
}

} // namespace praetor::http::cli
