// The journal shows a token what the records' own endpoints show it.

#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/mesh/mesh_rights.hpp"
#include "storage/state/history/change_records.hpp"
#include "storage/state/history/change_summary.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "tests/support/change_query.hpp"
#include "tests/support/seed.hpp"
#include "tests/support/state_world.hpp"

#include <doctest/doctest.h>

#include <set>

namespace journal_access_test {

using namespace praetor;
using namespace praetor::model;
using model::access; // not that of unistd.h
using storage::state;

using record_set = std::set<const void*>;

// The token of all followers, which is older than every change.
constexpr const char* follower_accessor =
    "99999999-9999-9999-9999-999999999999";

// A check whose credentials are hidden is a copy, so its encoding stands for
// it.
const void* identity_of(change_kind kind, const void* record) {
  static std::set<std::string> checks;
  if (kind != change_kind::check || record == nullptr)
    return record;
  auto encoded = archive::written(
      [&](auto& out) { storage::encode_record(out, kind, record); });
  return &*checks.insert(std::move(encoded)).first;
}

// Every prefix of the keys that `random_command` writes.
const std::vector<std::string> key_prefixes = {"",
                                               "a",
                                               "a/",
                                               "a/b",
                                               "a/b/",
                                               "a/b/c",
                                               "a/c",
                                               "b",
                                               "z",
                                               std::string("z\0", 2),
                                               std::string("z\0z", 3)};
const std::vector<std::string> node_names = {"", "n", "n1", "N2", "n3"};
const std::vector<std::string> service_names = {"", "web", "Web2", "db", "*"};

struct token {
  authorizer who;
  read_rules rules = {};
};

token token_with(const std::string& rules, bool lists_need_rights = false) {
  auto parsed = parse_acl_rules(rules);
  REQUIRE(parsed);
  return {{*std::move(parsed), false, follower_accessor}, {lists_need_rights}};
}

token random_token(prng& random) {
  auto level = [&] {
    constexpr access levels[] = {access::deny, access::read, access::write};
    return levels[random.below(3)];
  };
  acl_rules rules;
  auto add = [&](resource what, const std::vector<std::string>& names) {
    for (auto count = random.below(4); count > 0; --count) {
      auto& named = rules.of(what);
      auto& table = random.below(2) == 0 ? named.exact : named.prefixes;
      bool lists = what == resource::key && random.below(4) == 0;
      table[names[random.below(names.size())]] = lists ? access::list : level();
    }
  };
  add(resource::key, key_prefixes);
  for (auto what : {resource::node, resource::session})
    add(what, node_names);
  for (auto what : {resource::service, resource::intention, resource::query})
    add(what, service_names);
  for (auto what : {resource::acl, resource::operators, resource::mesh})
    if (random.below(2) == 0)
      rules.plain[static_cast<std::size_t>(what)] = level();
  bool allows_by_default = random.below(3) == 0;
  return {{std::move(rules), allows_by_default, follower_accessor},
          {random.below(2) == 0}};
}

// Collects the records of responses, by their addresses in the state.
struct collector {
  const state& from;
  record_set found = {};

