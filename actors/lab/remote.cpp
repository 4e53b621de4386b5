// The commands that talk to a lab that runs.

#include "actors/config/node_settings.hpp"
#include "actors/lab/command.hpp"
#include "actors/lab/layout.hpp"
#include "http/cli/flags.hpp"
#include "http/cli/text.hpp"
#include "http/client/client.hpp"
#include "http/json/members.hpp"
#include "protocol/base/strings.hpp"

#include <istream>
#include <iterator>
#include <ostream>

namespace praetor::actors::lab {
namespace {

constexpr const char* remote_usage = R"(Usage: praetor lab do [options] STEP
       praetor lab nodes [options]
       praetor lab watch [options]

  do     Run one scenario step. If STEP is -, read steps from standard input.
  nodes  List the nodes with their addresses, state and role.
  watch  Print the messages between nodes as they are sent.
)";

constexpr const char* remote_example = R"(
Example:

  $ praetor lab do drop next 2 appends from a to b
  $ praetor lab nodes
  $ praetor lab watch -kind=votes
)";

struct remote_wishes {
  std::string address =
      http::client::process_environment()("PRAETOR_LAB_ADDR")
          .value_or(host_and_port(layout().own_host(), http_port));
  std::vector<std::string> kinds;
  std::string from;
  std::string to;
  bool asks_help = false;

  void declare(http::cli::flag_set& flags, bool watches) {
    flags.text("addr", address,
               "Address of the lab. The default is PRAETOR_LAB_ADDR, or else "
               "the address of the first lab on this machine.");
    for (auto* name : {"h", "help"})
      flags.boolean(name, asks_help, "Print this help.");
    if (!watches)
      return;
    flags.texts("kind", kinds,
                "Show only this kind of message: votes, heartbeats, appends, "
                "snapshots, forwards or gossip. May be repeated.");
    flags.text("from", from, "Show only messages from this node.");
    flags.text("to", to, "Show only messages to this node.");
  }
};

std::string story_of(const std::vector<std::string>& words, std::istream& in) {
  if (words == std::vector<std::string>{"-"})
    return {std::istreambuf_iterator<char>(in), {}};
  return join_with(words, " ");
}

http::client::request watch_request_of(const remote_wishes& chosen,
                                       std::ostream& out) {
  http::client::request asked{.path = "/v1/lab/messages"};
  asked.query = {{"from", chosen.from}, {"to", chosen.to}};
  for (auto& one : chosen.kinds)
    asked.query.emplace_back("kind", one);
  asked.sink = [&out](std::string_view lines) {
    return static_cast<bool>(out << lines << std::flush);
  };
  return asked;
}

} // namespace

std::string table_of_nodes(const std::string& json) {
  std::vector<std::vector<std::string>> rows = {
      {"Name", "HTTP", "DNS", "State", "Role"}};
  auto all = http::parse_json_document(json);
  for (auto& one : http::items_of(all ? *all : nullptr)) {
    std::vector<std::string> row;
    for (auto& column : rows.front())
      row.push_back(http::text_of(one, column));
    rows.push_back(std::move(row));
  }
  return http::columns(rows);
}

int remote_command(const std::vector<std::string>& arguments,
                   const http::cli::streams& to) {
  auto& verb = arguments.front();
  remote_wishes chosen;
  http::cli::flag_set flags;
  chosen.declare(flags, verb == "watch");
  auto ok = flags.parse({arguments.begin() + 1, arguments.end()});
  bool is_known = verb == "do" || verb == "nodes" || verb == "watch";
  if (!chosen.asks_help && (!is_known || !ok)) {
    auto suggestion =
        http::cli::did_you_mean("praetor lab ", verb, {"do", "nodes", "watch"});
    to.err << (is_known ? ok.failure().text
                        : "Unknown command: lab " + verb + suggestion)
           << "\nRun 'praetor lab " << (is_known ? verb + " " : "")
           << "-h' for usage.\n";
    return 1;
  }
  if (!ok || !is_known || chosen.asks_help ||
      flags.arguments().empty() == (verb == "do")) {
    (chosen.asks_help ? to.out : to.err)
        << (ok ? "" : ok.failure().text + "\n") << remote_usage << flags.help()
        << remote_example;
    return chosen.asks_help ? 0 : 1;
  }
  http::client::request asked{.path = "/v1/lab/nodes"};
  if (verb == "do")
    asked = {.method = "POST",
             .path = "/v1/lab/steps",
             .body = story_of(flags.arguments(), to.in)};
  else if (verb == "watch")
    asked = watch_request_of(chosen, to.out);
  auto got = http::client::client({.host = chosen.address}).call(asked);
  if (!got || got->status != 200) {
    to.err << "praetor lab: " << (got ? got->body : got.failure().text) << "\n";
    return 1;
  }
  if (verb == "nodes")
    to.out << table_of_nodes(got->body) << "\n";
  return 0;
}

} // namespace praetor::actors::lab
