// Thousands of client agents in one thread, for agents.py. They send real
// servers what real agents send, by the same encoders, and keep no more state
// than that takes. Each line of the standard input names a phase; its end is
// answered by a line "requests bytes_sent bytes_received p50_ms p99_ms max_ms".
//
//     agents COUNT CONNECTIONS_EACH OWN_ADDRESS SERVER...

#include "tests/bench/simulated_members.hpp"

#include "actors/lookups/servers/server_client.hpp"
#include "actors/messages/type_table.hpp"
#include "actors/node/carrier.hpp"
#include "actors/serving/rpc/status_probe.hpp"
#include "actors/transport/link.hpp"
#include "actors/transport/link_codec.hpp"
#include "protocol/agent/core.hpp"
#include "tests/bench/deploy_lag.hpp"
#include "tests/bench/followed_names.hpp"
#include "tests/support/proposals.hpp"

#include <caf/actor_system_config.hpp>

#include <iostream>
#include <span>
#include <sys/epoll.h>

namespace praetor::bench {
namespace {

using namespace actors;
namespace io = actors::io;
using namespace std::chrono_literals;
using io::steady_now;

constexpr int server_port = 8300;
constexpr std::size_t under_way_max = 256;
// All agents together, as they space their updates (coordinates.cpp).
constexpr int coordinates_per_second = 64;

struct connection {
  int socket = -1;
  bool has_hello = false;
  std::string hello;
  io::frame_reader frames;
  instant last_sent{};
  std::map<std::uint64_t, instant> asked; // by the number of the request
};

class fleet {
public:
  fleet(caf::actor_system& system, std::size_t count, std::size_t each,
        const std::string& own, std::vector<std::string> servers)
      : system_(system), count_(count), each_(each), servers_(servers),
        members_(count, own, servers, traffic_), links_(count * each) {
    for (int socket : members_.sockets())
      listen(socket, links_.size());
  }

  void run(const std::string& phase) {
    traffic_ = {};
    took_.clear();
    if (phase == "join")
      members_.join([this] { turn(0); });
    else if (phase == "register")
      for_all([this](std::size_t i) { begin(i); });
    else if (phase == "checks")
      for_all([this](std::size_t i) { tell_check(i); });
    else if (phase == "watch")
      watch();
    else if (phase == "change")
      change();
    else if (phase == "fill")
      for_all([this](std::size_t i) { replace_instance(i); });
    else if (phase == "subscribe")
      subscribe();
    else if (phase == "deploy")
      deploy();
    else if (phase.starts_with("follow "))
      follow(std::stoul(phase.substr(phase.find(' '))));
    else if (phase == "churn")
      churn();
    else if (phase == "gather" || phase == "leave")
      move_all(phase == "leave");
    else
      for (auto end = steady_now() + std::stoi(phase) * 1s; steady_now() < end;)
        turn(5);
    std::ranges::sort(took_);
    auto share = [&](std::size_t percent) {
      return took_.empty() ? 0.0
                           : took_[(took_.size() - 1) * percent / 100] / 1.0ms;
    };
    std::cout << took_.size() << ' ' << traffic_.sent << ' '
              << traffic_.received << ' ' << share(50) << ' ' << share(99)
              << ' ' << share(100) << std::endl;
  }

  /// Serves sockets and timers for at most so long. True if a phase is named.
  bool turn(int wait_ms) {
    std::array<epoll_event, 256> ready;
    int found = ::epoll_wait(epoll_, ready.data(), ready.size(), wait_ms);
    for (auto& one : std::span(ready).first(std::max(found, 0)))
      one.data.u64 < links_.size() ? read(links_[one.data.u64])
                                   : members_.serve();
    live();
    return is_readable(STDIN_FILENO);
  }

private:
  void listen(int socket, std::uint64_t number) {
    epoll_event wanted{EPOLLIN, {.u64 = number}};
    must(::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket, &wanted), "epoll_ctl");
  }

