#include "protocol/doctor/advice.hpp"

#include "protocol/base/error_hints.hpp"
#include "protocol/base/errors.hpp"

#include <array>

namespace praetor::health {
namespace {

constexpr const char* moved_servers_advice =
    "If the servers were moved or restored, repeat 'praetor cluster join' with "
    "a new token.";

constexpr std::array<std::pair<std::string_view, const char*>, 3>
    advice_when_enrolled = {{
        {"join", "Check that the servers run and that their gossip port is "
                 "open. If they were moved or restored, repeat 'praetor "
                 "cluster join' with a new token."},
        {"health-report", "Allow TCP to the servers' gossip port."},
        {"gossip-key",
         "If that host was revoked, or has created a second cluster with "
         "'cluster init', stop its agent. If all servers were rebuilt, restore "
         "a backup. An enrolled host gets the current keys as soon as it "
         "reaches a server's RPC port."},
    }};

// It avoids `praetor reload`, which needs a server to resolve its token.
std::string tls_error_advice(host_setup setup) {
  const std::string files =
      "correct cert_file, key_file or ca_file, and reload "
      "the agent with SIGHUP (systemctl reload praetor).";
  const std::string enrollment = "run 'praetor cluster status' on a server to "
                                 "see whether it was revoked. ";
  if (setup == host_setup::manual)
    return "On the host with the wrong TLS files, " + files;
  if (setup == host_setup::enrolled)
    return "Check this host's clock, and " + enrollment + moved_servers_advice;
  return "If this host is enrolled, " + enrollment +
         "Otherwise correct its TLS files, and reload the agent with SIGHUP.";
}

} // namespace

std::string connection_advice(std::string_view error_text, host_setup setup) {
  if (mentions_tls(error_text))
    return tls_error_advice(setup);
  const std::string first =
      is_connection_refused(error_text)
          ? "Start the servers, or check what rejects connections to their "
            "server port. "
          : "Check that the servers run, and that the network and the firewall "
            "pass their server and gossip ports. ";
  if (setup == host_setup::enrolled)
    return first + moved_servers_advice;
  return first + (setup == host_setup::manual
                      ? "Also check retry_join, and the servers' "
                        "advertise_addr and advertise_ports."
                      : "Also check whether their addresses have changed.");
}

const char* removal_command(host_setup setup, bool prunes) {
  if (setup == host_setup::enrolled)
    return "praetor cluster revoke -keep-join-token NODE";
  return prunes ? "praetor force-leave -prune NODE"
                : "praetor force-leave NODE";
}

void fit_advice(agent_problem& problem, host_setup setup) {
  if (problem.check == "rpc" || problem.check == "server-rpc")
    problem.advice = connection_advice(problem.what, setup);
  if (setup == host_setup::enrolled)
    for (const auto& [check, advice] : advice_when_enrolled)
      if (problem.check == check)
        problem.advice = advice;
}

} // namespace praetor::health