  template <class Record>
  void operator()(const std::vector<std::shared_ptr<const Record>>& records) {
    for (auto& record : records)
      found.insert(record.get());
  }
  void operator()(const check_list& checks) {
    for (auto& one : checks)
      found.insert(identity_of(change_kind::check, one.get()));
  }
  void operator()(const prepared_list& queries) {
    for (auto& query : queries) // a copy, if its token is hidden
      found.insert(from.queries.get(query->id).get());
  }
  void operator()(const entry_list& entries) {
    for (auto& entry : entries)
      found.insert(entry.service.get());
  }
  void operator()(const autopilot_ptr& config) {
    if (config)
      found.insert(config.get());
  }
  void operator()(const acl_records& records) {
    (*this)(records.tokens);
    (*this)(records.policies);
    (*this)(records.roles);
    (*this)(records.binding_rules);
    (*this)(records.auth_methods);
  }
  void operator()(const mesh_answer_ptr& mesh) {
    std::visit(*this, mesh->what);
  }
  template <class Other>
  void operator()(const Other&) {
    FAIL("an endpoint returned an unexpected kind of record");
  }
};

record_set from_endpoints(const state& from, const token& client) {
  std::vector<read_query> queries = {
      {.kind = query_kind::health_state, .name = "any"}};
  for (auto& prefix : key_prefixes)
    queries.push_back({.kind = query_kind::kv_list, .name = prefix});
  for (auto kind : {query_kind::catalog_nodes, query_kind::service_dump,
                    query_kind::session_list, query_kind::prepared_list,
                    query_kind::config_entries, query_kind::intentions,
                    query_kind::autopilot})
    queries.push_back({.kind = kind});
  for (auto kind : {acl_kind::token, acl_kind::policy, acl_kind::role,
                    acl_kind::binding_rule, acl_kind::auth_method})
    queries.push_back({.kind = query_kind::acl_list, .acl = kind});
  collector records{from};
  for (auto& query : queries)
    if (may_ask(client.who, query, client.rules)) {
      auto response = permitted(client.who, evaluate(from, query), query);
      REQUIRE(response);
      std::visit(records, response->records);
    }
  return records.found;
}

std::vector<change> from_journal(const state& from, const token& client,
                                 model::change_filter options = {}) {
  read_query query = model::change_query(std::move(options));
  REQUIRE(may_ask(client.who, query, client.rules));
  auto response = evaluate_journal(from, query, {&client.who, client.rules});
  return std::get<change_answer_ptr>(response.records)->changes;
}

void run(state& on, const command& what) {
  change_set changes;
  auto at = on.applied + 1;
  apply(on, at, what, changes, {static_cast<wall_ns>(at) + 1, nullptr});
}

// Also moves intentions between services, wildcards included.
command next_command(prng& random, const state& now) {
  if (random.below(12) != 0)
    return test::random_command(random, now, now.applied + 1);
  intention_put put;
  put.what.id = "00000000-0000-4000-8000-00000000000a";
  put.must_exist = storage::mesh_of(now).intention(put.what.id) != nullptr;
  put.what.source = parse_end(service_names[1 + random.below(4)]);
  put.what.destination = parse_end(service_names[1 + random.below(4)]);
  put.what.action = "deny";
  return mesh_command{encode_change(put)};
}

command create_followers() {
  acl_token_put put;
  put.token.accessor = follower_accessor;
  put.token.secret = "88888888-8888-8888-8888-888888888888";
  return acl_change{put};
}

// A client that keeps a copy of what it may read up to date.
struct follower {
  token client;
  record_set copy = {};
  std::vector<change> received = {};

  void catch_up(const state& now, modify_index since) {
    for (auto& one : from_journal(now, client, {.since = since})) {
      if (one.before)
        REQUIRE(copy.erase(identity_of(one.kind, one.before.get())) == 1);
      if (one.after)
        copy.insert(identity_of(one.kind, one.after.get()));
      storage::change_summary block;
      block.add(one);
      REQUIRE(block.may_match({.reader = &client.who}));
      received.push_back(one);
    }
  }

  void check_snapshot(const state& now) const {
    record_set records;
    for (auto& one : from_journal(now, client, {.snapshot = true}))
      records.insert(identity_of(one.kind, one.after.get()));
    auto expected = copy;
    expected.erase(now.autopilot.get()); // no part of a snapshot
    CHECK(records == expected);
  }

