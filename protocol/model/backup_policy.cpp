#include "protocol/model/backup_policy.hpp"

#include "protocol/model/archive.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

void backup_policy_fields(auto& archive, auto& policy) {
  auto choice_fields = [](auto& a, auto& choices) {
    auto& [path, interval, retain, key, key_file] = choices;
    a.maybe(path, archive::as_text);
    a.maybe(interval, [](auto& inner, auto& value) { inner.time(value); });
    a.maybe(retain, [](auto& inner, auto& value) { inner.integer(value); });
    a.maybe(key, archive::as_text);
    a.text(key_file);
  };
  auto& [version, cluster, servers] = policy;
  archive.number(version);
  choice_fields(archive, cluster);
  archive.map(servers, choice_fields);
}

void each_plain_choice(auto visit) {
  visit(&backup_choices::path);
  visit(&backup_choices::interval);
  visit(&backup_choices::retain);
}

std::size_t servers_choosing(const backup_policy& policy, auto field,
                             const auto& value) {
  return static_cast<std::size_t>(
      std::ranges::count_if(policy.servers, [&](const auto& server) {
        return server.second.*field == value;
      }));
}

void adopt_backup_key(backup_choices& cluster, const backup_choices& server) {
  cluster.key = server.key == "" ? std::nullopt : server.key;
  cluster.key_file = server.key_file;
}

} // namespace

void record_backup_choices(backup_policy& policy, const std::string& server,
                           const backup_choices& choices) {
  const auto previous = std::exchange(policy.servers[server], choices);
  if (choices == backup_choices())
    policy.servers.erase(server);
  auto& cluster = policy.cluster;
  auto was_last = [&](auto field) {
    return cluster.*field && previous.*field == cluster.*field &&
           servers_choosing(policy, field, cluster.*field) == 0;
  };
  each_plain_choice([&](auto field) {
    if (was_last(field))
      cluster.*field = choices.*field;
  });
  // A forgotten setting or a lost file must not end the encryption.
  if (choices.key && was_last(&backup_choices::key))
    adopt_backup_key(cluster, choices);
}

void decide_backup_policy(backup_policy& policy, const backup_choices& leader,
                          const std::set<std::string>& servers) {
  std::erase_if(policy.servers, [&](const auto& server) {
    return !servers.contains(server.first);
  });
  auto& cluster = policy.cluster;
  each_plain_choice([&](auto field) {
    // A schedule for another location must not expire the cluster's backups.
    const bool is_for_cluster =
        !leader.path || !cluster.path || leader.path == cluster.path;
    if ((!(cluster.*field) && is_for_cluster) ||
        (policy.servers.size() == servers.size() &&
         servers_choosing(policy, field, std::nullopt) == 0 &&
         servers_choosing(policy, field, cluster.*field) == 0))
      cluster.*field = leader.*field;
  });
  const bool is_unanimous = servers_choosing(policy, &backup_choices::key,
                                             leader.key) == servers.size();
  if (leader.key && (!cluster.key || cluster.key == leader.key || is_unanimous))
    adopt_backup_key(cluster, leader);
  // No leader may store plain data where another server would encrypt it.
  for (const auto& [id, server] : policy.servers)
    if (!cluster.key && server.key &&
        (!server.path || server.path == cluster.path))
      adopt_backup_key(cluster, server);
}

std::string encode_backup_policy(const backup_policy& policy) {
  return archive::written(
      [&](archive::writer& out) { backup_policy_fields(out, policy); });
}

result<backup_policy> decode_backup_policy(std::string_view bytes) {
  archive::reader in{byte_reader(bytes)};
  backup_policy policy;
  backup_policy_fields(in, policy);
  const auto& cluster = policy.cluster;
  if (in.failed() || !in.in.at_end() || cluster.retain.value_or(0) < 0 ||
      cluster.interval.value_or(span::max()) <= span{})
    return fail(errc::corrupt, "failed to decode the backup policy");
  return policy;
}

} // namespace praetor::model
