// Runs the state mover, the operator's commands and the fence against a fake
// Consul. Clients write between any two I/O steps of the mover.

#include "actors/migration/mover/core.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/migration/fence.hpp"
#include "storage/disk/memory_disk.hpp"
#include "storage/state/acl/acl_access.hpp"
#include "storage/state/migration/commands.hpp"
#include "tests/sim/fake_consul.hpp"
#include "tests/support/fault_plan.hpp"

#include <spdlog/spdlog.h>

namespace migration_simulation {

using namespace praetor;
using model::forward_step;
using model::migration_phase;
using tests::apply_to;
using tests::step_fault;

constexpr const char* holder_id = "00000000-0000-0000-0000-00000000000a";
constexpr const char* record_id = "00000000-0000-0000-0000-00000000000b";
constexpr const char* rival_id = "00000000-0000-0000-0000-00000000000c";
constexpr const char* app_id = "00000000-0000-0000-0002-00000000000d";
constexpr const char* app_secret = "00000000-0000-0000-0002-00000000000e";

// The only writer of one record, whose kind follows from the name.
struct client {
  std::string name;
  std::size_t period = 1;  // steps between writes
  std::size_t latency = 0; // steps until a forwarded write reaches Consul
  std::size_t writes = 0;
  std::string value; // of the latest write; empty: a deletion
  /// The last acknowledged value, and those whose outcome is unknown.
  std::set<std::string> possible{""};
  std::shared_ptr<const model::migration> sent_under; // null: not forwarding
  std::size_t arrival = 0;

  void choose_value() {
    bool deletes =
        ++writes % 2 == 0 && (name == "deleted-key" || name == "session");
    value = deletes ? "" : std::to_string(writes);
    possible.insert(value);
  }

  model::command command() const {
    if (name == "policy")
      return model::acl_change{
          model::acl_policy_put{{record_id, name, value}, writes > 1}};
    if (name == "entry")
      return model::mesh_command{encode_change(model::config_put{
          {name, model::service_defaults{.external_sni = value}}})};
    if (name == "session" && value.empty())
      return model::session_destroy{record_id};
    if (name == "session")
      return model::session_create{{record_id, value, "node"}};
    return model::kv_operation{value.empty() ? model::kv_verb::remove
                                             : model::kv_verb::set,
                               name, value};
  }

  std::string read(const storage::state& state) const {
    if (auto policy = state.acl.policy(record_id); policy && name == "policy")
      return policy->description;
    if (auto session = state.catalog.session(record_id);
        session && name == "session")
      return session->name;
    if (const auto* entry = mesh_of(state).body<model::service_defaults>(
            model::entry_kind::service_defaults, name))
      return entry->external_sni;
    auto key =
        state.shards[storage::shard_of(name, state.shards.size())].get(name);
    return key ? std::string(key->value) : "";
  }
};

struct leader {
  actors::mover_core core;
  bool has_crashed = false;
};

struct world {
  tests::fake_consul consul;
  storage::state local;
  std::vector<client> clients{{"key", 2},
                              {"delayed-key", 1, 3},
                              {"deleted-key", 3},
                              {"session", 5},
                              {"policy", 7}};
  tests::fault_plan* plan = nullptr;
  std::shared_ptr<leader> current;
  migration_phase goal = migration_phase::coexisting;
  instant now;
  std::size_t steps = 0;
  std::multimap<std::size_t, std::function<void()>> late_effects; // by step
  modify_index home_index = 0;
  std::shared_ptr<storage::disk> disk; // null: nothing may need saving

  world() {
    spdlog::set_level(spdlog::level::off);
    consul.state.applied = 50'000;
    for (auto* side : {&consul.state, &local})
      write(*side, model::catalog_register{
                       .node = {.name = "node", .address = "127.0.0.1"}});
    write(consul.state,
          model::acl_change{model::acl_begin{"secret", "accessor", 1}});
    write(consul.state,
          model::acl_change{model::acl_policy_put{
              {app_id, "app", "", R"(key "lock" { policy = "write" })"}}});
    write(consul.state,
          model::acl_change{model::acl_token_put{.token = {app_id, app_secret},
                                                 .policies = {{app_id, ""}}}});
    write(consul.state, model::session_create{{holder_id, "", "node"}});
    write(consul.state, model::kv_operation{.verb = model::kv_verb::lock,
                                            .key = "lock",
                                            .session = holder_id});
    write(local,
          *storage::plan_start(local, {{"http://127.0.0.1"}, "secret"}, false));
  }

