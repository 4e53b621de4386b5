// cluster rotate-ca, rotate-gossip-key and revoke. The leader does the work,
// and these commands show its progress.

#include "protocol/model/enrollment/rotation.hpp"

#include "http/cli/cluster/api.hpp"
#include "http/cli/commands.hpp"
#include "http/json/members.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <ostream>
#include <thread>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* rotation_path = "/v1/operator/cluster/rotation";
constexpr auto rotation_poll = std::chrono::milliseconds(250);
/// Outlasts an election, a restart of the agent, and failure detection.
constexpr auto rotation_retry_time = std::chrono::seconds(60);

/// Repeats the request after server errors, and after connection errors if the
/// agent was reached before.
result<json::value> fetch_across_elections(call& c, const client::client& api,
                                           client::request request,
                                           bool was_reached) {
  auto deadline = std::chrono::steady_clock::now() + rotation_retry_time;
  request.timeout = rotation_retry_time;
  for (bool has_warned = false;; has_warned = true) {
    auto response = api.call(request);
    const bool is_transient = response ? response->status == 429 ||
                                             response->status == 500 ||
                                             response->status == 503
                                       : was_reached;
    auto body = cluster_response(api, response);
    if (!is_transient || std::chrono::steady_clock::now() >= deadline)
      return body;
    if (!has_warned)
      c.warn(body.failure().text + "; retrying");
    std::this_thread::sleep_for(rotation_poll);
  }
}

std::string rotation_hosts(const json::value& progress, const char* list) {
  return model::abbreviate_hosts(strings_of(member_of(progress, list)));
}

std::string rotation_headline(const json::value& progress) {
  const auto& running = member_of(progress, "Running");
  std::string keys = truth_of(running, "CA") ? "CA" : "";
  if (truth_of(running, "GossipKey"))
    keys += keys.empty() ? "gossip key" : " and gossip key";
  auto phase = text_of(progress, "Phase");
  if (phase == "installing")
    return "[1/3] Distributing the new " + keys;
  if (phase == "activating")
    return "[2/3] Switching to the new " + keys;
  return phase == "retiring" ? "[3/3] Removing the old " + keys : "";
}

std::string rotation_line(const json::value& progress) {
  auto line = rotation_headline(progress);
  if (line.empty())
    return line;
  line += ": " + std::to_string(number_of(progress, "Confirmed")) + " of " +
          std::to_string(number_of(progress, "Hosts")) + " hosts";
  if (auto names = rotation_hosts(progress, "Waiting"); !names.empty())
    line += "; waiting for " + names;
  if (auto names = rotation_hosts(progress, "Missing"); !names.empty())
    line += "; missing: " + names;
  return line;
}

void show_rotation_line(call& c, const std::string& line) {
  (c.wants_json() ? c.to.err : c.to.out) << line << '\n' << std::flush;
}

/// Returns the progress once it is done or blocked.
result<json::value> follow_rotation(call& c, const client::client& api,
                                    span timeout) {
  auto started = std::chrono::steady_clock::now();
  for (std::string shown;; std::this_thread::sleep_for(rotation_poll)) {
    auto progress =
        fetch_across_elections(c, api, api.read(rotation_path), true);
    if (!progress || truth_of(*progress, "Done") ||
        (!text_of(*progress, "Blocked").empty() &&
         rotation_hosts(*progress, "Revoking").empty()))
      return progress;
    auto line = rotation_line(*progress);
    if (auto cause = text_of(*progress, "Blocked");
        line.empty() && !cause.empty())
      line = "Waiting: " + cause;
    if (!line.empty() && std::exchange(shown, line) != line)
      show_rotation_line(c, line);
    if (timeout > span{} &&
        std::chrono::steady_clock::now() - started > timeout)
      return fail(errc::timed_out, "timed out");
  }
}

