// What happens to services in an ordinary week.

#include "actors/sim/applications/teams.hpp"

namespace praetor::actors::sim::apps {

// Events keep at least one instance of each service.
std::vector<instance_key> teams::instances_of(std::string_view service) const {
  std::vector<instance_key> keys;
  for (const auto& [key, running] : site_.model.processes)
    if (running.service == service && !retired_.contains(key))
      keys.push_back(key);
  return keys;
}

// A scheduler starts an instance with a new ID, and then stops or kills one.
void teams::deploy(prng& rng) {
  auto old = pick(rng, instances_of(web));
  launch(web, site_.pick_host(rng));
  retired_.insert(old);
  const bool deregisters = rng.below(2) == 0;
  site_.cluster.time.after(random_between(rng, 0s, 4s),
                           [=, this] { retire(old, deregisters); });
}

// The new process has the old ID at another address.
void teams::redeploy(prng& rng) {
  auto key = pick(rng, instances_of(web));
  set_health(key, false);
  site_.model.processes.at(key).address = new_address();
  set_health(key, true);
}

void teams::scale(prng& rng) {
  constexpr std::size_t instances_max = 8;
  auto keys = instances_of(web);
  rng.shuffle(keys);
  const auto wanted = 1 + rng.below(instances_max);
  const bool deregisters = rng.below(2) == 0;
  for (; keys.size() > wanted; keys.pop_back())
    retire(keys.back(), deregisters);
  while (keys.size() < wanted)
    keys.push_back(launch(web, site_.pick_host(rng)));
}

void teams::toggle_health(prng& rng, const char* service) {
  auto key = pick(rng, instances_of(service));
  set_health(key, !site_.model.processes.at(key).is_healthy);
}

// All instances fail or recover together.
void teams::break_dependency(prng& rng) {
  const bool is_healthy = rng.below(2) == 0;
  for (const auto& key : instances_of(web))
    set_health(key, is_healthy);
}

void teams::change_roles(prng& rng) {
  auto promoted = pick(rng, instances_of(database));
  for (const auto& key : instances_of(database)) {
    const std::string role = key == promoted ? "primary" : "replica";
    if (std::exchange(site_.model.processes.at(key).tag, role) != role)
      announce(key);
  }
}

void teams::maintain(prng& rng) {
  auto key = pick(rng, instances_of(web));
  if (rng.below(3) > 0)
    set_maintenance(key, !site_.model.processes.at(key).is_in_maintenance);
  else
    set_maintenance({key.first, ""},
                    !site_.model.hosts.at(key.first).is_in_maintenance);
}

void teams::edit_files(prng& rng) {
  auto keys = instances_of(job);
  if (keys.size() > 1 + rng.below(5))
    retire(pick(rng, keys), true);
  else
    launch(job, site_.pick_host(rng));
}

// The file changes while the agent is stopped, and the process at the new
// address has not reported yet.
void teams::move_job(prng& rng) {
  auto key = pick(rng, instances_of(job));
  if (calls_.contains(key))
    return;
  site_.restart_agent(key.first, 500ms);
  auto& running = site_.model.processes.at(key);
  running.address = new_address();
  running.is_healthy = running.has_always_passed = false;
  write_files(key.first);
}

// The report is acknowledged, but the agent restarts before it can sync it.
void teams::report_and_restart(prng& rng) {
  auto key = pick(rng, instances_of(job));
  auto& cluster = site_.cluster;
  for (std::size_t server = 0; server < cluster.size(); ++server)
    cluster.net().cut(key.first, server);
  set_health(key, !site_.model.processes.at(key).is_healthy);
  cluster.time.after(random_between(rng, 0s, 3s), [this, host = key.first] {
    site_.restart_agent(host, 500ms);
    site_.cluster.net().mend_all();
  });
}

// The file of a check stays after that of its service was removed.
void teams::break_files(prng& rng) {
  auto host = site_.pick_host(rng);
  site_.model.hosts.at(host).has_bad_definition = true;
  write_files(host);
}

std::vector<storm_event> teams::events() {
  return {
      {"deploy", [this](prng& rng) { deploy(rng); }},
      {"redeploy", [this](prng& rng) { redeploy(rng); }},
      {"scale", [this](prng& rng) { scale(rng); }},
      {"web_health", [this](prng& rng) { toggle_health(rng, web); }},
      {"db_health", [this](prng& rng) { toggle_health(rng, database); }},
      {"job_health", [this](prng& rng) { toggle_health(rng, job); }},
      {"dependency", [this](prng& rng) { break_dependency(rng); }, true},
      {"node_health",
       [this](prng& rng) {
         auto& host = site_.model.hosts.at(site_.pick_host(rng));
         host.is_disk_full = !host.is_disk_full;
       }},
      {"failover", [this](prng& rng) { change_roles(rng); }},
      {"maintenance", [this](prng& rng) { maintain(rng); }},
      {"reload", [this](prng& rng) { edit_files(rng); }},
      {"move_job", [this](prng& rng) { move_job(rng); }, true},
      {"unsynced_report", [this](prng& rng) { report_and_restart(rng); }, true},
      {"bad_file", [this](prng& rng) { break_files(rng); }, true},
  };
}

} // namespace praetor::actors::sim::apps
