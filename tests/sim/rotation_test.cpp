// Runs the rotation core against hosts that lag, fail and return, and leaders
// whose proposals arrive late, twice or never.

#include "protocol/model/enrollment/rotation.hpp"

#include "protocol/base/prng.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

namespace rotation_test {

using namespace praetor;
using namespace praetor::model;
using step_kind = rotation_step::kind;

constexpr std::size_t server_count = 5;
constexpr std::size_t host_count = 9;

struct simulated_host {
  host_record record;
  cluster_trust trust;
  bool is_up = true;
  bool is_returning = false; // it has not synchronized since it was down
  bool is_in_raft = false;
};

bool accepts(const cluster_trust& receiver, const cluster_trust& sender) {
  return std::ranges::count(receiver.authorities, sender.authorities[0]) > 0 &&
         std::ranges::count(receiver.gossip_keys, sender.gossip_keys[0]) > 0;
}

struct rotating_cluster {
  cluster_trust trust{.authorities = {{"ca", "", ""}}, .gossip_keys = {"key"}};
  std::vector<simulated_host> hosts{host_count};
  std::vector<enrollment_change> proposals;
  std::set<std::string> doomed; // keys that were rotated or have leaked
  std::set<std::size_t> revocations;
  std::string obstacle;
  std::size_t leader = 0;
  span waited{};
  int keys_made = 0;

  rotating_cluster() {
    for (std::size_t i = 0; i < host_count; ++i) {
      auto& host = hosts[i];
      host.record.id = host.record.node = std::to_string(i);
      host.is_in_raft = i < server_count;
      host.record.role =
          host.is_in_raft ? host_role::server : host_role::client;
      host.trust = trust;
    }
  }

  rotation_survey survey() const {
    rotation_survey seen{.obstacle = obstacle, .waited = waited, .now = 1};
    for (const auto& host : hosts) {
      const auto& record = host.record;
      if (record.revoked_at == 0)
        seen.hosts.push_back(
            {record.node, record.role, record.generation, host.is_up});
      if (host.is_in_raft)
        seen.servers.push_back(
            {record.id, record.id, true, host.is_up, &host == &hosts[leader]});
    }
    auto progress = rotation_of(trust);
    for (const auto& id : progress.revoking)
      seen.revoking.push_back(hosts[std::stoul(id)].record);
    return seen;
  }

  bool has_quorum() const {
    int margin = 0;
    for (const auto& host : hosts)
      if (host.is_in_raft)
        margin += host.is_up && host.record.revoked_at == 0 ? 1 : -1;
    return margin > 0;
  }

  bool are_live_hosts_connected() const {
    auto is_live = [](const simulated_host& host) {
      return host.is_up && !host.is_returning && host.record.revoked_at == 0;
    };
    for (const auto& a : hosts)
      for (const auto& b : hosts)
        if (is_live(a) && is_live(b) && !accepts(a.trust, b.trust))
          return false;
    return true;
  }

  bool commit(const result<cluster_trust>& next) {
    if (next && next->generation == trust.generation + 1) {
      trust = *next;
      waited = {};
    }
    return next.has_value();
  }

  void apply(const enrollment_change& change) {
    if (const auto* update = std::get_if<trust_update>(&change)) {
      commit(update->trust);
      return;
    }
    auto& record = hosts[std::stoul(std::get<host_revoke>(change).id)].record;
    if (std::exchange(record.revoked_at, 1) != 0)
      return;
    doomed.insert(trust.gossip_keys.begin(), trust.gossip_keys.end());
    if (record.role == host_role::server)
      for (const auto& ca : trust.authorities)
        doomed.insert(ca.pin);
  }

  void lead() {
    auto make_key = [this] { return std::to_string(++keys_made); };
    auto activate = [](cluster_trust& next, std::string_view pin) {
      auto& all = next.authorities;
      std::ranges::rotate(all, std::ranges::find(all, pin, &agent_ca::pin));
      return status();
    };
    waited += std::chrono::seconds(1);
    auto step = *next_rotation_step(trust, survey(),
                                    {[&] {
                                       return agent_ca{make_key(), "", ""};
                                     },
                                     activate, make_key});
    if (step.action == step_kind::propose)
      proposals.push_back(step.change);
    else if (step.action == step_kind::transfer_to)
      leader = std::stoul(step.raft_id);
    else if (step.action == step_kind::remove_server)
      hosts[std::stoul(step.raft_id)].is_in_raft = false;
  }

  // Confirms the previous trust and fetches the next, like one long poll.
  void synchronize(simulated_host& host) const {
    if (!host.is_up || host.record.revoked_at != 0)
      return;
    host.record.generation = host.trust.generation;
    host.trust = trust;
    host.is_returning = false;
  }

  bool rotate(rotated_keys keys, bool force = false) {
    auto running = rotation_of(trust).running;
    if (keys.ca && !running.ca)
      doomed.insert(trust.authorities[0].pin);
    if (keys.gossip && !running.gossip)
      doomed.insert(trust.gossip_keys[0]);
    return commit(request_rotation(trust, survey(), keys, force));
  }

