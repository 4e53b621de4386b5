#include "actors/sim/applications/teams.hpp"

#include "protocol/agent/failure_holds.hpp"
#include "protocol/health/wording.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

constexpr span heartbeat_interval = 4s;
constexpr span sync_time_max = 5s; // while the host's other writes succeed
constexpr span crash_notice_max = 100ms;
constexpr span probe_time = 2ms;
constexpr std::uint16_t web_port = 80;

health::tcp_address web_address(std::string_view host) {
  return {parse_ip_address(host).value_or(ip_address()), web_port};
}

class model_listeners final : public praetor::io::listener_source {
public:
  model_listeners(const world_model& model, std::size_t host)
      : model_(model), host_(host) {}

  std::optional<ip_address>
  local_address(const health::tcp_address& target) override {
    return target.host;
  }
  result<praetor::io::listener_list> list() override {
    praetor::io::listener_list found;
    for (const auto& [key, running] : model_.processes)
      if (key.first == host_ && running.is_healthy && running.service == web)
        found.listeners.push_back(web_address(running.address));
    return found;
  }

private:
  const world_model& model_;
  std::size_t host_;
};

health::probe_result result_of(const model::check_definition& check,
                               bool passes) {
  health::probe_result found{passes ? "passing" : "critical",
                             passes ? "up" : "down"};
  if (check.service_id.empty() || check.tcp.empty())
    return found;
  found.dialed = {web_address(check.tcp.substr(0, check.tcp.find(':')))};
  if (!passes)
    found.output = health::dial_error(check.tcp, ECONNREFUSED);
  return found;
}

std::string registration_of(const std::string& id, const process& running) {
  auto rest =
      running.service == database
          ? fmt::format(R"("Tags": ["{}"], "EnableTagOverride": true, )"
                        R"("Check": {{"TTL": "15s"}})",
                        running.tag)
      : running.service == shop
          ? fmt::format(
                R"("Check": {{"HTTP": "http://{}", "Interval": "10s"}})",
                running.address)
          : fmt::format(R"("Check": {{"TCP": "{}:80", "Interval": "5s", )"
                        R"("DeregisterCriticalServiceAfter": "1m"}})",
                        running.address);
  return fmt::format(R"({{"Name": "{}", "ID": "{}", "Address": "{}", {}}})",
                     running.service, id, running.address, rest);
}

bool was_listed_since(const ledger& past, const instance_key& key,
                      instant time) {
  for (auto number = past.data.at(time); number < past.data.size(); ++number)
    if (past.data[number].instances.contains(key))
      return true;
  return false;
}

} // namespace

teams::teams(site& where) : site_(where) {
  site_.cluster.net().collects_dropped_requests = true;
  site_.cluster.member_rules().equip = [this](std::size_t host,
                                              agent_context& context) {
    std::erase_if(last_probes_,
                  [host](auto& entry) { return entry.first.first == host; });
    context.listeners = std::make_shared<model_listeners>(site_.model, host);
    context.start_probe = [this,
                           host](const model::check_definition& check,
                                 const health::settings&,
                                 const praetor::io::probe_callback& done) {
      probe(host, check, [this, host, check, done](bool passes) {
        site_.cluster.net().at_server(
            host, site_.now() + probe_time,
            [done, found = result_of(check, passes)] { done(found); });
      });
      return praetor::io::probe();
    };
  };
}

void teams::probe(std::size_t host, const model::check_definition& check,
                  const std::function<void(bool)>& done) {
  if (check.service_id.empty()) {
    done(!site_.model.hosts.at(host).is_disk_full);
    return;
  }
  auto& running = site_.model.processes.at({host, check.service_id});
  if (running.service != shop) {
    const bool is_current = check.tcp == running.address + ":80";
    if (is_current)
      note_probe({host, check.service_id}, running.is_healthy);
    done(running.is_healthy && is_current);
    return;
  }
  // The agent publishes a failure if the next probe hangs beside a leader.
  auto is_pending = std::make_shared<bool>(true);
  site_.cluster.time.after(agent::recheck_patience, [=, this, &running] {
    if (*is_pending && site_.cluster.leader()) {
      running.failed_beside_leader_at = site_.now();
      running.failed_for_outage = false;
    }
  });
  send_http(site_.cluster, host,
            {"GET", "/v1/catalog/services", secret_of(account::files), {}, 9s},
            [=, this, &running](const http_response& response) {
              *is_pending = false;
              const bool passes = response.status == 200;
              running.has_always_passed = running.has_always_passed && passes;
              // The write of such a failure may commit after the next outage.
              auto& excused_at = running.failed_beside_leader_at;
              if (!passes && site_.cluster.leader())
                excused_at = site_.now();
              else if (passes && excused_at < site_.past.last_commit_time())
                excused_at.reset();
              running.failed_for_outage = !passes && !excused_at;
              done(passes);
            });
}

