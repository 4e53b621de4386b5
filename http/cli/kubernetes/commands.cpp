// The commands that the server pods of the Helm chart run.

#include "http/cli/commands.hpp"

#include "http/cli/cluster/setup.hpp"
#include "http/cli/kubernetes/publisher.hpp"
#include "http/cli/kubernetes/rules.hpp"
#include "http/cli/text.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <thread>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

constexpr span pod_poll_interval = std::chrono::milliseconds(500);
/// The container then restarts, and reads the newest join token.
constexpr span pod_join_timeout = std::chrono::minutes(2);
/// The pod then reads the Secret again. It does not exit, because Kubernetes
/// would delay its restart, and all pods must run at the same time.
constexpr span pod_election_timeout = std::chrono::seconds(20);

bool is_volume_empty(const std::string& data_dir) {
  auto lacks = [&](const char* entry) {
    return ::access((data_dir + entry).c_str(), F_OK) != 0 && errno == ENOENT;
  };
  return lacks("/cluster/identity") && lacks("/raft");
}

int kubernetes_server(call& c) {
  constexpr const char* context = "Failed to start the server";
  token_publisher publisher;
  c.flags.text("data-dir", publisher.data_dir,
               "Directory on the pod's volume. Required.");
  c.flags.text("service", publisher.service,
               "DNS name of the StatefulSet's headless Service. Required.");
  if (auto code = c.parse())
    return *code;
  if (publisher.data_dir.empty() || publisher.service.empty())
    return c.misuse("Specify -data-dir and -service");
  auto pod = find_server_pod(client::system_io());
  if (!pod)
    return c.refuse(context, pod);
  if (!c.node.set_up_host)
    return c.refuse("This build does not include the agent");
  host_setup setup;
  setup.is_foreground = true;
  setup.timeout = pod_join_timeout;
  auto data_flag = "-data-dir=" + publisher.data_dir;
  setup.agent_flags = c.arguments();
  setup.agent_flags.insert(
      setup.agent_flags.end(),
      {"-server", data_flag, "-node=" + pod->name_of(pod->ordinal)});
  setup.restart_command = {"kubernetes", "server", data_flag,
                           "-service=" + publisher.service, "--"};
  // An enrolled server starts even if the Kubernetes API is down.
  for (std::string reason; is_volume_empty(publisher.data_dir);) {
    setup.token = find_pod_token(*pod, publisher.service);
    if (setup.token)
      break;
    if (stop_requested())
      return 1;
    const auto& cause = setup.token.failure().text;
    if (std::exchange(reason, cause) != cause)
      c.warn("the volume is empty: " + reason);
    std::this_thread::sleep_for(2 * pod_poll_interval);
  }
  if (setup.token && setup.token->founding) {
    setup.timeout = pod_election_timeout;
    setup.retry_command = setup.restart_command;
    std::ranges::copy(c.arguments(), std::back_inserter(setup.retry_command));
  }
  publisher.pod = *pod;
  setup.publish_tokens = [publisher]() mutable { return publisher.refresh(); };
  return c.node.set_up_host(setup);
}

result<boost::json::value> fetch_for_pod(const client::client& api,
                                         const char* path) {
  auto request = api.write("GET", path);
  request.timeout = std::chrono::seconds(3);
  auto response = api.call(request);
  if (!response)
    return response.failure();
  // Autopilot responds with 429 while any server is unhealthy.
  if (response->status != 200 && response->status != 429)
    return client::unexpected(*response);
  return parse_json_document(response->body);
}

int kubernetes_ready(call& c) {
  constexpr const char* context = "Not ready";
  constexpr int attempts_max = 10;
  auto api = c.begin([&] { return c.excess(0); }, context);
  if (!api)
    return api.exit_code();
  auto health = fetch_for_pod(*api, "/v1/operator/autopilot/health");
  if (!health)
    return c.refuse(context + std::string(": no response from a leader"),
                    health);
  // Under load, the newest entries are always still being applied.
  for (int attempt = 1;; ++attempt) {
    auto self = fetch_for_pod(*api, "/v1/agent/self");
    auto ok = self ? check_caught_up(*health, *self) : self.failure();
    if (ok)
      return c.say("Ready");
    if (!self || ok.failure().code != errc::timed_out ||
        attempt == attempts_max)
      return c.refuse(context, ok);
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

int kubernetes_pre_stop(call& c) {
  constexpr const char* context = "Failed to prepare for the stop";
  span timeout = std::chrono::minutes(1);
  c.flags.duration("timeout", timeout,
                   "How long to wait for the other servers. Defaults to 1m.");
  auto api = c.begin(no_problem, context);
  if (!api)
    return api.exit_code();
  auto pod = find_server_pod(client::system_io());
  if (!pod)
    return c.refuse(context, pod);
  const auto start = std::chrono::steady_clock::now();
  for (;; std::this_thread::sleep_for(pod_poll_interval)) {
    const bool is_late = std::chrono::steady_clock::now() - start >= timeout;
    auto replicas = pod->read_replicas();
    if (!replicas && replicas.failure().code == errc::io && !is_late)
      continue;
    if (!replicas)
      return c.refuse(context, replicas);
    // Without a leader there is no quorum to protect, but leaving needs one.
    auto health = fetch_for_pod(*api, "/v1/operator/autopilot/health");
    auto step = next_stop_step(*pod, *replicas,
                               health ? *health : boost::json::value());
    if (step == stop_step::stop)
      return c.say("The server can stop");
    if (step == stop_step::leave && health)
      break;
    if (is_late)
      return c.refuse(context + std::string(": the quorum needs this server"));
  }
  auto response = api->call(api->write("PUT", "/v1/agent/leave"));
  if (response && response->status != 200)
    response = client::unexpected(*response);
  return response ? c.say("The server has left") : c.refuse(context, response);
}

constexpr auto kubernetes_table = std::to_array<command>({
    {"kubernetes", "Commands for the pods of the Helm chart",
     "<subcommand> [options] [args]", "", connection::none, nullptr},
    {"kubernetes pre-stop", "Prepare a server pod for its stop", "[options]",
     "Waits until the other servers have a quorum without this one. If the "
     "StatefulSet was scaled down, the server then leaves the cluster.",
     connection::agent, kubernetes_pre_stop},
    {"kubernetes ready", "Check that a server has caught up", "[options]",
     "Exits with 0 if the leader counts this server as a healthy voter, and "
     "the server has applied its log.",
     connection::agent, kubernetes_ready},
    {"kubernetes server", "Run a server in a StatefulSet",
     "[options] [-- AGENT_FLAGS]",
     "Runs the server of the pod that POD_NAME and POD_NAMESPACE name. With an "
     "empty volume, it joins with the token that the leader publishes in a "
     "Secret. The pods create a cluster if all volumes are empty.",
     connection::none, kubernetes_server},
});

} // namespace

std::span<const command> kubernetes_commands() {
  return kubernetes_table;
}

} // namespace praetor::http::cli
