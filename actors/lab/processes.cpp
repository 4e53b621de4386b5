// A lab's cluster of real agents, each a process with a data directory.

#include "actors/config/node_settings.hpp"
#include "actors/lab/agent_process.hpp"
#include "actors/lab/cluster.hpp"
#include "actors/lab/relay.hpp"
#include "actors/sim/world.hpp"
#include "http/cli/text.hpp"
#include "http/client/client.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"

#include <cstring>
#include <filesystem>
#include <future>

namespace praetor::actors::lab {
namespace {

using namespace std::chrono_literals;
using http::member_of;
using http::cli::text_of;

constexpr span agents_start_max = 60s;
// An agent tells its own state sooner, if it runs at all.
constexpr span own_answer_max = 1s;

boost::json::value json_of(const std::string& text) {
  auto read = http::cli::parse_json(text);
  return read ? *std::move(read) : nullptr;
}

std::uint64_t number_in(const boost::json::value& object, const char* name) {
  return std::strtoull(text_of(object, name).c_str(), nullptr, 10);
}

http::client::request request_of(const sim::client_step& what) {
  using verb = sim::client_verb;
  http::client::request out;
  out.path = "/v1/kv/" + what.key;
  out.body = what.value;
  out.method = what.what == verb::remove                          ? "DELETE"
               : what.what == verb::put || what.what == verb::cas ? "PUT"
                                                                  : "GET";
  if (what.what == verb::cas)
    out.query.emplace_back("cas", std::to_string(what.index));
  if (what.what == verb::list)
    out.query.emplace_back("recurse", "");
  if (what.is_stale)
    out.query.emplace_back("stale", "");
  return out;
}

sim::told told_of(const http::client::response& got) {
  sim::told out;
  if (got.status != 200 && got.status != 404) {
    out.is = sim::told::refused;
    out.why = fail(errc::unavailable, got.body);
    return out;
  }
  out.is = sim::told::done;
  out.outcome.accepted = got.body != "false";
  model::kv_list found;
  for (auto& one : http::items_of(json_of(got.body)))
    if (auto value = http::decode_base64(text_of(one, "Value")))
      found.push_back(std::make_shared<const model::kv_entry>(
          model::kv_entry{.key = text_of(one, "Key"), .value = *value}));
  out.answer.records = std::move(found);
  return out;
}

class processes final : public cluster, private sim::testbed {
public:
  explicit processes(const layout& plan)
      : plan_(plan), net_(system_, time_, trace_, plan.seed,
                          std::vector<std::string>(plan.size())),
        relay_(pace_, time_, net_, plan,
               [this](int socket) { return caller_of(socket); }) {}

  sim::testbed& bed() override { return *this; }
  pacer& pace() override { return pace_; }

  status begin() override {
    loop_.turn({});
    std::error_code ignored;
    auto folder = std::filesystem::temp_directory_path(ignored).string() +
                  "/praetor-lab-XXXXXX";
    if (!::mkdtemp(folder.data()))
      return fail(errc::io, "mkdtemp " + folder + ": " + std::strerror(errno));
    folder_ = folder;
    if (auto ok = relay_.open(); !ok)
      return ok;
    for (std::size_t i = 0; i < plan_.size(); ++i)
      agents_.emplace_back(arguments_of(i), log_of(i));
    for (auto& one : agents_)
      if (auto ok = one.start(); !ok)
        return ok;
    return await_formation();
  }

  void end() override {
    for (auto& one : agents_)
      one.kill();
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
  }

private:
  std::string log_of(std::size_t node) const {
    return folder_ + "/" + layout::name_of(node) + ".log";
  }

  std::vector<std::string> arguments_of(std::size_t node) const {
    auto number = [](auto x) { return std::to_string(x); };
    std::vector<std::string> out = {
        "praetor",
        "agent",
        "-ui",
        "-node=" + layout::name_of(node),
        "-node-id=" + layout::id_of(node),
        "-data-dir=" + folder_ + "/" + layout::name_of(node),
        "-bind=" + hidden_host_of(plan_, node),
        "-advertise=" + plan_.host_of(node),
        "-client=" + plan_.host_of(node),
        "-retry-interval=50ms",
        "-hcl=ports { http = " + number(http_port) +
            " dns = " + number(dns_port) + " server = " + number(server_port) +
            " serf_lan = " + number(gossip_port) +
            " serf_wan = -1 } limits { http_max_conns_per_client = 0 }"};
    if (node < plan_.servers)
      out.insert(out.end(),
                 {"-server", "-bootstrap-expect=" + number(plan_.servers),
                  "-hcl=autopilot { cleanup_dead_servers = false }"});
    for (std::size_t i = 0; i < plan_.servers; ++i)
      if (i != node)
        out.push_back("-retry-join=" +
                      host_and_port(plan_.host_of(i), gossip_port));
    return out;
  }

