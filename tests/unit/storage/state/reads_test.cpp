// Every kind of query on states made by random commands. The index of a result,
// its version and the topics that its query watches must agree with its
// changes.

#include "protocol/base/prng.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/virtual_ips/reads.hpp"
#include "tests/support/random_commands.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <set>

namespace state_reads_test {

using namespace praetor;
using namespace praetor::model;
using storage::state;
using namespace praetor::tests::random_state;

std::vector<read_query> every_query() {
  std::vector<read_query> all;
  auto add = [&](query_kind kind, const std::string& name) {
    read_query made;
    made.kind = kind;
    made.name = name;
    all.push_back(made);
    made.node_meta = {{"k", "v"}};
    if (kind > query_kind::kv_keys && kind < query_kind::session_info)
      all.push_back(made);
    return made;
  };
  for (auto* key : {"a", "a/b", "b", "gone", ""}) {
    add(query_kind::kv_get, key);
    add(query_kind::kv_list, key);
    add(query_kind::kv_keys, key);
    all.back().separator = "/";
  }
  add(query_kind::catalog_nodes, "");
  add(query_kind::catalog_services, "");
  for (auto* name : {"web", "db", "gone"})
    for (auto kind : {query_kind::catalog_service, query_kind::catalog_connect,
                      query_kind::health_checks, query_kind::health_service,
                      query_kind::health_connect}) {
      add(kind, name);
      auto narrow = add(kind, name);
      narrow.tag_filter = true;
      narrow.tags = {"t1"};
      narrow.passing_only = true;
      all.push_back(narrow);
    }
  for (auto* name : {"n1", "n2", "n3", "gone", node_uuid.c_str()})
    for (auto kind : {query_kind::catalog_node, query_kind::health_node,
                      query_kind::session_node})
      add(kind, name);
  for (auto* name : {"n1", "n2", "gone"})
    add(query_kind::node_info, name);
  for (auto kind :
       {query_kind::node_dump, query_kind::service_dump, query_kind::usage,
        query_kind::autopilot, query_kind::config_entries,
        query_kind::intentions, query_kind::exported_services})
    add(kind, "");
  for (auto* name : {"web", "db", "gone"})
    for (auto kind : {query_kind::gateway_services, query_kind::gateway_dump,
                      query_kind::ingress_service})
      add(kind, name);
  for (auto* name : {"service-defaults/web", "ingress-gateway/db", "zap/x"})
    add(query_kind::config_entry, name);
  for (auto* name : {"any", "passing", "critical"})
    add(query_kind::health_state, name);
  all.push_back({.kind = query_kind::intention_upstreams,
                 .name = "web",
                 .default_intention = model::intention_default::allow});
  add(query_kind::session_list, "");
  for (auto& id : sessions)
    add(query_kind::session_info, id);
  add(query_kind::prepared_list, "");
  add(query_kind::prepared_get, query_id);
  return all;
}

// The records of a result as values that can be compared.
struct flattened {
  std::vector<kv_entry> entries;
  key_list keys;
  std::vector<model::node> nodes;
  tags_by_service tags;
  std::vector<model::service> services;
  std::vector<check> checks;
  std::vector<model::session> sessions;
  std::vector<prepared_query> queries;
  std::vector<std::uint64_t> counts;
  std::vector<std::string> tokens;
  friend bool operator==(const flattened&, const flattened&) = default;
};

struct flatten {
  flattened out;

