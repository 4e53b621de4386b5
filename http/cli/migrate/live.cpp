// The commands that run a live migration from Consul.

#include "http/cli/commands.hpp"
#include "http/cli/migrate/host.hpp"
#include "http/cli/text.hpp"
#include "http/doctor/migration.hpp"
#include "http/json/read.hpp"

#include <boost/json.hpp>

#include <array>
#include <thread>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

using doctor::migration_path;

constexpr auto migration_poll_interval = std::chrono::milliseconds(100);
// Long enough for the election of another leader, which resumes the step.
constexpr auto migration_outage_max = std::chrono::seconds(30);
// The fence fails briefly if a lock changes while it is being taken over.
constexpr int failing_fence_polls_max = 50;

int print_migration(call& c, const json::value& report) {
  c.report(report);
  if (text_of(report, "Phase") == "none")
    return c.say("No migration is in progress.");
  return c.say(columns(doctor::migration_rows(report)));
}

// The leader's explanation is more useful without the status code around it.
result<json::value> fetch_migration(const client::client& api,
                                    const client::request& request) {
  auto response = api.call(request);
  if (!response)
    return response.failure();
  if (response->status == 200)
    return parse_json_document(response->body);
  if (response->status == 404)
    return fail(errc::not_found,
                "this agent has no migration API, so it probably runs "
                "Consul; set -http-addr to a praetor agent");
  if (response->status != 409 && response->status != 500)
    return client::explained(*response);
  return fail(errc::conflict, client::explanation_of(*response));
}

result<json::value> send_migration_step(const client::client& api,
                                        const std::string& step, bool force,
                                        std::string body = {}) {
  auto put = api.write("PUT", migration_path + ("/" + step));
  put.body = std::move(body);
  put.add_if(force, "force");
  return fetch_migration(api, put);
}

result<json::value> await_stable_phase(const client::client& api,
                                       json::value report) {
  auto last_contact = std::chrono::steady_clock::now();
  for (int failing_polls = 0;;) {
    auto phase = text_of(report, "Phase");
    auto fence = text_of(report, "Fence");
    bool awaits_fence =
        fence == "pending" ||
        (fence == "failing" && ++failing_polls < failing_fence_polls_max);
    if (phase == "coexisting" || phase == "none" ||
        (phase == "cut-over" && !awaits_fence))
      return report;
    std::this_thread::sleep_for(migration_poll_interval);
    auto now = std::chrono::steady_clock::now();
    if (auto next = fetch(api, api.read(migration_path))) {
      report = *std::move(next);
      last_contact = now;
    } else if (now - last_contact > migration_outage_max) {
      return fail(errc::in_doubt,
                  next.failure().text + "; run the command again to resume");
    }
  }
}

