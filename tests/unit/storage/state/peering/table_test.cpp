#include "storage/state/peering/table.hpp"

#include "protocol/base/prng.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/snapshot.hpp"
#include "storage/state/virtual_ips/reads.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace peering_table_test {
namespace {

using namespace praetor;
using model::peering_import;
using model::peering_put;
using model::query_kind;

model::imported_instance instance(const std::string& node,
                                  const std::string& service) {
  return {{.name = node}, {.id = service, .name = service}, {}};
}

model::imported_instance proxy(const std::string& node,
                               const std::string& service) {
  auto sidecar = instance(node, service + "-sidecar-proxy");
  sidecar.service.kind = "connect-proxy";
  sidecar.service.proxy.edit()->destination_name = service;
  return sidecar;
}

// The IDs of its peerings are their names.
struct importer {
  storage::state state;
  model::change_set changes; // of the last command

  importer() {
    for (const auto* name : {"east", "east-2"})
      run(peering_put{{.id = name, .name = name}});
  }

  model::outcome run(const model::peering_change& change) {
    changes = {};
    return storage::apply(state, state.applied + 1,
                          model::peering_command{encode_peering_change(change)},
                          changes);
  }

  const storage::catalog_table& east() const {
    return catalog_of(state, "east");
  }
};

model::peering_change random_change(prng& random) {
  auto pick = [&](const char* prefix) {
    return prefix + std::to_string(random.below(2));
  };
  std::string peer = random.below(2) == 0 ? "east" : "east-2";
  if (random.below(20) == 0)
    return model::peering_remove{peer};
  if (random.below(5) == 0)
    return peering_put{{.id = peer, .name = peer}};
  auto node = pick("node");
  auto entry = random.below(2) == 0 ? instance(node, pick("web"))
                                    : proxy(node, pick("web"));
  if (random.below(3) == 0)
    return peering_import{peer, {}, {{node, entry.service.id}}};
  entry.node.address = pick("10.0.0.");
  if (random.below(3) > 0)
    entry.check = {.id = entry.service.id + pick(":")};
  return peering_import{peer, {entry}};
}

std::string encoded_result(const storage::state& state,
                           const model::read_query& query) {
  auto answer = evaluate(state, query);
  return model::archive::written([&](auto& writer) {
    for (auto& entry : std::get<model::entry_list>(answer.records)) {
      fields(writer, *entry.node);
      fields(writer, *entry.service);
      REQUIRE(entry.checks.size() <= 1);
      for (auto& check : entry.checks)
        fields(writer, *check);
    }
  });
}

// Resumes after each record, as the encoder does at the end of a chunk.
storage::state through_snapshot(const storage::state& source) {
  storage::state copy;
  copy.applied = source.applied;
  for (std::optional<std::string> from = ""; from;)
    each_peering_record_from(source, *std::exchange(from, std::nullopt),
                             [&](auto& position, auto& bytes) {
                               REQUIRE(restore_peering_record(copy, bytes));
                               from = storage::next_after(position);
                               return false;
                             });
  return copy;
}

} // namespace

TEST_CASE_FIXTURE(importer, "imports wake queries and survive snapshots") {
  prng random(tests::seed());
  for (int step = 0; step < 300; ++step) {
    auto before = state;
    run(random_change(random));
    east().check_invariants();
    REQUIRE(state.catalog.size() == 0);
    auto copy = through_snapshot(state);
    for (const auto& peer : all_peers(state))
      REQUIRE(find_peer(copy, peer->peering->name)->catalog_bytes ==
              peer->catalog_bytes);
    for (auto kind : {query_kind::health_service, query_kind::health_connect,
                      query_kind::service_dump}) {
      model::read_query query{.kind = kind, .name = "web0", .peer = "East"};
      REQUIRE(encoded_result(copy, query) == encoded_result(state, query));
      REQUIRE(index_of(copy, query) == index_of(state, query));
      REQUIRE(index_of(state, query) >= index_of(before, query));
      if (encoded_result(before, query) == encoded_result(state, query))
        continue;
      REQUIRE(index_of(state, query) > index_of(before, query));
      REQUIRE(version_of(state, query) > version_of(before, query));
      REQUIRE(std::ranges::find_first_of(changes.topics,
                                         watched_by(query).topics) !=
              changes.topics.end());
    }
  }
}