  template <class Step>
  void for_all(Step step) {
    for (std::size_t i = 0; i < count_; ++i) {
      while (under_way_ >= under_way_max)
        turn(5);
      step(i);
      if (i % 64 == 0)
        turn(0);
    }
    while (under_way_ > 0)
      turn(5);
  }

  // -- what an agent does

  void connect(std::size_t i, std::size_t k, std::size_t server) {
    auto& one = links_[i * each_ + k];
    one.socket = dial(servers_[server], server_port);
    listen(one.socket, i * each_ + k);
    write(one, io::encode(io::link_hello{all_clusters, members_.id(i), 1,
                                         io::priority::bulk}));
  }
  void begin(std::size_t i) {
    for (std::size_t k = 0; k < each_; ++k)
      connect(i, k, (i + k) % servers_.size());
    ++connected_;
    compare(i);
    auto command = with_check(i, model::check_status::critical);
    command.service.emplace();
    command.service->id = command.service->name = command.checks[0].service_id;
    command.service->port = 8080;
    propose(i, command);
  }

  model::catalog_register with_check(std::size_t i, const char* status) const {
    model::catalog_register command;
    command.node = members_.node(i);
    auto& check = command.checks.emplace_back();
    check.node = command.node.name;
    check.service_id = "service-" + std::to_string(i % 100);
    check.id = check.name = "service:" + check.service_id;
    check.status = status;
    return command;
  }

  void tell_check(std::size_t i) {
    propose(i, with_check(i, model::check_status::passing));
  }

  void compare(std::size_t i) {
    ask(i, rpc_server_name, at::sync::value, members_.node(i).name);
  }

  void propose(std::size_t i, const model::command& command) {
    ask(i, cluster_client_name, at::propose::value,
        tests::received_proposal(model::encode(command)));
  }

  void call(std::size_t i, const char* method, std::string target,
            std::string body = {}) {
    ask(i, rpc_server_name, at::call::value,
        remote_request{number_,
                       members_.node(i).name,
                       method,
                       std::move(target),
                       {},
                       std::move(body)});
  }

  void tell_place(std::size_t i) {
    call(i, "PUT", "/v1/coordinate/update",
         R"({"Node":")" + members_.node(i).name +
             R"(","Coord":{"Vec":[0.001,0,0,0,0,0,0,0],"Error":1.5,)"
             R"("Adjustment":0,"Height":0.00001}})");
  }

  // agents.py has written the key; its index is the first line after the phase.
  void watch() {
    std::string index;
    std::getline(std::cin, index);
    for (std::size_t i = 0; i < count_; ++i) {
      call(i, "GET", "/v1/kv/watched?wait=5m&index=" + index);
      turn(0);
    }
  }

  void change() {
    for (auto& one : links_)
      for (auto& [number, since] : one.asked)
        since = steady_now();
    call(0, "PUT", "/v1/kv/watched", "changed");
    while (under_way_ > 0)
      turn(5);
  }

  void replace_instance(std::size_t i) {
    auto command = with_check(i, model::check_status::passing);
    auto& check = command.checks.front();
    check.id = check.service_id = "big";
    check.output = std::string(120, 'x') + std::to_string(number_);
    command.service = {
        .id = "big",
        .name = "big",
        .tags = {"http", "prod", std::string(80, 't')},
        .meta = {{{"allocation", deploy_lag::stamp(steady_now())}}},
        .port = 8080};
    propose(i, command);
  }

  void fetch_view(std::size_t i) {
    auto fetch = lag_.fetch(i);
    fetch.ticket = number_;
    fetch.node = members_.node(i).name;
    ask(i, rpc_server_name, at::call::value, std::move(fetch));
  }

  // Each server lists the service once, as it would for its first agent.
  void subscribe() {
    lag_.copy_first_view(count_);
    for (std::size_t i = 0; i < servers_.size(); ++i)
      fetch_view(i);
    while (under_way_ > 0)
      turn(5);
    lag_.copy_first_view(count_);
    is_following_ = true;
    for (std::size_t i = 0; i < count_; ++i) {
      fetch_view(i);
      turn(0);
    }
  }

