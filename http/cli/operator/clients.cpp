// operator clients and operator rate-limit.

#include "http/cli/cluster/api.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

std::string usage_bytes(std::uint64_t bytes) {
  if (bytes < 1024)
    return std::to_string(bytes) + " B";
  std::string_view units = "KMGT";
  for (; bytes >= 1U << 20U && units.size() > 1; bytes /= 1024)
    units.remove_prefix(1);
  return std::to_string(bytes / 1024) + "." +
         std::to_string(bytes % 1024 * 10 / 1024) + " " + units.front() + "iB";
}

// The name that `operator rate-limit` takes, and what explains it.
std::pair<std::string, std::string> usage_subject(const json::value& client) {
  auto user = text_of(client, "User");
  if (auto accessor = text_of(client, "AccessorID"); !accessor.empty())
    return {accessor, text_of(client, "Description") +
                          (user.empty() ? "" : " (" + user + ")")};
  auto host = text_of(client, "Host");
  auto node = text_of(client, "Node");
  return {user + host, host == node ? "" : "through " + node};
}

std::vector<row> usage_rows(const char* title, const json::value& list) {
  std::vector<row> rows{{title, "Requests", "DNS", "CPU", "Bytes", "Memory",
                         "Watches", "Rejected", "Description"}};
  for (const auto& client : items_of(list)) {
    auto count = [&](const char* field) {
      return std::to_string(number_of(client, field));
    };
    auto [name, description] = usage_subject(client);
    auto cpu = std::chrono::ceil<std::chrono::milliseconds>(
        span(number_of(client, "CPUNanoseconds")));
    rows.push_back(
        {name, count("Requests"), count("DNSQueries"), format_duration(cpu),
         usage_bytes(number_of(client, "Bytes")),
         usage_bytes(number_of(client, "MemoryBytes")), count("Watches"),
         count("Rejections"), description.empty() ? "-" : description});
  }
  return rows;
}

std::vector<row> rate_limit_rows(const json::value& limits) {
  std::vector<row> rows{{"Rate limit", "Per second", "Expires"}};
  for (const auto& limit : items_of(limits))
    rows.push_back({text_of(limit, "Kind") + " " + text_of(limit, "Name"),
                    std::to_string(number_of(limit, "Rate")),
                    text_of(limit, "ExpirationTime")});
  return rows;
}

std::vector<row> stored_group_rows(const char* title, const char* counted,
                                   const json::value& groups) {
  std::vector<row> rows{{title, counted, "Size"}};
  for (const auto& group : items_of(groups)) {
    auto name = text_of(group, "Name");
    rows.push_back({name.empty() ? "(top level)" : name,
                    std::to_string(number_of(group, "Count")),
                    usage_bytes(number_of(group, "Bytes"))});
  }
  return rows;
}

std::vector<row> stored_owner_rows(const json::value& owners) {
  std::vector<row> rows{{"Stored data", "Size", "Delete with"}};
  for (const auto& owner : items_of(owners))
    rows.push_back({text_of(owner, "Description"),
                    usage_bytes(number_of(owner, "Bytes")),
                    text_of(owner, "Removal")});
  return rows;
}

std::string clients_text(const json::value& usage) {
  auto text = "Totals of the last " +
              std::to_string(number_of(usage, "Minutes")) + " minutes";
  auto add = [&](const std::vector<row>& rows) {
    if (rows.size() > 1)
      text += "\n\n" + columns(rows);
  };
  add(usage_rows("Client", member_of(usage, "Clients")));
  add(usage_rows("User", member_of(usage, "Users")));
  if (member_of(usage, "Hosts") != member_of(usage, "Clients"))
    add(usage_rows("Host", member_of(usage, "Hosts")));
  add(rate_limit_rows(member_of(usage, "Limits")));
  const auto& stored = member_of(usage, "Storage");
  add(stored_group_rows("Key prefix", "Keys", member_of(stored, "Prefixes")));
  add(stored_group_rows("Service", "Instances", member_of(stored, "Services")));
  add(stored_owner_rows(member_of(stored, "Owners")));
  return text;
}