TEST_CASE_FIXTURE(importer,
                  "a peering keeps its imports until its ID changes") {
  run(peering_import{"east", {instance("host", "web")}});
  auto record = *find_peer(state, "east")->peering;
  CHECK(run(peering_put{record}).accepted);
  CHECK_FALSE(run(peering_put{record}).accepted);
  CHECK(east().size() == 2);
  record = *find_peer(state, "east")->peering;
  record.id = "east-2";
  CHECK(run(peering_put{record}).failure.code == errc::conflict);
  record.id = "new";
  run(peering_put{record});
  CHECK(east().size() == 0);
  CHECK(run(peering_import{"east"}).failure.code == errc::not_found);
}

TEST_CASE_FIXTURE(importer, "only a new state wakes readers of imports") {
  const model::read_query query{.kind = query_kind::catalog_nodes,
                                .peer = "east"};
  auto index = index_of(state, query);
  run(peering_put{*find_peer(state, "east")->peering});
  CHECK(index_of(state, query) == index);
  auto record = *find_peer(state, "east")->peering;
  record.state = model::peering_state::terminated;
  run(peering_put{record});
  CHECK(index_of(state, query) > index);
  CHECK(run(peering_import{"east"}).failure.code == errc::not_found);
}

TEST_CASE_FIXTURE(importer, "imported nodes may share an ID") {
  for (const auto* name : {"old", "new"}) {
    auto entry = instance(name, "web");
    entry.node.id = "ab";
    run(peering_import{"east", {entry}});
  }
  CHECK(catalog_of(through_snapshot(state), "east").nodes().size() == 2);
}

TEST_CASE_FIXTURE(importer, "a repeated import changes nothing") {
  peering_import batch{"east", {proxy("host", "web")}};
  batch.bundle = {"east.consul", {"root"}};
  batch.service_names = {"web"};
  run(batch);
  run(batch);
  CHECK(changes.empty());
}

TEST_CASE_FIXTURE(importer, "an import above the quota changes nothing") {
  auto full = std::make_shared<storage::peer_data>(*find_peer(state, "east"));
  full->catalog_bytes = model::imported_bytes_max;
  auto table = std::make_shared<storage::peering_table>(*state.peerings);
  table->peers.put("east", full);
  state.peerings = table;
  auto outcome = run(peering_import{"east", {proxy("host", "web")}});
  CHECK(outcome.failure.code == errc::too_large);
  CHECK(changes.empty());
  CHECK(state.peerings == table);
}

TEST_CASE_FIXTURE(importer, "the number of peerings is limited") {
  auto create = [&](const std::string& name) {
    return run(peering_put{{.id = name, .name = name}}).failure.code;
  };
  while (state.peerings->peers.size() < model::peerings_max)
    REQUIRE(create(std::to_string(state.applied)) == errc::ok);
  CHECK(create("extra") == errc::too_large);
  CHECK(run(peering_put{*find_peer(state, "east")->peering}).accepted);
  run(model::peering_remove{"east"});
  CHECK(create("extra") == errc::ok);
}

TEST_CASE_FIXTURE(importer, "each imported service has its own virtual IP") {
  for (const auto* peer : {"east", "east-2"})
    run(peering_import{peer, {instance("host", "web"), proxy("edge", "web")}});
  auto upstreams = imported_upstreams(state);
  REQUIRE(upstreams.size() == 2);
  CHECK(upstreams[0].name == "web");
  CHECK(upstreams[0].virtual_ips != upstreams[1].virtual_ips);
  CHECK(intention_upstreams(mesh_of(state), "client", true).empty());
  run(peering_import{"east", {}, {{"edge", "web-sidecar-proxy"}}});
  CHECK(imported_upstreams(state).size() == 2);
  run(peering_import{"east", {}, {{"host", "web"}}});
  CHECK(east().size() == 0);
  run(model::peering_remove{"east-2"});
  CHECK(mesh_of(state).virtual_ips.records().empty());
}

TEST_CASE("the input of a peer has limits") {
  auto entry = instance("host", "web");
  CHECK(model::check_import({"id", {entry}}));
  entry.service.tags.resize(10'001);
  CHECK_FALSE(model::check_import({"id", {entry}}));
  for (const auto& name :
       {std::string(), std::string(1, '\0'), std::string(8193, 'a')}) {
    CHECK_FALSE(model::check_import({"id", {instance(name, "web")}}));
    CHECK_FALSE(model::check_import({"id", {proxy("host", name)}}));
  }
  const std::vector<std::string> names(model::imported_instances_max + 1);
  CHECK_FALSE(model::check_import({.service_names = names}));
  CHECK_FALSE(model::check_import({.bundle = {{".*", {"root"}}}}));
  CHECK_FALSE(model::check_import({.bundle = {{"east.consul", {}}}}));
}

} // namespace peering_table_test