  static void write(storage::state& side, const model::command& command) {
    auto outcome = apply_to(side, command);
    REQUIRE(outcome.failure.text == "");
    REQUIRE(outcome.accepted);
  }

  static model::kv_operation acquire(const char* key, const char* session) {
    return {.verb = model::kv_verb::lock, .key = key, .session = session};
  }

  static bool app_may_write(const storage::state& side) {
    model::acl_rules rules;
    auto token = storage::rules_of(side.acl, app_secret, "dc1", 0);
    REQUIRE(token);
    for (const auto& policy : token->policies)
      merge(rules, *model::parse_acl_rules(policy->rules));
    return model::authorizer(rules, false)
        .allows(model::resource::key, "lock", model::access::write);
  }

  // A host without ACLs returns after the holder's session in Consul has
  // expired.
  bool rival_acquires(const char* key) const {
    auto side = consul.state;
    apply_to(side, model::session_destroy{holder_id});
    apply_to(side, model::session_create{{rival_id, "", "node"}});
    return apply_to(side, acquire(key, rival_id)).accepted;
  }

  void check_fence() {
    // A fault can interrupt the fence after the home has changed.
    for (int i = 0; i < 3 && !has_settled_fence(); ++i)
      attempt();
    REQUIRE(has_settled_fence());
  }

  bool has_settled_fence() const {
    if (goal == migration_phase::cut_over)
      return !app_may_write(consul.state) && !rival_acquires("lock");
    return !consul.state.catalog.node(model::consul_fence_name) &&
           !consul.state.acl.policy_named(model::consul_fence_name);
  }

  std::string saved(std::string_view step, std::string_view extension) const {
    auto names = disk->list("saved");
    for (const auto& name : *names)
      if (name.starts_with(step) && name.ends_with(extension))
        return *disk->read_all("saved/" + name, SIZE_MAX);
    return {};
  }

  // Follows the fence as `consul_forwarder` does.
  void advance(client& writer) {
    if (!writer.sent_under) {
      auto step = step_before_sending(local.migration.get(), true);
      if (step == forward_step::wait || steps % writer.period != 0)
        return;
      writer.choose_value();
      if (step == forward_step::execute_locally) {
        write(local, writer.command());
        writer.possible = {writer.value};
        return;
      }
      writer.sent_under = local.migration;
      writer.arrival = steps + writer.latency;
    }
    if (steps == writer.arrival)
      write(consul.state, writer.command());
    auto step =
        step_after_response(*writer.sent_under, local.migration.get(), true);
    if (steps < writer.arrival || step == forward_step::wait)
      return;
    writer.sent_under = nullptr;
    if (step == forward_step::respond)
      writer.possible = {writer.value};
  }

  void check_safety() {
    const auto& home = local.migration->is_consul_home() ? consul.state : local;
    for (const auto& writer : clients)
      if (!writer.possible.contains(writer.read(home)))
        FAIL("an acknowledged write is lost: ", writer.name);
    auto lock =
        home.shards[storage::shard_of("lock", home.shards.size())].get("lock");
    REQUIRE((lock && lock->session && home.catalog.session(*lock->session)));
    // The fence never affects the home.
    REQUIRE(*lock->session == holder_id);
    auto token = home.acl.token(app_id);
    REQUIRE(token->grants.policies.size() == 1);
    REQUIRE(kv_changed(home) >= home_index);
    if (local.migration->phase != migration_phase::sealed) // reads wait
      home_index = kv_changed(home);
    // A server with an outdated record would propose a write here.
    if (local.migration->phase != migration_phase::cut_over)
      REQUIRE(apply_to(local, clients[0].command()).failure.code != errc::ok);
  }

  void run_clients(int count) {
    for (; count > 0; --count) {
      ++steps;
      while (auto effect = late_effects.extract(steps))
        effect.mapped()();
      check_safety();
      for (auto& writer : clients)
        advance(writer);
    }
  }

  template <class Reply>
  Reply step(leader& self, const std::string& label,
             const std::function<Reply()>& effect) {
    Reply failed{.failure = fail(errc::in_doubt, "injected fault")};
    if (self.has_crashed)
      return failed;
    run_clients(1);
    auto fault = plan ? plan->next(label) : step_fault::none;
    self.has_crashed =
        fault == step_fault::crash_before || fault == step_fault::crash_after;
    if (fault == step_fault::fails_before)
      failed.failure.code = errc::unavailable;
    if (fault == step_fault::fails_after || fault == step_fault::crash_after)
      effect();
    if (fault == step_fault::arrives_late)
      late_effects.emplace(steps + 3, effect);
    if (fault == step_fault::stalls)
      now += std::chrono::minutes(3);
    if (fault == step_fault::leader_change) {
      current = nullptr;
      attempt();
      attempt();
    }
    bool succeeds = fault == step_fault::none || fault == step_fault::stalls ||
                    fault == step_fault::leader_change;
    return succeeds ? effect() : failed;
  }