int conclude_rotation(call& c, const result<json::value>& progress,
                      const std::string& success) {
  if (!progress)
    return c.refuse("Error following the progress: " + progress.failure().text +
                    "\nThe leader continues. Repeat the command on any server "
                    "to follow it.");
  c.report(*progress);
  if (!truth_of(*progress, "Done"))
    return c.refuse("Error: the keys are not rotated yet, because " +
                    text_of(*progress, "Blocked") +
                    "\nThe leader rotates them as soon as that is safe.");
  c.say(success);
  if (auto names = rotation_hosts(*progress, "Missing"); !names.empty())
    c.say("Missing hosts, which get the new keys when they return: " +
          printable(names));
  if (auto names = rotation_hosts(*progress, "Waiting"); !names.empty())
    c.say("Live hosts that have not confirmed the new keys: " +
          printable(names));
  return 0;
}

void explain_new_ca(call& c, const client::client& api) {
  auto cluster = call_cluster(api, "GET", "");
  if (auto expiry = cluster ? text_of(*cluster, "PreviousCANotAfter") : "";
      !expiry.empty())
    c.say("Programs that have the previous CA file keep working until " +
          expiry +
          ", or for 14 more CA rotations. Replace that file before then.");
  c.say("If scheduled backups are enabled, the leader saves one now. "
        "Restoring an earlier one into new servers requires a new join on "
        "each client agent.");
}

void declare_rotation_timeout(call& c, span& timeout) {
  timeout = std::chrono::minutes(10);
  c.flags.duration(
      "timeout", timeout,
      "How long to show the progress; 0 means no limit. The default is 10m.");
}

int rotate_cluster_key(call& c, const char* field, const std::string& name) {
  bool force = false;
  span timeout{};
  declare_rotation_timeout(c, timeout);
  c.flags.boolean(
      "force", force,
      "Proceed even if that locks out live client agents, members that are "
      "not enrolled, or federated datacenters.");
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto request = api->write("POST", rotation_path);
  request.body = json::serialize(json::object{{field, true}, {"Force", force}});
  if (auto accepted = fetch_across_elections(c, *api, request, false);
      !accepted)
    return c.refuse("Error rotating the " + name, accepted);
  const int code = conclude_rotation(c, follow_rotation(c, *api, timeout),
                                     "Rotated the " + name + ".");
  if (code == 0 && name == "CA")
    explain_new_ca(c, *api);
  return code;
}

int cluster_rotate_ca(call& c) {
  return rotate_cluster_key(c, "CA", "CA");
}

int cluster_rotate_gossip_key(call& c) {
  return rotate_cluster_key(c, "GossipKey", "gossip key");
}

