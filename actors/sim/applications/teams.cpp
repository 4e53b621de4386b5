#include "actors/sim/applications/teams.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

constexpr span heartbeat_interval = 4s;
constexpr span sync_time_max = 5s; // while the host's other writes succeed
constexpr span command_delay_max = 1min; // through outages and paused servers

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

} // namespace

teams::teams(site& where) : site_(where) {
  site_.cluster.member_rules().equip = [this](std::size_t host,
                                              agent_context& context) {
    context.start_probe = [this,
                           host](const model::check_definition& check,
                                 const health::settings&,
                                 const praetor::io::probe_callback& done) {
      probe(host, check, [this, host, done](bool passes) {
        site_.cluster.net().at_server(host, site_.now() + 2ms, [done, passes] {
          done({passes ? "passing" : "critical", passes ? "up" : "down"});
        });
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
    done(running.is_healthy && check.tcp == running.address + ":80");
    return;
  }
  send_http(site_.cluster, host,
            {"GET", "/v1/catalog/services", secret_of(account::files), {}, 9s},
            [this, &running, done](const http_response& response) {
              const bool passes = response.status == 200;
              running.has_always_passed = running.has_always_passed && passes;
              running.failed_for_outage = !passes && !site_.cluster.leader();
              done(passes);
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
  if (service == job)
    site_.cluster.time.after(command_delay_max, [this, key] {
      site_.model.processes.at(key).is_new = false;
    });
  return key;
}

void teams::announce(const instance_key& key) {
  auto& running = site_.model.processes.at(key);
  auto on_success = [this, key, &running,
                     restores = site_.past.restores](const std::string& token) {
    const auto& listed = site_.past.data.latest().instances;
    running.token = token;
    running.has_restored_tag = restores != site_.past.restores;
    if (!listed.contains(key))
      expect_sync(key, site_.now());
    site_.cluster.time.after(listed.contains(key) ? 1s : command_delay_max,
                             [&running] { running.is_new = false; });
  };
  call(key, {"service/register", registration_of(key.second, running),
             account::deployer, on_success});
}

// Writes through the same agent show for how long a sync has been possible.
void teams::expect_sync(const instance_key& key, instant possible_since) {
  const auto& running = site_.model.processes.at(key);
  if (!running.is_registered ||
      !site_.past.rights.latest().contains(running.token) ||
      site_.past.data.latest().instances.contains(key))
    return;
  if (site_.now() - possible_since > sync_time_max)
    return site_.note("progress", {"a registration waits while writes succeed",
                                   describe(key)});
  auto check_again = [=, this, sent = site_.now(),
                      restores = site_.past.restores](const auto& response) {
    const bool was_prompt =
        response.status == 200 && site_.now() - sent < 100ms;
    if (restores == site_.past.restores)
      site_.cluster.time.after(was_prompt ? 250ms : 1s, [=, this] {
        expect_sync(key, was_prompt ? possible_since : site_.now());
      });
  };
  send_http(site_.cluster, key.first,
            {"PUT", "/v1/kv/probe", secret_of(account::root), "x"},
            check_again);
}

// A process that starts registers itself.
void teams::set_health(const instance_key& key, bool is_healthy) {
  auto& running = site_.model.processes.at(key);
  running.is_healthy = is_healthy;
  running.has_always_passed = running.has_always_passed && is_healthy;
  if (running.service == job) {
    call(key, {fmt::format("check/{}/service:{}", is_healthy ? "pass" : "fail",
                           key.second),
               {},
               account::files});
  } else if (is_healthy) {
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
           fmt::format("{} on node {}", queue.front().target, key.first),
           key.second.empty() ? "" : site_.model.obstacle_of(key)});
  return findings;
}

void teams::repair() {
  for (auto& [host, condition] : site_.model.hosts) {
    if (!std::exchange(condition.has_bad_definition, false))
      continue;
    write_files(host);
    for (const auto& key : instances_of(job))
      if (key.first == host) {
        auto& running = site_.model.processes.at(key);
        running.has_always_passed = false;
        set_health(key, running.is_healthy);
      }
  }
}

} // namespace praetor::actors::sim::apps