  // Replaces each instance once, 100 per second. The times are those by which
  // the agents' views are behind.
  void deploy() {
    lag_.records = 0;
    auto due = steady_now();
    for (std::size_t i = 0; i < count_; turn(1))
      for (; i < count_ && due <= steady_now(); due += 10ms)
        replace_instance(i++);
    while (under_way_ > count_ || lag_.records < count_ * count_)
      turn(5);
  }

  void send_unawaited(std::size_t i, remote_request request) {
    request.node = members_.node(i).name;
    ask(i, rpc_server_name, at::call::value, std::move(request));
    under_way_ -= links_[i * each_].asked.erase(number_ - 1);
  }

  void follow(std::size_t names) {
    is_following_ = true;
    for_all([&](std::size_t i) {
      send_unawaited(i, names_.follow(i, names));
      ask(i, rpc_server_name, at::call::value, names_.fetch(i));
    });
  }

  // Each followed service changes once, within the time of one poll.
  void churn() {
    constexpr auto services = followed_names::changing_services;
    for (std::size_t i = 0; i < services; ++i) {
      auto command = with_check(i, model::check_status::passing);
      command.checks.front().output = std::to_string(number_);
      propose(i, command);
      for (auto end = steady_now() + notices::poll_wait / int{services};
           steady_now() < end;)
        turn(5);
    }
  }

  // All agents move to the first server, or away from it, within one interval
  // of their pings.
  void move_all(bool is_away) {
    auto due = steady_now();
    for (std::size_t i = 0; i < count_; turn(1))
      for (; i < count_ && due <= steady_now(); ++i) {
        due += ping_interval() / count_;
        auto& old = links_[i * each_];
        under_way_ -= old.asked.size();
        ::close(std::exchange(old, {}).socket);
        connect(i, 0, is_away ? 1 + i % (servers_.size() - 1) : 0);
        ask(i, rpc_server_name, at::call::value, make_status_probe());
        fetch_view(i);
      }
    while (under_way_ > count_)
      turn(5);
  }
  span ping_interval() const {
    return agent::server_selector::ping_interval *
           static_cast<int>(std::min<std::size_t>(1 + count_ / 2000, 3));
  }
  void on_patch(std::size_t i, const remote_reply& reply) {
    took_.push_back(lag_.on_patch(i, reply, steady_now()));
    if (is_following_)
      fetch_view(i);
  }

  // What agents do by themselves, spread evenly over time.
  void live() {
    auto now = steady_now();
    members_.probe(now);
    auto agents = static_cast<span::rep>(count_);
    if (connected_ == count_) {
      for (auto step = agent::sync_interval / agents;
           comparisons_.is_due(now, step);)
        compare(comparisons_.count % count_);
      auto pause =
          std::max(span(15s), span(1s) * agents / coordinates_per_second);
      for (auto step = pause * 3 / 2 / agents; places_.is_due(now, step);)
        tell_place(places_.count % count_);
    }
    // A limit for each turn keeps a saturated generator responsive.
    for (int left = is_following_ ? 32 : 0;
         left > 0 && probes_.is_due(now, ping_interval() / agents); --left)
      send_unawaited(probes_.count % count_, make_status_probe());
    auto interval = io::link_limits().ping_interval;
    for (auto step = interval / 2 / std::ssize(links_);
         pings_.is_due(now, step);)
      if (auto& one = links_[pings_.count % links_.size()];
          one.socket >= 0 && now - one.last_sent >= interval) {
        std::vector<char> frame(io::frame_header_bytes);
        io::put_header(frame, 0, {});
        write(one, {frame.data(), frame.size()});
      }
  }

  // -- connections

  template <class... Ts>
  void ask(std::size_t i, caf::atom_value whom, Ts... what) {
    auto& by = links_[i * each_];
    std::vector<char> frame;
    io::frame_header head{io::frame_kind::request, number_++,
                          static_cast<std::uint64_t>(whom)};
    auto message = caf::make_message(std::move(what)...);
    auto ok = io::append_frame(system_, frame, head, message.content());
    PRAETOR_ASSERT(ok);
    by.asked[head.id] = steady_now();
    ++under_way_;
    write(by, {frame.data(), frame.size()});
  }