result<json::value> call_clients_api(const client::client& api,
                                     const client::request& request) {
  auto response = api.call(request);
  if (response && response->status == 403)
    return client::explained(*response);
  return cluster_response(api, response);
}

struct limited_client {
  std::string accessor;
  std::string host;

  void declare(flag_set& flags) {
    flags.text("accessor-id", accessor, "Accessor ID of the token.");
    flags.text("host", host, "Node name or IP address of the host.");
  }
  std::string problem(const call& c) const {
    return accessor.empty() == host.empty()
               ? "Must specify either -accessor-id or -host"
               : c.excess(0);
  }
  std::string kind() const { return host.empty() ? "token" : "host"; }
  std::string name() const { return kind() + " " + printable(accessor + host); }
  result<json::value> send(const client::client& api, const char* method,
                           std::string body = {}) const {
    auto request = api.write(method, "/v1/operator/rate-limit/" + kind() + "/");
    request.id = accessor + host;
    request.body = std::move(body);
    return call_clients_api(api, request);
  }
};

} // namespace

int operator_clients(call& c) {
  std::string sort = "cpu";
  std::uint64_t limit = 10;
  bool lists_storage = true;
  c.flags.text("sort", sort,
               "Column to sort by: cpu (the default), requests, dns, bytes, "
               "memory, watches or rejections.");
  c.flags.number("limit", limit,
                 "Number of rows in each list, up to 100. The default is 10.");
  c.flags.boolean("storage", lists_storage,
                  "List the largest key prefixes and services, for which a "
                  "server reads all of them. The default is true.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto request = api->write("GET", "/v1/operator/clients");
  request.query.emplace_back("limit", std::to_string(limit));
  auto storage_request = request;
  storage_request.path += "/storage";
  request.query.emplace_back("sort", sort);
  auto response = call_clients_api(*api, request);
  if (!response)
    return c.refuse("Error listing clients", response);
  auto usage = fields_of(*response);
  if (lists_storage) {
    // A flood of large reads must not hide the list that names its source.
    storage_request.timeout = std::chrono::seconds(15);
    if (auto stored = call_clients_api(*api, storage_request))
      usage["Storage"] = *stored;
    else
      c.warn("failed to list the stored data: " + stored.failure().text);
  }
  for (const auto& server : items_of(usage["Servers"]))
    if (auto cause = text_of(server, "Error"); !cause.empty())
      c.warn(printable("the clients of server " + text_of(server, "Node") +
                       " (" + text_of(server, "Address") +
                       ") are missing: " + cause));
  if (truth_of(*response, "FilteredByACLs") ||
      truth_of(usage["Storage"], "FilteredByACLs"))
    c.warn_of_acls(
        "ACLs may hide some hosts, descriptions, users, keys or services");
  c.report(usage);
  return c.say(clients_text(usage));
}

int rate_limit_set(call& c) {
  limited_client target;
  target.declare(c.flags);
  std::uint64_t rate = UINT64_MAX;
  span ttl = std::chrono::hours(1);
  c.flags.number(
      "rate", rate,
      "Requests per second that each server accepts. 0 rejects all. Required.");
  c.flags.duration("ttl", ttl,
                   "Time until the limit expires. The default is 1h.");
  auto api = c.begin([&] {
    return rate == UINT64_MAX ? "Must specify -rate" : target.problem(c);
  });
  if (!api)
    return api.exit_code();
  auto response =
      target.send(*api, "PUT",
                  json::serialize(json::object{{"Rate", rate},
                                               {"TTL", format_duration(ttl)}}));
  if (!response)
    return c.refuse("Error setting the rate limit", response);
  return c.say("Limited " + target.name() + " to " + std::to_string(rate) +
               " requests per second on each server for " +
               format_duration(ttl));
}

int rate_limit_delete(call& c) {
  limited_client target;
  target.declare(c.flags);
  auto api = c.begin([&] { return target.problem(c); });
  if (!api)
    return api.exit_code();
  auto response = target.send(*api, "DELETE");
  if (!response)
    return c.refuse("Error lifting the rate limit", response);
  if (*response != json::value(true))
    return c.refuse("Error lifting the rate limit: this " + target.kind() +
                    " has none");
  return c.say("Lifted the rate limit of " + target.name());
}

} // namespace praetor::http::cli
