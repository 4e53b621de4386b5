// Views of records must equal whole reads, whatever the commands, the token and
// the server.

#include "actors/lookups/views/instance_array.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "http/records/render_records.hpp"
#include "http/xds/endpoint_table.hpp"
#include "http/xds/grpc_clusters.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/responses.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "storage/state/views/record_patch.hpp"
#include "tests/support/actor_world.hpp"
#include "tests/support/discovery_commands.hpp"
#include "tests/support/random_commands.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::record_views_test {

using enum model::query_kind;
using namespace std::chrono_literals;

struct test_view {
  http::read_action action;
  std::optional<reader_rights> rights = {};
  model::record_set_ptr records = {};
  instance_array instances = {};
  http::xds::endpoint_table endpoints{false};
  http::xds::endpoint_table proxyless{false, true};
};

struct fixture {
  storage::state state;
  tests::hand_clock time;
  std::array<record_reader, 2> servers{{{time, 64U << 20}, {time, 64U << 20}}};
  storage::record_pool pool;
  std::size_t patch_bytes = 0;
  int inventories = 0;

  void apply(const model::command& command) {
    model::change_set changes;
    storage::apply(state, state.applied + 1, command, changes, {1, nullptr});
  }

  void add_instance(int number, int port = 80) {
    auto name = "host-" + std::to_string(number);
    model::service instance{.id = "s1", .name = "web", .port = port};
    instance.connect_native = true;
    apply(model::catalog_register{
        {.name = name,
         .address = "10.1.0." + std::to_string(number % 250),
         .tagged_addresses = model::string_map{{"wan", "10.2.0.1"}}},
        false,
        instance,
        {{.id = "c1", .status = "passing", .service_id = "s1"}}});
    apply(model::kv_operation{.key = "z/" + name, .ttl = 1h, .asked_at = 1});
  }

  // Returns null if the result cannot be listed.
  http::rendered_ptr fetch(test_view& view, record_reader& server) {
    auto response = server.read(view.action, state, view.rights, {}, false)
                        .value_or(nullptr);
    if (!response || !response->records)
      return response;
    const auto& list =
        static_cast<const storage::stored_list&>(*response->records);
    auto base =
        view.records
            ? list.history->find_at(view.records->identity.index).value_or(list)
            : storage::record_list();
    auto patch = storage::make_patch(view.records ? &base : nullptr, list);
    auto next = pool.apply(view.records, patch);
    if (!next) {
      REQUIRE(next.failure().code == errc::conflict);
      ++inventories;
      patch = make_patch_for_inventory(storage::make_inventory(*view.records),
                                       list);
      next = pool.apply(view.records, patch);
    }
    REQUIRE(next);
    patch_bytes = patch.size();
    pool.replace(std::exchange(view.records, *next), *next);
    return response;
  }

  void check(test_view& view, record_reader& server) {
    auto listed = fetch(view, server);
    if (!listed)
      return;
    auto whole = encode_read(view.action, state, view.rights);
    REQUIRE(listed->status == whole->status);
    REQUIRE(listed->index == whole->index);
    REQUIRE(listed->content_type == whole->content_type);
    REQUIRE(listed->headers == whole->headers);
    if (listed->records)
      REQUIRE(http::render_records(*view.records) == *whole->body);
    if (view.action.query.kind == health_connect)
      check_derived_forms(view, *whole->body);
  }

  static void check_derived_forms(test_view& view, const std::string& body) {
    using namespace http::xds;
    auto endpoints = *read_instances(body, false, false);
    view.endpoints.update(view.records);
    const model::locality caller{"r", "1"};
    REQUIRE(
        encoded_assignment("web", view.endpoints.encoded().priorities(caller))
            .bytes() ==
        load_assignment("web", zone_priorities({&endpoints}, caller).lists())
            .bytes());
    view.proxyless.update(view.records);
    resource_set planned;
    add_grpc_cluster(planned, "web",
                     zone_priorities({&endpoints}, caller).lists(), {});
    if (view.proxyless.is_plain())
      REQUIRE(
          *planned.at(static_cast<std::size_t>(kind::endpoints))
               .at("web")
               .bytes ==
          encoded_assignment("web", view.proxyless.encoded().priorities(caller))
              .bytes());
    auto entries = view.instances.entries_of(view.records);
    REQUIRE(*http::render(view.action, {1, *entries})->body == body);
    model::zone_census zones;
    for (const auto& entry : *entries)
      zones.add(entry);
    REQUIRE(view.instances.reach(view.records, {}, {.location = caller}) ==
            zones.reach(caller));
  }
};