  actors::mover_io io_of(leader& self) {
    return {[&](const actors::consul_request& request) {
              return step<actors::consul_response>(
                  self, request.method + " " + request.target,
                  [this, request] { return consul.serve(request); });
            },
            [&](const model::command& command) {
              return step<model::outcome>(self, "propose", [this, command] {
                return apply_to(local, command);
              });
            },
            [&] { return std::make_shared<const storage::state>(local); },
            [&] { return now; },
            [&](span time) {
              now += time;
              step<model::outcome>(self, "sleep",
                                   [] { return model::outcome(); });
            },
            false,
            {disk, "saved", "server"}};
  }

  // Gives the operator's command, unless it is in progress, and runs a round.
  void attempt(bool force = false) {
    auto command = goal == migration_phase::cut_over
                       ? storage::plan_cutover(*local.migration, {}, force)
                       : storage::plan_rollback(*local.migration, force);
    REQUIRE(command);
    if (*command != put_migration(*local.migration))
      write(local, *command);
    if (!current || current->has_crashed)
      current = std::make_shared<leader>();
    auto self = current;
    std::ignore = self->core.run_round(io_of(*self));
    run_clients(8);
  }

  // Each fault may cost one attempt.
  void move_to(migration_phase phase) {
    goal = phase;
    auto epoch = local.migration->epoch;
    auto attempts = 1 + (plan ? plan->faults.size() : 0);
    for (; attempts > 0 && local.migration->phase != goal; --attempts) {
      attempt();
      // Only the operator can know that the restore will never arrive.
      if (local.migration->failure.starts_with("The restore of an interrupted"))
        attempt(true);
    }
    REQUIRE(local.migration->failure == "");
    REQUIRE(local.migration->phase == goal);
    REQUIRE(local.migration->epoch == epoch + 1);
    check_fence();
  }