void teams::note_probe(const instance_key& key, bool passes) {
  const auto [found, is_first] = last_probes_.try_emplace(key);
  const auto gap = site_.now() - found->second.time;
  // The end of an outage restarts a probe whose check has no result yet.
  const bool is_restarted = found->second.is_first && gap <= probe_time;
  if (!is_first && !is_restarted && gap < health::interval_min - 100ms &&
      site_.model.processes.at(key).has_always_passed)
    site_.note("early probes",
               {"a healthy instance gets an additional probe", describe(key)});
  found->second = {site_.now(), passes, is_first};
}

// Call this when a process stops. One that had only just started may never have
// been among the listeners that the agent saw.
void teams::expect_early_probe(const instance_key& key) {
  auto is_running = [this, host = key.first] {
    auto& agent = site_.cluster.agent_at(host);
    return agent.is_up() && !agent.is_paused();
  };
  auto last = last_probes_.find(key);
  if (last == last_probes_.end() || !last->second.has_passed || !is_running() ||
      site_.now() - last->second.time < crash_notice_max)
    return;
  site_.cluster.time.after(crash_notice_max, [=, this, then = site_.now()] {
    const auto& running = site_.model.processes.at(key);
    auto latest = last_probes_.find(key);
    if (is_running() && running.is_registered && !running.is_healthy &&
        latest != last_probes_.end() && latest->second.time < then)
      site_.note("early probes", {"a crash causes no probe", describe(key)});
  });
}

void teams::call(const instance_key& key, agent_call request) {
  auto& queue = calls_[key];
  queue.push_back(std::move(request));
  if (queue.size() == 1)
    send_next(key);
}

void teams::send_next(const instance_key& key) {
  const auto& next = calls_.at(key).front();
  auto token = site_.token_of(next.holder);
  auto on_response = [this, key, token](const http_response& response) {
    auto running = site_.model.processes.find(key);
    // The agent deregisters a failing `web` by itself.
    const bool may_be_gone =
        running != site_.model.processes.end() &&
        (running->second.service == web || !running->second.is_registered);
    if (response.status != 200 && (response.status != 404 || !may_be_gone)) {
      site_.cluster.time.after(1s, [this, key] { send_next(key); });
      return;
    }
    auto& queue = calls_.at(key);
    if (queue.front().on_success)
      queue.front().on_success(token);
    queue.pop_front();
    if (queue.empty())
      calls_.erase(key);
    else
      send_next(key);
  };
  // After a timeout, the request could still overtake the next one.
  send_http(site_.cluster, key.first,
            {"PUT", "/v1/agent/" + next.target, token, next.body, 1h},
            on_response);
}

std::string teams::new_address() {
  ++serial_;
  return fmt::format("10.1.{}.{}", serial_ / 256 % 256, serial_ % 256);
}

instance_key teams::launch(const std::string& service, std::size_t host) {
  process running{service, new_address()};
  instance_key key{host, fmt::format("{}-{}", service, serial_)};
  if (service == database) {
    running.tag = instances_of(database).empty() ? "primary" : "replica";
    running.has_always_passed = false; // its TTL ends while its agent is down
  }
  site_.model.processes.emplace(key, running);
  if (service == job)
    write_files(host);
  set_health(key, true);
  return key;
}

void teams::announce(const instance_key& key) {
  auto& running = site_.model.processes.at(key);
  auto on_success = [this, key, &running, sent = site_.now(),
                     restores = site_.past.restores](const std::string& token) {
    const auto& listed = site_.past.data.latest().instances;
    running.token = token;
    running.has_restored_tag = restores != site_.past.restores;
    // A restore may have removed it between its commit and the response.
    const bool is_undone =
        running.has_restored_tag && was_listed_since(site_.past, key, sent);
    if (!listed.contains(key) && !is_undone)
      expect_sync(key, site_.now());
  };
  call(key, {"service/register", registration_of(key.second, running),
             account::deployer, on_success});
}