// Without the new gossip key, the host fails the next probes.
void await_revoked_member(call& c, const client::client& api,
                          const std::string& node) {
  auto is_member = [&] {
    constexpr std::uint64_t left = 3; // Serf's member status
    auto members = fetch(api, {.path = "/v1/agent/members"});
    return members &&
           std::ranges::any_of(items_of(*members), [&](const auto& member) {
             return text_of(member, "Name") == node &&
                    number_of(member, "Status") != left;
           });
  };
  auto deadline = std::chrono::steady_clock::now() + rotation_retry_time;
  if (is_member())
    show_rotation_line(c, "Removing " + node + " from the members");
  while (is_member()) {
    if (std::chrono::steady_clock::now() >= deadline) {
      c.warn(node + " is still a gossip member. Check that all agents require "
                    "gossip encryption.");
      return;
    }
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

int revoke_named_host(call& c, const client::client& api,
                      const std::string& name, bool keep_token, span timeout) {
  auto agent = fetch(api, {.path = "/v1/agent/self"});
  auto request = api.write("DELETE", "/v1/operator/cluster/host/");
  request.id = name;
  if (keep_token)
    request.body = R"({"KeepJoinToken":true})";
  auto host = fetch_across_elections(c, api, request, false);
  if (!host)
    return c.refuse("Error revoking the host", host);
  auto node = text_of(*host, "Node");
  auto role = text_of(*host, "Role");
  if (auto id = text_of(*host, "RevokedJoinToken"); !id.empty())
    show_rotation_line(c, "Revoked join token " + id + ", which " + node +
                              " knows");
  show_rotation_line(c, "Revoking the certificate and the ACL tokens of " +
                            role + " " + node);
  if (agent && text_of(member_of(*agent, "Config"), "NodeName") == node) {
    c.report(*host);
    return c.say(
        "This agent is about to lose its access. Repeat the command on "
        "another server to follow the progress.");
  }
  auto progress = follow_rotation(c, api, timeout);
  if (progress && truth_of(*progress, "Done"))
    await_revoked_member(c, api, node);
  else if (progress)
    show_rotation_line(c, "Revoked " + node + ", but it still has valid keys.");
  const int code = conclude_rotation(
      c, progress,
      "Revoked " + node + "." +
          (role == "server"
               ? " Erase its data directory, which has all ACL tokens. If it "
                 "was compromised, see replace-host.md in the manual."
               : ""));
  if (code == 0 && role == "server")
    explain_new_ca(c, api);
  return code;
}

int list_absent_hosts(call& c, const client::client& api) {
  auto progress = call_cluster(api, "GET", "/rotation");
  if (!progress)
    return c.refuse("Error listing the absent hosts", progress);
  c.report(member_of(*progress, "Absent"));
  auto names = strings_of(member_of(*progress, "Absent"));
  for (const auto& name : names)
    c.say(printable(name));
  return c.say(names.empty() ? "No host is absent."
                             : "Nothing was revoked. If none of these hosts "
                               "will return, add -yes.");
}

int revoke_absent_hosts(call& c, const client::client& api, span timeout) {
  auto request = api.write("POST", rotation_path);
  request.body = R"({"RevokeAbsent":true})";
  if (auto accepted = fetch_across_elections(c, api, request, false); !accepted)
    return c.refuse("Error revoking the absent hosts", accepted);
  return conclude_rotation(c, follow_rotation(c, api, timeout),
                           "Revoked the absent hosts.");
}

int cluster_revoke(call& c) {
  bool keep_token = false;
  span timeout{};
  declare_rotation_timeout(c, timeout);
  c.flags.boolean(
      "keep-join-token", keep_token,
      "Do not revoke the join token that the host used. With it, the "
      "host can join under another name. If it is down, its own name is free "
      "too.");
  bool absent = false;
  bool yes = false;
  c.flags.boolean("absent", absent,
                  "Instead of NODE, list the client agents that have left the "
                  "catalog, such as terminated instances.");
  c.flags.boolean(
      "yes", yes,
      "With -absent, revoke those hosts. Their join tokens stay valid.");
  c.flags.needs("yes", {"absent"});
  c.flags.excludes("absent", {"keep-join-token"});
  std::string name;
  if (auto code = parse_with_argument(c, name))
    return *code;
  if (name.empty() != absent)
    return c.misuse("Specify either NODE or -absent");
  const auto* api = c.connect();
  if (api == nullptr)
    return 1;
  if (!absent)
    return revoke_named_host(c, *api, name, keep_token, timeout);
  return yes ? revoke_absent_hosts(c, *api, timeout)
             : list_absent_hosts(c, *api);
}

constexpr auto rotation_table = std::to_array<command>({
    {"cluster revoke", "Revoke a host and remove it from the cluster",
     "[options] NODE",
     "Revokes the host's certificate, ACL tokens and join token, closes its "
     "connections, and removes it from the catalog, Raft and the members. It "
     "then rotates the gossip key and, for a server, the CA.\nIf other hosts "
     "have used the same join token, and it is still valid, pass "
     "-keep-join-token or run cluster token revoke first.",
     connection::agent, cluster_revoke},
    {"cluster rotate-ca", "Replace the CA and all agent certificates",
     "[options]",
     "Replaces the CA without downtime, and names the hosts that are down. "
     "They "
     "catch up when they return. If the CA is being rotated already, shows "
     "that "
     "rotation's progress.",
     connection::agent, cluster_rotate_ca},
    {"cluster rotate-gossip-key", "Replace the gossip encryption key",
     "[options]",
     "Replaces the gossip key without downtime, and names the hosts that are "
     "down. They catch up when they return. If the key is being rotated "
     "already, "
     "shows that rotation's progress.",
     connection::agent, cluster_rotate_gossip_key},
});

} // namespace

std::span<const command> rotation_commands() {
  return rotation_table;
}

} // namespace praetor::http::cli
