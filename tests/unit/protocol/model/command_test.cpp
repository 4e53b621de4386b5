#include "protocol/model/command.hpp"

#include <doctest/doctest.h>

namespace command_test {

using namespace praetor;
using namespace praetor::model;

kv_operation full_operation() {
  return {kv_verb::cas, std::string("k\0y", 3), "value", UINT64_MAX, 7, "s"};
}

service full_service() {
  service made;
  made.node = "n";
  made.kind = "connect-proxy";
  made.id = "id";
  made.name = "web";
  made.tags = {"a", "", "b"};
  made.address = "10.0.0.1";
  made.tagged_addresses =
      std::map<std::string, service_address>{{"lan", {"10.0.0.2", 81}}};
  made.meta = string_map{{"k", "v"}};
  made.port = -1;
  made.socket_path = "/run/x";
  made.weights = {3, 4};
  made.enable_tag_override = true;
  made.proxy = service_proxy{"dest",  "dest-id", "127.0.0.1", 8080,
                             "local", "{}",      "[1]",       "{\"a\":1}"};
  made.connect_native = true;
  made.created = 5;
  made.modified = 6;
  return made;
}

check full_check() {
  check made;
  made.node = "n";
  made.id = "c";
  made.name = "name";
  made.status = "warning";
  made.notes = "notes";
  made.output = "output";
  made.service_id = "id";
  made.service_name = "web";
  made.service_tags = {"t"};
  made.type = "http";
  made.definition =
      check_spec{"http://x/", true,     "PUT",     {{"X", {"1", "2"}}}, "body",
                 "a:1",       span(10), span(-20), span::max()};
  made.created = 8;
  made.modified = 9;
  return made;
}

catalog_register full_registration() {
  catalog_register made;
  made.node = {"node-id",    "n", "10.0.0.1", "dc1", string_map{{"lan", "x"}},
               string_map{}, 3,   4};
  made.skip_node_update = true;
  made.service = full_service();
  made.checks = {full_check(), check{}};
  return made;
}

prepared_query full_query() {
  prepared_query made;
  made.id = "q";
  made.name = "name";
  made.session = "s";
  made.token = "t";
  made.pattern = {"name_prefix_match", "^a", true};
  made.wanted.service = "web";
  made.wanted.failover = {3, std::vector<std::string>{"dc2"}};
  made.wanted.only_passing = true;
  made.wanted.ignore_check_ids = std::vector<std::string>{};
  made.wanted.near = "_agent";
  made.wanted.tags = std::vector<std::string>{"a", "!b"};
  made.wanted.node_meta = string_map{{"k", "v"}};
  made.wanted.service_meta = string_map{};
  made.wanted.connect = true;
  made.dns_ttl = "10s";
  made.created = 13;
  made.modified = 14;
  return made;
}

session_create full_session() {
  session_create made;
  made.session = {"s",
                  "name",
                  "n",
                  std::chrono::seconds(3),
                  session_behavior::remove,
                  "30s",
                  {"serfHealth"},
                  {"c", "d"},
                  {"hidden"},
                  11,
                  12};
  return made;
}

autopilot_set full_autopilot() {
  autopilot_set made;
  made.config = {false, span(1), 2, 3, span(4), "zone", true, "tag", 5, 6};
  made.only_if = autopilot_set::condition::index;
  made.index = 7;
  return made;
}

transaction mixed_transaction() {
  return {{full_operation(),
           node_operation{record_verb::cas, full_registration().node},
           service_operation{record_verb::remove_cas, full_service()},
           check_operation{record_verb::remove, full_check()},
           impossible_operation{"why"}}};
}

std::vector<command> examples() {
  catalog_register bare;
  return {full_operation(),
          kv_operation{},
          transaction{{full_operation(), kv_operation{}}},
          transaction{},
          full_registration(),
          bare,
          catalog_deregister{"n", "s", "c"},
          full_session(),
          session_destroy{"s"},
          mixed_transaction(),
          transaction{{node_operation{}}},
          full_autopilot(),
          autopilot_set{},
          reap_tombstones{UINT64_MAX},
          query_put{full_query(), true},
          query_put{},
          query_remove{"q"},
          restore_part{"r", 3, true, std::string("b\0c", 3)},
          restore_abort{"r"},
          kv_operation{kv_verb::lock, "k", "v", 1, 2, "s", span(3), 4},
          kv_operation{kv_verb::renew, "k"},
          session_create{full_session().session, span(5), 6},
          session_renew{"s", 7},
          end_overdue{8},
          journal_note{{{"a", "b", "c:1", true, 2}, {{"d", "e", "f:1", true}}},
                       false},
          history_erase{"a/b"},
          keys_restore{},
          keys_restore{"a/", true, true, true, 5, {{"a/b", "v", 6}}, {"a/c"}}};
}

TEST_CASE("what has no time to live has the bytes that it had in the first "
          "release") {
  CHECK(encode(kv_operation{kv_verb::set, "k", "v", 1, 2, "s"}) ==
        std::string("\x01\0\x01k\x01v\x01\x02\x01s", 10));
  CHECK(encode(full_session())[0] == 5);
}

TEST_CASE("a time that has no end is refused") {
  command endless = session_renew{"s", INT64_MAX};
  CHECK_FALSE(decode_command(encode(endless)));
  auto longest = time_to_live_max;
  CHECK(decode_command(
      encode(kv_operation{kv_verb::set, "k", "", 0, 0, "", longest})));
  CHECK_FALSE(decode_command(encode(
      kv_operation{kv_verb::set, "k", "", 0, 0, "", longest + span(1)})));
  CHECK_FALSE(decode_command(
      encode(kv_operation{kv_verb::set, "k", "", 0, 0, "", span(-1)})));
}

TEST_CASE("a command comes back from its bytes with every field") {
  for (auto& one : examples()) {
    CAPTURE(one.index());
    auto back = decode_command(encode(one));
    REQUIRE(back);
    CHECK(*back == one);
  }
  for (int verb = 0; verb <= static_cast<int>(kv_verb_last); ++verb) {
    kv_operation made;
    made.verb = static_cast<kv_verb>(verb);
    auto back = decode_command(encode(made));
    REQUIRE(back);
    CHECK(*back == command(made));
  }
}

acl_grants full_grants() {
  return {{"p1", "p2"}, {{"web", {"dc1", "dc2"}}, {"db", {}}}, {{"n", "dc1"}}};
}

acl_token full_token() {
  return {"a",  "s",  "d", full_grants(), {"r"},      true, "m",
          1000, 2000, "t", "rule",        "\x01\xff", 3,    4};
}

// Letters as they are, other bytes as numbers between dots.
std::string shown(const std::string& bytes) {
  std::string out;
  for (char one : bytes)
    if ((one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z'))
      out += one;
    else
      out += "." + std::to_string(static_cast<unsigned char>(one));
  return out;
}

// Both are on the disks of every cluster: the log and, without their first
// bytes, snapshots.
TEST_CASE("ACL records have the bytes that they had in earlier releases") {
  acl_token_put token{full_token(), acl_token_put::kind::clone,
                      span(5),      6,
                      "src",        {{"i", "n"}},
                      {{"j", "o"}}, 7};
  acl_policy policy{"i", "n", "d", "rules", {"dc1"}, "h", 3, 4};
  acl_role role{"i", "n", "d", full_grants(), "h", 3, 4};
  acl_binding_rule rule{"i", "d", "m", "sel", "type", "name", 3, 4};
  acl_auth_method method{"n",     "jwt",    "dn", "d", std::chrono::seconds(9),
                         "local", "config", 3,    4};
  const std::pair<acl_change, const char*> all[] = {
      {{token},
       ".20.0.1a.1s.1d.2.2p.49.2p.50.2.3web.2.3dc.49.3dc.50.2db.0.1.1n.3"
       "dc.49.1.1r.1.1m.208.15.160.31.1t.4rule.2.1.255.3.4.5.10.12.3src."
       "1.1i.1n.1.1j.1o.7"},
      {{acl_token_put{}},
       ".20.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0"},
      {{acl_policy_put{policy, true}},
       ".20.1.1i.1n.1d.5rules.1.3dc.49.1h.3.4.1"},
      {{acl_policy_put{}}, ".20.1.0.0.0.0.0.0.0.0.0"},
      {{acl_role_put{role, {{"i", "n"}}, true}},
       ".20.2.1i.1n.1d.2.2p.49.2p.50.2.3web.2.3dc.49.3dc.50.2db.0.1.1n.3"
       "dc.49.1h.3.4.1.1i.1n.1"},
      {{acl_role_put{}}, ".20.2.0.0.0.0.0.0.0.0.0.0.0"},
      {{acl_binding_rule_put{rule, true}},
       ".20.3.1i.1d.1m.3sel.4type.4name.3.4.1"},
      {{acl_binding_rule_put{}}, ".20.3.0.0.0.0.0.0.0.0.0"},
      {{acl_auth_method_put{method, "f"}},
       ".20.4.1n.3jwt.2dn.1d.128.232.136.135C.5local.6config.3.4.1f"},
      {{acl_auth_method_put{}}, ".20.4.0.0.0.0.0.0.0.0.0.0"},
  };
  for (auto& [what, bytes] : all) {
    CHECK(shown(encode(what)) == bytes);
    auto back = decode_command(encode(what));
    REQUIRE(back);
    CHECK(*back == command(what));
  }
}

TEST_CASE("the catalogue has the bytes that it had in earlier releases") {
  coordinate_update places{{{"n", "s", {}}}};
  const std::pair<command, const char*> all[] = {
      {full_registration(),
       ".3.7node.45id.1n.8.49.48.46.48.46.48.46.49.3dc.49.1.1.3lan.1x.1."
       "0.3.4.1.1.1n.13connect.45proxy.2id.3web.3.1a.0.1b.8.49.48.46.48."
       "46.48.46.49.1.1.3lan.8.49.48.46.48.46.48.46.50.162.1.1.1.1k.1v.1"
       ".6.47run.47x.6.8.1.4dest.7dest.45id.9.49.50.55.46.48.46.48.46.49"
       ".160.126.5local.2.123.125.3.91.49.93.7.123.34a.34.58.49.125.1.5."
       "6.2.1n.1c.4name.7warning.5notes.6output.2id.3web.1.1t.4http.9htt"
       "p.58.47.47x.47.1.3PUT.1.1X.2.1.49.1.50.4body.3a.58.49.20.39.254."
       "255.255.255.255.255.255.255.255.1.8.9.0.0.0.8critical.0.0.0.0.0."
       "0.0.0.0.0.0.0.0.0.0.0.0"},
      {catalog_register{{}, false, service{}, {}},
       ".3.0.0.0.0.0.0.0.0.0.1.0.0.0.0.0.0.0.0.0.0.2.2.0.0.0.0.0.0.0.0.0"
       ".0.0.0.0"},
      {full_session(),
       ".5.1s.4name.1n.128.248.130.173.22.1.3.51.48s.1.10serfHealth.2.1c"
       ".1d.1.6hidden.11.12"},
      {session_create{}, ".5.0.0.0.128.216.142.225o.0.0.0.0.0.0.0"},
      {query_put{full_query(), true},
       ".10.1q.4name.1s.1t.17name.95prefix.95match.2.94a.1.3web.6.1.1.3d"
       "c.50.1.1.0.6.95agent.1.2.1a.2.33b.1.1.1k.1v.1.0.1.3.49.48s.13.14"
       ".1"},
      {query_put{}, ".10.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0"},
      {places,
       ".14.1.1n.1s.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0."
       "0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0."
       "0.0.0.0.0.0.0.0.0.0.0.0.248.63.0.0.0.0.0.0.0.0.241h.227.136.181."
       "248.228.62"},
  };
  for (auto& [what, bytes] : all)
    CHECK(shown(encode(what)) == bytes);
}

TEST_CASE("a command that is cut short or too long is refused") {
  for (auto& one : examples()) {
    auto bytes = encode(one);
    for (std::size_t length = 0; length < bytes.size(); ++length) {
      CAPTURE(length);
      CHECK_FALSE(decode_command(std::string_view(bytes).substr(0, length)));
    }
    CHECK_FALSE(decode_command(bytes + '\0'));
  }
}

TEST_CASE("any byte may be wrong, and what is then read is a command") {
  for (auto& one : examples()) {
    auto bytes = encode(one);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      for (int flip : {0x01, 0x80, 0xFF}) {
        auto wrong = bytes;
        wrong[i] = static_cast<char>(wrong[i] ^ flip);
        auto back = decode_command(wrong);
        if (!back)
          continue;
        auto again = decode_command(encode(*back));
        REQUIRE(again);
        CHECK(*again == *back);
      }
    }
  }
}

TEST_CASE("a transaction of keys alone has the bytes it always had") {
  kv_operation set{kv_verb::set, "k", "v", 0, 0, ""};
  auto bytes = encode(transaction{{set}});
  CHECK(bytes == std::string("\x02\x01\0\x01k\x01v\0\0\0", 10));
  // A transaction with any other operation uses the longer form.
  CHECK(encode(transaction{{set, node_operation{}}})[0] == 8);
}

TEST_CASE("the results of a transaction come back from their bytes") {
  kv_entry entry{"k", "v", 1, 2, "s", 3, 4};
  std::vector<transaction_result> all = {entry, full_registration().node,
                                         full_service(), full_check()};
  auto bytes = encode(all);
  auto back = decode_results(bytes);
  REQUIRE(back);
  CHECK(*back == all);
  CHECK(encode(std::vector<transaction_result>()).empty());
  CHECK(decode_results("")->empty());
  for (std::size_t length = 1; length < bytes.size(); ++length) {
    CAPTURE(length);
    CHECK_FALSE(decode_results(std::string_view(bytes).substr(0, length)));
  }
  CHECK_FALSE(decode_results(bytes + '\0'));
  CHECK_FALSE(decode_results("\x01\x09"));
}

} // namespace command_test
