#include "actors/node/builtin_proxy.hpp"

#include "actors/base/environment.hpp"
#include "actors/base/log.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/config/loop_plan.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/net/sockets.hpp"
#include "actors/node/system_config.hpp"
#include "actors/proxies/tunnel.hpp"
#include "http/cli/connect/proxy_engine.hpp"

#include <csignal>
#include <future>

namespace praetor::actors {
namespace {

class builtin_proxy final : public http::cli::proxy_engine {
public:
  builtin_proxy() {
    performance_settings settings;
    settings.event_loops =
        parse_event_loops(environment_variable("PRAETOR_LOOPS"));
    auto plan = plan_loops(settings, process_cpu_budget());
    for (auto left = plan.count; left > 0; --left)
      workers_.push_back(std::make_unique<worker>(system_));
    for (auto& one : workers_)
      one->loop.start();
  }

  ~builtin_proxy() override {
    run_on(*workers_.front(), [&] { listeners_.clear(); });
    for (auto& one : workers_) {
      run_on(*one, [&] { one->tunnels.close_all(); });
      one->loop.stop();
    }
  }

  status apply(const http::xds::tunnel_plan& plan) override {
    auto setup = io::tunnel_setup::make(plan, setup_.get());
    if (!setup)
      return setup.failure();
    setup_ = *std::move(setup);
    for (auto& one : workers_)
      run_on(*one, [&] { one->tunnels.use(setup_); });
    status ok;
    run_on(*workers_.front(), [&] { ok = listen(plan); });
    return ok;
  }

  void warn(const std::string& line) override { log::warn("proxy: {}", line); }

private:
  using place = std::pair<std::string, int>;

  struct worker {
    explicit worker(caf::actor_system& system) : loop(system) {}
    io::loop loop;
    io::tunnels tunnels{loop.raw(), random_seed()};
  };

  static void run_on(worker& one, std::function<void()> work) {
    auto task = std::make_shared<std::packaged_task<void()>>(std::move(work));
    auto done = task->get_future();
    one.loop.post([task] { (*task)(); });
    done.wait();
  }

  status listen(const http::xds::tunnel_plan& plan) {
    std::map<place, std::string> wanted;
    for (auto& one : plan.listeners)
      wanted[{one.address, one.port}] = one.name.empty() ? "public" : one.name;
    std::erase_if(listeners_,
                  [&](auto& one) { return !wanted.contains(one.first); });
    status ok;
    for (auto& [at, name] : wanted) {
      if (listeners_.contains(at))
        continue;
      auto made = io::listener::tcp(
          at.first, at.second,
          [this, at = at](int socket, std::string) { deal_out(socket, at); });
      if (!made) {
        ok = made.failure();
        continue;
      }
      (listeners_[at] = *std::move(made))->start(workers_.front()->loop);
      log::info("proxy: Listening: listener={} address={}", name,
                host_and_port(at.first, at.second));
    }
    return ok;
  }

  void deal_out(int socket, const place& at) {
    auto& one = *workers_[next_++ % workers_.size()];
    one.loop.post(
        [&one, socket, at] { one.tunnels.open(socket, at.first, at.second); });
  }

  system_config config_{agent_config()};
  caf::actor_system system_{config_};
  std::vector<std::unique_ptr<worker>> workers_;
  io::tunnel_setup_ptr setup_;
  std::size_t next_ = 0;
  std::map<place, std::unique_ptr<io::listener>> listeners_;
};

} // namespace

std::shared_ptr<http::cli::proxy_engine>
start_builtin_proxy(const std::string& log_level, bool logs_json) {
  std::signal(SIGPIPE, SIG_IGN);
  // Every word that is no level has the number of this one.
  bool is_level = level_number(log_level) != level_number("info") ||
                  model::equal_folded(log_level, "info");
  if (!is_level ||
      !start_log({log_level, logs_json}, std::make_shared<log_hub>()))
    return nullptr;
  return std::make_shared<builtin_proxy>();
}

} // namespace praetor::actors
