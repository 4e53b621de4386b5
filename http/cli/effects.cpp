#include "http/cli/effects.hpp"

#include "http/cli/text.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/strings.hpp"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <thread>

namespace praetor::http::cli {
namespace {

// Serf's numbers for the status of a member.
constexpr std::uint64_t serf_alive = 1;
constexpr std::uint64_t serf_leaving = 2;
constexpr std::uint64_t serf_left = 3;
constexpr std::uint64_t serf_failed = 4;

// A check must not hold up a command for long while there is no leader.
result<client::response> read_for_check(const client::client& api,
                                        client::request request) {
  request.method = "GET";
  request.timeout = std::chrono::seconds(3);
  return api.call(request);
}

// Null if the request fails.
boost::json::value json_for_check(const client::client& api,
                                  client::request request) {
  auto body = client::json_body(read_for_check(api, std::move(request)));
  if (!body)
    return nullptr;
  return *std::move(body);
}

client::request pool_request(bool wan) {
  client::request request{.path = "/v1/agent/members"};
  request.add_if(wan, "wan", "1");
  return request;
}

// Autopilot turns a failed server into one that has left.
bool may_return(const boost::json::value& member) {
  auto state = number_of(member, "Status");
  return state == serf_failed ||
         (state == serf_left &&
          text_of(member_of(member, "Tags"), "role") == "consul");
}

bool means_absent(const result<client::response>& response) {
  return response &&
         (response->status == 404 ||
          (response->status == 403 && is_token_not_found(response->body)));
}

result<client::response> read_token_by_secret(const client::client& api,
                                              const std::string& secret) {
  auto settings = api.how();
  settings.token = secret;
  return read_for_check(client::client(settings),
                        api.write("GET", "/v1/acl/token/self"));
}

} // namespace

bool is_absent(const client::client& api, client::request deletion) {
  return means_absent(read_for_check(api, std::move(deletion)));
}

std::string accessor_of_secret(const client::client& api,
                               const std::string& secret) {
  auto token = client::json_body(read_token_by_secret(api, secret));
  return token ? text_of(*token, "AccessorID") : "";
}

status check_agent_token(call& c, const client::client& api,
                         std::string_view type, const std::string& secret) {
  if (secret.empty()) {
    c.warn("the token is empty, so the agent will have none of this type");
    return {};
  }
  const bool is_file = ::access(secret.c_str(), F_OK) == 0;
  // The servers do not know the recovery token.
  if (type == "agent_master" && !is_file)
    return {};
  auto response = read_token_by_secret(api, secret);
  // With status 401, ACLs are disabled, which the request itself reports.
  if (response && (response->status == 200 || response->status == 401))
    return {};
  if (is_file)
    return bad_input("this is the name of a file. To use its content, pass @" +
                     secret);
  if (!means_absent(response)) {
    c.warn("failed to verify that the token exists: " +
           (response ? response->body : response.failure().text));
    return {};
  }
  // Only accessor IDs may appear in a URL, which is logged.
  for (const auto& token :
       items_of(json_for_check(api, api.write("GET", "/v1/acl/tokens"))))
    if (text_of(token, "AccessorID") == secret)
      return bad_input("this is an accessor ID. Pass the token's SecretID.");
  c.warn("the token does not exist (ACL not found). Pass the token's SecretID, "
         "or @FILE to read it from a file.");
  return {};
}

bool is_unknown_gossip_key(const client::client& api, const std::string& key) {
  auto pools = items_of(json_for_check(api, {.path = "/v1/operator/keyring"}));
  return !pools.empty() && std::ranges::none_of(pools, [&](const auto& pool) {
    return fields_of(member_of(pool, "Keys")).contains(key);
  });
}

void warn_of_missed_members(call& c, const client::client& api,
                            const char* consequence) {
  constexpr std::size_t listed_max = 10;
  std::set<std::string> failed;
  auto response = read_for_check(api, pool_request(false));
  auto members = client::json_body(response);
  if (!members || items_of(*members).empty() ||
      response->headers.contains("x-consul-results-filtered-by-acls"))
    c.warn("failed members miss this change, and listing all of them requires "
           "node:read");
  if (members)
    for (const auto& member : items_of(*members))
      if (may_return(member))
        failed.insert(text_of(member, "Name"));
  // The keyring is changed in all datacenters.
  for (const auto& datacenter :
       strings_of(json_for_check(api, {.path = "/v1/catalog/datacenters"})))
    for (const auto& check : items_of(json_for_check(
             api, {.path = "/v1/health/state/critical",
                  .query = {{"dc", datacenter},
                            {"filter", "CheckID == serfHealth"}}})))
      if (text_of(check, "ServiceID").empty())
        failed.insert(text_of(check, "Node"));
  if (failed.empty())
    return;
  std::vector<std::string> names(failed.begin(), failed.end());
  if (names.size() > listed_max) {
    names.resize(listed_max);
    names.push_back("and " + std::to_string(failed.size() - listed_max) +
                    " more");
  }
  c.warn("failed members have missed this change: " + join_with(names, ", ") +
         ". " + consequence);
}

void check_forced_leave(call& c, const client::client& api,
                        const std::string& node, bool wan) {
  for (const auto& member : items_of(json_for_check(api, pool_request(wan))))
    if (auto state = number_of(member, "Status");
        text_of(member, "Name") == node &&
        (state == serf_alive || state == serf_leaving))
      c.warn(node +
             " has not failed, and stays a member if it is running. "
             "Stop its agent first, or run on that host: " +
             c.self.command + " leave");
}

void check_join(call& c, const client::client& api, bool wan) {
  // Unlike the member list, this count is not filtered by ACLs.
  auto agent = json_for_check(api, {.path = "/v1/agent/self"});
  const auto& stats = member_of(agent, "Stats");
  if (text_of(member_of(stats, wan ? "serf_wan" : "serf_lan"), "members") ==
      "1")
    c.warn("the agent is still the only member: it has contacted only itself");
}

std::string read_leader_id(const client::client& api) {
  auto raft =
      json_for_check(api, api.write("GET", "/v1/operator/raft/configuration"));
  for (const auto& server : items_of(member_of(raft, "Servers")))
    if (truth_of(server, "Leader"))
      return text_of(server, "ID");
  return {};
}

// The leader responds when a new term begins, before the election is decided.
status check_leader_transfer(const client::client& api,
                             const std::string& previous,
                             const std::string& wanted) {
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::seconds(15);
  auto leader = read_leader_id(api);
  while (leader.empty() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    leader = read_leader_id(api);
  }
  if (leader.empty())
    return fail(errc::in_doubt, "the leader has stepped down, but no new "
                                "leader is known after 15 seconds");
  if (wanted.empty() ? leader != previous : leader == wanted)
    return {};
  if (leader == previous)
    return fail(errc::conflict, "leadership has not moved: server " + leader +
                                    " was elected again");
  return fail(errc::conflict,
              "server " + leader + " was elected instead of " + wanted);
}

} // namespace praetor::http::cli
