// The one binary: `agent` is the node, every other word a command that asks a
// running agent.

#include "actors/base/crash.hpp"
#include "actors/base/descriptors.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/log_file.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/log_queue.hpp"
#include "actors/base/service_manager.hpp"
#include "actors/base/spare_blocks.hpp"
#include "actors/base/version.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/config.hpp"
#include "actors/config/definitions.hpp"
#include "actors/config/template.hpp"
#include "actors/config/validate.hpp"
#include "actors/host/setup.hpp"
#include "actors/lab/agent_process.hpp"
#include "actors/lab/command.hpp"
#include "actors/migration/host/command.hpp"
#include "actors/node/agent_events.hpp"
#include "actors/node/auto_config_client.hpp"
#include "actors/node/builtin_proxy.hpp"
#include "actors/node/last_seen.hpp"
#include "actors/node/node.hpp"
#include "actors/node/reloader.hpp"
#include "actors/node/trim_memory.hpp"
#include "actors/offline/migrate.hpp"
#include "actors/offline/recover.hpp"
#include "actors/offline/snapshot_records.hpp"
#include "actors/sim/command.hpp"
#include "http/cli/cli.hpp"
#include "http/cli/completion.hpp"
#include "http/routes/openapi.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"
#include "storage/state/restore/repairs.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iostream>
#include <malloc.h>
#include <sstream>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace praetor::actors {
namespace {

// libuv aborts if it cannot create the pipe of its first event loop.
constexpr std::uint64_t descriptors_min = 12;

using arguments = std::vector<std::string>;

agent_events events;

// Either may happen while the node already leaves for another reason.
std::atomic<bool> has_failed_to_join = false;
std::atomic<bool> is_broken = false; // then the node ends without leaving

void end_because(std::atomic<bool>& cause) {
  cause = true;
  events.post(agent_event::leave_requested);
}

const char* yes_or_no(bool yes) {
  return yes ? "true" : "false";
}

void print_banner(const agent_config& c, const node& running,
                  const http::cli::product& self) {
  print_with_log(fmt::format(
      "           Version: '{}{}'\n"
      "           Node ID: '{}'\n"
      "         Node name: '{}'\n"
      "        Datacenter: '{}' (Segment: '{}')\n"
      "            Server: {} (Bootstrap: {})\n"
      "       Client Addr: [{}] (HTTP: {}, HTTPS: {}, gRPC: {}, DNS: {})\n"
      "      Cluster Addr: {} (LAN: {}, WAN: {})\n"
      "           Encrypt: Gossip: {}, TLS-Outgoing: {}, TLS-Incoming: {}, "
      "Auto-Encrypt-TLS: {}\n\n"
      "==> Log data will now stream in as it occurs:\n\n",
      self.consul_version.empty() ? "" : "v", self.version, running.id(),
      c.node_name, c.datacenter, c.server ? "<all>" : c.segment,
      yes_or_no(c.server), yes_or_no(c.bootstrap),
      join_with(c.addresses.client, " "), c.ports.http, c.ports.https,
      c.ports.grpc > 0 ? c.ports.grpc : c.ports.grpc_tls, c.ports.dns,
      c.addresses.advertise, lan_ports(c).serf_lan, lan_ports(c).serf_wan,
      yes_or_no(running.encrypts_gossip()), yes_or_no(c.tls.verify_outgoing),
      yes_or_no(c.tls.rpc.verify_incoming), yes_or_no(c.tls.auto_encrypt_tls)));
}

int fail_start(const std::string& why) {
  flush_log();
  static_cast<void>(
      std::fprintf(stderr, "==> %s\n", without_secrets(why).c_str()));
  return 1;
}

status write_pid_file(const std::string& path) {
  if (path.empty())
    return {};
  std::ofstream out(path);
  out << getpid() << "\n";
  out.flush();
  if (!out)
    return fail(errc::io, "Could not open pid file: open " + path + ": " +
                              std::strerror(errno));
  return {};
}

bool leaves_on(agent_event signal, const agent_config& config) {
  return signal == agent_event::interrupt ? !config.skip_leave_on_interrupt
                                          : config.leave_on_terminate;
}

// Says good-bye to the cluster, unless another signal comes meanwhile: then
// the others will notice by themselves. Returns the exit code.
int leave(node& running) {
  auto* kind = running.config().server ? "server" : "client";
  log::info("agent.{}: {} starting leave", kind, kind);
  std::thread leaving([&running] {
    running.leave();
    events.post(agent_event::left);
  });
  for (;;) {
    auto event = events.wait(std::chrono::minutes(1));
    if (event == agent_event::left) {
      leaving.join();
      return 0;
    }
    if (event == agent_event::interrupt || event == agent_event::terminate)
      break;
  }
  log::warn("agent: graceful leave interrupted by a signal");
  leaving.detach();
  return 1;
}

// As PID 1 of a container, the main thread inherits the processes that scripts
// leave behind. The scripts themselves are children of a loop's thread, and
// __WNOTHREAD leaves their exit status to libuv.
void reap_orphans() {
  while (::waitpid(-1, nullptr, WNOHANG | __WNOTHREAD) > 0) {
  }
}

// Does the main thread's periodic work until an event arrives.
class event_waiter {
public:
  event_waiter(node& running, config_reloader& reloader)
      : node_(running), config_(running.config()), reloader_(reloader) {}