  bool revoke(std::size_t index) {
    if (!commit(request_revocation(trust, survey(), hosts[index].record)))
      return false;
    revocations.insert(index);
    return true;
  }

  void stop_or_start(std::size_t index) {
    auto& host = hosts[index];
    host.is_up = !host.is_up;
    host.is_up |= index == leader || !has_quorum();
    host.is_returning |= !host.is_up;
  }

  void take_random_step(prng& rng) {
    auto index = rng.below(host_count);
    auto roll = rng.below(200);
    if (roll < 1) {
      revoke(index);
    } else if (roll < 3) {
      rotate({index % 3 != 0, index % 3 != 1});
    } else if (roll < 7) {
      stop_or_start(index);
    } else if (roll < 11 && hosts[index].is_in_raft && hosts[index].is_up) {
      leader = index;
      waited = {};
      proposals.resize(rng.below(proposals.size() + 1));
    } else if (roll < 40) {
      lead();
    } else if (roll < 80 && !proposals.empty()) {
      apply(proposals[rng.below(proposals.size())]);
      proposals.erase(proposals.begin());
    } else {
      synchronize(hosts[index]);
    }
  }

  /// Returns whether all work is done. The host `silent` never confirms.
  bool settle(std::size_t silent = host_count) {
    for (int round = 0; round < 100 && !rotation_of(trust).is_done(); ++round) {
      lead();
      for (const auto& change : std::exchange(proposals, {}))
        apply(change);
      for (std::size_t i = 0; i < host_count; ++i)
        if (i != silent)
          synchronize(hosts[i]);
    }
    return rotation_of(trust).is_done();
  }
};

TEST_CASE("rotations keep live hosts connected and replace every leaked key") {
  for (std::uint64_t i = 0; i < tests::sweep_size(300); ++i) {
    auto seed = tests::seed() + i;
    CAPTURE(seed);
    prng rng(seed);
    rotating_cluster cluster;
    for (auto steps = rng.below(1000); steps > 0; --steps) {
      cluster.take_random_step(rng);
      REQUIRE(cluster.are_live_hosts_connected());
      REQUIRE(cluster.has_quorum());
      REQUIRE(cluster.hosts[cluster.leader].is_in_raft);
    }
    for (auto& host : cluster.hosts)
      host.is_up = true;
    REQUIRE(cluster.settle());
    REQUIRE(cluster.trust.authorities.size() == 1);
    REQUIRE(cluster.trust.gossip_keys.size() == 1);
    REQUIRE(!cluster.doomed.contains(cluster.trust.authorities[0].pin));
    REQUIRE(!cluster.doomed.contains(cluster.trust.gossip_keys[0]));
    for (auto index : cluster.revocations) {
      REQUIRE(cluster.hosts[index].record.revoked_at != 0);
      REQUIRE(!cluster.hosts[index].is_in_raft);
    }
  }
}

TEST_CASE_FIXTURE(
    rotating_cluster,
    "a rotation skips hosts that are down, and silent clients only if forced") {
  hosts[7].is_up = false;
  REQUIRE(rotate({.ca = true}));
  CHECK(!settle(8));
  auto names = find_unconfirmed(rotation_of(trust), survey());
  CHECK(abbreviate_hosts(names.missing) == "7");
  CHECK(abbreviate_hosts(names.awaited) == "8");
  REQUIRE(rotate({.ca = true}, true));
  CHECK(!settle(1));
  CHECK(settle(8));
  CHECK(keys_made == 1);
  CHECK(!rotation_of(trust).is_forced);
}

TEST_CASE_FIXTURE(rotating_cluster,
                  "an obstacle delays new keys, but not a revocation") {
  obstacle = "a member is not enrolled";
  CHECK(!rotate({.gossip = true}));
  REQUIRE(revoke(8));
  CHECK(!settle());
  CHECK(hosts[8].record.revoked_at != 0);
  CHECK(rotation_blocker(rotation_of(trust), survey()) == obstacle);
  obstacle.clear();
  CHECK(settle());
}

TEST_CASE_FIXTURE(rotating_cluster,
                  "a server that the quorum needs cannot be revoked") {
  hosts[3].is_up = hosts[4].is_up = false;
  CHECK(!revoke(0));
  for (auto index : {4U, 3U, 0U, 1U}) {
    CHECK(revoke(index));
    CHECK(settle());
  }
  CHECK(!revoke(2));
}

TEST_CASE_FIXTURE(rotating_cluster,
                  "a leader that has heard from no voter revokes none") {
  hosts[3].is_in_raft = hosts[4].is_in_raft = false;
  hosts[1].is_up = hosts[2].is_up = false;
  CHECK(!revoke(2));
  hosts[1].is_up = true;
  CHECK(revoke(2));
}

} // namespace rotation_test
