#include "protocol/docker/reconciler.hpp"

#include "protocol/health/wording.hpp"

#include <algorithm>

namespace praetor::docker {
namespace {

struct wanted_service {
  const container* source;
  container_service service;
};

std::string meta_value(const model::service& instance, const char* key) {
  return instance.meta && instance.meta->contains(key) ? instance.meta->at(key)
                                                       : std::string();
}

// The ID of the service's container; empty if it has none.
std::string owner_of(const model::local_service& registered) {
  return registered.from_files
             ? std::string()
             : meta_value(registered.definition.service, container_key);
}

std::string run_of(const model::service& instance) {
  return meta_value(instance, container_key) + " " +
         meta_value(instance, started_key);
}

// What `docker rename` leaves of a default ID, which is NODE:CONTAINER:PORT.
std::string_view port_part(std::string_view service_id) {
  const auto start = service_id.find(':', service_id.find(':') + 1);
  return start == std::string_view::npos ? service_id
                                         : service_id.substr(start);
}

std::string id_in_use(const char* kind, const std::string& id) {
  return std::string("the ") + kind + " ID " + health::quote(id) +
         " is already in use";
}

// If two containers claim one ID, the one that has it keeps it.
std::map<std::string, wanted_service>
wanted_services(const snapshot& engine, const host_settings& host,
                const model::local_state& local, model::string_map& problems) {
  std::map<std::string, wanted_service> wanted;
  for (const auto& [container_id, source] : engine.containers) {
    if (!source)
      continue;
    auto services = services_of(container_id, *source, host);
    if (!services) {
      problems[source->name] = services.failure().text;
      continue;
    }
    for (auto& service : *services) {
      const auto id = service.definition.service.id;
      wanted_service claim{source.get(), std::move(service)};
      auto& winner = wanted[id];
      if (!winner.source ||
          (winner.source != claim.source && local.services.contains(id) &&
           owner_of(local.services.at(id)) == container_id))
        std::swap(winner, claim);
      if (claim.source)
        problems[claim.source->name] = id_in_use("service", id);
    }
  }
  return wanted;
}

// Empty if registering the service replaces nothing that others own.
std::string conflict_of(const container_service& wanted,
                        const model::local_service* existing,
                        const model::local_state& local) {
  const auto& instance = wanted.definition.service;
  if (instance.id == "consul") // the leader registers it for each server
    return id_in_use("service", instance.id);
  for (const auto& check : wanted.definition.checks)
    if (auto other = local.checks.find(check.id);
        other != local.checks.end() &&
        other->second.record.service_id != instance.id)
      return id_in_use("check", check.id);
  if (!existing || owner_of(*existing) == meta_value(instance, container_key))
    return {};
  const auto& other = existing->definition.service;
  const bool is_from_registrator =
      wanted.has_default_id && !existing->from_files &&
      owner_of(*existing).empty() && other.name == instance.name &&
      other.port == instance.port;
  return is_from_registrator ? "" : id_in_use("service", instance.id);
}

// A container's labels never change, and an operator's weights must stay.
bool is_current(const model::service_definition& wanted,
                const model::service_definition& existing,
                const model::local_state& local) {
  auto identity = [](const model::service_definition& definition) {
    const auto& instance = definition.service;
    return std::tie(instance.name, instance.address, instance.port,
                    instance.meta, definition.token);
  };
  return identity(wanted) == identity(existing) &&
         std::ranges::all_of(wanted.checks, [&](const auto& check) {
           return local.checks.contains(check.id);
         });
}

// A restarted engine reports its surviving containers as starting, so that
// state changes nothing. A new run begins with a new, critical check.
void mirror_health(const wanted_service& wanted,
                   const model::local_state& local, service_changes& changes) {
  if (wanted.source->health == health_state::none ||
      wanted.source->health == health_state::starting)
    return;
  const auto& mirror = wanted.service.definition.checks.back();
  if (auto check = local.checks.find(mirror.id);
      check != local.checks.end() &&
      check->second.record.status != mirror.status) {
    changes.statuses[mirror.id] = mirror.status;
    changes.health_intervals[mirror.id] = wanted.source->health_interval;
  }
}

} // namespace

void reconciler::record_stops(const snapshot& engine, const host_settings& host,
                              service_changes& changes) {
  // A container's signals count only once it has been inspected.
  std::erase_if(saved_.stopping, [&](const auto& entry) {
    const auto running = engine.containers.find(entry.first);
    return running == engine.containers.end()
               ? !engine.stopping.contains(entry.first)
               : running->second != nullptr;
  });
  for (const auto& [id, source] : engine.stopping)
    if (auto services = services_of(id, *source, host);
        services && !services->empty()) {
      saved_.stopping[id] = source->started_at;
      changes.stops[source->name] = "its services stay deregistered";
    }
}

void reconciler::record_maintenance(const model::local_state& local,
                                    service_changes& changes) {
  auto& records = saved_.maintenance;
  std::erase_if(records, [&](const auto& record) {
    return local.services.contains(record.service_id);
  });
  for (const auto& id : changes.removals)
    if (auto check = local.checks.find(model::service_maintenance_prefix + id);
        check != local.checks.end())
      records.push_back({owner_of(local.services.at(id)), id,
                         check->second.definition.open().notes.substr(
                             0, maintenance_reason_bytes_max)});
  if (records.size() > maintenance_records_max)
    records.erase(records.begin(), records.end() - maintenance_records_max);
  for (auto& added : changes.registrations)
    for (auto& record : records)
      if (const auto& instance = added.definition.service;
          port_part(record.service_id) == port_part(instance.id) &&
          record.container_id == meta_value(instance, container_key)) {
        added.maintenance_reason = record.reason;
        record.service_id = instance.id;
      }
}

service_changes reconciler::compare(const snapshot& engine,
                                    const host_settings& host,
                                    const model::local_state& local) {
  service_changes changes;
  if (!engine.is_complete)
    return changes;
  auto wanted = wanted_services(engine, host, local, changes.problems);
  auto is_wanted = [&](const std::string& id, const std::string& run) {
    return wanted.contains(id) &&
           run_of(wanted.at(id).service.definition.service) == run;
  };
  for (const auto& [id, registered] : local.services) {
    const auto owner = owner_of(registered);
    if (owner.empty() || is_wanted(id, run_of(registered.definition.service)))
      continue;
    if (!engine.containers.contains(owner) || engine.containers.at(owner))
      changes.removals.insert(id);
  }
  std::erase_if(expiring_, [&](const auto& entry) {
    return !is_wanted(entry.first, entry.second);
  });
  for (auto& [id, claim] : wanted) {
    auto& definition = claim.service.definition;
    const auto* existing =
        local.services.contains(id) && !changes.removals.contains(id)
            ? &local.services.at(id)
            : nullptr;
    if (auto conflict = conflict_of(claim.service, existing, local);
        !conflict.empty()) {
      changes.problems[claim.source->name] = std::move(conflict);
      continue;
    }
    if (!claim.service.warning.empty())
      changes.warnings[claim.source->name] = claim.service.warning;
    if (existing) {
      mirror_health(claim, local, changes);
      if (!definition.checks.empty() &&
          definition.checks.front().deregister_after > span{})
        expiring_[id] = run_of(definition.service);
    }
    if (existing ? !is_current(definition, existing->definition, local)
                 : !expiring_.contains(id))
      changes.registrations.push_back(
          {claim.source->name, std::move(definition), {}});
  }
  record_stops(engine, host, changes);
  record_maintenance(local, changes);
  return changes;
}

} // namespace praetor::docker