  agent_event next() {
    for (;;) {
      span timeout = next_trim_ - steady::now();
      const bool has_templates = !config_.addresses.listener_templates.empty();
      bool polls = is_init_ || has_templates || config_.auto_reload_config;
      auto event =
          events.wait(polls ? std::min(timeout, poll_interval) : timeout);
      reap_orphans();
      if (event != agent_event::none)
        return event;
      if (config_.auto_reload_config && is_due(next_poll_, poll_interval) &&
          reloader_.poll_files())
        return agent_event::files_changed;
      if (has_templates && is_due(next_interfaces_, 2 * poll_interval))
        node_.follow_interfaces();
      if (is_due(next_last_seen_, last_seen_interval))
        record_last_seen(config_);
      if (steady::now() < next_trim_)
        continue;
      if (trims_.is_due(processor_time()))
        give_back_memory();
      next_trim_ = steady::now() + trims_.next_look();
    }
  }

private:
  using steady = std::chrono::steady_clock;
  static constexpr span poll_interval = std::chrono::milliseconds(500);

  static bool is_due(steady::time_point& next, span interval) {
    if (steady::now() < next)
      return false;
    next = steady::now() + interval;
    return true;
  }

  node& node_;
  const agent_config& config_;
  config_reloader& reloader_;
  steady::time_point next_poll_;
  steady::time_point next_interfaces_;
  steady::time_point next_last_seen_ = steady::now() + last_seen_interval;
  bool is_init_ = ::getpid() == 1;
  trim_schedule trims_;
  steady::time_point next_trim_ = steady::now() + trims_.next_look();
};

// Waits for the event that ends the node; returns the exit code.
int wait_for_end(node& running, config_reloader& reloader) {
  event_waiter waiter(running, reloader);
  for (;;) {
    auto event = waiter.next();
    if (event == agent_event::dump_metrics) {
      static_cast<void>(std::fputs(running.dump_metrics().c_str(), stderr));
      continue;
    }
    if (event == agent_event::reload || event == agent_event::files_changed) {
      auto trigger = event == agent_event::reload
                         ? reload_trigger::operator_request
                         : reload_trigger::file_change;
      notify_reloading();
      if (auto ok = reloader.reload(running, trigger); !ok)
        log::error("agent: Reload config failed, keeping the current "
                   "configuration: {}",
                   ok.failure().text);
      notify_ready();
      continue;
    }
    notify_stopping();
    if (is_broken) {
      log::error("agent: Raft log storage failed on this server. Exiting");
      return 1;
    }
    bool is_signal = event != agent_event::leave_requested;
    if (is_signal)
      log::info("agent: Caught: signal={}",
                event == agent_event::interrupt ? "interrupt" : "terminated");
    if (!is_signal || leaves_on(event, running.config())) {
      log::info("agent: Gracefully shutting down agent...");
      return leave(running);
    }
    log::info("agent: Graceful shutdown disabled. Exiting");
    // A server that merely stops comes back: it does not leave.
    return 1;
  }
}

log_options make_log_options(const log_settings& chosen) {
  log_options made;
  made.level = chosen.level;
  made.json = chosen.json;
  made.file = chosen.file;
  made.rotation = {chosen.rotate_bytes, chosen.rotate_duration,
                   chosen.rotate_max_files};
  if (chosen.syslog)
    made.syslog_facility = chosen.syslog_facility;
  return made;
}

/// The usage of the agent by the name that the program was called by.
std::string with_name(std::string usage, const std::string& name) {
  constexpr std::string_view own = "praetor";
  auto at = usage.find(own);
  return at == usage.npos ? usage : usage.replace(at, own.size(), name);
}

// With auto_config, the first start has to complete the configuration.
result<std::unique_ptr<node>> make_node(agent_config config,
                                        const arguments& args,
                                        std::shared_ptr<log_hub> hub) {
  if (config.tls.auto_config.enabled && !config.tls.auto_config.is_applied) {
    if (auto ok = fetch_auto_config(config, events); !ok)
      return fail(ok.failure().code, "auto_config: " + ok.failure().text);
    auto complete = reload_config(args);
    if (!complete)
      return complete.failure();
    if (auto ok = check_host(*complete); !ok)
      return ok.failure();
    if (auto ok = check_runnable(*complete); !ok)
      return ok.failure();
    config = *std::move(complete);
  }
  return node::make(std::move(config), std::move(hub));
}

void log_startup_warnings(const agent_config& config) {
  for (auto& warning : config.warnings)
    log::warn("agent: {}", warning);
  auto per_client = config.limits.http_max_conns_per_client;
  if (auto few =
          few_descriptors(descriptors_max(),
                          static_cast<std::uint64_t>(std::max(per_client, 0)));
      !few.empty())
    log::warn("agent: {}", few);
}

// Raft's thread must not wait for the allocator while a large state is freed.
// glibc merges all freed blocks of its fast bins under one lock, and lets
// threads share that lock once there are more than eight per core.
void tune_allocator_for_raft() {
  constexpr int arenas_max = 256;
  ::mallopt(M_MXFAST, 0);
  if (std::getenv("MALLOC_ARENA_MAX") == nullptr)
    ::mallopt(M_ARENA_MAX, arenas_max);
}

// Each thread's heap stays at its peak size, so large responses would occupy
// several times their limit. Mapping them costs page faults, which a host with
// enough memory need not pay.
void map_large_blocks_if_memory_is_scarce() {
  constexpr std::uint64_t ample_bytes = 2ULL << 30;
  if (usable_memory() > ample_bytes)
    return;
  ::mallopt(M_MMAP_THRESHOLD, 256 << 10);
  ::mallopt(M_TRIM_THRESHOLD, 1 << 20);
}

int run_agent(const arguments& args, const http::cli::product& self) {
  if (auto ok = events.open(); !ok)
    return fail_start(ok.failure().text);
  std::ostringstream usage;
  config_reloader reloader(args);
  auto config = load_config(args, usage);
  if (!config && config.failure().code == errc::unsupported) {
    std::cerr << config.failure().text << "\n"
              << with_name(usage.str(), self.command);
    return 1;
  }
  if (!config)
    return fail_start(config.failure().text);
  if (config->help_requested)
    return http::cli::run({"agent", "-h"}, {std::cin, std::cout, std::cerr},
                          self);
  if (auto ok = check_runnable(*config); !ok)
    return fail_start("Error starting agent: " + ok.failure().text);
  if (descriptors_max() < descriptors_min)
    return fail_start("Error starting agent: " +
                      few_descriptors(descriptors_max(), 0));
  if (config->server)
    tune_allocator_for_raft();
  map_large_blocks_if_memory_is_scarce();
  auto hub = std::make_shared<log_hub>();
  if (auto ok = start_log(make_log_options(config->log), hub); !ok)
    return fail_start("Failed to setup logging: " + ok.failure().text);
  auto& file = config->log.file;
  report_crashes(file.empty() ? file : log_file_path(file));
  reloader.watch_certificates(*config);
  bool quiet = config->log.json;
  if (!quiet)
    print_with_log("==> Starting " + self.name + " agent...\n");
  auto made = make_node(*std::move(config), args, hub);
  if (!made)
    return fail_start("Error starting agent: " + made.failure().text);
  auto& running = **made;
  if (auto ok = write_pid_file(running.config().pid_file); !ok)
    return fail_start(ok.failure().text);
  if (!quiet)
    print_banner(running.config(), running, self);
  log_startup_warnings(running.config());
  running.start(
      [] { events.post(agent_event::leave_requested); },
      [&] {
        return reloader.reload(running, reload_trigger::operator_request);
      },
      [] { end_because(has_failed_to_join); }, [] { end_because(is_broken); });
  if (!quiet)
    print_with_log("==> " + self.name + " agent running!\n");
  notify_ready();
  auto code = wait_for_end(running, reloader);
  if (has_failed_to_join)
    code = 1;
  // An orderly stop has a deadline: a thread that hangs must not keep us.
  std::thread([] {
    std::this_thread::sleep_for(stop_time_max * 2);
    _exit(1);
  }).detach();
  running.stop();
  log::info("agent: Exit code: code={}", code);
  if (auto& file = running.config().pid_file; !file.empty())
    ::unlink(file.c_str());
  flush_log();
  // CAF's own shutdown has known races, and everything of ours has ended.
  _exit(code);
}

int agent_command(const arguments& args, const http::cli::product& self) {
  own_spare_blocks.end_keeping(); // this may be the copy of a lab
  storage::set_repair_logger([](const std::string& repair) {
    log::warn("agent.snapshot: repaired a damaged snapshot: {}", repair);
  });
  try {
    return run_agent(args, self);
  } catch (const std::exception& why) {
    // A library's, of something that no check has foreseen.
    fail_start(std::string("Error starting agent: ") + why.what());
    _exit(1); // threads may run already
  }
}

} // namespace
} // namespace praetor::actors

