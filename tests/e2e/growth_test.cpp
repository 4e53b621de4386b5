// A small answer, or a small change, takes about as many instructions beside
// a hundred thousand records as beside a thousand. The processor counts them by
// stopping after each, so other load on the machine changes nothing. Memory is
// counted by its allocator.

#include "protocol/agent/core.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/kv/reaping.hpp"
#include "storage/state/store.hpp"
#include "tests/support/watch_fixture.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <cstdio>
#include <malloc.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

namespace growth_test {

using namespace praetor;
using model::query_kind;

/// A tree of a hundred times the records is two levels deeper.
constexpr std::uint64_t growth_max = 2;
constexpr std::uint64_t instructions_max = 400'000;

/// Of the second call of the work, in a copy of this process; no more than
/// `instructions_max`. 0 where processes may not be traced.
std::uint64_t instructions_of(const std::function<void()>& work) {
  auto child = ::fork();
  if (child == 0) {
    work(); // finds the functions of libraries, and memory
    if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0)
      ::raise(SIGSTOP);
    work();
    ::_exit(0);
  }
  REQUIRE(child > 0);
  std::uint64_t count = 0;
  int how = 0;
  while (::waitpid(child, &how, 0) == child && WIFSTOPPED(how))
    if (++count == instructions_max)
      ::kill(child, SIGKILL);
    else
      ::ptrace(PTRACE_SINGLESTEP, child, nullptr, nullptr);
  REQUIRE((count >= instructions_max || (WIFEXITED(how) && how == 0)));
  return count;
}

using rows = std::map<std::string, std::function<void()>>;

/// `grow` adds the record with that number.
void check_flat(const std::vector<std::size_t>& sizes,
                const std::function<void(std::size_t)>& grow, const rows& all) {
  std::map<std::string, std::vector<std::uint64_t>> counts;
  if (instructions_of([] {}) == 0) {
    MESSAGE("skipped: processes may not be traced here");
    return;
  }
  std::size_t size = 0;
  for (auto wanted : sizes) {
    for (; size < wanted; ++size)
      grow(size);
    for (auto& [name, work] : all)
      counts[name].push_back(instructions_of(work));
  }
  for (auto& [name, each] : counts) {
    std::printf("%-36s", name.c_str());
    for (auto one : each)
      std::printf(" %7llu", static_cast<unsigned long long>(one));
    std::printf("\n");
    CHECK_MESSAGE(each.back() < instructions_max, name);
    CHECK_MESSAGE(each.back() <= each.front() * growth_max, name);
  }
}

struct server {
  storage::state state;
  modify_index at = 0;

  void apply(const model::command& command) {
    model::change_set changes;
    auto done = storage::apply(state, ++at, command, changes);
    PRAETOR_ASSERT(done.failure.code == errc::ok);
  }
  void put(const std::string& key) {
    model::kv_operation one;
    one.key = key;
    one.value = std::to_string(at);
    apply(one);
  }
  void add(const std::string& node, const std::string& service) {
    model::catalog_register one;
    one.node.name = node;
    one.node.address = "10.0.0.1";
    one.service.emplace();
    one.service->id = one.service->name = service;
    one.service->tags = {"v1", "primary"};
    apply(one);
  }
  std::function<void()> read(query_kind kind, const std::string& name = {},
                             const std::string& separator = {}) {
    model::read_query query;
    query.kind = kind;
    query.name = name;
    query.separator = separator;
    return [this, query] { (void)storage::evaluate(state, query); };
  }
};