int move_home(call& c, const char* step, const char* goal,
              const std::string& error_prefix) {
  bool force = false;
  c.flags.boolean("force", force,
                  "Continue even if the data that a refusal names is lost. The "
                  "leader lists it and saves it to files first.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto report = send_migration_step(*api, step, force);
  if (report && text_of(*report, "Phase") == "coexisting" &&
      std::string_view(step) == "rollback")
    c.say("Nothing was rolled back: Consul is already the home.");
  if (report)
    report = await_stable_phase(*api, *report);
  if (!report)
    return c.refuse(error_prefix + report.failure().text);
  if (text_of(*report, "Phase") != goal)
    return c.refuse(error_prefix + printable(text_of(*report, "Failure")));
  if (text_of(*report, "Fence") == "failing")
    return c.refuse("praetor is the home, but failed to fence Consul: " +
                    printable(text_of(*report, "FenceError")) +
                    ". The leader keeps trying. Start no Consul client agent "
                    "until 'praetor migrate cutover' succeeds.");
  return print_migration(c, *report);
}

int migrate_cutover(call& c) {
  return move_home(c, "cutover", "cut-over", "Failed to cut over: ");
}

int migrate_rollback(call& c) {
  return move_home(c, "rollback", "coexisting", "Failed to roll back: ");
}

int migrate_finish(call& c) {
  bool force = false;
  c.flags.boolean("force", force,
                  "Finish even if Consul is unreachable, or hosts or data "
                  "remain on the side that does not have the state. The leader "
                  "lists that data and saves it to files first.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto report = send_migration_step(*api, "finish", force);
  if (!report)
    return c.refuse("Failed to finish the migration", report);
  c.report(*report);
  for (const auto& line : doctor::printable_lines(text_of(*report, "Losses")))
    c.say(line);
  if (truth_of(*report, "Abandoned"))
    return c.say("The migration was abandoned without a cut-over. The keys and "
                 "sessions stay in Consul, and hosts on praetor no longer have "
                 "them. To resume, run 'praetor migrate start'.");
  c.say("The migration has ended. The two clusters are independent.");
  return c.say("Stop and disable Consul's servers now.\nReplace their "
               "addresses in retry_join on every host, and remove "
               "start_join.");
}

int migrate_status(call& c) {
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto report = fetch_migration(*api, api->read(migration_path));
  return report ? print_migration(c, *report)
                : c.refuse("Failed to read the migration status", report);
}

int migrate_start(call& c) {
  const std::string error_prefix = "Failed to start the migration: ";
  std::string token;
  std::string server_name;
  std::map<std::string, std::string> files; // by member of the request
  bool force = false;
  c.flags.text("consul-token", token,
               "A Consul token with the global-management policy. Defaults to "
               "the token for praetor.");
  c.flags.text("consul-token-file", files["Token"],
               "A file that contains the Consul token.");
  c.flags.text("consul-ca-file", files["CAPem"],
               "The CA certificate that verifies Consul's servers.");
  c.flags.text("consul-client-cert", files["CertPem"],
               "The client certificate to present to Consul.");
  c.flags.text("consul-client-key", files["KeyPem"],
               "The private key of the client certificate.");
  c.flags.text("consul-tls-server-name", server_name,
               "The name in the certificates of Consul's servers.");
  c.flags.boolean(
      "force", force,
      "Start even if Consul's data replaces data of this cluster, which the "
      "leader saves to files first, or if the settings differ.");
  auto api = c.begin([&] {
    if (!token.empty() && !files["Token"].empty())
      return "Cannot specify both -consul-token and -consul-token-file";
    return c.arguments().empty() ? "Missing ADDRESS argument" : "";
  });
  if (!api)
    return api.exit_code();
  json::object body{{"Addresses", json::value_from(c.arguments())},
                    {"Token", token.empty() ? api->how().token : token},
                    {"TLSServerName", server_name}};
  for (const auto& [member, path] : files) {
    if (path.empty())
      continue;
    auto content = argument_word("@" + path, c.to.in);
    if (!content)
      return c.refuse(error_prefix + content.failure().text);
    // An empty CA file would select the system's CAs, or even plain HTTP.
    if (content->empty())
      return c.refuse(error_prefix + printable(path) + " is empty");
    body[member] = *content;
  }
  auto report =
      send_migration_step(*api, "start", force, json::serialize(body));
  return report ? print_migration(c, *report)
                : c.refuse(error_prefix + report.failure().text);
}

constexpr auto migrate_table = std::to_array<command>({
    {"migrate check", "Assess a running Consul cluster", "[options] [ADDRESS]",
     "Reads a Consul cluster without changing it, and reports what praetor "
     "rejects or treats differently. The exit code is 0 if the cluster can be "
     "migrated, and 2 if it cannot or was read only in part.",
     connection::agent, migrate_check},
    {"migrate cutover", "Move the state from Consul to praetor", "[options]",
     "Makes praetor the home of keys, sessions, ACLs and configuration, "
     "verifies the copy and fences Consul. Writes pause briefly. The command "
     "refuses while hosts "
     "still run Consul. If it is interrupted, run it again.",
     connection::agent, migrate_cutover},
    {"migrate finish", "End a live migration", "[options]",
     "Disconnects the two clusters. After a cut-over, you can then stop "
     "Consul's servers, and can no longer roll back. Before a cut-over, this "
     "abandons the migration once all hosts are back on Consul.",
     connection::agent, migrate_finish},
    {"migrate host", "Move this host to praetor, or back to Consul",
     "[options] [-- AGENT-FLAGS]",
     "Checks this host, swaps the systemd units of its client agent, and waits "
     "until its services are as healthy as before. If they are not, it swaps "
     "the units back. Run it as root. It is safe to repeat, and resumes an "
     "interrupted move. AGENT-FLAGS default to those of the running Consul "
     "agent.\nThe exit code is 0 if the host is on the requested side, 1 after "
     "an error before the checks, 2 if a check failed, 3 if the move was "
     "undone, and 4 if the host needs attention.",
     connection::agent, migrate_host},
    {"migrate rollback", "Move the state back to Consul", "[options]",
     "Makes Consul the home of keys, sessions, ACLs and configuration again, "
     "with the writes since the cut-over, and lifts the fence. Hosts can then "
     "return to Consul.",
     connection::agent, migrate_rollback},
    {"migrate start", "Start a live migration from Consul",
     "[options] ADDRESS...",
     "Connects new praetor servers to the HTTP addresses of Consul's servers. "
     "Both clusters then share their catalogs, and praetor forwards requests "
     "for keys and sessions to Consul, so hosts can move one at a time.\nRun "
     "it again to change the addresses or the credentials.",
     connection::agent, migrate_start},
    {"migrate status", "Show the progress of a live migration", "[options]",
     "Prints the phase, the hosts on each side, and the lag and errors of the "
     "bridge between the clusters.",
     connection::agent, migrate_status},
});

} // namespace

std::span<const command> migrate_commands() {
  return migrate_table;
}

} // namespace praetor::http::cli
