#include "protocol/model/enrollment/rotation.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <utility>

namespace praetor::model {
namespace {

std::string encode_rotation(const rotation_progress& progress) {
  std::string bytes;
  byte_writer out(bytes);
  out.u8(static_cast<std::uint8_t>(progress.phase));
  out.varint(progress.generation);
  for (auto keys : {progress.running, progress.pending}) {
    out.boolean(keys.ca);
    out.boolean(keys.gossip);
  }
  out.boolean(progress.is_forced);
  out.varint(progress.revoking.size());
  for (const auto& id : progress.revoking)
    out.bytes(id);
  return bytes;
}

cluster_trust with_rotation(cluster_trust trust,
                            const rotation_progress& progress) {
  auto bytes = encode_rotation(progress);
  if (bytes != trust.rotation)
    ++trust.generation;
  trust.rotation = std::move(bytes);
  return trust;
}

rotation_step rotation_proposal(enrollment_change change) {
  return {rotation_step::kind::propose, {}, std::move(change)};
}

bool stays_voter(const surveyed_server& server,
                 const rotation_progress& progress) {
  return server.is_voter &&
         std::ranges::count(progress.revoking, server.host_id) == 0;
}

const surveyed_server* raft_server_of(const host_record& host,
                                      const rotation_survey& survey) {
  auto server =
      std::ranges::find(survey.servers, host.id, &surveyed_server::host_id);
  return server == survey.servers.end() ? nullptr : &*server;
}

status check_quorum_without(const host_record& host,
                            const rotation_progress& progress,
                            const rotation_survey& survey) {
  const auto* leaving = raft_server_of(host, survey);
  if (leaving == nullptr || !leaving->is_voter)
    return {};
  // To a new leader, even the server that elected it is unhealthy at first.
  // Failed voters count until they are removed, even if they are being revoked.
  int healthy = 0;
  int failed = 0;
  for (const auto& server : survey.servers) {
    if (&server == leaving)
      continue;
    // Other revocations may be waiting for the removal of a failed server.
    const bool votes =
        leaving->is_healthy ? stays_voter(server, progress) : server.is_voter;
    healthy += server.is_healthy && votes ? 1 : 0;
    failed += server.is_voter && !server.is_healthy ? 1 : 0;
  }
  if (healthy > failed)
    return {};
  return fail(errc::conflict,
              "the cluster would have no quorum without server \"" + host.node +
                  "\": " +
                  (failed == 0 ? "add a server and wait until it is a voter"
                               : "start or remove the failed servers first"));
}

// A server leaves Raft first, because its vote may be needed for that.
rotation_step revocation_step(const host_record& host,
                              const rotation_progress& progress,
                              const rotation_survey& survey) {
  const auto* server = raft_server_of(host, survey);
  if (server == nullptr)
    return rotation_proposal(host_revoke{host.id, survey.now});
  if (!check_quorum_without(host, progress, survey))
    return {};
  if (server->is_leader) {
    for (const auto& other : survey.servers)
      if (other.is_healthy && stays_voter(other, progress))
        return {rotation_step::kind::transfer_to, other.raft_id};
  } else if (survey.waited >= revocation_drain_time) {
    return {rotation_step::kind::remove_server, server->raft_id};
  }
  return {};
}

// A revoked host may know the new keys of a running rotation, so it always
// causes another one.
void conclude_revocations(const cluster_trust& trust,
                          const rotation_survey& survey,
                          rotation_progress& progress) {
  progress.revoking.clear();
  for (const auto& host : survey.revoking) {
    if (host.revoked_at == 0) {
      progress.revoking.push_back(host.id);
      continue;
    }
    progress.pending.gossip |= !trust.gossip_keys.empty();
    progress.pending.ca |= host.role == host_role::server;
  }
}

bool can_leave_phase(const rotation_progress& progress,
                     const rotation_survey& survey) {
  if (progress.phase == rotation_phase::idle)
    return progress.pending.any() &&
           (progress.is_forced || survey.obstacle.empty());
  const bool skips_clients =
      progress.is_forced && survey.waited >= forced_phase_time;
  return std::ranges::all_of(survey.hosts, [&](const auto& host) {
    return host.generation >= progress.generation || !host.is_alive ||
           (skips_clients && host.role == host_role::client);
  });
}

status install_new_keys(cluster_trust& trust, rotated_keys keys,
                        const rotation_crypto& crypto) {
  if (keys.ca) {
    auto ca = crypto.make_ca();
    if (!ca)
      return ca.failure();
    trust.authorities.push_back(*std::move(ca));
  }
  if (keys.gossip) {
    auto key = crypto.make_gossip_key();
    if (!key)
      return key.failure();
    trust.gossip_keys.push_back(*std::move(key));
  }
  return {};
}

status enter_next_phase(cluster_trust& trust, rotation_progress& progress,
                        const rotation_crypto& crypto) {
  const bool has_gossip_key =
      progress.running.gossip && !trust.gossip_keys.empty();
  if (progress.phase != rotation_phase::retiring)
    progress.generation = trust.generation + 1;
  switch (progress.phase) {
  case rotation_phase::idle:
    progress.phase = rotation_phase::installing;
    progress.running = std::exchange(progress.pending, {});
    return install_new_keys(trust, progress.running, crypto);
  case rotation_phase::installing:
    progress.phase = rotation_phase::activating;
    if (has_gossip_key)
      std::swap(trust.gossip_keys.front(), trust.gossip_keys.back());
    if (progress.running.ca)
      return crypto.activate_ca(trust,
                                std::string(trust.authorities.back().pin));
    break;
  case rotation_phase::activating:
    progress.phase = rotation_phase::retiring;
    if (has_gossip_key)
      trust.gossip_keys.resize(1);
    if (progress.running.ca)
      trust.authorities.resize(1);
    break;
  case rotation_phase::retiring:
    progress.phase = rotation_phase::idle;
    progress.running = {};
    progress.is_forced &= progress.pending.any();
    break;
  }
  return {};
}

} // namespace

const char* to_text(rotation_phase phase) {
  switch (phase) {
  case rotation_phase::installing:
    return "installing";
  case rotation_phase::activating:
    return "activating";
  case rotation_phase::retiring:
    return "retiring";
  case rotation_phase::idle:
    break;
  }
  return "idle";
}

rotation_progress rotation_of(const cluster_trust& trust) {
  byte_reader in(trust.rotation);
  rotation_progress progress;
  progress.phase = static_cast<rotation_phase>(in.u8());
  progress.generation = in.varint();
  progress.running = {in.boolean(), in.boolean()};
  progress.pending = {in.boolean(), in.boolean()};
  progress.is_forced = in.boolean();
  progress.revoking.resize(std::min(in.count(), pending_revocations_max));
  for (auto& id : progress.revoking)
    id = in.bytes();
  if (in.failed() || progress.phase > rotation_phase::retiring)
    return {};
  return progress;
}

unconfirmed_hosts find_unconfirmed(const rotation_progress& progress,
                                   const rotation_survey& survey) {
  unconfirmed_hosts names;
  for (const auto& host : survey.hosts)
    if (host.generation < progress.generation)
      (host.is_alive ? names.awaited : names.missing).push_back(host.node);
  return names;
}

std::string abbreviate_hosts(std::vector<std::string> names) {
  constexpr std::size_t shown_max = 10;
  if (names.size() <= shown_max)
    return join_with(names, ", ");
  auto others = names.size() - shown_max;
  names.resize(shown_max);
  return join_with(names, ", ") + " and " + std::to_string(others) + " more";
}

result<cluster_trust> request_rotation(const cluster_trust& trust,
                                       const rotation_survey& survey,
                                       rotated_keys keys, bool force) {
  if (keys.gossip && trust.gossip_keys.empty())
    return fail(errc::conflict, "the cluster does not encrypt gossip");
  auto progress = rotation_of(trust);
  keys.ca &= !progress.running.ca;
  keys.gossip &= !progress.running.gossip;
  if (keys.any() && !force && !survey.obstacle.empty())
    return fail(errc::conflict, survey.obstacle);
  progress.pending.ca |= keys.ca;
  progress.pending.gossip |= keys.gossip;
  progress.is_forced |= force;
  return with_rotation(trust, progress);
}

result<cluster_trust> request_revocation(const cluster_trust& trust,
                                         const rotation_survey& survey,
                                         const host_record& host) {
  auto progress = rotation_of(trust);
  if (host.revoked_at != 0 ||
      std::ranges::count(progress.revoking, host.id) > 0)
    return trust;
  if (progress.revoking.size() >= pending_revocations_max)
    return fail(errc::unavailable,
                std::to_string(pending_revocations_max) +
                    " revocations are in progress, which is the limit");
  progress.revoking.push_back(host.id);
  if (auto safe = check_quorum_without(host, progress, survey); !safe)
    return safe.failure();
  return with_rotation(trust, progress);
}

cluster_trust rekey_after_revocations(const cluster_trust& trust) {
  auto progress = rotation_of(trust);
  progress.pending.gossip |= !trust.gossip_keys.empty();
  return with_rotation(trust, progress);
}

std::string rotation_blocker(const rotation_progress& progress,
                             const rotation_survey& survey) {
  for (const auto& host : survey.revoking)
    if (auto safe = check_quorum_without(host, progress, survey); !safe)
      return safe.failure().text;
  const bool is_due = progress.pending.any() && !progress.running.any() &&
                      progress.revoking.empty();
  return is_due && !progress.is_forced ? survey.obstacle : "";
}

result<rotation_step> next_rotation_step(const cluster_trust& trust,
                                         const rotation_survey& survey,
                                         const rotation_crypto& crypto) {
  auto progress = rotation_of(trust);
  if (progress.is_done())
    return rotation_step{};
  for (const auto& host : survey.revoking)
    if (auto step = revocation_step(host, progress, survey);
        host.revoked_at == 0 && step.action != rotation_step::kind::wait)
      return step;
  conclude_revocations(trust, survey, progress);
  auto next = trust;
  if (can_leave_phase(progress, survey))
    if (auto entered = enter_next_phase(next, progress, crypto); !entered)
      return entered.failure();
  next = with_rotation(std::move(next), progress);
  if (next.generation == trust.generation)
    return rotation_step{};
  return rotation_proposal(trust_update{std::move(next)});
}

std::int64_t ca_rotation_time(std::int64_t not_before, std::int64_t not_after) {
  constexpr int parts = 10;
  constexpr std::int64_t year = std::int64_t{365} * 24 * 3600;
  return not_after - std::min((not_after - not_before) / parts, year);
}

result<rotated_keys> automatic_rotation(const cluster_trust& trust,
                                        const rotation_triggers& triggers) {
  rotated_keys keys;
  // Hosts that were revoked after a restored backup know its keys.
  if (!restored_ca_pins(trust).empty()) {
    keys.ca = triggers.waited >= restored_ca_time;
    keys.gossip = trust.gossip_keys.size() > 1 &&
                  (keys.ca || triggers.have_all_confirmed);
  }
  if (triggers.own_clock < triggers.ca_due_at)
    return keys;
  keys.ca |= triggers.witnessed >= triggers.ca_due_at;
  if (keys.any())
    return keys;
  return fail(errc::conflict,
              "the CA expires soon according to the leader's clock (" +
                  format_time(triggers.own_clock) +
                  "), but other clocks confirm only " +
                  format_time(triggers.witnessed) +
                  "; correct the clock, or run 'praetor cluster rotate-ca'");
}

} // namespace praetor::model
