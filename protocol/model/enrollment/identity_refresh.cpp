#include "protocol/model/enrollment/identity_refresh.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr span refresh_pause_min = std::chrono::milliseconds(100);
/// Any member can claim to be a server, and each one prolongs a round.
constexpr std::size_t claimed_servers_max = 16;

bool outdates_certificate(const cluster_trust& before,
                          const cluster_trust& after, bool is_server) {
  // A server's chain includes every trusted CA.
  return before.certificate_ttl != after.certificate_ttl ||
         before.authorities.front() != after.authorities.front() ||
         (is_server && before.authorities != after.authorities);
}

} // namespace

void add_revoked_servers(host_identity& identity,
                         const std::vector<std::string>& host_ids) {
  for (const auto& id : host_ids)
    if (std::ranges::count(identity.revoked_servers, id) == 0)
      identity.revoked_servers.push_back(id);
}

std::optional<refresh_pause>
identity_refresh::observe_member(const std::string& name,
                                 const std::string& address,
                                 server_sighting sighting) {
  const bool had_none = live_.empty();
  const bool was_known = live_.erase(name) + claimed_.erase(name) > 0;
  if (sighting == server_sighting::none || name == identity_.host.node)
    return {};
  if (sighting == server_sighting::confirmed)
    live_[name] = address;
  else if (claimed_.size() < claimed_servers_max)
    claimed_[name] = address;
  else
    return {};
  if (!had_none || was_known || rounds_ <= 2)
    return {};
  rounds_ = 0;
  untried_.clear();
  return choose_next_server();
}

void identity_refresh::prefer(std::vector<std::string> addresses) {
  for (; !addresses.empty(); addresses.pop_back()) {
    std::swap(addresses.back(), addresses[rng_.below(addresses.size())]);
    std::erase(untried_, addresses.back());
    untried_.push_back(addresses.back());
  }
}

void identity_refresh::begin_round() {
  if (++rounds_ % 2 == 1)
    responders_.clear();
  prefer(fallback_);
  prefer(identity_.servers);
  for (const auto* members : {&claimed_, &live_}) {
    std::vector<std::string> addresses;
    for (const auto& [name, address] : *members)
      addresses.push_back(address);
    prefer(std::move(addresses));
  }
  if (is_server() || untried_.empty())
    prefer({""});
}

refresh_pause identity_refresh::choose_next_server() {
  refresh_pause pause{refresh_pause_min, untried_.empty()};
  if (pause.begins_round) {
    pause.delay =
        std::min({pause.delay * (1 << std::min(rounds_, 7)), refresh_pause_max,
                  identity_.trust.certificate_ttl / 4});
    begin_round();
  }
  server_ = untried_.back();
  untried_.pop_back();
  pause.delay = pause.delay * (50 + static_cast<int>(rng_.below(50))) / 100;
  return pause;
}

// Half of the lifetime is left for outages of the servers. The wall clock can
// only advance a renewal, as after a suspension, and only to a limited rate.
span identity_refresh::time_until_renewal(instant now, wall_ns wall) const {
  const auto ttl = identity_.trust.certificate_ttl;
  const auto age = now - renewed_at_;
  const std::chrono::seconds left(std::clamp<std::int64_t>(
      expiry_ - (wall / std::nano::den), 0, ttl / std::chrono::seconds(1)));
  return std::clamp<span>(left - (ttl / 2),
                          std::min(ttl / 8, host_wait_max) - age,
                          (ttl / 2) - age);
}

bool identity_refresh::is_renewal_due(instant now, wall_ns wall) const {
  return needs_certificate_ || time_until_renewal(now, wall) <= span{};
}

void identity_refresh::set_certificate(std::string certificate, std::string key,
                                       std::int64_t expiry, instant now) {
  identity_.certificate = std::move(certificate);
  identity_.key = std::move(key);
  expiry_ = expiry;
  renewed_at_ = now;
  needs_certificate_ = false;
}

refresh_attempt identity_refresh::plan(instant now, wall_ns wall) const {
  // After longer than an election, the responders may be locked out themselves.
  constexpr int election_rounds = 6;
  constexpr span wait_min = std::chrono::milliseconds(500);
  refresh_attempt attempt{.server = server_, .generation = confirmed_};
  // Servers may reject the certificate, so even rounds try without it.
  attempt.is_anonymous = rounds_ > 0 && rounds_ % 2 == 0 &&
                         !responders_.contains(server_) &&
                         (responders_.empty() || rounds_ > election_rounds);
  attempt.requests_certificate = !is_server() && is_renewal_due(now, wall);
  if (!attempt.requests_certificate && is_connected())
    attempt.wait =
        std::clamp(time_until_renewal(now, wall), wait_min, host_wait_max);
  return attempt;
}

// Restored servers count generations from the backup's. Unlike a lagging
// server, they sign with a CA that this host has never seen.
bool identity_refresh::is_restored(const cluster_trust& received) const {
  const auto& own = identity_.trust;
  return !is_server() && received.cluster_id == own.cluster_id &&
         !trusts_ca(own, received.authorities.front().pin) &&
         !received.lineage.empty() &&
         std::ranges::count(own.lineage, received.lineage.front()) == 0;
}

status identity_refresh::accept(const refresh_attempt& attempt,
                                const result<host_identity>& response,
                                bool is_outdated) {
  if (!attempt.is_anonymous && !attempt.server.empty())
    responders_.insert(attempt.server);
  if (!response)
    return response.failure();
  auto trust = response->trust;
  auto& own = identity_.trust;
  if (trust.generation < own.generation && (is_outdated || !is_restored(trust)))
    return praetor::fail(errc::unavailable,
                         "the server has older keys than this host");
  for (const auto& ca : own.authorities)
    if (std::ranges::count(response->restored_cas, ca.pin) > 0 &&
        trust.authorities.size() < agent_cas_max)
      trust.authorities.push_back(ca);
  has_missed_keys_ |= rounds_ > 0 && trust != own;
  needs_certificate_ |= outdates_certificate(own, trust, is_server());
  own = std::move(trust);
  identity_.is_founding = false;
  identity_.first_tokens.clear();
  // A saved identity may lack this.
  identity_.host.forget_after = response->host.forget_after;
  if (!is_outdated && !response->servers.empty()) {
    identity_.servers = response->servers;
    identity_.gossip_addresses = response->gossip_addresses;
  }
  add_revoked_servers(identity_, response->revoked_servers);
  return {};
}

refresh_pause identity_refresh::finish(bool is_outdated) {
  if (!needs_certificate_)
    confirmed_ = identity_.trust.generation;
  // A revoked server's own state may not contain its revocation.
  if (!is_outdated || !is_rejected_) {
    problem_.clear();
    warning_.clear();
    is_rejected_ = false;
  }
  has_missed_keys_ = false;
  // A server queries the others only until it has caught up itself.
  if (is_outdated || (is_server() && !server_.empty()))
    return choose_next_server();
  // Until it has a certificate, the host connects in the way that worked.
  if (!needs_certificate_)
    rounds_ = 0;
  untried_.clear();
  return {refresh_pause_min};
}

refresh_pause identity_refresh::fail(const error& cause) {
  constexpr int quiet_rounds = 4; // failures are normal during a start
  // A rejection explains more than the failed connections that follow it.
  if (cause.code == errc::denied ||
      (warning_.empty() && rounds_ > quiet_rounds))
    warning_ = cause.text;
  is_rejected_ |= cause.code == errc::denied;
  problem_ = is_rejected_ ? warning_ : cause.text;
  return choose_next_server();
}

} // namespace praetor::model
