// A lab's cluster of real agents, each a process with a data directory.

#include "actors/base/wall_clock.hpp"
#include "actors/lab/cluster.hpp"
#include "actors/lab/dial.hpp"
#include "actors/lab/plain_socket.hpp"
#include "actors/lab/relay.hpp"
#include "actors/sim/world.hpp"
#include "http/cli/text.hpp"
#include "http/client/client.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/uri.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors::lab {
namespace {

using namespace std::chrono_literals;
using http::member_of;
using http::text_of;

// These two are of real time.
constexpr span agents_start_max = 60s;
// An agent tells its own state sooner, if it runs at all.
constexpr span own_answer_max = 1s;

// The agents' clocks move in steps: of so much real time, and at most so far.
constexpr span clock_step = 1ms;
constexpr span clock_step_max = 10ms;

constexpr span formation_look = 2ms;

constexpr double full_speed = lab_machine::full_speed;

boost::json::value json_of(const std::string& text) {
  auto read = http::parse_json_document(text);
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

// Flips a bit of what the oldest file in the folder holds.
void rot(const std::string& folder, std::uint64_t seed) {
  storage::posix_disk disk;
  auto names = disk.list(folder);
  if (!names || names->empty())
    return;
  auto path = folder + "/" + names->front();
  auto bytes = disk.read_all(path, std::numeric_limits<int>::max());
  auto file = disk.open(path, storage::open_mode::existing);
  auto last = bytes ? bytes->find_last_not_of('\0') : std::string::npos;
  if (!file || last == std::string::npos)
    return;
  auto at = prng(seed).below(last + 1);
  (void)(*file)->write_at(at,
                          std::string(1, static_cast<char>((*bytes)[at] ^ 1)));
}

// An answer in this version has no chunks, and ends with the connection.
constexpr std::string_view version = "HTTP/1.0";
constexpr std::string_view end_of_head = "\r\n\r\n";

std::string bytes_of(const http::client::request& what) {
  using namespace http::client;
  auto target = http::encode_path(what.path);
  char mark = '?';
  for (auto& [name, value] : what.query)
    target += std::exchange(mark, '&') + name + '=' + http::encode_query(value);
  return what.method + ' ' + target + ' ' + std::string(version) +
         "\r\nContent-Length: " + std::to_string(what.body.size()) +
         std::string(end_of_head) + what.body;
}

std::optional<http::client::response> response_in(const std::string& received) {
  auto head_size = received.find(end_of_head);
  if (!received.starts_with(version) || head_size == received.npos)
    return std::nullopt;
  return http::client::response{
      .status = std::strtol(received.c_str() + version.size(), nullptr, 10),
      .body = received.substr(head_size + end_of_head.size())};
}

class processes final : public cluster, private sim::testbed {
public:
  processes(const layout& plan, agents started)
      : plan_(plan), agents_(std::move(started)),
        net_(system_, time_, trace_, plan.seed,
             std::vector<std::string>(plan.size())),
        relay_(pace_, time_, net_, plan) {}

  sim::testbed& bed() override { return *this; }
  pacer& pace() override { return pace_; }

  status begin() override {
    loop_.turn({});
    if (auto ok = relay_.open(); !ok)
      return ok;
    for (std::size_t i = 0; i < plan_.size(); ++i)
      clocks_.emplace_back(time_, time_.now().time_since_epoch(), 0);
    auto ok = await_formation();
    day_one_ = wall_now() - time_.now().time_since_epoch().count();
    speed_ = plan_.speed;
    return ok;
  }

  void end() override { agents_.end(); }

private:
  status await_formation() {
    auto end = io::steady_now() + agents_start_max;
    for (std::size_t i = 0; i < plan_.size();) {
      if (!agents_[i].is_up()) {
        auto said = http::read_file(agents_.log_of(i));
        return fail(errc::io, "agent " + layout::name_of(i) +
                                  " exited: " + (said ? *said : ""));
      }
      if (io::steady_now() > end)
        return fail(errc::unavailable,
                    "failed to start the lab: timed out waiting for the nodes "
                    "to form a cluster");
      auto count = [&](const char* path) {
        return http::items_of(read(i, {.path = path})).size();
      };
      bool is_formed = count("/v1/catalog/nodes") == plan_.size() &&
                       count("/v1/status/peers") == plan_.servers;
      // Hastened time is work for the agents, and the next one is formed too.
      speed_ = is_formed ? 1 : full_speed;
      if (is_formed)
        ++i;
      else
        run_for(formation_look);
    }
    return {};
  }

  // Sets the pace, and returns how far the clocks may move at once.
  span choose_step() {
    auto speed = speed_;
    for (auto& one : agents_.all())
      if (auto most = one.machine().speed_max();
          most < speed && !one.is_paused() && one.is_up())
        speed = most;
    pace_.set_speed(speed);
    return std::min(std::chrono::ceil<span>(clock_step * speed),
                    clock_step_max);
  }

  void show_time() {
    for (std::size_t i = 0; i < plan_.size(); ++i) {
      auto& machine = agents_[i].machine();
      auto now = clocks_[i].now();
      machine.now = now;
      machine.wall =
          day_one_ ? *day_one_ + now.time_since_epoch().count() : wall_now();
      machine.speed = speed_;
    }
  }

  // Moves the clocks towards `end`, or serves the sockets.
  void advance(instant end) {
    auto next = std::min({time_.next(), end, time_.now() + choose_step()});
    if (!pace_.reach(next))
      return;
    time_.move_to(next);
    if (time_.next() <= next)
      time_.run_one();
    show_time();
  }

  // One HTTP request of the lab to a real agent. It is served by the lab's own
  // loop, which goes on relaying meanwhile: the answer may need other nodes.
  std::optional<http::client::response>
  call(std::size_t node, const http::client::request& what, span at_most) {
    int descriptor = dial({plan_.host_of(node), http_port});
    if (descriptor < 0)
      return std::nullopt;
    std::string received;
    auto socket = std::make_shared<plain_socket>(loop_, descriptor);
    socket->begin([&](std::string_view bytes) { received += bytes; }, [] {});
    socket->write({{bytes_of(what), nullptr}});
    auto end = time_.now() + at_most;
    // Hastened time does not make an agent answer sooner.
    auto real_end = io::steady_now() + std::min(at_most, own_answer_max);
    while (!socket->is_closed() &&
           (time_.now() <= end || io::steady_now() <= real_end))
      advance(instant::max());
    auto response = socket->is_closed() ? response_in(received) : std::nullopt;
    socket->end();
    return response;
  }

  boost::json::value read(std::size_t node, const http::client::request& what) {
    auto got = call(node, what, own_answer_max);
    return json_of(got ? got->body : "");
  }

  // -- sim::testbed -----------------------------------------------------------

  sim::network& net() override { return net_; }
  sim::timeline& time() override { return time_; }
  std::size_t servers() const override { return plan_.servers; }

  // An event may call it again, and so pass the end of the outer call.
  bool run_for(span passing) override {
    for (auto end = time_.now() + passing; time_.now() < end;)
      advance(end);
    return true;
  }

  void skip(span passing) override {
    speed_ = full_speed;
    run_for(passing);
    speed_ = plan_.speed;
  }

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

  sim::node_clock& clock_of(std::size_t node) override { return clocks_[node]; }

  void change_disk(std::size_t node, const sim::disk_step& how) override {
    agents_[node].is_up(); // an end that is noticed later would undo this
    auto& machine = agents_[node].machine();
    switch (how.state) {
    case sim::disk_state::ok:
      machine.is_disk_full = machine.do_syncs_fail = false;
      machine.sync_time = span{};
      break;
    case sim::disk_state::full:
      machine.is_disk_full = true;
      break;
    case sim::disk_state::failing_sync:
      machine.do_syncs_fail = true;
      break;
    case sim::disk_state::rot:
      rot(agents_.data_of(node) + "/raft/log", plan_.seed);
      break;
    case sim::disk_state::slow:
      machine.sync_time = how.time;
    }
  }

  void transfer(std::size_t from, std::optional<std::size_t> to) override {
    http::client::request what{"POST", "/v1/operator/raft/transfer-leader"};
    if (to)
      what.query.emplace_back("id", layout::id_of(*to));
    call(from, what, own_answer_max);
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
  agents agents_;
  sim::system_config config_;
  caf::actor_system system_{config_};
  sim::timeline time_;
  sim::trace trace_;
  sim::network net_;
  io::loop loop_{system_};
  pacer pace_{loop_, time_, 1};
  relay relay_;
  std::deque<sim::node_clock> clocks_; // by node
  double speed_ = full_speed;
  // What the calendar showed when the clocks showed 0. Until the cluster is
  // formed there is none, and the calendar is the machine's.
  std::optional<wall_ns> day_one_;
};

} // namespace

std::unique_ptr<cluster> make_processes(const layout& plan, agents started) {
  return std::make_unique<processes>(plan, std::move(started));
}

} // namespace praetor::actors::lab
