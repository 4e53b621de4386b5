// snapshot agent: saves snapshots on a schedule, one agent of several.

#include "http/cli/commands.hpp"
#include "http/cli/lock_holder.hpp"
#include "http/cli/session.hpp"
#include "http/cli/snapshot/snapshot_agent_settings.hpp"
#include "http/cli/snapshot/snapshot_file.hpp"
#include "http/cli/snapshot/stored_files.hpp"
#include "http/cli/text.hpp"
#include "http/json/text_file.hpp"
#include "protocol/base/backup_retention.hpp"
#include "protocol/base/strings.hpp"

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
// How soon a change of the servers is recorded in the directory.
constexpr span servers_poll = 10s;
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

  result<backup_servers> fetch_servers() const;
  status mark(wall_ns time, const std::string& writer,
              const backup_servers& servers) const;
  /// Records a change of the servers, and finds their newest snapshot.
  void follow_servers();
  status expire(const std::vector<stored_file>& files, wall_ns saved_at,
                const backup_servers& servers);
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
  std::string id_;                // of the service
  std::optional<wall_ns> newest_; // of this cluster's snapshots
  bool is_registered_ = false;
  std::chrono::steady_clock::time_point told_{};
};

result<backup_servers> snapshot_saver::fetch_servers() const {
  auto request = api_.read("/v1/operator/raft/configuration");
  request.stop = &stop_requested();
  auto response = api_.call(request);
  if (!response)
    return response.failure();
  if (response->status != 200)
    return client::unexpected(*response);
  auto document = parse_json_document(response->body);
  if (!document)
    return document.failure();
  backup_servers servers;
  for (const auto& server : items_of(member_of(*document, "Servers")))
    servers[text_of(server, "ID")] = text_of(server, "Address");
  return servers;
}

status snapshot_saver::mark(wall_ns time, const std::string& writer,
                            const backup_servers& servers) const {
  auto file = file_stream::create_secret(
      given_.path + "/" + marker_file_name(time, writer, servers));
  return file ? file->sync() : file.failure();
}

void snapshot_saver::follow_servers() {
  auto servers = fetch_servers();
  auto files = list_stored_files(given_.path);
  if (!servers || !files)
    return; // the next snapshot reports the cause
  const backup_inventory inventory(*files);
  auto writer = inventory.writer_of(*servers);
  if (auto latest = inventory.latest(
          writer, now() + std::min<span>(given_.interval, 1h).count()))
    newest_ = std::max(newest_.value_or(0), latest->created_at);
  if (inventory.needs_marker(writer, *servers))
    if (auto ok = mark(now(), writer, *servers); !ok)
      say("WARN", "Failed to record the servers: " + ok.failure().text);
}

status snapshot_saver::expire(const std::vector<stored_file>& files,
                              wall_ns saved_at, const backup_servers& servers) {
  const backup_inventory inventory(files);
  auto writer = inventory.writer_of(servers);
  if (writer.empty())
    writer = new_backup_writer(servers, saved_at);
  if (auto ok = mark(saved_at, writer, servers); !ok)
    return ok;
  if (auto others = inventory.describe_others(writer, given_.path);
      !others.empty())
    say("WARN",
        "Snapshots that are not marked as this cluster's never expire: " +
            others);
  auto expired = inventory.expired_files(writer, saved_at, given_.retention());
  for (const auto& file : files)
    if (is_incomplete_backup(file.name))
      expired.push_back(file.name);
  return remove_stored_files(given_.path, expired);
}

status snapshot_saver::save() {
  auto there = list_stored_files(given_.path);
  if (!there)
    return there.failure();
  auto servers = fetch_servers();
  auto ask = api_.read("/v1/snapshot");
  ask.stop = &stop_requested();
  auto made = now();
  fs::path folder(given_.path);
  auto response = save_snapshot(
      api_, ask, (folder / backup_name(made)).string(),
      (folder / incomplete_backup_name(made)).string(), c_.to.err);
  if (!response)
    return response.failure();
  // The token may lack operator:read.
  if (auto list = response->headers["x-praetor-servers"];
      !servers && !list.empty()) {
    servers = backup_servers();
    for (const auto& server : split_on(list, ','))
      if (auto fields = split_on(server, '='); fields.size() == 2)
        servers->emplace(fields[0], fields[1]);
  }
  say("INFO", "Saved snapshot: id=" + std::to_string(made));
  newest_ = made;
  if (auto ok = servers ? expire(*there, made, *servers) : servers.failure();
      !ok)
    say("WARN", "Failed to remove old snapshots: " + ok.failure().text);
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
  std::chrono::steady_clock::time_point next_poll{};
  while (!stop_requested() && !session.lost()) {
    if (auto time = std::chrono::steady_clock::now(); time >= next_poll) {
      next_poll = time + servers_poll;
      follow_servers();
    }
    auto pause = until_next_backup(newest_, now(), given_.interval);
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