  void move_under_faults(migration_phase phase, std::size_t stride = 1) const {
    tests::for_each_fault(
        [&](tests::fault_plan& faults) {
          auto copy = *this;
          copy.plan = &faults;
          copy.current = nullptr;
          copy.move_to(phase);
        },
        stride);
  }
};

TEST_CASE_FIXTURE(world, "a cut-over survives a fault at every step") {
  // Some of these writes reach Consul only after its keys were read.
  for (std::size_t latency : {29, 37, 43})
    clients.push_back({"slow-key-" + std::to_string(latency), 1, latency});
  attempt();
  move_under_faults(migration_phase::cut_over);
}

TEST_CASE_FIXTURE(world, "a rollback survives a fault at every step") {
  clients.push_back({"entry", 4});
  move_to(migration_phase::cut_over);
  move_under_faults(migration_phase::coexisting);
}

TEST_CASE_FIXTURE(world, "a cut-over after a rollback survives faults") {
  clients.push_back({"entry", 4});
  move_to(migration_phase::cut_over);
  move_to(migration_phase::coexisting);
  move_under_faults(migration_phase::cut_over, 11);
}

TEST_CASE_FIXTURE(world, "a direct write to an entry prevents a rollback") {
  move_to(migration_phase::cut_over);
  write(consul.state, client{.name = "entry", .value = "direct"}.command());
  goal = migration_phase::coexisting;
  attempt();
  CHECK(local.migration->failure.starts_with("Clients wrote directly"));
}

TEST_CASE_FIXTURE(world, "the fence follows later locks and semaphores") {
  move_to(migration_phase::cut_over);
  write(consul.state, model::session_create{{rival_id, "", "node"}});
  write(consul.state, acquire("taken-lock", rival_id));
  for (const auto* key : {"new-lock", "taken-lock"})
    write(local, acquire(key, holder_id));
  write(local, client{.name = ".lock", .value = R"({"Limit":2})"}.command());
  attempt();
  CHECK(!rival_acquires("new-lock"));
  CHECK(!rival_acquires("taken-lock"));
  CHECK(client{".lock"}.read(consul.state) == R"({"Limit":0,"Holders":{}})");
  write(local, client{"new-lock"}.command());
  attempt();
  CHECK(!rival_acquires("new-lock"));
  write(consul.state, model::session_destroy{rival_id});
  move_to(migration_phase::coexisting);
  CHECK(rival_acquires("new-lock"));
  CHECK(client{".lock"}.read(consul.state) == R"({"Limit":2})");
}

TEST_CASE_FIXTURE(world, "the leader repairs a damaged fence") {
  move_to(migration_phase::cut_over);
  auto policy = consul.state.acl.policy_named(model::consul_fence_name);
  for (const auto& damage : std::vector<model::command>{
           client{"lock"}.command(),
           model::catalog_deregister{model::consul_fence_name, "", ""},
           model::acl_change{model::acl_remove{model::acl_remove::kind::policy,
                                               policy->id}}}) {
    write(consul.state, damage);
    REQUIRE(!has_settled_fence());
    attempt();
    CHECK(has_settled_fence());
  }
  move_to(migration_phase::coexisting);
}

TEST_CASE_FIXTURE(world,
                  "a deposed leader cannot fence Consul after a rollback") {
  for (int stalled_write = 0;; ++stalled_write) {
    world copy = *this;
    write(copy.local, *storage::plan_cutover(*copy.local.migration, {}, false));
    leader deposed;
    auto io = copy.io_of(deposed);
    int writes = 0;
    io.call = [&, call = io.call](const actors::consul_request& request) {
      if (request.method != "GET" && writes++ == stalled_write)
        copy.move_to(migration_phase::coexisting);
      return call(request);
    };
    // It is cut off, so it does not see the rollback either.
    io.local = [&, last = actors::state_ptr()]() mutable {
      if (writes <= stalled_write)
        last = std::make_shared<const storage::state>(copy.local);
      return last;
    };
    io.propose = [&, propose = io.propose](const model::command& command) {
      return writes <= stalled_write
                 ? propose(command)
                 : model::outcome{.failure = fail(errc::no_leader, "deposed")};
    };
    std::ignore = deposed.core.run_round(io);
    if (writes <= stalled_write) {
      CHECK(writes == 5); // node, session, lock, policy and token
      break;
    }
    copy.run_clients(1);
    // The next snapshot reveals an unused node or session, which is removed.
    copy.current = nullptr;
    copy.check_fence();
    copy.move_to(migration_phase::cut_over);
  }
}

TEST_CASE_FIXTURE(
    world, "a forced rollback saves direct writes before it overwrites them") {
  move_to(migration_phase::cut_over);
  for (const auto* key : {"stray", "lock", "later-lock"})
    write(consul.state, client{.name = key, .value = "direct"}.command());
  write(local, acquire("later-lock", holder_id));
  attempt();
  goal = migration_phase::coexisting;
  tests::for_each_fault(
      [&](tests::fault_plan& faults) {
        world copy = *this;
        copy.plan = &faults;
        copy.current = nullptr;
        copy.disk = std::make_shared<storage::memory_disk>();
        copy.attempt(true);
        if (client{"stray"}.read(copy.consul.state) == "direct")
          return;
        auto keys = http::parse_json(copy.saved("rollback", ".json"));
        REQUIRE(keys);
        CHECK(http::items_of(*keys).size() == 3);
        CHECK(!copy.local.migration->warnings.empty());
      },
      5);
}

TEST_CASE(
    "each command changes the record only in the phases where it applies") {
  using enum migration_phase;
  for (auto phase :
       {coexisting, copying, draining, sealed, cut_over, rolling_back})
    for (bool force : {false, true}) {
      INFO(phase_name(phase), " ", force);
      model::migration record{
          .consul = {{"http://127.0.0.1"}}, .phase = phase, .modified = 1};
      auto changes = [&](const result<model::migration_command>& command) {
        if (!command)
          CHECK(command.failure().text.ends_with("'praetor migrate status'"));
        return command && *command != put_migration(record);
      };
      CHECK(changes(storage::plan_cutover(record, {}, force)) ==
            (phase == coexisting));
      CHECK(changes(storage::plan_rollback(record, force)) ==
            (phase == cut_over));
      CHECK(changes(storage::plan_finish(record, {}, force)) ==
            (phase == coexisting || phase == cut_over));
    }
}

TEST_CASE_FIXTURE(
    world, "a lost Consul's older snapshot is not offered after a rollback") {
  disk = std::make_shared<storage::memory_disk>();
  auto finish_without_consul = [&] {
    leader cut_off{.has_crashed = true};
    return *cut_off.core.prepare_forced_finish(io_of(cut_off));
  };
  attempt();
  CHECK(finish_without_consul().find(".json") != std::string::npos);
  move_to(migration_phase::cut_over);
  move_to(migration_phase::coexisting);
  CHECK(finish_without_consul().ends_with("at the last rollback."));
}

} // namespace migration_simulation