// Writes through the same agent show for how long a sync has been possible.
void teams::expect_sync(const instance_key& key, instant possible_since) {
  const auto& running = site_.model.processes.at(key);
  if (!running.is_registered || !site_.has_room() ||
      !site_.past.rights.latest().contains(running.token) ||
      site_.past.data.latest().instances.contains(key))
    return;
  if (site_.now() - possible_since > sync_time_max)
    return site_.note("progress", {"a registration waits while writes succeed",
                                   describe(key)});
  // The weather drops single messages, which a real connection does not.
  const auto& dropped = site_.cluster.net().dropped_requests;
  auto was_dropped = [&dropped, id = key.second, known = std::ssize(dropped)] {
    return std::any_of(dropped.begin() + known, dropped.end(),
                       [&](const std::string& request) {
                         return request.find(id) != std::string::npos;
                       });
  };
  auto check_again = [=, this, sent = site_.now(),
                      restores = site_.past.restores](const auto& response) {
    // The write is small, but the catalog that the agent compares is not.
    const bool was_prompt = response.status == 200 &&
                            site_.now() - sent < 100ms &&
                            !site_.cluster.net().behind_small_mtu;
    if (restores == site_.past.restores)
      site_.cluster.time.after(was_prompt ? 250ms : 1s, [=, this] {
        // A restore may have removed it again.
        if (!was_listed_since(site_.past, key, sent))
          expect_sync(key, was_prompt && !was_dropped() ? possible_since
                                                        : site_.now());
      });
  };
  send_http(site_.cluster, key.first,
            {"PUT", "/v1/kv/probe", secret_of(account::root), "x"},
            check_again);
}

// A process that starts registers itself. A database that recovers only resumes
// its heartbeats, so its registration may have a deleted token.
void teams::set_health(const instance_key& key, bool is_healthy) {
  auto& running = site_.model.processes.at(key);
  if (!is_healthy)
    expect_early_probe(key);
  else if (!running.is_healthy)
    last_probes_.erase(key);
  running.is_healthy = is_healthy;
  running.has_always_passed = running.has_always_passed && is_healthy;
  if (running.service == job) {
    call(key, {fmt::format("check/{}/service:{}", is_healthy ? "pass" : "fail",
                           key.second),
               {},
               account::files});
  } else if (is_healthy &&
             (running.service != database || running.token.empty())) {
    announce(key);
    if (running.is_in_maintenance) // a deregistration would have ended it
      set_maintenance(key, true);
  }
}

void teams::set_maintenance(const instance_key& key, bool is_on) {
  const auto& id = key.second;
  (id.empty() ? site_.model.hosts.at(key.first).is_in_maintenance
              : site_.model.processes.at(key).is_in_maintenance) = is_on;
  call(key,
       {fmt::format("{}?enable={}",
                    id.empty() ? "maintenance" : "service/maintenance/" + id,
                    is_on),
        {},
        account::root});
}

void teams::retire(const instance_key& key, bool deregisters) {
  auto& running = site_.model.processes.at(key);
  retired_.insert(key);
  expect_early_probe(key);
  running.is_healthy = running.has_always_passed = false;
  running.is_registered = !deregisters;
  if (running.service == job)
    write_files(key.first);
  else if (deregisters)
    call(key, {"service/deregister/" + key.second});
}

void teams::write_files(std::size_t host) {
  auto& agent = site_.cluster.agent_at(host);
  auto& config = agent.config();
  config.services.clear();
  for (auto& [key, running] : site_.model.processes) {
    if (key.first != host || running.service != job || !running.is_registered)
      continue;
    auto& definition = config.services.emplace_back();
    definition.service.name = job;
    definition.service.id = key.second;
    definition.service.address = running.address;
    definition.token = running.token = secret_of(account::files);
    definition.checks.emplace_back().ttl = 48h;
  }
  model::check_definition check;
  check.id = check.name = "disk";
  check.tcp = "127.0.0.1:9100";
  check.interval = 3s;
  config.checks = {check};
  if (site_.model.hosts.at(host).has_bad_definition) {
    check.id = check.name = check.service_id = "leftover";
    config.checks.push_back(check);
  }
  site_.cluster.net().at_server(
      host, site_.now(), [&agent] { agent.own()->reload(agent.config()); });
}

void teams::send_heartbeats() {
  for (const auto& key : instances_of(database))
    if (site_.model.processes.at(key).is_healthy && !calls_.contains(key))
      call(key, {"check/pass/service:" + key.second});
  site_.cluster.time.after(heartbeat_interval, [this] { send_heartbeats(); });
}

void teams::start() {
  for (const auto& [host, condition] : site_.model.hosts)
    for (const auto* service : all_services)
      launch(service, host);
  send_heartbeats();
}

std::vector<finding> teams::compare() const {
  std::vector<finding> findings;
  for (const auto& [key, queue] : calls_)
    if (queue.size() > 1 ||
        !queue.front().target.starts_with("check/pass/service:db"))
      findings.push_back(
          {"an agent does not accept a request",
           fmt::format("{} on node {}", queue.front().target, key.first)});
  return findings;
}

} // namespace praetor::actors::sim::apps