TEST_CASE_FIXTURE(server, "few keys cost the same among many") {
  auto index_of_all = [this] {
    model::read_query all;
    all.kind = query_kind::kv_list;
    (void)storage::index_of(state, all);
  };
  check_flat({1'000, 10'000, 100'000},
             [this](auto n) {
               put("app" + std::to_string(n % 10) + "/" + std::to_string(n));
             },
             {{"read a key", read(query_kind::kv_get, "app7/777")},
              {"write a key", [this] { put("app7/777"); }},
              {"list ten folders", read(query_kind::kv_keys, "", "/")},
              {"the index of all keys", index_of_all}});
}

TEST_CASE_FIXTURE(server, "few tombstones are reaped as fast among many") {
  auto bury = [this](std::size_t number) {
    model::kv_operation one;
    one.key = "app/" + std::to_string(number);
    put(one.key);
    one.verb = model::kv_verb::remove;
    apply(one);
  };
  auto reap = [this] {
    auto upto = storage::next_reaping(state, 10, 1000); // two indexes for each
    auto copy = state;
    model::change_set changes;
    storage::apply(copy, at + 1, model::reap_tombstones{upto}, changes);
  };
  check_flat({1'000, 10'000, 100'000}, bury, {{"reap five tombstones", reap}});
}

TEST_CASE_FIXTURE(server, "few services cost the same among many instances") {
  add("one", "db");
  auto come_and_go = [this] {
    add("one", "web3");
    apply(model::catalog_deregister{"one", "web3", {}});
  };
  check_flat({1'000, 10'000, 100'000},
             [this](auto n) {
               add("n" + std::to_string(n / 10),
                   "web" + std::to_string(n % 10));
             },
             {{"health of a service", read(query_kind::health_service, "db")},
              {"list eleven services", read(query_kind::catalog_services)},
              {"an instance comes and goes", come_and_go}});
}

TEST_CASE_FIXTURE(server, "one intention costs the same among many") {
  auto allow = [this](std::size_t number) {
    model::intention rule;
    rule.id = std::to_string(number);
    rule.source = {"default", "web"};
    rule.destination = {"default", "db" + rule.id};
    rule.action = "allow";
    apply(model::mesh_command{model::encode_change(
        model::intentions_set{rule.destination, {}, {rule}})});
  };
  auto match = [this] {
    model::read_query query;
    query.kind = query_kind::intention_match;
    query.intentions.set({.names = {"db777"}});
    (void)storage::evaluate(state, query);
  };
  check_flat({1'000, 10'000, 100'000}, allow,
             {{"write an intention", [&] { allow(777); }},
              {"match a destination", match}});
}

TEST_CASE("one service costs an agent the same among many") {
  agent::core core;
  core.on_leader(true);
  auto add = [&](const std::string& name) {
    model::service_definition one;
    one.service.name = name;
    one.checks.emplace_back().ttl = std::chrono::hours(1);
    auto done = core.add_service(one, false);
    PRAETOR_ASSERT(done);
    for (auto& sent : core.take_output().proposals)
      core.on_outcome(sent.number);
  };
  auto find = [&] {
    for (auto* one : core.local().instances_of("s777"))
      (void)core.local().checks_around({one->definition.service.id});
  };
  check_flat({1'000, 10'000, 60'000},
             [&](auto n) { add("s" + std::to_string(n)); },
             {{"register with an agent", [&] { add("one more"); }},
              {"an agent's health of a service", find}});
}

TEST_CASE("a check costs an agent the same among many sidecars") {
  agent::core core;
  core.on_leader(true);
  auto settle = [&] {
    for (auto& sent : core.take_output().proposals)
      core.on_outcome(sent.number);
  };
  auto add = [&](std::size_t number) {
    model::service_definition app, sidecar;
    app.service.name = "s" + std::to_string(number);
    app.checks.emplace_back().ttl = std::chrono::hours(1);
    sidecar.service.name = app.service.name + "-sidecar";
    sidecar.checks.emplace_back().alias_service = app.service.name;
    bool is_added =
        core.add_service(app, false) && core.add_service(sidecar, false);
    PRAETOR_ASSERT(is_added);
    settle();
  };
  bool passes = false;
  auto change = [&] {
    passes = !passes;
    core.on_status("service:s777", passes ? "passing" : "warning", {});
    settle();
  };
  check_flat({1'000, 10'000, 30'000}, add,
             {{"a check with a sidecar changes", change}});
}

TEST_CASE_FIXTURE(tests::watch_fixture,
                  "a change costs the same among many watchers") {
  raft.set_key("first", "1"); // an empty store shows index 1 already
  // Otherwise every change would wake the watchers of the empty prefixes.
  raft.set_key("others/first", "1");
  std::uint64_t number = 0;
  auto wake = [&](query_kind kind, const std::string& name) {
    return [&, kind, name] {
      watch(++number, kind, name);
      heard.clear();
      raft.commands.clear();
      raft.set_key(name, std::to_string(number));
      PRAETOR_ASSERT(heard.size() == 1);
    };
  };
  check_flat({1'000, 10'000, 100'000},
             [&](auto n) {
               watch(++number, n % 2 ? query_kind::kv_get : query_kind::kv_list,
                     "others/" + std::to_string(n) + "/");
             },
             {{"watch a key, and be told", wake(query_kind::kv_get, "key")},
              {"the same with a prefix", wake(query_kind::kv_list, "tree/")}});
}

TEST_CASE("the journal takes no more memory than its bound") {
  constexpr std::uint64_t bound = 4 << 20;
  for (std::uint64_t keys : {1, 1'000, 1'000'000}) {
    CAPTURE(keys);
    auto before = ::mallinfo2().uordblks;
    storage::journal kept;
    kept.set_bounds({.bytes = bound});
    kept.begin(0);
    for (modify_index at = 1; at < 200'000; at += 2) {
      auto entry = std::make_shared<const model::kv_entry>(
          model::kv_entry{"some/longer/name/" + std::to_string(at / 2 % keys),
                          std::string(200, 'x')});
      auto by = [] { return std::make_shared<const model::author>(); };
      kept.append({at, 0, by(), nullptr, entry});
      kept.append({at + 1, 0, by(), entry, nullptr});
    }
    kept.check_invariants();
    CHECK(::mallinfo2().uordblks < before + bound);
  }
}

} // namespace growth_test