  void operator()(const kv_list& list) {
    for (auto& one : list)
      out.entries.push_back(*one);
  }
  void operator()(const key_list& list) { out.keys = list; }
  void operator()(const node_list& list) {
    for (auto& one : list)
      out.nodes.push_back(*one);
  }
  void operator()(const tags_by_service& tags) { out.tags = tags; }
  void operator()(const entry_list& list) {
    for (auto& one : list) {
      out.nodes.push_back(*one.node);
      out.services.push_back(*one.service);
      (*this)(one.checks);
    }
  }
  void operator()(const node_services& found) {
    if (found.node)
      out.nodes.push_back(*found.node);
    for (auto& one : found.services)
      out.services.push_back(*one);
  }
  void operator()(const check_list& list) {
    for (auto& one : list)
      out.checks.push_back(*one);
  }
  void operator()(const session_list& list) {
    for (auto& one : list)
      out.sessions.push_back(*one);
  }
  void operator()(const prepared_list& list) {
    for (auto& one : list)
      out.queries.push_back(*one);
  }
  void operator()(const node_info_list& list) {
    for (auto& one : list) {
      (*this)(node_services{one.node, one.services});
      (*this)(one.checks);
    }
  }
  void operator()(const acl_records& found) {
    for (auto& one : found.tokens)
      out.tokens.push_back(storage::pack(*one));
  }
  void operator()(const usage_counts& found) {
    if (found.nodes > 0)
      out.counts = {found.nodes, found.names, found.instances, found.billable,
                    found.mesh_instances.size()};
  }
  void operator()(const coordinate_list& list) {
    for (auto& one : list)
      out.keys.push_back(one.node);
  }
  void operator()(const change_answer_ptr&) {}
  void operator()(const mesh_peers&) {}
  void operator()(const mesh_answer_ptr& found) {
    std::visit([this](auto& what) { (*this)(what); }, found->what);
  }
  void operator()(const config_entry_list& list) {
    for (auto& one : list)
      out.keys.push_back(encode_entry(*one));
  }
  void operator()(const intention_list& list) {
    for (auto& one : list)
      out.keys.push_back(encode_intention(*one));
  }
  void operator()(const gateway_link_list& list) {
    for (auto& one : list) {
      out.keys.push_back(one.service + std::to_string(one.modified));
      (*this)(one.instances);
    }
  }
  void operator()(const intention_upstream_list& upstreams) {
    for (auto& upstream : upstreams) {
      out.keys.push_back(upstream.name + upstream.protocol);
      std::ranges::copy(upstream.virtual_ips, std::back_inserter(out.keys));
    }
  }
  void operator()(const intention_matches&) {}
  void operator()(const floor_status&) {}
  void operator()(const federation_state_list&) {}
  void operator()(const result<compiled_chain>&) {}
  void operator()(const mesh_authority_ptr&) {}
  void operator()(const exported_services& found) {
    for (auto& one : found.services)
      for (auto& to : one.consumers)
        out.keys.push_back(one.name + " " + to.peer);
  }
  void operator()(const autopilot_ptr& config) {
    if (config)
      out.counts = {config->max_trailing_logs, config->created,
                    config->modified};
  }
};

flattened records_of(const read_answer& answer) {
  flatten visitor;
  std::visit(visitor, answer.records);
  return visitor.out;
}

bool is_told(const interest& watched, const change_set& changes) {
  switch (watched.what) {
  case interest::shape::key:
    return std::find(changes.keys.begin(), changes.keys.end(), watched.key) !=
           changes.keys.end();
  case interest::shape::key_prefix:
    return std::any_of(changes.keys.begin(), changes.keys.end(),
                       [&](auto& key) { return key.starts_with(watched.key); });
  case interest::shape::topics:
    return std::any_of(
        watched.topics.begin(), watched.topics.end(), [&](auto& topic) {
          return std::find(changes.topics.begin(), changes.topics.end(),
                           topic) != changes.topics.end();
        });
  }
  return false;
}

// A query with its last result, index and version.
struct follower {
  read_query query;
  flattened last;
  modify_index last_index = 0;
  modify_index last_version = 0;
};

void check_step(follower& one, const state& now, const change_set& changes) {
  CAPTURE(static_cast<int>(one.query.kind));
  CAPTURE(one.query.name);
  CAPTURE(one.query.node_meta.size());
  CAPTURE(now.applied);
  auto answer = evaluate(now, one.query);
  storage::add_virtual_addresses(answer.records, mesh_of(now));
  if (one.query.kind == query_kind::catalog_service ||
      one.query.kind == query_kind::catalog_connect)
    for (auto& entry : std::get<entry_list>(answer.records))
      entry.checks.clear(); // their responses omit the checks
  auto records = records_of(answer);
  auto version = version_of(now, one.query);
  REQUIRE(answer.index >= 1);
  REQUIRE(answer.index <= std::max<modify_index>(now.applied, 1));
  REQUIRE(index_of(now, one.query) == answer.index);
  bool changed = !(records == one.last);
  if (changed) {
    REQUIRE(is_told(watched_by(one.query), changes));
    REQUIRE(version > one.last_version);
    // A client that waits with the old index must be woken.
    REQUIRE(answer.index > one.last_index);
  }
  one.last = std::move(records);
  one.last_index = answer.index;
  one.last_version = version;
}

TEST_CASE("a changed answer has a newer index and version, and is told of") {
  for (std::uint64_t run = 0; run < 4; ++run) {
    prng random(tests::seed() + 5200 + 1000 * run);
    state on(3);
    std::vector<follower> followers;
    for (auto& query : every_query())
      followers.push_back({query, {}, 0, 0});
    for (modify_index at = 1; at <= 250; ++at) {
      change_set changes;
      (void)apply(on, at, random_command(random, on), changes);
      on.catalog.check_invariants();
      mesh_of(on).check_invariants();
      for (auto& shard : on.shards)
        shard.check_invariants();
      for (auto& one : followers)
        check_step(one, on, changes);
    }
  }
}

TEST_CASE("what is refused changes nothing and wakes nobody") {
  prng random(tests::seed() + 5300);
  state on(3);
  auto queries = every_query();
  std::size_t refused = 0;
  for (modify_index at = 1; at <= 400; ++at) {
    auto before = on;
    change_set changes;
    auto out = apply(on, at, random_command(random, on), changes);
    if (out.failure.code == errc::ok && out.accepted)
      continue;
    ++refused;
    CHECK(changes.empty());
    for (auto& query : queries) {
      auto was = evaluate(before, query);
      auto is = evaluate(on, query);
      REQUIRE(was.index == is.index);
      REQUIRE(records_of(was) == records_of(is));
    }
  }
  CHECK(refused > 20);
}

TEST_CASE("an empty state answers every query with index one") {
  state on;
  for (auto& query : every_query()) {
    CHECK(evaluate(on, query).index == 1);
    CHECK(version_of(on, query) <= 1);
    CHECK(records_of(evaluate(on, query)) == flattened{});
  }
}

TEST_CASE("a node is found by its id in any letter case") {
  state on;
  change_set changes;
  catalog_register made;
  made.node.name = "n";
  made.node.id = node_uuid;
  (void)apply(on, 1, made, changes);
  CHECK(on.catalog.node_by_id(fold(node_uuid)));
  CHECK(on.catalog.node_by_id(node_uuid)->id == node_uuid);
  // An id in another letter case is the same node, even under a new name.
  made.node.name = "m";
  made.node.id = fold(node_uuid);
  (void)apply(on, 2, made, changes);
  on.catalog.check_invariants();
  CHECK_FALSE(on.catalog.node("n"));
  CHECK(on.catalog.node_by_id(node_uuid)->name == "m");
}

TEST_CASE("a node is found by the first bytes of its id if no other has them") {
  state on;
  change_set changes;
  catalog_register made;
  for (modify_index at : {1, 2}) {
    auto digit = std::to_string(at);
    made.node.name = "n" + digit;
    made.node.id = "12345678-222" + digit + "-4222-8222-222222222222";
    (void)apply(on, at, made, changes);
  }
  auto found = [&](const char* prefix) {
    auto one = on.catalog.node_by_id_prefix(prefix);
    return one ? one->name : "none";
  };
  CHECK(found("12345678-2221") == "n1");
  CHECK(found("12345678-2222-4222-8222-222222222222") == "n2");
  for (auto* unclear : {"12", "12345678-222", "1", "", "ab"})
    CHECK(found(unclear) == "none");
}

TEST_CASE("a record without an id is refused") {
  state on;
  change_set changes;
  catalog_register made;
  made.node.name = "n";
  made.service.emplace();
  CHECK(apply(on, 1, made, changes).failure.text ==
        "failed inserting service: failed inserting service: object missing "
        "primary index");
  made.service.reset();
  made.checks.resize(1);
  CHECK(apply(on, 2, made, changes).failure.text ==
        "failed inserting check: failed inserting check: object missing "
        "primary index on node \"n\"");
  CHECK_FALSE(on.catalog.node("n"));
  CHECK(changes.empty());
}

TEST_CASE("a check within a transaction does not repeat the value") {
  state on;
  change_set changes;
  (void)apply(on, 1, kv_operation{kv_verb::set, "k", "v", 0, 0, ""}, changes);
  transaction steps;
  steps.operations = {kv_operation{kv_verb::check_index, "k", "", 0, 1, ""},
                      kv_operation{kv_verb::check_session, "k", "", 0, 0, ""},
                      kv_operation{kv_verb::get, "k", "", 0, 0, ""}};
  auto out = apply(on, 2, steps, changes);
  REQUIRE(out.results.size() == 3);
  auto entry = [&](int i) { return std::get<kv_entry>(out.results[i]); };
  CHECK(entry(0).value.empty());
  CHECK(entry(0).modified == 1);
  CHECK(entry(1).value.empty());
  CHECK(entry(2).value == "v");
}

TEST_CASE("keys are folded at the first separator behind the prefix") {
  state on(4);
  change_set changes;
  modify_index at = 0;
  for (auto* key : {"a", "a/b/c", "a/b/d", "a/e", "b//c", "b/d"})
    (void)apply(on, ++at, kv_operation{kv_verb::set, key, "", 0, 0, ""},
                changes);
  auto keys_of = [&](const char* prefix, const char* separator) {
    read_query query;
    query.kind = query_kind::kv_keys;
    query.name = prefix;
    query.separator = separator;
    return std::get<key_list>(evaluate(on, query).records);
  };
  CHECK(keys_of("", "/") == key_list{"a", "a/", "b/"});
  CHECK(keys_of("a/", "/") == key_list{"a/b/", "a/e"});
  CHECK(keys_of("a", "/") == key_list{"a", "a/"});
  CHECK(keys_of("b/", "/") == key_list{"b//", "b/d"});
  CHECK(keys_of("", "/b") == key_list{"a", "a/b", "a/e", "b//c", "b/d"});
  CHECK(keys_of("a/b", "") == key_list{"a/b/c", "a/b/d"});
  CHECK(keys_of("zz", "/").empty());
}

} // namespace state_reads_test
