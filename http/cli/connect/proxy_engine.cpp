#include "http/cli/connect/proxy_engine.hpp"

#include "http/cli/connect/envoy_bootstrap.hpp"
#include "http/json/read.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"

#include <condition_variable>
#include <mutex>
#include <set>
#include <thread>

namespace praetor::http::cli {
namespace {

// A signal cannot wake a condition variable, so its flag is looked at so often.
constexpr span signal_look = std::chrono::milliseconds(100);
constexpr span heartbeat_interval = std::chrono::seconds(10);

// Answers on their way from the threads that ask to the one that plans.
struct answer_inbox {
  std::mutex mutex;
  std::condition_variable changed;
  std::map<std::string, xds::answer_ptr> news;
};

client::request request_for(const std::string& target) {
  auto parts = split_target(target);
  client::request out;
  PRAETOR_ASSERT(parts);
  out.path = percent_decode(parts->path).value_or("");
  parse_query(parts->query, out.query);
  return out;
}

// One blocking query after the other, on a thread of its own.
class question_thread {
public:
  question_thread(const client::client& api, const std::string& question,
                  answer_inbox& to, proxy_engine& log)
      : to_(to), thread_([&, question] { follow(api, question, log); }) {}

  ~question_thread() {
    stop();
    thread_.join();
  }

  void stop() {
    std::lock_guard guard(to_.mutex);
    stops_ = true;
    to_.changed.notify_all();
  }
  bool has_ended() const { return has_ended_; }

private:
  void follow(const client::client& api, const std::string& question,
              proxy_engine& log) {
    xds::follower follows(question, [&](const job_status& job) {
      if (job.failures > 0 && !stops_)
        log.warn("failed to query the agent, will retry: " + job.name + ": " +
                 job.last_error.text);
    });
    while (!stops_) {
      auto asked = request_for(follows.target());
      asked.stop = &stops_;
      auto next = follows.take(client::to_api_response(api.call(asked)));
      std::unique_lock guard(to_.mutex);
      if (stops_)
        break;
      if (next.news)
        to_.news[question] = follows.newest();
      to_.changed.notify_all();
      to_.changed.wait_for(guard, next.pause, [&] { return stops_.load(); });
    }
    has_ended_ = true;
  }

  answer_inbox& to_;
  std::atomic<bool> stops_ = false;
  std::atomic<bool> has_ended_ = false;
  std::thread thread_;
};

class proxy_runner {
public:
  proxy_runner(const client::client& api, const proxy_source& from,
               proxy_engine& engine)
      : api_(api), from_(from), engine_(engine) {}
  ~proxy_runner() {
    for (auto& [question, one] : asking_)
      one->stop(); // all at once: each takes up to a second
  }

  status run() {
    auto& stops = stop_requested();
    auto beat_due = std::chrono::steady_clock::now();
    for (bool has_news = true; !stops; has_news = take_news()) {
      auto now = std::chrono::steady_clock::now();
      bool is_due = listens_ && now >= beat_due;
      // A port that was taken may be free by now.
      auto ok = has_news || is_due ? plan() : status();
      if (is_due)
        beat_due = now + heartbeat_interval;
      if (ok && is_due && from_.heartbeat)
        ok = from_.heartbeat();
      if (!ok && !listens_)
        return ok;
      if (!ok)
        engine_.warn(ok.failure().text);
    }
    return {};
  }

private:
  bool take_news() {
    std::erase_if(ending_, [](auto& one) { return one->has_ended(); });
    std::unique_lock guard(inbox_.mutex);
    bool has_news = inbox_.changed.wait_for(
        guard, signal_look, [&] { return !inbox_.news.empty(); });
    for (auto& [question, answer] : std::exchange(inbox_.news, {}))
      known_.learn(question, answer);
    return has_news;
  }

  // A target whose name is not known is left out.
  void resolve_names(xds::tunnel_listener& one) {
    one.address = resolve_host(one.address).value_or(one.address);
    for (auto& each : one.targets) {
      auto found = resolve_host(each.address);
      if (!found)
        engine_.warn("failed to resolve upstream host: " + each.address);
      each.address = found.value_or("");
    }
    std::erase_if(one.targets, [](auto& each) { return each.address.empty(); });
  }

  void report_faults(const xds::safeguards& now) {
    if (!now.inbound_fault.empty() &&
        now.inbound_fault != reported_.inbound_fault)
      engine_.warn(now.inbound_fault + "; all inbound connections are denied");
    if (!now.outbound_fault.empty() &&
        now.outbound_fault != reported_.outbound_fault)
      engine_.warn(now.outbound_fault + "; all upstreams are disabled");
    reported_ = now;
  }

  void report_peers(const xds::tunnel_plan& tunnels) {
    std::set<std::string> warnings;
    if (!tunnels.startup_fault.empty())
      warnings.insert(tunnels.startup_fault);
    for (auto& listener : tunnels.listeners)
      if (listener.omits_peer)
        warnings.insert("upstream " + listener.name +
                        ": targets in peers require Envoy");
    for (auto& warning : warnings)
      if (!peer_warnings_.contains(warning))
        engine_.warn(warning);
    peer_warnings_ = std::move(warnings);
  }

  // Without a valid token, a new deny intention would never arrive.
  void deny_inbound() {
    auto closed = std::exchange(applied_, std::nullopt);
    if (!closed)
      return;
    closed->permissions.clear();
    closed->allows_by_default = false;
    auto ok = engine_.apply(*closed);
    engine_.warn(
        ok ? "the ACL token was rejected; all inbound connections are denied"
           : ok.failure().text);
  }

  status plan() {
    xds::mesh all(known_, agent_);
    auto of_flags = xds::read_registration(canonical_json(from_.registration));
    if (!of_flags)
      return of_flags.failure();
    auto made = plan_tunnels(
        all, from_.id.empty() ? &*of_flags : all.registration(from_.id));
    auto round = known_.conclude();
    for (auto& one : round.ended)
      ending_.emplace_back(std::move(asking_.extract(one).mapped()))->stop();
    for (auto& one : round.begun)
      asking_[one] =
          std::make_unique<question_thread>(api_, one, inbox_, engine_);
    // An agent without servers also responds with 403, which is no revocation.
    if (round.refusal && round.refusal->status() == 403 &&
        !is_token_unresolved(round.refusal->body()))
      deny_inbound();
    if (round.refusal)
      return fail(errc::denied, round.refusal->body());
    if (!made && made.failure().code == errc::bad_input)
      return made.failure();
    if (!made || !round.is_complete)
      return {};
    if (!listens_ && !made->startup_fault.empty())
      return bad_input(made->startup_fault);
    report_faults(made->safeguards);
    report_peers(*made);
    for (auto& one : made->listeners)
      resolve_names(one);
    auto ok = engine_.apply(*made);
    listens_ = listens_ || ok;
    applied_ = *std::move(made);
    return ok;
  }

  const client::client& api_;
  const proxy_source& from_;
  proxy_engine& engine_;
  xds::proxy_site agent_;
  xds::inquiry known_;
  xds::safeguards reported_;
  std::set<std::string> peer_warnings_;
  std::optional<xds::tunnel_plan> applied_;
  bool listens_ = false;
  answer_inbox inbox_;
  std::map<std::string, std::unique_ptr<question_thread>> asking_;
  std::vector<std::unique_ptr<question_thread>> ending_;
};

} // namespace

status run_proxy(const client::client& api, const proxy_source& from,
                 proxy_engine& engine) {
  return proxy_runner(api, from, engine).run();
}

} // namespace praetor::http::cli