  void check_last(const state& now) const {
    auto last = from_journal(now, client, {.last = 7});
    REQUIRE(last.size() == std::min<std::size_t>(7, received.size()));
    for (std::size_t i = 0; i < last.size(); ++i) {
      auto& expected = received[received.size() - last.size() + i];
      for (auto version : {&change::before, &change::after})
        CHECK(identity_of(last[i].kind, (last[i].*version).get()) ==
              identity_of(expected.kind, (expected.*version).get()));
    }
  }
};

catalog_register check_of(const std::string& service_name) {
  catalog_register command;
  command.node.name = "n1";
  command.node.address = "10.0.0.1";
  command.service.emplace();
  command.service->id = command.service->name = service_name;
  auto& check = command.checks.emplace_back();
  check.id = "ping";
  check.service_id = service_name;
  return command;
}

TEST_SUITE("journal access") {
  TEST_CASE("following the journal gives a token what its endpoints give") {
    prng random(tests::seed() + 7401);
    std::set<change_kind> kinds;
    for (int history = 0; history < 4; ++history) {
      state on;
      std::vector<follower> followers;
      followers.reserve(11);
      for (int i = 0; i < 10; ++i)
        followers.push_back({random_token(random)});
      followers.push_back({token_with(management_rules)});
      while (on.applied < 600) {
        auto since = on.applied;
        run(on, since == 0 ? create_followers() : next_command(random, on));
        for (auto& one : followers) {
          one.catch_up(on, since);
          REQUIRE(one.copy == from_endpoints(on, one.client));
        }
      }
      for (auto& one : followers) {
        one.check_snapshot(on);
        one.check_last(on);
        for (auto& seen : one.received)
          kinds.insert(seen.kind);
      }
    }
    CHECK(kinds.size() >= 12);
  }

  TEST_CASE("a check that changes its service leaves one owner for another") {
    state on;
    run(on, check_of("ledger"));
    run(on, check_of("shop"));
    auto owner_of = [](const std::string& service) {
      return token_with(R"(node "n1" { policy = "read" } service ")" + service +
                        R"(" { policy = "read" })");
    };
    model::change_filter moved = {.since = 1, .kinds = {change_kind::check}};
    auto arrived = from_journal(on, owner_of("shop"), moved);
    REQUIRE(arrived.size() == 1);
    CHECK((!arrived[0].before && arrived[0].after));
    moved.services.emplace_back("ledger");
    auto left = from_journal(on, owner_of("ledger"), moved);
    REQUIRE(left.size() == 1);
    CHECK((left[0].before && !left[0].after));
    // A selector does not reveal the hidden version.
    CHECK(from_journal(on, owner_of("shop"), moved).empty());
  }

  TEST_CASE("a block that has nothing for a token is skipped") {
    auto entry = std::make_shared<kv_entry>();
    entry->key = "ledger/1";
    storage::change_summary block;
    block.add({.after = entry, .kind = change_kind::key});
    auto is_decoded_for = [&](const char* rules) {
      auto client = token_with(rules);
      return block.may_match({.reader = &client.who});
    };
    CHECK_FALSE(is_decoded_for(""));
    CHECK_FALSE(is_decoded_for(R"(service_prefix "" { policy = "write" })"));
    CHECK_FALSE(is_decoded_for(R"(key_prefix "shop/" { policy = "read" })"));
    CHECK_FALSE(is_decoded_for(R"(key "ledger/2" { policy = "read" })"));
    CHECK(is_decoded_for(R"(key_prefix "led" { policy = "read" })"));
  }

  TEST_CASE("elections need operator:read, as the Raft configuration does") {
    state on;
    raft_server leader{"1", "a", "a:1", true};
    run(on, journal_note{{leader, {leader}}});
    CHECK(from_journal(on, token_with(R"(operator = "read")")).size() == 2);
    CHECK(from_journal(on, token_with(R"(mesh = "write")")).empty());
  }

  TEST_CASE("a prefix needs the right to list it, if listings do") {
    auto client = token_with(R"(key_prefix "a/" { policy = "read" }
                                key_prefix "b/" { policy = "list" })",
                             true);
    read_query query = model::change_query({.prefixes = {"b/"}});
    CHECK(may_ask(client.who, query, client.rules));
    query.changes.set({.prefixes = {"b/", "a/"}});
    CHECK_FALSE(may_ask(client.who, query, client.rules));
    CHECK(may_ask(client.who, query, {}));
  }
}

} // namespace journal_access_test
