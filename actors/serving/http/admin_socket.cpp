#include "actors/serving/http/admin_socket.hpp"

#include "actors/acl/owner_secret.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "http/client/local_admin.hpp"
#include "protocol/health/wording.hpp"

#include <sys/stat.h>

namespace praetor::actors {
namespace {

constexpr job_kind admin_socket_job{
    .name = "local-administration",
    .problem = "Failed to set up local administration",
    .advice = "The directory cluster in data_dir must belong to the agent's "
              "user and support Unix sockets. Restart the agent afterwards.",
    .level = health::severity::warning};

void report_admin_socket(const error& cause) {
  log::warn("agent: failed to set up local administration: {}", cause.text);
  process_jobs().fail(admin_socket_job, cause.text);
}

std::string list_api_addresses(const std::vector<endpoint>& endpoints,
                               const std::string& scheme, int port) {
  std::string lines;
  auto add = [&](const std::string& host) {
    lines += scheme + health::join_host_port(host, std::to_string(port)) + "\n";
  };
  for (const auto& [host, is_unix_socket] : endpoints) {
    if (is_unix_socket) {
      lines += "unix://" + host + "\n";
    } else if (host == "0.0.0.0" || host == "127.0.0.1") {
      add("127.0.0.1");
      add("localhost");
    } else {
      add(host);
    }
  }
  return lines;
}

} // namespace

std::unique_ptr<io::listener> open_admin_socket(const agent_config& config,
                                                io::listener::accepted accept) {
  namespace client = http::client;
  if (!config.tls.enrollment.is_applied)
    return nullptr;
  // Kubernetes gives a group access to a volume whenever it mounts it.
  ::chmod((config.data_dir + "/" + client::admin_directory_name).c_str(),
          S_IRWXU);
  auto directory = client::pin_admin_directory(config.data_dir);
  if (!directory) {
    report_admin_socket(directory.failure());
    return nullptr;
  }
  auto saved = http::write_secret_file(
      *directory + "/" + client::admin_addresses_name,
      list_api_addresses(config.addresses.http, "http://", config.ports.http) +
          list_api_addresses(config.addresses.https, "https://",
                             config.ports.https),
      http::if_there::replace);
  if (saved && !config.server)
    saved = http::write_secret_file(*directory + "/" + client::owner_token_name,
                                    owner_secret(), http::if_there::replace);
  if (!saved)
    report_admin_socket(saved.failure());
  auto path = *directory + "/" + client::admin_socket_name;
  auto listener = io::listener::local(path, std::move(accept));
  if (!listener) {
    report_admin_socket(listener.failure());
    return nullptr;
  }
  ::chmod(path.c_str(), S_IRUSR | S_IWUSR);
  return *std::move(listener);
}

} // namespace praetor::actors