int main(int argc, char** argv) {
  std::vector<std::string> args(argv + 1, argv + argc);
  auto self = praetor::http::cli::product_called(
      argv[0], {.version = praetor::actors::product_version,
                .consul_version = praetor::api_version,
                .commit = praetor::actors::product_commit});
  const praetor::http::cli::streams console{std::cin, std::cout, std::cerr};
  if (auto code = praetor::http::cli::complete(args, console, self))
    return *code;
  if (args.size() > 1 && args[0] == "lab" && args[1] == "agent") {
    if (auto ok = praetor::actors::lab::enter_machine(); !ok)
      return praetor::actors::fail_start(ok.failure().text);
    args.erase(args.begin());
  }
  // These two print their own help.
  if (args.size() == 2 && args[0] == "help" &&
      (args[1] == "sim" || args[1] == "lab"))
    args = {args[1], "-h"};
  bool asks_help = false;
  for (auto& one : args)
    asks_help = asks_help || one == "-h" || one == "-help" || one == "--help";
  if (!args.empty() && args[0] == "agent" && !asks_help)
    return praetor::actors::agent_command({args.begin() + 1, args.end()}, self);
  praetor::storage::set_repair_logger([](const std::string& repair) {
    std::cerr << "Warning: repaired a damaged snapshot while reading it: "
              << praetor::printable(repair) << '\n';
  });
  bool simulates = !args.empty() && args[0] == "sim";
  // Simulated servers crash all the time, and start again.
  praetor::actors::own_spare_blocks.begin_keeping(
      praetor::actors::spare_blocks::kept_bytes_max * (simulates ? 8 : 1));
  if (simulates)
    return praetor::actors::sim::command({args.begin() + 1, args.end()},
                                         std::cout, std::cerr);
  if (!args.empty() && args[0] == "lab")
    return praetor::actors::lab::command(
        {args.begin() + 1, args.end()}, console, [&](auto& flags) {
          return praetor::actors::agent_command(flags, self);
        });
  // For scripts/openapi: no command for users.
  if (args == std::vector<std::string>{"openapi"}) {
    std::cout << praetor::http::openapi_document(true) << '\n';
    return 0;
  }
  using namespace praetor::http::cli;
  return run(
      args, console, self,
      {praetor::actors::validate_config, praetor::actors::explain_config},
      {praetor::actors::migrate, praetor::actors::recover_servers,
       praetor::actors::start_builtin_proxy,
       [](const std::string& text) {
         return expand_template(text, praetor::actors::read_interfaces());
       },
       praetor::actors::measure_snapshot, praetor::actors::decode_snapshot,
       [&](const host_setup& setup) {
         return praetor::actors::set_up_host(setup, [&](auto& flags) {
           return praetor::actors::agent_command(flags, self);
         });
       },
       praetor::actors::host_move::execute,
       praetor::actors::check_service_settings});
}
