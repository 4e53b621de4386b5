// Two clusters export to each other while their catalogs and exports change,
// bytes arrive in arbitrary pieces, imports lag and connections break.

#include "protocol/base/prng.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/peering/stream.hpp"
#include "storage/state/peering/export_tracker.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace peering_simulation {

using namespace praetor;

using instance_set = std::set<std::string>;

// Describes instances without using the code under test.
instance_set instances_of(const storage::catalog_table& catalog,
                          const std::set<std::string>& names,
                          bool with_nodes = true) {
  instance_set found;
  catalog.each_service_from("", [&](auto&, auto& service) {
    auto entry = catalog.entry_of(service);
    if (names.contains("*") || names.contains(service->name))
      found.insert(
          service->node + " " + service->id + " " + service->name + " " +
          std::to_string(service->port) + " " +
          model::worst_status(entry.checks) +
          (with_nodes ? " " + entry.node->address + " " + entry.node->id : ""));
    return true;
  });
  return found;
}

struct cluster {
  storage::state state;
  model::peering record{"peering-id", "other"};
  std::set<std::string> exported_names;
  instance_set ever_exported;
  std::size_t imported_changes = 0;

  // The leader's volatile state.
  std::unique_ptr<peering::stream> stream;
  storage::export_tracker tracker;
  peering::frame_reader reader;
  std::string in_transit; // to the other cluster

  cluster() { store(model::peering_put{record}); }

  model::outcome apply(const model::command& command) {
    model::change_set changes;
    return storage::apply(state, state.applied + 1, command, changes);
  }
  void store(const model::peering_change& change) {
    auto outcome = apply(model::peering_command{encode_peering_change(change)});
    REQUIRE(outcome.failure.text == "");
  }
  const storage::catalog_table& imports() const {
    return storage::catalog_of(state, record.name);
  }

  void change_exports(prng& random) {
    model::exported_services entry;
    exported_names.clear();
    for (const auto* name : {"web0", "web1", "web2", "*"}) {
      const bool is_exported = random.below(3) == 0;
      entry.services.push_back(
          {name, "", {{"", is_exported ? record.name : "third", ""}}});
      if (is_exported)
        exported_names.insert(name);
    }
    auto change = model::encode_change(model::config_put{{"default", entry}});
    REQUIRE(apply(model::mesh_command{change}).failure.text == "");
  }

  // Reused IDs rename nodes and services. The catalog may reject a command.
  void change_catalog(prng& random) {
    auto any = [&](const char* prefix, std::uint64_t count) {
      return prefix + std::to_string(random.below(count));
    };
    auto node = any("Node", 3);
    auto id = any("id", 4);
    if (auto removal = random.below(16); removal < 4) {
      apply(model::catalog_deregister{node, removal > 1 ? id : "",
                                      removal == 1 ? any("check", 3) : ""});
      return;
    }
    model::catalog_register command;
    command.node = {.name = node, .address = any("127.0.0.", 2)};
    if (random.below(2) == 0)
      command.node.id = any("00000000-0000-0000-0000-00000000000", 3);
    command.skip_node_update = random.below(2) == 0;
    command.service = model::service{.id = id,
                                     .name = any("web", 4),
                                     .port = static_cast<int>(state.applied)};
    if (random.below(2) == 0)
      command.checks.push_back(
          {.node = node,
           .id = any("check", 3),
           .status = random.below(2) == 0 ? "passing" : "critical",
           .service_id = random.below(2) == 0 ? id : ""});
    apply(command);
  }

  void connect() {
    stream = std::make_unique<peering::stream>(
        record.id, storage::inventory_of(imports()));
    tracker = {};
    reader = {};
    in_transit.clear();
    send();
  }
  void send() {
    ever_exported.merge(instances_of(state.catalog, exported_names, false));
    REQUIRE(tracker.update(state, record, "dc1", stream->exports).empty());
    in_transit += stream->take_output({});
  }
  void receive(cluster& sender, std::size_t bytes) {
    reader.append(sender.in_transit.substr(0, bytes));
    sender.in_transit.erase(0, bytes);
    while (auto message = *reader.next(peering::frame_bytes_max))
      REQUIRE(stream->receive(*message));
  }
  void store_import(const cluster& sender) {
    const auto* batch = stream->next_import();
    if (batch == nullptr)
      return;
    imported_changes += batch->upserts.size() + batch->removals.size();
    store(*batch);
    stream->on_imported();
    for (const auto& instance : instances_of(imports(), {"*"}, false))
      REQUIRE_MESSAGE(sender.ever_exported.contains(instance), instance);
  }
};

void step(cluster& self, cluster& other, prng& random) {
  auto choice = random.below(100);
  if (choice < 2) {
    self.connect();
    other.connect();
  } else if (choice < 5) {
    self.change_exports(random);
  } else if (choice < 40) {
    self.change_catalog(random);
  } else if (choice < 65) {
    self.send();
  } else if (choice < 85) {
    self.receive(other, random.below(400));
  } else {
    self.store_import(other);
  }
}

void heal(cluster& east, cluster& west) {
  auto directions = {std::pair(&east, &west), std::pair(&west, &east)};
  for (int round = 0; round < 12; ++round)
    for (auto [self, other] : directions) {
      self->receive(*other, std::string::npos);
      self->store_import(*other);
      self->send();
    }
  for (auto [self, other] : directions) {
    REQUIRE(self->stream->is_synced());
    REQUIRE(instances_of(self->imports(), {"*"}) ==
            instances_of(other->state.catalog, other->exported_names));
    self->imports().check_invariants();
  }
}

TEST_CASE("peers converge on the exports, and never see anything else") {
  std::size_t changes = 0;
  for (std::uint64_t run = 0; run < tests::sweep_size(300); ++run) {
    auto seed = tests::seed() + run;
    CAPTURE(seed);
    prng random(seed);
    cluster east;
    cluster west;
    east.connect();
    west.connect();
    for (int turn = 1; turn <= 300; ++turn) {
      step(east, west, random);
      step(west, east, random);
      if (turn % 100 == 0)
        heal(east, west);
    }
    // A new connection resends nothing.
    changes += std::exchange(west.imported_changes, 0);
    east.connect();
    west.connect();
    heal(east, west);
    REQUIRE(west.imported_changes == 0);
  }
  CHECK(changes > 0);
}

} // namespace peering_simulation
