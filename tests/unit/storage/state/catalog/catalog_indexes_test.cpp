// Compares the catalog's indexes and counters with scans of its records.

#include "protocol/base/prng.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "storage/state/catalog/catalog_summary.hpp"
#include "storage/state/codec.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <utility>

namespace catalog_indexes_test {

using namespace praetor;
using storage::catalog_table;

model::command random_change(prng& random, const std::string& session_id) {
  auto pick = [&](std::initializer_list<const char*> all) -> std::string {
    return all.begin()[random.below(all.size())];
  };
  auto node = pick({"n1", "N1", "n2"});
  if (random.below(6) == 0)
    return model::catalog_deregister{node, pick({"", "", "x", "y"}),
                                     pick({"", "c", "_node_maintenance"})};
  if (random.below(10) == 0)
    return model::session_create{
        {.id = session_id, .node = node, .ttl = pick({"", "10s"})}};
  model::catalog_register command;
  command.node.name = node;
  command.node.address = pick({"127.0.0.1", "::ffff:7f00:1", "127.0.0.10"});
  auto& service = command.service.emplace();
  service.id = pick({"x", "y", "z"});
  service.name = pick({"web", "Web", "db"});
  service.address = pick({"", "127.0.0.1", "127.0.0.001", "host"});
  service.tags = {pick({"a", "b"}), "a"};
  service.kind =
      pick({"", "", "connect-proxy", "connect-proxy", "mesh-gateway"});
  service.proxy = model::service_proxy{"web", pick({"x", "y"})};
  auto& check = command.checks.emplace_back();
  check.id = pick({"c", "d", "e", "f", "g", "_node_maintenance"});
  check.name = pick({"first", "second"});
  check.type = pick({"", "ttl"});
  check.status = pick({"passing", "passing", "warning", "critical"});
  check.service_id = pick({"", "x", service.id.c_str(), service.id.c_str()});
  return command;
}

model::entry_list all_entries(const catalog_table& catalog) {
  model::entry_list entries;
  catalog.each_service_from("", [&](auto&, auto& instance) {
    entries.push_back(catalog.entry_of(instance));
    return true;
  });
  return entries;
}

void check_lookups(const catalog_table& catalog) {
  auto critical = catalog.checks_in_state("");
  REQUIRE(std::cmp_equal(
      catalog.check_names().count("first"),
      std::ranges::count(critical, "first", &model::check::name)));
  std::erase_if(critical,
                [](auto& check) { return check->status != "critical"; });
  REQUIRE(catalog.checks_in_state("critical") == critical);
  auto of_db = catalog.checks_in_state("");
  std::erase_if(of_db, [](auto& check) { return check->service_name != "db"; });
  REQUIRE(catalog.checks_of_service("DB") == of_db);
  auto nodes = catalog.nodes();
  std::erase_if(nodes,
                [](auto& node) { return node->address == "127.0.0.10"; });
  REQUIRE(catalog.nodes_at("127.0.0.1") == nodes);
  REQUIRE(std::cmp_equal(
      catalog.ttl_session_count(),
      std::ranges::count(catalog.sessions(), "10s", &model::session::ttl)));

  std::map<std::string, std::vector<catalog_table::service_ptr>> groups;
  std::set<std::string> names;
  std::optional<modify_index> oldest;
  for (const auto& entry : all_entries(catalog)) {
    const auto [node, service, checks] =
        std::tie(entry.node, entry.service, entry.checks);
    groups[service->kind].push_back(service);
    names.insert(model::fold(service->name));
    if (service->address.starts_with("127"))
      groups["scanned"].push_back(service);
    if (service->name == "db" && service->kind.empty())
      oldest = std::min(service->created, oldest.value_or(service->created));
  }
  catalog.each_instance_at("127.0.0.1", [&](auto& instance) {
    groups["indexed"].push_back(instance);
    return true;
  });
  REQUIRE(groups["indexed"] == groups["scanned"]);
  REQUIRE(catalog.instances_of_kind("mesh-gateway") == groups["mesh-gateway"]);
  auto usage = catalog.usage();
  REQUIRE(usage.names == names.size());
  REQUIRE(usage.billable == groups[""].size());
  REQUIRE(usage.mesh_instances["connect-proxy"] ==
          groups["connect-proxy"].size());
  const auto* db = catalog.instance_counts().services().find("db");
  REQUIRE((db ? db->first_created() : std::nullopt) == oldest);
}

void check_name_totals(const catalog_table& catalog) {
  std::map<std::string, std::set<std::string>> tags;
  std::map<std::string, std::size_t> instances;
  for (const auto& instance : catalog.service_records().values("")) {
    tags[instance->name].insert(instance->tags.begin(), instance->tags.end());
    ++instances[instance->name];
  }
  const auto totals = catalog.instance_counts().totals();
  REQUIRE(totals.size() == instances.size());
  for (const auto& [name, counts] : totals) {
    REQUIRE(counts.instances == instances[name]);
    REQUIRE(counts.tags == tags[name].size());
  }
}

// The contents of a summary, as numbers by description.
using facts = std::map<std::string, std::uint64_t>;

bool is_sidecar(const model::service_entry& proxy,
                const model::service_entry& of) {
  return proxy.node == of.node && proxy.service->kind == "connect-proxy" &&
         of.service->kind.empty() &&
         proxy.service->proxy->destination_id == of.service->id;
}

facts scanned_facts(const model::entry_list& entries) {
  facts found;
  for (const auto& entry : entries) {
    if (std::ranges::any_of(entries,
                            [&](auto& of) { return is_sidecar(entry, of); }))
      continue;
    auto prefix = entry.service->name + " ";
    auto checks = entry.checks;
    for (const auto& proxy : entries)
      if (is_sidecar(proxy, entry)) {
        found[prefix + proxy.service->name] = 1;
        checks.insert(checks.end(), proxy.checks.begin(), proxy.checks.end());
      }
    auto level = model::health_level::passing;
    for (const auto& check : checks) {
      level = std::max(level, health_level_of(*check));
      if (check->service_id == entry.service->id)
        found[prefix + check->type] = 1;
    }
    for (const auto& tag : entry.service->tags)
      found[prefix + tag] = 1;
    ++found[prefix + std::string(name_of(level))];
    ++found[entry.node->name + " " + std::string(name_of(level))];
  }
  return found;
}

facts summary_facts(const storage::catalog_summary& summary) {
  facts found;
  auto add_counts = [&](const model::health_summary& row) {
    found[row.name + " passing"] = row.passing;
    found[row.name + " warning"] = row.warning;
    found[row.name + " critical"] = row.critical;
    found[row.name + " maintenance"] = row.maintenance;
  };
  std::ranges::for_each(summary.nodes("", false), add_counts);
  for (const auto& row : summary.services()) {
    REQUIRE(row.total() > 0);
    add_counts(row);
    for (const auto* texts : {&row.tags, &row.check_types, &row.sidecars})
      for (const auto& text : *texts)
        found[row.name + " " + text] = 1;
  }
  std::erase_if(found, [](auto& fact) { return fact.second == 0; });
  return found;
}

model::authorizer denying(model::resource what, const std::string& name) {
  model::acl_rules rules;
  rules.of(what).exact[name] = model::access::deny;
  return {rules, true};
}

storage::state reloaded(const storage::state& state) {
  storage::state_encoder encoder(state);
  storage::state_decoder decoder;
  for (auto bytes = encoder.next(); !bytes.empty(); bytes = encoder.next())
    REQUIRE(decoder.feed(bytes));
  auto decoded = std::move(decoder).finish();
  REQUIRE(decoded);
  return *decoded;
}

TEST_CASE("catalog indexes agree with the records after changes and reloads") {
  prng random(tests::seed() + 5605);
  const std::vector tokens = {denying(model::resource::key, "none"),
                              denying(model::resource::service, "db"),
                              denying(model::resource::node, "n1")};
  storage::state state;
  for (modify_index at = 1; at <= 400; ++at) {
    model::change_set changes;
    // Some commands fail halfway, which must leave the indexes intact.
    (void)storage::apply(state, at, random_change(random, std::to_string(at)),
                         changes);
    if (at % 50 == 0)
      state = reloaded(state);
    check_lookups(state.catalog);
    check_name_totals(state.catalog);
    const auto& who = tokens[at % tokens.size()];
    auto visible = all_entries(state.catalog);
    model::permitted(who, visible, {});
    REQUIRE(summary_facts({state.catalog, &who}) == scanned_facts(visible));
  }
}

void check_edits(const auto& edits, const auto& before, const auto& after) {
  auto edit = edits.begin();
  before.each_change(after, [&](const auto& key, auto* old, auto* next) {
    REQUIRE((edit != edits.end()));
    REQUIRE(edit->key == key);
    REQUIRE(edit->before.get() == (old ? old->get() : nullptr));
    REQUIRE(edit->after.get() == (next ? next->get() : nullptr));
    ++edit;
  });
  REQUIRE((edit == edits.end()));
}

TEST_CASE("the edits of a catalog are the differences of its trees, in order") {
  prng random(tests::seed() + 7406);
  catalog_table catalog;
  for (modify_index at = 1; at <= 400; ++at) {
    const auto before = catalog.records();
    catalog.collect_edits();
    // As in a transaction, the steps may change one record repeatedly.
    for (auto steps = random.below(6); steps > 0; --steps) {
      model::change_set changes;
      std::vector<model::session> ended;
      auto step = random_change(random, std::to_string((at * 10) + steps));
      if (const auto* put = std::get_if<model::catalog_register>(&step))
        (void)catalog.apply(at, *put, changes, ended);
      else if (const auto* drop = std::get_if<model::catalog_deregister>(&step))
        (void)catalog.apply(at, *drop, changes, ended);
      else
        (void)catalog.apply(at, std::get<model::session_create>(step), changes);
    }
    const auto edits = catalog.take_edits();
    const auto after = catalog.records();
    check_edits(edits.nodes, before.nodes, after.nodes);
    check_edits(edits.services, before.services, after.services);
    check_edits(edits.checks, before.checks, after.checks);
    check_edits(edits.sessions, before.sessions, after.sessions);
  }
}

TEST_CASE("registrations of one batch change the catalog's trees in place") {
  storage::state state;
  auto register_port = [&](int port) {
    model::catalog_register command{{.name = "n"}};
    command.service = model::service{.id = "web", .name = "web", .port = port};
    model::change_set changes;
    (void)storage::apply(state, state.applied + 1, command, changes, {1});
    return state.catalog.service_records().find(
        storage::record_key({"n", "web"}));
  };
  const auto* leaf = register_port(1);
  REQUIRE(register_port(2) == leaf);
  CHECK((*leaf)->port == 2);
  CHECK(state.journal.size() == 3);
}

} // namespace catalog_indexes_test
