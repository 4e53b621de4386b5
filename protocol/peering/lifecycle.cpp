#include "protocol/peering/lifecycle.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>

namespace praetor::peering {
namespace {

constexpr std::size_t stream_secret_bytes_min = 32;

// A new leader knows only the stored time of the last contact, so the age of
// imports is overstated by this much at most. Storing it wakes the blocking
// queries on peerings.
constexpr span contact_precision = std::chrono::minutes(5);

// Compares digests, so that the time taken reveals nothing about the secret.
bool matches_secret(const std::string& stored, const std::string& offered) {
  return !stored.empty() && blake2b_256(stored) == blake2b_256(offered);
}

bool is_well_formed(const hello& greeting) {
  return greeting.stream_secret.size() >= stream_secret_bytes_min &&
         std::ranges::all_of(greeting.datacenter, [](char c) {
           return is_letter(c) || is_digit(c) || c == '-' || c == '_';
         });
}

bool is_successor_of(const std::string& previous, const std::string& secret) {
  return !previous.empty() &&
         matches_secret(
             next_stream_secret(previous, secret.substr(0, secret.find('.'))),
             secret);
}

} // namespace

std::string next_stream_secret(const std::string& previous,
                               const std::string& random) {
  return previous.empty()
             ? random
             : random + "." + to_hex(blake2b_256(random + previous));
}

// The dialer chooses the stream secret, so it can repeat an exchange whose
// reply was lost. The previous secret works until the new one is first used.
result<model::peering> admit(model::peering record, const hello& greeting) {
  PRAETOR_ASSERT(!record.id.empty());
  if (record.is_dialer() || !is_well_formed(greeting))
    return fail(errc::denied, "invalid peering handshake");
  auto& secrets = record.secrets;
  bool is_pending = matches_secret(secrets.pending, greeting.stream_secret);
  if (greeting.token_secret.empty()) {
    if (is_pending)
      secrets.active = std::exchange(secrets.pending, {});
    if (!matches_secret(secrets.active, greeting.stream_secret))
      return fail(errc::denied, "invalid peering stream secret");
  } else if (matches_secret(secrets.establishment, greeting.token_secret)) {
    secrets.establishment.clear();
    // The dialer falls back to that secret if it cannot store the new one.
    if (is_successor_of(secrets.pending, greeting.stream_secret))
      secrets.active = secrets.pending;
    secrets.pending = greeting.stream_secret;
    if (record.state != model::peering_state::active)
      record.state = model::peering_state::establishing;
  } else if (!is_pending) {
    return fail(errc::denied, "invalid peering establishment secret");
  }
  record.remote_datacenter = greeting.datacenter;
  return record;
}

bool is_takeover(const model::peering& record, const hello& greeting) {
  return greeting.token_secret.empty() &&
         greeting.generation != record.dialer_generation &&
         matches_secret(record.secrets.active, greeting.stream_secret);
}

model::peering with_token(model::peering record, const token& source) {
  if (record.peer_id != source.peering_id)
    record.secrets = {};
  record.state = model::peering_state::establishing;
  record.peer_id = source.peering_id;
  record.peer_roots = source.roots;
  record.peer_server_name = source.server_name;
  record.server_addresses = source.server_addresses;
  record.manual_addresses = source.manual_addresses;
  record.remote_datacenter = source.datacenter;
  return record;
}

model::peering terminated(model::peering record) {
  record.state = model::peering_state::terminated;
  record.secrets.active.clear();
  return record;
}

model::peering observed(model::peering record, const link_observation& link) {
  if (record.secrets.active.empty())
    return record;
  auto previous = record.state;
  bool is_synced = link.open_stream && link.open_stream->is_synced();
  if (is_synced)
    record.state = model::peering_state::active;
  else if (link.has_failed)
    record.state = model::peering_state::failing;
  if (record.state != previous ||
      (is_synced &&
       span(link.last_receive - record.last_contact) > contact_precision))
    record.last_contact = std::max(record.last_contact, link.last_receive);
  if (!link.open_stream || !record.is_dialer())
    return record;
  if (auto& addresses = link.open_stream->peer_addresses(); !addresses.empty())
    record.server_addresses = addresses;
  if (link.bundle && is_synced)
    record.peer_roots = link.bundle->roots;
  return record;
}

// Each address gets a few quick attempts, which covers a leader election.
span redial_delay(std::size_t failures, std::size_t addresses) {
  PRAETOR_ASSERT(addresses > 0);
  auto doublings = std::min<std::size_t>(failures / (addresses + 3), 5);
  return std::chrono::milliseconds(200) * (1 << doublings);
}

} // namespace praetor::peering