std::deque<test_view> varied_views(prng& random) {
  const reader_rights narrow{std::make_shared<const model::authorizer>(
      *model::parse_acl_rules(R"(node "n2" { policy = "deny" }
                                 service "WEB" { policy = "deny" }
                                 key "a/b" { policy = "deny" })"),
      true)};
  const std::vector<model::read_query> queries = {
      {.kind = health_service, .name = "web"},
      {.kind = health_service, .name = "web", .passing_only = true},
      {.kind = health_service, .name = "web", .filter = "Service.Port == 1"},
      {.kind = catalog_service,
       .name = "Web",
       .tags = {"t1"},
       .tag_filter = true},
      {.kind = health_connect, .name = "web"},
      {.kind = health_connect, .name = "db"},
      {.kind = catalog_connect, .name = "web"},
      {.kind = ingress_service, .name = "db"},
      {.kind = health_checks, .name = "web"},
      {.kind = health_state, .name = "any", .filter = "Status != passing"},
      {.kind = health_state, .name = "passing"},
      {.kind = catalog_nodes, .node_meta = {{"k", "v"}}},
      {.kind = kv_list},
      {.kind = kv_list, .name = "a"}};
  std::deque<test_view> views;
  for (const auto& query : queries) {
    REQUIRE(storage::is_listable(query));
    auto& view = views.emplace_back();
    view.action.query = query;
    view.action.options.token = "token";
    view.action.pretty = random.below(4) == 0;
    view.action.shows_wan_addresses = random.below(4) == 0;
    if (random.below(2) == 0)
      view.rights = narrow;
  }
  return views;
}

TEST_CASE("a view equals the whole read after any commands, on any server") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    prng random(seed);
    fixture run;
    for (int number = 0; number < 17; ++number)
      run.add_instance(number);
    auto views = varied_views(random);
    for (int step = 0; step < 300; ++step) {
      CAPTURE(step);
      run.apply(tests::random_state::random_command(random, run.state));
      if (step % 16 == 0)
        run.apply(model::kv_operation{.verb = model::kv_verb::renew,
                                      .key = "z/host-1",
                                      .asked_at = step + 1});
      for (auto& view : views)
        if (random.below(4) == 0)
          run.check(view, run.servers.at(random.below(5) == 0 ? 1 : 0));
    }
    CHECK(run.inventories > 0);
    for (auto& view : views)
      run.pool.replace(view.records, nullptr);
    CHECK(run.pool.weight() == 0);
  }
}

TEST_CASE_FIXTURE(fixture, "a view follows floors and zones") {
  prng random(1);
  std::array<test_view, 4> views;
  views[0].action.query = {.kind = health_connect, .name = "web"};
  views[1].action.query = {
      .kind = health_service, .name = "web", .passing_only = true};
  views[2].action.query = {.kind = health_service,
                           .name = "web",
                           .passing_only = true,
                           .near = "a",
                           .by_locality = true};
  views[3].action.query = {
      .kind = catalog_service, .name = "web", .near = "b", .by_locality = true};
  REQUIRE(storage::is_listable(views[2].action.query));
  for (int step = 0; step < 1200; ++step) {
    CAPTURE(step);
    apply(tests::random_discovery_command(random, state.applied));
    check(views.at(random.below(views.size())), servers[0]);
  }
  CHECK(views[0].proxyless.is_plain());
}

TEST_CASE_FIXTURE(fixture, "a repeated address needs a whole proxyless plan") {
  test_view view{{.query = {.kind = health_connect, .name = "web"}}};
  add_instance(1);
  for (const int port : {81, 80, 82}) {
    add_instance(251, port);
    check(view, servers[0]);
    CHECK(view.proxyless.is_plain() == (port != 80));
  }
}

TEST_CASE_FIXTURE(fixture, "a change of a large service costs one record") {
  for (int number = 0; number < 500; ++number)
    add_instance(number);
  test_view view{{.query = {.kind = health_service, .name = "web"}}};
  auto is_quick = [&] {
    return servers[0]
               .read(view.action, state, {}, {}, true)
               .value_or(nullptr) != nullptr;
  };
  CHECK_FALSE(is_quick());
  check(view, servers[0]);
  const auto record_bytes = patch_bytes / 500;
  add_instance(7, 81);
  CHECK(is_quick());
  check(view, servers[0]);
  CHECK(patch_bytes < 2 * record_bytes);
  SUBCASE("also at a server that has never listed it") {
    add_instance(8, 81);
    apply(model::catalog_deregister{"host-9", "", ""});
    check(view, servers[1]);
    CHECK(patch_bytes < 2 * record_bytes);
  }
  SUBCASE("also in the order of zones") {
    view.action.query.near = "host-1";
    view.action.query.by_locality = true;
    check(view, servers[0]);
    add_instance(8, 81);
    view.action.query.near = "host-2";
    CHECK(is_quick());
    check(view, servers[0]);
    CHECK(patch_bytes < 2 * record_bytes);
  }
  SUBCASE("and another query shares the records") {
    const auto weight = pool.weight();
    test_view passing{view.action};
    passing.action.query.passing_only = true;
    check(passing, servers[1]);
    CHECK(pool.weight() == weight);
  }
}

TEST_CASE_FIXTURE(fixture, "a server's lists are limited, and expire") {
  record_reader small(time, 200'000);
  for (int number = 0; number < 100; ++number)
    add_instance(number);
  test_view view{{.query = {.kind = health_service, .name = "web"}}};
  CHECK_FALSE(fetch(view, small));
  for (int number = 0; number < 100; ++number) {
    view.action.query = {.kind = kv_list,
                         .name = "z/host-" + std::to_string(number)};
    CHECK(fetch(view, small));
  }
  CHECK(small.lists().bytes() <= 200'000);
  small.lists().expire(time.now() + storage::list_idle_max);
  CHECK(small.lists().bytes() == 0);
}

} // namespace praetor::actors::record_views_test
