// A year of an enrolled cluster, with an incident each week. The operator takes
// only the steps of docs/secure-cluster.md, docs/cloud-init.md and
// docs/replace-host.md.

#include "tests/sim/enrolled_world.hpp"
#include "tests/support/seed.hpp"

#include <array>

namespace praetor::actors::enrolled_sim {

struct enrolled_year : enrolled_world {
  using enrolled_world::enrolled_world;

  std::deque<storage::state> backups;
  std::deque<sim_host> terminated; // ephemeral hosts

  template <class Items>
  auto& any_of(Items& items) {
    return items[rng.below(items.size())];
  }

  sim_host& any_client() {
    for (;;)
      if (auto& host = any_of(hosts); !host.is_server() && !host.is_revoked)
        return host;
  }

  void save_backup() {
    constexpr std::size_t retained = 24;
    backups.push_back(state);
    if (backups.size() > retained)
      backups.pop_front();
  }

  bool is_current(const sim_host& host) const {
    auto record = state.enrollment->hosts.get(host.record().id);
    return record && record->generation == trust().generation &&
           host.core.is_connected();
  }

  /// Runs until all work is done, or until only an operator can help.
  void settle() {
    constexpr int quiet_rounds_max = 60;
    for (int quiet = 0; quiet < quiet_rounds_max; ++quiet) {
      now += 100ms;
      bool is_done = true;
      for (auto& host : hosts)
        if (host.is_up && !host.is_revoked) {
          refresh(host);
          is_done &= is_current(host) || (host.may_need_join && quiet > 6);
        }
      const auto generation = trust().generation;
      lead();
      if (generation != trust().generation) {
        quiet = 0;
        if (rng.below(8) == 0) // also in the middle of a rotation
          save_backup();
      } else if (is_done && rotation_of(trust()).is_done()) {
        return;
      }
    }
  }

  void repair() {
    auto is_live = [&](const auto& address) {
      return server_at(address) != nullptr;
    };
    for (auto& host : hosts)
      host.may_need_join |=
          !host.is_server() &&
          std::ranges::none_of(host.identity().servers, is_live);
    settle();
    for (auto& host : hosts)
      if (host.is_up && !host.is_revoked &&
          std::exchange(host.may_need_join, false) && !is_current(host))
        rejoin(host);
    settle();
  }

  void revoke(sim_host& host) {
    host.is_revoked = true;
    if (host.is_server() && &host == servers[0])
      clocks = {};
    std::erase(servers, &host);
    change(model::host_readmit{host.record().id});
    if (auto record = state.enrollment->hosts.get(host.record().id)) {
      change(model::trust_update{*request_revocation(trust(), {}, *record)});
      commit(model::catalog_deregister{record->node, "", ""});
    }
  }

  void create_cluster() {
    const bool has_generated_token = rng.below(4) > 0;
    if (has_generated_token)
      REQUIRE(elect_founders(3) == 1);
    init(has_generated_token);
  }

  void scale_out_and_in() {
    join(host_role::client, unique());
    if (hosts.back().record().forget_after == span{})
      return revoke(hosts.back());
    terminated.push_back(hosts.back());
    hosts.pop_back();
  }

  // Hosts that are only down or cut off are forgotten too, and then return.
  void forget_absent_hosts() {
    std::vector<sim_host*> absent;
    for (auto* group : {&hosts, &terminated})
      for (auto& host : *group)
        if (auto record = state.enrollment->hosts.get(host.record().id);
            record && record->forget_after != span{} &&
            (group == &terminated || !host.is_up)) {
          commit(model::catalog_deregister{record->node, "", ""});
          absent.push_back(&host);
        }
    absence_tracker tracker;
    for (int review = 0; review < 2; ++review)
      for (const auto& step :
           tracker.review(state, model::forget_after_default, wall(*servers[0]),
                          clocks.reached(now)))
        change(step);
    for (auto* host : absent) {
      check_locked_out(*host, false);
      start(*host, host->identity());
    }
  }

  void replace(sim_host& host) {
    if (rng.below(2) == 0)
      change(model::host_release_name{host.record().id});
    revoke(host);
    repair();
    if (rng.below(2) == 0)
      change_clocks();
    join(host.record().role, rng.below(2) == 0 ? host.record().node : unique());
  }

  // At most one clock is wrong, and its host may restart with it.
  void change_clocks() {
    static constexpr std::array<span, 6> skews{8h,       -5h,       5 * day,
                                               -5 * day, 11 * year, -55 * year};
    for (auto& host : hosts)
      host.skew = {};
    now += 5min;
    auto& host = rng.below(3) == 0 ? any_client() : *any_of(servers);
    host.skew = any_of(skews);
    if (host.is_up && rng.below(2) == 0)
      start(host, host.identity());
    repair();
  }

  void lose_all_servers() {
    const auto backup = rng.below(3) == 0 ? backups.back() : any_of(backups);
    const bool has_other_ca =
        trust_of(backup)->authorities[0] != trust().authorities[0];
    const auto address = servers[0]->address;
    for (auto* server : servers)
      server->is_revoked = true;
    create_cluster();
    if (rng.below(3) > 0)
      servers[0]->address = address;
    restore(backup);
    while (!is_current(*servers[0]))
      refresh(*servers[0]);
    for (auto& host : hosts) {
      if (!host.is_server())
        host.may_need_join |=
            has_other_ca || !find_host(backup, host.record().id);
      else if (host.is_revoked && find_host(backup, host.record().id))
        check_locked_out(host, false);
    }
    while (servers.size() < 3)
      join(host_role::server, unique());
    revoke_again();
  }