  void write(connection& to, std::string_view bytes) {
    send_all(to.socket, bytes, traffic_);
    to.last_sent = steady_now();
  }

  void read(connection& from) {
    std::array<char, 16384> room;
    auto size = ::recv(from.socket, room.data(), room.size(), 0);
    must(size > 0 ? 0 : -1, "a server has closed a connection");
    traffic_.received += static_cast<std::size_t>(size);
    std::string_view bytes(room.data(), static_cast<std::size_t>(size));
    if (!from.has_hello) {
      auto hello = io::decode_hello(from.hello.append(bytes));
      PRAETOR_ASSERT(hello);
      if (!*hello)
        return;
      from.has_hello = true;
      bytes = std::string_view(from.hello).substr((*hello)->size);
    }
    auto ok = from.frames.feed(bytes, [&](std::string_view frame) {
      on_frame(from, frame);
      return true;
    });
    PRAETOR_ASSERT(ok);
  }

  void on_frame(connection& from, std::string_view frame) {
    auto head = io::decode_header(frame);
    PRAETOR_ASSERT(head);
    if (head->kind == io::frame_kind::ping)
      return;
    auto answer = io::read_payload(system_, head->kind,
                                   frame.substr(io::frame_header_bytes));
    PRAETOR_ASSERT(answer);
    if (auto why = fault_of(*answer); !why.empty())
      give_up("a request has failed: " + why);
    const auto agent = static_cast<std::size_t>(&from - links_.data()) / each_;
    if (answer->match_elements<remote_reply>() && names_.is_active())
      for (auto& next : names_.on_reply(agent, answer->get_as<remote_reply>(0)))
        send_unawaited(agent, std::move(next));
    else if (answer->match_elements<remote_reply>() &&
             answer->get_as<remote_reply>(0).content_type ==
                 view_protocol::patch_type)
      on_patch(agent, answer->get_as<remote_reply>(0));
    else if (!is_following_)
      took_.push_back(steady_now() - from.asked.at(head->id));
    under_way_ -= from.asked.erase(head->id);
  }

  static std::string fault_of(const caf::message& answer) {
    if (answer.match_elements<model::outcome>())
      return answer.get_as<model::outcome>(0).failure.text;
    if (answer.match_elements<node_slice>())
      return answer.get_as<node_slice>(0).failure.text;
    if (!answer.match_elements<remote_reply>())
      return caf::to_string(answer);
    auto& reply = answer.get_as<remote_reply>(0);
    return reply.status == 200 ? "" : reply.failure.text + reply.body + ".";
  }

  caf::actor_system& system_;
  std::size_t count_;
  std::size_t each_; // connections of an agent; it asks by the first
  std::vector<std::string> servers_;
  int epoll_ = ::epoll_create1(0);
  traffic traffic_;
  simulated_members members_;
  std::vector<connection> links_;
  std::size_t connected_ = 0;
  std::size_t under_way_ = 0;
  std::uint64_t number_ = 1;
  std::vector<span> took_;
  deploy_lag lag_;
  followed_names names_;
  bool is_following_ = false;
  pace comparisons_, places_, pings_, probes_;
};

} // namespace
} // namespace praetor::bench

int main(int argc, char** argv) {
  using namespace praetor;
  if (argc < 5)
    bench::give_up("agents COUNT CONNECTIONS_EACH OWN_ADDRESS SERVER...");
  caf::actor_system_config config;
  actors::register_messages(config);
  config.set("scheduler.policy", caf::atom("sharing"));
  caf::actor_system system(config);
  bench::fleet all(system, std::stoul(argv[1]), std::stoul(argv[2]), argv[3],
                   {argv + 4, argv + argc});
  for (std::string phase;; all.run(phase)) {
    while (!all.turn(5)) {
    }
    if (!std::getline(std::cin, phase))
      ::_exit(0);
  }
}