  status await_formation() {
    auto end = time_.now() + agents_start_max;
    for (std::size_t i = 0; i < plan_.size();) {
      if (!agents_[i].is_up()) {
        auto said = http::read_file(log_of(i));
        return fail(errc::io, "the agent " + layout::name_of(i) +
                                  " has ended: " + (said ? *said : ""));
      }
      if (time_.now() > end)
        return fail(errc::unavailable, "the nodes have not found one another");
      auto known = read(i, {.path = "/v1/catalog/nodes"});
      auto peers = read(i, {.path = "/v1/status/peers"});
      if (http::items_of(known).size() == plan_.size() &&
          http::items_of(peers).size() == plan_.servers)
        ++i;
      else
        run_for(10ms);
    }
    return {};
  }

  std::optional<std::size_t> caller_of(int socket) {
    if (auto inode = inode_of_peer(socket))
      for (std::size_t i = 0; i < agents_.size(); ++i)
        if (agents_[i].has_socket(*inode))
          return i;
    return {};
  }

  // The relay goes on meanwhile: the answer may need other nodes.
  std::optional<http::client::response>
  call(std::size_t node, http::client::request what, span at_most) {
    http::client::settings how;
    how.host = host_and_port(plan_.host_of(node), http_port);
    std::atomic<bool> stops = false;
    what.stop = &stops;
    auto got = std::async(std::launch::async,
                          [&] { return http::client::client(how).call(what); });
    for (auto end = time_.now() + at_most;
         got.wait_for(0s) != std::future_status::ready; run_for(1ms))
      stops = time_.now() > end;
    auto answer = got.get();
    return answer ? std::optional(*std::move(answer)) : std::nullopt;
  }

  boost::json::value read(std::size_t node, http::client::request what) {
    auto got = call(node, std::move(what), own_answer_max);
    return json_of(got ? got->body : "");
  }

  // -- sim::testbed -----------------------------------------------------------

  sim::network& net() override { return net_; }
  sim::timeline& time() override { return time_; }
  std::size_t servers() const override { return plan_.servers; }

  // An event may call it again, and so pass the end of the outer call.
  bool run_for(span passing) override {
    for (auto end = time_.now() + passing; time_.now() < end;) {
      auto next = std::min(time_.next(), end);
      if (!pace_.reach(next))
        continue;
      time_.move_to(next);
      if (time_.next() <= next)
        time_.run_one();
    }
    return true;
  }

  std::string skip(span) override { return sim::only_simulated("time"); }

  sim::node_view look_at(std::size_t node) override {
    sim::node_view out{agents_[node].is_up(), agents_[node].is_paused()};
    if (!out.is_up || out.is_paused || node >= plan_.servers)
      return out;
    auto self = read(node, {.path = "/v1/agent/self"});
    auto& raft = member_of(member_of(self, "Stats"), "raft");
    out.leads = text_of(raft, "state") == "Leader";
    out.in_term = number_in(raft, "term");
    out.applied = number_in(raft, "applied_index");
    out.is_settled = true; // an agent tells only what it has applied
    return out;
  }

  void crash(std::size_t node) override { agents_[node].kill(); }
  std::string start(std::size_t node) override {
    auto ok = agents_[node].start();
    return ok ? "" : ok.failure().text;
  }
  void set_paused(std::size_t node, bool on) override {
    agents_[node].set_paused(on);
  }

  void transfer(std::size_t from, std::optional<std::size_t> to) override {
    http::client::request what{"POST", "/v1/operator/raft/transfer-leader"};
    if (to)
      what.query.emplace_back("id", layout::id_of(*to));
    call(from, std::move(what), own_answer_max);
  }

  sim::told ask(std::size_t node, const sim::client_step& what,
                span at_most) override {
    auto got = call(node, request_of(what), at_most);
    return got ? told_of(*got) : sim::told();
  }

  std::uint64_t digest_of(std::size_t node) override {
    auto got =
        call(node, request_of({sim::client_verb::list, "", "", 0, {}, true}),
             own_answer_max);
    return std::hash<std::string>()(got ? got->body : "");
  }

  layout plan_;
  std::string folder_;
  sim::system_config config_;
  caf::actor_system system_{config_};
  sim::timeline time_;
  sim::trace trace_;
  sim::network net_;
  io::loop loop_{system_};
  pacer pace_{loop_, time_, 1};
  relay relay_;
  std::vector<agent_process> agents_;
};

} // namespace

std::unique_ptr<cluster> make_processes(const layout& plan) {
  return std::make_unique<processes>(plan);
}

} // namespace praetor::actors::lab
