#include "actors/backup/backup_plan.hpp"

#include "http/cloud/s3_location.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <filesystem>

namespace praetor::actors {
namespace {

using http::cloud::is_s3_url;

// Other servers may have another working directory.
std::string shared_backup_path(const std::string& path) {
  std::error_code failure;
  auto full = is_s3_url(path) ? path
                              : std::filesystem::absolute(path, failure)
                                    .lexically_normal()
                                    .string();
  if (full.size() > 1 && full.ends_with('/'))
    full.pop_back();
  return failure ? path : full;
}

std::string backup_key_file(const backup_settings& own,
                            const model::backup_choices& cluster) {
  return own.encryption_key_file.empty() ? cluster.key_file
                                         : own.encryption_key_file;
}

model::backup_choices own_backup_choices(const backup_settings& own,
                                         const std::string& key_file,
                                         const backup_key_reader& read_keys) {
  model::backup_choices choices;
  if (own.has_path)
    choices.path = shared_backup_path(own.path);
  if (own.has_interval)
    choices.interval = own.interval;
  if (own.has_retain)
    choices.retain = own.retain;
  if (own.has_key_file && own.encryption_key_file.empty()) {
    choices.key = "";
  } else if (auto keys = read_keys(key_file); keys && !keys->empty()) {
    choices.key = http::backup_key_fingerprint(keys->front());
    choices.key_file = shared_backup_path(key_file);
  }
  return choices;
}

// The server from which the leader inherited its bucket may be gone.
model::backup_choices with_inherited_choices(model::backup_choices choices,
                                             const backup_settings& own) {
  const backup_settings defaults;
  if (is_s3_url(own.path))
    choices.path = shared_backup_path(own.path);
  if (own.interval != defaults.interval)
    choices.interval = own.interval;
  if (own.retain != defaults.retain)
    choices.retain = own.retain;
  return choices;
}

status check_own_location(const backup_settings& own,
                          const model::backup_choices& choices,
                          const model::backup_choices& recorded,
                          const model::backup_choices& cluster,
                          const location_check& check_location) {
  // The cluster's bucket replaces an inherited one, which may be gone.
  const bool is_candidate =
      own.has_path ||
      (is_s3_url(own.path) && !is_s3_url(cluster.path.value_or("")));
  const auto path = shared_backup_path(own.path);
  if (!is_candidate || recorded.path == path || cluster.path == path)
    return {};
  return check_location(own.path, choices.key || cluster.key);
}

std::string describe_backup_conflict(const model::backup_choices& own,
                                     const model::backup_choices& cluster) {
  std::vector<std::string> differences;
  auto compare = [&](const std::string& name, const auto& value,
                     const auto& shared, auto format) {
    if (value && *value != shared)
      differences.push_back(name + " is " + format(*value) + " instead of " +
                            format(shared));
  };
  const backup_settings defaults;
  compare("snapshot.path", own.path, cluster.path.value_or("unset"),
          std::identity());
  compare("snapshot.interval", own.interval,
          cluster.interval.value_or(defaults.interval),
          [](span interval) { return format_duration(interval); });
  compare(
      "snapshot.retain", own.retain, cluster.retain.value_or(-1),
      [](int count) { return count < 0 ? "unset" : std::to_string(count); });
  compare(
      "the encryption key", own.key, cluster.key.value_or(""),
      [](const std::string& key) { return key.empty() ? no_backup_key : key; });
  return join_with(differences, "; ");
}

result<http::backup_keys>
select_backup_keys(const backup_target& target,
                   const backup_key_reader& read_keys) {
  auto keys = read_keys(target.key_file);
  if (!keys || target.key.empty())
    return keys;
  auto key = std::ranges::find(*keys, target.key, http::backup_key_fingerprint);
  if (key == keys->end())
    return bad_input(target.key_file + " lacks the cluster's encryption key " +
                     target.key);
  std::iter_swap(keys->begin(), key);
  return keys;
}

void select_backup_path(const backup_settings& own, const std::string& shared,
                        backup_plan& plan) {
  if (is_s3_url(shared)) {
    if (auto bucket = http::cloud::parse_s3_url(shared); !bucket) {
      plan.keys = named("the cluster's snapshot.path", bucket.failure());
      return;
    }
  } else if (own.has_path || shared == shared_backup_path(own.path)) {
    // One file system may have another mount point on each server, and a
    // directory must not end the uploads to a bucket.
    return;
  }
  plan.target.path = shared;
  if (is_backup_fallback(own.path, shared))
    plan.fallback = own.path;
}

// Backups continue in the cluster's previous location, if it has one.
void reject_own_location(const error& cause,
                         const model::backup_choices& cluster,
                         backup_plan& plan) {
  plan.rejection = cause.text;
  plan.fallback.clear();
  if (plan.keys && cluster.path)
    plan.target.path = *cluster.path;
  else if (plan.keys)
    plan.keys = cause;
}

// Expiry cannot be undone, so in a conflict the setting that keeps more counts.
backup_retention backups_to_retain(const backup_settings& own,
                                   const model::backup_choices& cluster,
                                   const std::string& path) {
  constexpr int unlimited = 0;
  const bool is_moved =
      own.has_path && path != own.path && path != shared_backup_path(own.path);
  const int standard = backup_settings().retain;
  // A count that was inherited at the enrollment is not marked as set.
  const bool has_own_count = own.has_retain || own.retain != standard;
  auto count = cluster.retain.value_or(is_moved ? standard : own.retain);
  if (own.has_retain && count != unlimited)
    count = own.retain == unlimited ? unlimited : std::max(count, own.retain);
  return {static_cast<std::size_t>(count), count != unlimited &&
                                               !cluster.retain &&
                                               (is_moved || !has_own_count)};
}

} // namespace

bool is_backup_fallback(const std::string& own, const std::string& shared) {
  return !own.empty() && own != shared &&
         !(is_s3_url(own) && is_s3_url(shared));
}

backup_plan plan_backups(const std::string& server_id,
                         const backup_settings& own,
                         const backup_context& context,
                         const backup_key_reader& read_keys,
                         const location_check& check_location) {
  const auto stored = context.policy ? *context.policy : model::backup_policy();
  auto policy = stored;
  const auto& cluster = policy.cluster;
  const auto recorded = policy.servers[server_id];
  auto choices =
      own_backup_choices(own, backup_key_file(own, cluster), read_keys);
  auto as_leader = with_inherited_choices(choices, own);
  const auto usable =
      check_own_location(own, choices, recorded, cluster, check_location);
  if (!usable)
    as_leader.path = choices.path = recorded.path;
  record_backup_choices(policy, server_id, choices);
  if (context.leads) {
    std::set<std::string> servers{server_id};
    for (const auto& [id, address] : context.servers)
      servers.insert(id);
    decide_backup_policy(policy, as_leader, servers);
  }
  backup_plan plan;
  plan.target = {own.path,
                 cluster.interval.value_or(own.interval),
                 {},
                 cluster.key.value_or(choices.key.value_or("")),
                 backup_key_file(own, cluster)};
  plan.keys = select_backup_keys(plan.target, read_keys);
  if (cluster.path)
    select_backup_path(own, *cluster.path, plan);
  if (!usable)
    reject_own_location(usable.failure(), cluster, plan);
  if (auto keys = read_keys(plan.target.key_file); !keys)
    plan.rejection = keys.failure().text;
  plan.target.retention = backups_to_retain(own, cluster, plan.target.path);
  if (!context.has_leader || !context.servers.contains(server_id))
    return plan;
  plan.conflict = describe_backup_conflict(choices, cluster);
  // Only the leader stores the first policy.
  if (policy != stored && (context.policy || context.leads)) {
    ++policy.version;
    plan.update = policy;
  }
  return plan;
}

} // namespace praetor::actors
