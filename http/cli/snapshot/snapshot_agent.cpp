// snapshot agent: saves snapshots on a schedule, one agent of several.

#include "http/cli/commands.hpp"
#include "http/cli/lock_holder.hpp"
#include "http/cli/session.hpp"
#include "http/cli/snapshot/snapshot_agent_settings.hpp"
#include "http/cli/snapshot/snapshot_file.hpp"
#include "http/cli/text.hpp"
#include "http/json/text_file.hpp"
#include "protocol/base/backup_names.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>

namespace praetor::http::cli {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

// How soon a signal is noticed.
constexpr std::chrono::milliseconds nap = 100ms;
// Pause after a failure, unless the interval is shorter.
constexpr span save_retry = 10s;
// The TTL of the check that says that the agent is alive; renewed twice in it.
constexpr span alive_ttl = 30s;

wall_ns now() {
  return std::chrono::duration_cast<span>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

class snapshot_saver {
public:
  snapshot_saver(call& c, client::client& api,
                 const snapshot_agent_settings& given)
      : c_(c), api_(api), given_(given),
        id_(given.service + ":" + std::to_string(now())) {}

  int run();

private:
  void say(const char* level, const std::string& text) {
    c_.say(format_rfc3339(now() / 1'000'000'000 * 1'000'000'000) + " [" +
           level + "] snapshot: " + text);
  }

  result<std::vector<std::string>> files() const;
  status save();
  /// Saves whenever it is time, as long as this agent's turn lasts.
  void act(const kept_session& session);
  /// Waits for the turn, and takes it.
  void take_turn();
  /// Sleeps; false once the process is to end.
  bool wait(span pause);

  void register_service();
  void tell_alive();
  void deregister_service();

  call& c_;
  client::client& api_;
  const snapshot_agent_settings& given_;
  std::string id_; // of the service
  bool is_registered_ = false;
  std::chrono::steady_clock::time_point told_{};
};

result<std::vector<std::string>> snapshot_saver::files() const {
  std::error_code why;
  std::vector<std::string> names;
  fs::directory_iterator at(given_.path, why);
  for (; !why && at != fs::directory_iterator(); at.increment(why))
    names.push_back(at->path().filename().string());
  if (why)
    return fail(errc::io, "open " + given_.path + ": " + why.message());
  return names;
}

status snapshot_saver::save() {
  auto there = files();
  if (!there)
    return there.failure();
  auto ask = api_.read("/v1/snapshot");
  ask.stop = &stop_requested();
  auto made = now();
  fs::path folder(given_.path);
  if (auto ok = save_snapshot(api_, ask, (folder / backup_name(made)).string(),
                              (folder / incomplete_backup_name(made)).string(),
                              c_.to.err);
      !ok)
    return ok.failure();
  say("INFO", "Saved snapshot: id=" + std::to_string(made));
  there->push_back(backup_name(made));
  for (auto& name :
       old_backups(*there, static_cast<std::size_t>(given_.retain))) {
    std::error_code why;
    fs::remove(folder / name, why);
    if (why)
      say("WARN",
          "Failed to remove old snapshot " + name + ": " + why.message());
  }
  return {};
}

bool snapshot_saver::wait(span pause) {
  auto until = std::chrono::steady_clock::now() + pause;
  while (!stop_requested() && std::chrono::steady_clock::now() < until) {
    std::this_thread::sleep_for(nap);
    tell_alive();
  }
  return !stop_requested();
}

void snapshot_saver::act(const kept_session& session) {
  std::int64_t failures = 0;
  while (!stop_requested() && !session.lost()) {
    auto there = files();
    auto pause =
        there ? until_next_backup(newest_backup(*there), now(), given_.interval)
              : span{};
    if (pause > span{}) {
      wait(std::min<span>(pause, 1s)); // to notice the end of the session
      continue;
    }
    if (auto ok = save(); ok) {
      failures = 0;
      continue;
    } else if (!stop_requested()) {
      say("ERR", "Snapshot failed (will retry): " + ok.failure().text);
    }
    if (++failures >= given_.failures_max) {
      say("ERR", "Giving up leadership after " + std::to_string(failures) +
                     " failures");
      return;
    }
    wait(std::min(save_retry, given_.interval));
  }
}

void snapshot_saver::take_turn() {
  kept_session::options how;
  how.name = "Consul Snapshot Agent";
  auto session = kept_session::create(api_, how);
  if (!session)
    return say("ERR", "Failed to create a session (will retry): " +
                          session.failure().text);
  auto lock = hold_key(api_, given_.lock_key, (*session)->id());
  say("INFO", "Waiting to obtain leadership...");
  while (!stop_requested() && !(*session)->lost()) {
    tell_alive();
    auto ours = lock->attempt(alive_ttl / 3);
    if (!ours && !stop_requested())
      return say("ERR", "Failed to acquire the lock (will retry): " +
                            ours.failure().text);
    if (ours && *ours) {
      say("INFO", "Obtained leadership");
      act(**session);
      static_cast<void>(lock->release()); // else it ends with the session
      return;
    }
  }
}

void snapshot_saver::register_service() {
  if (given_.service.empty())
    return;
  boost::json::object check{
      {"CheckID", id_ + ":alive"},
      {"Name", "Consul Snapshot Agent Alive"},
      {"TTL", std::to_string(alive_ttl / 1s) + "s"},
      {"Status", "passing"},
      {"DeregisterCriticalServiceAfter",
       std::to_string(given_.deregister_after / 1s) + "s"}};
  auto ask = api_.write("PUT", "/v1/agent/service/register");
  ask.body = compact(boost::json::object{
      {"ID", id_}, {"Name", given_.service}, {"Check", std::move(check)}});
  auto done = api_.call_ok(ask);
  is_registered_ = done.has_value();
  if (!done)
    say("WARN", "Failed to register the service " + given_.service + ": " +
                    done.failure().text);
}

void snapshot_saver::tell_alive() {
  auto at = std::chrono::steady_clock::now();
  if (!is_registered_ || at - told_ < alive_ttl / 2)
    return;
  told_ = at;
  auto ask = api_.write("PUT", "/v1/agent/check/pass/" + id_ + ":alive");
  ask.stop = &stop_requested();
  // The agent may have been started anew, without the service.
  if (auto got = api_.call(ask); got && got->status == 404)
    register_service();
}

void snapshot_saver::deregister_service() {
  if (is_registered_)
    static_cast<void>(
        api_.call(api_.write("PUT", "/v1/agent/service/deregister/" + id_)));
}

int snapshot_saver::run() {
  if (given_.interval == span{}) {
    auto ok = save();
    return ok ? 0 : c_.refuse("Snapshot failed", ok);
  }
  say("INFO", "Snapshot agent running");
  register_service();
  do
    take_turn();
  while (wait(save_retry));
  deregister_service();
  return 0;
}

} // namespace

int snapshot_agent(call& c) {
  snapshot_agent_settings given;
  given.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  for (auto& name : std::vector<std::string>(given.files)) {
    auto bytes = client::read_file(name);
    auto text = bytes ? decode_text(*std::move(bytes)) : bytes;
    if (!text)
      return c.refuse("Error reading " + name, text);
    if (auto ok = read_agent_file(*text, given, c.how); !ok)
      return c.refuse("Error reading " + name, ok);
  }
  // Once more: flags win over files.
  if (auto code = c.parse())
    return *code;
  if (!c.arguments().empty())
    return c.refuse(c.excess(0));
  if (auto problem = problem_with(given); !problem.empty())
    return c.refuse(problem);
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  stop_requested(); // from here on a signal ends the work in good order
  return snapshot_saver(c, *api, given).run();
}

} // namespace praetor::http::cli