  // The step for client agents that were revoked after the backup.
  void revoke_again() {
    for (auto& host : hosts)
      if (host.is_revoked && !host.is_server())
        revoke(host);
  }

  void restore_in_place() {
    const auto before = state;
    restore(any_of(backups));
    for (const auto& host : hosts)
      if (before.enrollment->revoked.get(host.record().id)) {
        REQUIRE(state.enrollment->revoked.get(host.record().id) != nullptr);
        auto node = state.catalog.node(host.record().node);
        REQUIRE((!node || node->address != host.address));
      }
    revoke_again(); // those that only lost servers knew
  }

  void cause_incident() {
    const auto kind = rng.below(11);
    if (kind < 2) {
      change_clocks();
    } else if (kind < 4) {
      change(model::trust_update{
          *request_rotation(trust(), {}, {kind == 2, kind == 3}, false)});
    } else if (kind < 6) {
      replace(kind == 4 ? any_client() : *any_of(servers));
    } else if (kind == 6) {
      for (auto count = 1 + rng.below(servers.size()); count > 0; --count)
        servers[count - 1]->address = unique();
    } else if (kind == 7) {
      restore_in_place();
    } else if (kind == 8) {
      lose_all_servers();
    } else if (kind == 9) {
      scale_out_and_in();
    } else {
      any_client().is_up = false;
    }
  }

  void check_works(sim_host& host) {
    CAPTURE(host.core.problem());
    REQUIRE(is_current(host));
    REQUIRE(connects(host, *any_of(servers)));
    REQUIRE(host.identity().trust.gossip_keys == trust().gossip_keys);
    REQUIRE(state.acl.token_of_secret(host.record().agent_token.secret) !=
            nullptr);
  }

  void check_locked_out(sim_host& host, bool is_final) {
    model::host_request request;
    request.credential = host.credential;
    REQUIRE(!authenticate_host(state, request, false));
    REQUIRE(!connects(host, *servers[0]));
    for (const auto& token :
         {host.record().agent_token, host.record().admin_token})
      REQUIRE(!state.acl.token_of_secret(token.secret));
    if (is_final)
      for (const auto& key : host.identity().trust.gossip_keys)
        REQUIRE(std::ranges::count(trust().gossip_keys, key) == 0);
    if (!host.is_server())
      return;
    // With its copy of the CA, a server can take any other host ID.
    auto identity = host.identity();
    identity.host.id = "forged";
    sim_host forger;
    forger.is_revoked = true;
    start(forger, identity);
    REQUIRE(!connects(forger, *servers[0]));
    if (is_final)
      REQUIRE(!connects(any_client(), forger));
  }

  // The holder of the server token can sign certificates with its root CA.
  void check_root_is_untrusted() {
    auto identity = servers[0]->identity();
    auto root = *http::derive_agent_ca(http::join_secret_hash(generated.secret),
                                       seconds(*servers[0]));
    identity.trust.authorities = {root};
    identity.trust.lineage = {root.certificate};
    sim_host forger;
    forger.is_revoked = true;
    start(forger, identity);
    REQUIRE(!connects(forger, *servers[0]));
    REQUIRE(!connects(any_client(), forger));
  }

  void begin_week(bool starts_all) {
    forget_absent_hosts();
    now += 7 * day;
    for (auto& host : hosts)
      if (!host.is_up && !host.is_revoked && (starts_all || rng.below(3) == 0))
        start(host, host.identity());
    repair();
  }

  void run() {
    generated = *http::generate_server_token(
        {.forget_after = model::forget_after_default}, {});
    create_cluster();
    for (int i = 0; i < 5; ++i)
      join(i < 2 ? host_role::server : host_role::client, unique());
    check_root_is_untrusted();
    for (int week = 0; week < 52; ++week) {
      CAPTURE(week);
      begin_week(week % 8 == 0);
      save_backup();
      cause_incident();
      repair();
      for (auto& host : hosts)
        if (host.is_up && !host.is_revoked)
          check_works(host);
    }
    begin_week(true);
    begin_week(true);
    for (const auto& host : terminated)
      REQUIRE(!state.acl.token_of_secret(host.record().agent_token.secret));
    for (auto& host : hosts)
      if (host.is_revoked)
        check_locked_out(host, true);
      else
        check_works(host);
  }
};

TEST_CASE("generated tokens outlast the lineage, which no new CA signs") {
  enrolled_year world(tests::seed());
  world.generated = *http::generate_server_token({}, {});
  world.init(true);
  auto& server = *world.servers[0];
  for (std::size_t i = 0; i < http::ca_lineage_max + 2; ++i) {
    world.change(model::trust_update{
        *request_rotation(world.trust(), {}, {.ca = true}, false)});
    world.lead();
    while (!world.is_current(server))
      world.refresh(server);
    REQUIRE(world.trust().authorities.size() == 2);
    CHECK(
        server.identity().certificate.ends_with(world.trust().lineage.back()));
    world.settle();
    world.verify_pin(server, world.generated);
  }
}

TEST_CASE("after a year, exactly the hosts that were not revoked work") {
  for (std::uint64_t i = 0; i < tests::sweep_size(10); ++i) {
    const auto seed = tests::seed() + i;
    CAPTURE(seed);
    enrolled_year(seed).run();
  }
}

} // namespace praetor::actors::enrolled_sim
