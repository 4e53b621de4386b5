#include "actors/lab/command.hpp"

#include "actors/config/node_settings.hpp"
#include "actors/lab/control.hpp"
#include "http/cli/flags.hpp"

#include <spdlog/spdlog.h>

#include <charconv>
#include <csignal>
#include <ostream>
#include <unistd.h>

namespace praetor::actors::lab {
namespace {

// A story that takes time begins at most so much later than it came.
constexpr span story_look = std::chrono::milliseconds(2);

constexpr double speed_min = 0.01;
constexpr double speed_max = 1000;

constexpr const char* lab_usage = R"(Usage: praetor lab [options]
       praetor lab do STEP | nodes | watch

  Runs a cluster on this machine so that you can test programs against it under
  faults. Each node has its own HTTP and DNS address. Inject faults with
  "praetor lab do". For the list of steps, see reference/scenarios.md in the
  manual (installed in /usr/share/doc/praetor).
)";

constexpr const char* lab_example = R"(
Example:

  $ praetor lab -servers=3 -clients=1 &
  $ praetor lab do isolate leader
  $ praetor lab do heal
)";

struct lab_wishes {
  std::uint64_t servers = layout().servers;
  std::uint64_t clients = 0;
  std::uint64_t seed = 1;
  double speed = 1;
  bool has_processes = false;
  bool ends_with_input = false;
  bool asks_help = false;
  std::string script;

  void declare(http::cli::flag_set& flags) {
    flags.number(
        "servers", servers,
        "Number of servers, named a, b, c and so on. The default is 3.");
    flags.number("clients", clients,
                 "Number of client agents. Their names follow those of the "
                 "servers. The default is 0.");
    flags.number("seed", seed,
                 "Random seed for delays and packet loss. The default is 1.");
    flags.boolean(
        "processes", has_processes,
        "Run each node as a separate agent process with a data directory.");
    flags.boolean("until-eof", ends_with_input,
                  "Exit when standard input is closed, for example because the "
                  "parent process died.");
    flags.text("script", script,
               "Run the scenario in this file, then exit. The scenario sets "
               "the number of servers and the seed.");
    flags.add("speed", {"Speed of the cluster's clock relative to real time, "
                        "from 0.01 to 1000. The default is 1.",
                        "number", false, false,
                        [this](auto& text) { return read_speed(text); }});
    for (auto* name : {"h", "help"})
      flags.boolean(name, asks_help, "Print this help.");
  }

  status read_speed(const std::string& text) {
    auto* end = text.data() + text.size();
    bool is_number = std::from_chars(text.data(), end, speed).ptr == end;
    if (is_number && speed >= speed_min && speed <= speed_max)
      return {};
    return bad_input("must be a number from 0.01 to 1000");
  }

  status check() const {
    if (servers < 1 || servers > sim::script_nodes_max)
      return bad_input("-servers must be from 1 to " +
                       std::to_string(sim::script_nodes_max));
    if (clients > lab_nodes_max - servers)
      return bad_input("-servers and -clients must add up to at most " +
                       std::to_string(lab_nodes_max) + " nodes");
    return {};
  }
};

std::atomic<bool> is_to_end = false;

void end_on_signals() {
  std::signal(SIGPIPE, SIG_IGN);
  for (int one : {SIGINT, SIGTERM, SIGHUP})
    std::signal(one, [](int) { is_to_end = true; });
}

void end_with_input() {
  std::thread([] {
    for (char c = 0; ::read(STDIN_FILENO, &c, 1) > 0;) {
    }
    is_to_end = true;
  }).detach();
}

// Takes the first addresses that no other lab has.
result<std::unique_ptr<io::listener>>
claim_addresses(layout& plan, const io::listener::accepted& on_socket) {
  for (;; ++plan.number) {
    auto made = io::listener::tcp(plan.own_host(), http_port, on_socket);
    if (made || plan.number + 1 == labs_max)
      return made;
  }
}

int refuse(const http::cli::streams& to, const error& why) {
  to.err << "praetor lab: " << why.text << std::endl;
  return 1;
}

// CAF's own shutdown has known races, and nothing of a lab is kept.
[[noreturn]] void leave(cluster& nodes, int code) {
  nodes.end();
  _exit(code);
}

int run_lab(const lab_wishes& chosen, const std::vector<sim::step>& story,
            const http::cli::streams& to, const agent_main& run_agent) {
  layout plan{chosen.servers, chosen.clients, chosen.seed, chosen.speed};
  std::optional<control> commands;
  auto listener = claim_addresses(
      plan, [&](int socket, std::string) { commands->serve(socket); });
  if (!listener)
    return refuse(to, listener.failure());
  end_on_signals();
  agents real;
  if (chosen.has_processes)
    if (auto ok = real.start(plan, run_agent); !ok) {
      real.end();
      return refuse(to, ok.failure());
    }
  spdlog::set_level(spdlog::level::off); // its lines name no node
  if (chosen.ends_with_input)
    end_with_input();
  auto nodes = chosen.has_processes ? make_processes(plan, std::move(real))
                                    : make_simulated(plan);
  nodes->pace().on_turn = [&] {
    if (is_to_end)
      leave(*nodes, chosen.script.empty() ? 0 : 1);
  };
  if (auto ok = nodes->begin(); !ok)
    leave(*nodes, refuse(to, ok.failure()));
  commands.emplace(*nodes, plan);
  auto table = table_of_nodes(commands->describe_nodes());
  (*listener)->start_here(nodes->pace().loop());
  to.out << "The lab is ready at " << host_and_port(plan.own_host(), http_port)
         << "\n\n"
         << table << std::endl;
  if (!chosen.script.empty()) {
    auto why = commands->play(story);
    to.out << chosen.script << ": "
           << (why.empty() ? "passed" : "FAILED: " + why) << std::endl;
    leave(*nodes, why.empty() ? 0 : 1);
  }
  while (nodes->bed().run_for(story_look))
    commands->play_waiting();
  leave(*nodes, refuse(to, fail(errc::corrupt, nodes->bed().violation())));
}

} // namespace

int command(const std::vector<std::string>& arguments,
            const http::cli::streams& to, const agent_main& run_agent) {
  if (!arguments.empty() && !arguments[0].starts_with('-'))
    return remote_command(arguments, to);
  lab_wishes chosen;
  http::cli::flag_set flags;
  chosen.declare(flags);
  if (auto ok = flags.parse(arguments); !ok)
    return refuse(to, ok.failure());
  if (chosen.asks_help) {
    to.out << lab_usage << flags.help() << lab_example;
    return 0;
  }
  if (!flags.arguments().empty())
    return refuse(to, bad_input("unexpected argument: a subcommand such as "
                                "\"do\" must come before the flags"));
  std::vector<sim::step> story;
  if (!chosen.script.empty()) {
    auto read = sim::read_script(chosen.script);
    if (!read)
      return refuse(to, read.failure());
    story = *std::move(read);
    auto setup = sim::setup_of(story);
    if (setup.has_storm)
      return refuse(to,
                    bad_input("the \"storm\" step is not supported in a lab; "
                              "run this scenario with praetor sim --script"));
    chosen.servers = setup.nodes;
    chosen.seed = setup.seed;
  }
  if (auto ok = chosen.check(); !ok)
    return refuse(to, ok.failure());
  return run_lab(chosen, story, to, run_agent);
}

} // namespace praetor::actors::lab
