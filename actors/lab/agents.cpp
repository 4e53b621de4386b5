#include "actors/lab/agents.hpp"

#include "actors/base/wall_clock.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/lab/relay.hpp"

#include <arpa/inet.h>
#include <cstring>
#include <filesystem>

namespace praetor::actors::lab {

status agents::start(const layout& plan, const agent_main& run) {
  std::error_code ignored;
  auto folder = std::filesystem::temp_directory_path(ignored).string() +
                "/praetor-lab-XXXXXX";
  if (!::mkdtemp(folder.data()))
    return fail(errc::io, "failed to create a temporary directory: " + folder +
                              ": " + std::strerror(errno));
  folder_ = folder;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    auto made = agent_process::make(flags_of(plan, i), log_of(i));
    if (!made)
      return made.failure();
    auto& machine = made->machine();
    machine.address = ::inet_addr(hidden_host_of(plan, i).c_str());
    machine.now = sim::time_begins;
    machine.wall = wall_now();
    if (auto ok = all_.emplace_back(*std::move(made)).start_as_copy(run); !ok)
      return ok;
  }
  return {};
}

void agents::end() {
  for (auto& one : all_)
    one.kill();
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

std::string agents::data_of(std::size_t node) const {
  return folder_ + "/" + layout::name_of(node);
}

std::string agents::log_of(std::size_t node) const {
  return data_of(node) + ".log";
}

std::vector<std::string> agents::flags_of(const layout& plan,
                                          std::size_t node) const {
  auto number = [](auto x) { return std::to_string(x); };
  std::vector<std::string> out = {
      "-ui",
      "-node=" + layout::name_of(node),
      "-node-id=" + layout::id_of(node),
      "-data-dir=" + data_of(node),
      "-bind=" + hidden_host_of(plan, node),
      "-advertise=" + plan.host_of(node),
      "-client=" + plan.host_of(node),
      "-retry-interval=50ms",
      "-hcl=ports { http = " + number(http_port) +
          " dns = " + number(dns_port) + " server = " + number(server_port) +
          " serf_lan = " + number(gossip_port) +
          " serf_wan = -1 } limits { http_max_conns_per_client = 0 }"};
  if (node < plan.servers)
    out.insert(out.end(),
               {"-server", "-bootstrap-expect=" + number(plan.servers),
                "-hcl=autopilot { cleanup_dead_servers = false }"});
  for (std::size_t i = 0; i < plan.servers; ++i)
    if (i != node)
      out.push_back("-retry-join=" +
                    host_and_port(plan.host_of(i), gossip_port));
  return out;
}

} // namespace praetor::actors::lab
