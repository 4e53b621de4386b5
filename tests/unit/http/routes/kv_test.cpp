#include "protocol/model/command.hpp"
#include "tests/unit/http/routing.hpp"

namespace kv_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::tests;
using model::kv_verb;
using model::query_kind;

model::kv_operation written(const site& at, const char* verb,
                            const std::string& target,
                            const std::string& body = "") {
  auto made = at.wanted<write_action>(verb, target, body);
  CHECK(made.response.reply == write_reply::boolean);
  REQUIRE(std::holds_alternative<model::kv_operation>(made.command));
  return std::get<model::kv_operation>(made.command);
}

model::kv_operation kv_command(kv_verb verb, const char* key,
                               const char* value = "") {
  model::kv_operation made;
  made.verb = verb;
  made.key = key;
  made.value = value;
  return made;
}

TEST_CASE("a key is read, plain or raw") {
  site at;
  auto plain = at.wanted<read_action>("GET", "/v1/kv/a/b?pretty");
  CHECK(plain.query.kind == query_kind::kv_get);
  CHECK(plain.query.name == "a/b");
  CHECK(plain.pretty);
  CHECK_FALSE(plain.raw);
  CHECK_FALSE(plain.tells_consistency);
  CHECK(at.wanted<read_action>("GET", "/v1/kv/a?raw").raw);
}

TEST_CASE("keys below a prefix are listed with or without their values") {
  site at;
  auto all = at.wanted<read_action>("GET", "/v1/kv/a?recurse&raw");
  CHECK(all.query.kind == query_kind::kv_list);
  CHECK_FALSE(all.raw);
  auto keys = at.wanted<read_action>("GET", "/v1/kv/a?keys&recurse");
  CHECK(keys.query.kind == query_kind::kv_keys);
  CHECK(keys.query.separator.empty());
  auto separator = [&](const char* query) {
    return at.wanted<read_action>("GET", "/v1/kv/a?keys&" + std::string(query))
        .query.separator;
  };
  CHECK(separator("separator=/") == "/");
  CHECK(separator("separator=ab") == "ab");
  // Old clients misspell it.
  CHECK(separator("seperator=/") == "/");
  CHECK(separator("separator=&seperator=/") == "");
}

TEST_CASE("only a listing may go without a key") {
  site at;
  for (auto* target : {"/v1/kv/", "/v1/kv/?raw"})
    CHECK(at.reply("GET", target) == "400 Missing key name");
  CHECK(at.reply("PUT", "/v1/kv/", "v") == "400 Missing key name");
  CHECK(at.reply("DELETE", "/v1/kv/") == "400 Missing key name");
  CHECK(at.wanted<read_action>("GET", "/v1/kv/?keys").query.name.empty());
  CHECK(at.wanted<read_action>("GET", "/v1/kv/?recurse").query.name.empty());
  CHECK(written(at, "DELETE", "/v1/kv/?recurse") ==
        kv_command(kv_verb::remove_tree, ""));
}

TEST_CASE("a value is written with its flags") {
  site at;
  CHECK(written(at, "PUT", "/v1/kv/a", "v") ==
        kv_command(kv_verb::set, "a", "v"));
  CHECK(written(at, "PUT", "/v1/kv/a?flags=18446744073709551615", "").flags ==
        UINT64_MAX);
  CHECK(written(at, "PUT", "/v1/kv/a?flags=1&flags=2", "").flags == 1);
  auto refused = [&](const std::string& text) {
    return at.reply("PUT", "/v1/kv/a?flags=" + text, "v");
  };
  CHECK(refused("") == "500 strconv.ParseUint: parsing \"\": invalid syntax");
  CHECK(refused("x") == "500 strconv.ParseUint: parsing \"x\": invalid syntax");
  CHECK(refused("18446744073709551616") ==
        "500 strconv.ParseUint: parsing \"18446744073709551616\": value out "
        "of range");
}

TEST_CASE("a write may depend on the index of the key") {
  site at;
  auto cas = written(at, "PUT", "/v1/kv/a?cas=7", "v");
  CHECK(cas.verb == kv_verb::cas);
  CHECK(cas.index == 7);
  CHECK(written(at, "PUT", "/v1/kv/a?cas=0", "v").verb == kv_verb::cas);
  CHECK(at.reply("PUT", "/v1/kv/a?cas", "v") ==
        "500 strconv.ParseUint: parsing \"\": invalid syntax");
}

TEST_CASE("a write may take or free a lock") {
  site at;
  auto lock = written(at, "PUT", "/v1/kv/a?acquire=s&flags=3", "v");
  CHECK(lock.verb == kv_verb::lock);
  CHECK(lock.session == "s");
  CHECK(lock.flags == 3);
  auto unlock = written(at, "PUT", "/v1/kv/a?release=s", "v");
  CHECK(unlock.verb == kv_verb::unlock);
  CHECK(unlock.session == "s");
  CHECK(unlock.value == "v");
  // The state refuses it.
  CHECK(written(at, "PUT", "/v1/kv/a?acquire", "v").session.empty());
}

TEST_CASE("a key may have a time to live") {
  site at;
  CHECK(written(at, "PUT", "/v1/kv/a?ttl=30s", "v").ttl ==
        std::chrono::seconds(30));
  auto lock = written(at, "PUT", "/v1/kv/a?acquire=s&ttl=8760h", "v");
  CHECK(lock.verb == kv_verb::lock);
  CHECK(lock.ttl == model::time_to_live_max);
  for (auto* text : {"999ms", "8761h", "0s", "-1s"})
    CHECK(at.reply("PUT", "/v1/kv/a?ttl=" + std::string(text), "v") ==
          "400 Invalid ttl '" + std::string(text) +
              "', must be between 1s and 8760h");
  CHECK(at.reply("PUT", "/v1/kv/a?ttl=30", "v") ==
        "400 Invalid ttl: time: missing unit in duration \"30\"");
  CHECK(at.reply("PUT", "/v1/kv/a?ttl", "v").starts_with("400 Invalid ttl: "));
}

TEST_CASE("a renewal has no value and no condition") {
  site at;
  CHECK(written(at, "PUT", "/v1/kv/a?renew") ==
        kv_command(kv_verb::renew, "a"));
  CHECK(written(at, "PUT", "/v1/kv/a?renew&ttl=1m").ttl ==
        std::chrono::minutes(1));
  CHECK(at.reply("PUT", "/v1/kv/a?renew", "abc") ==
        "400 ?renew requires an empty request body, but the body has 3 bytes");
  CHECK(at.reply("PUT", "/v1/kv/a?renew&cas=3") ==
        "400 Conflicting flags: cas=3&renew=");
  CHECK(at.reply("PUT", "/v1/kv/a?renew&dc=dc9") ==
        "500 No path to datacenter");
}

TEST_CASE("who asks for a lock is told a number that only grows") {
  site at;
  auto tells = [&](const char* target) {
    return at.wanted<write_action>("PUT", target, "v").response.tells_fence;
  };
  CHECK(tells("/v1/kv/a?acquire=s"));
  CHECK_FALSE(tells("/v1/kv/a?release=s"));
  CHECK_FALSE(tells("/v1/kv/a"));
}

TEST_CASE("flags that exclude each other are listed in the refusal") {
  site at;
  CHECK(at.reply("PUT", "/v1/kv/a?cas=1&acquire=x&b=c%20d&a=%26", "v") ==
        "400 Conflicting flags: a=%26&acquire=x&b=c+d&cas=1");
  CHECK(at.reply("PUT", "/v1/kv/a?release=1&acquire=2", "v") ==
        "400 Conflicting flags: acquire=2&release=1");
  CHECK(at.reply("DELETE", "/v1/kv/a?recurse&cas=1") ==
        "400 Conflicting flags: cas=1&recurse=");
  // Told before what is wrong with one of them.
  CHECK(at.reply("PUT", "/v1/kv/a?flags=x&cas=1&acquire=2", "v") ==
        "400 Conflicting flags: acquire=2&cas=1&flags=x");
}

TEST_CASE("a value beyond the limit is refused with both numbers") {
  site at;
  at.node.kv_value_bytes_max = 4;
  CHECK(written(at, "PUT", "/v1/kv/a", "1234").value == "1234");
  CHECK(at.reply("PUT", "/v1/kv/a", "12345") ==
        "413 Request body(5 bytes) too large, max size: 4 bytes. See "
        "https://www.consul.io/docs/agent/options.html#kv_max_value_size.");
  auto cut = make_request("PUT", "/v1/kv/a");
  cut.body_too_large = true;
  cut.body_length = 999;
  auto answer = answer_of(dispatch(cut, at.node));
  CHECK(answer->status == 413);
  CHECK(answer->body->starts_with("Request body(999 bytes)"));
  // A bad number is told first, the datacenter last.
  CHECK(at.reply("PUT", "/v1/kv/a?cas=x", "12345").starts_with("500 strconv"));
  CHECK(at.reply("PUT", "/v1/kv/a?dc=dc9", "12345").starts_with("413"));
}

TEST_CASE("a key beyond the limit is refused with both numbers") {
  site at;
  std::string longest(model::kv_key_bytes_max, 'k');
  CHECK(written(at, "PUT", "/v1/kv/" + longest, "v").key == longest);
  CHECK(at.reply("PUT", "/v1/kv/" + longest + "k", "v") ==
        "400 Key of 8193 bytes is too long, max size: 8192 bytes");
}

TEST_CASE("a key is removed alone, with those below, or at its index") {
  site at;
  CHECK(written(at, "DELETE", "/v1/kv/a") == kv_command(kv_verb::remove, "a"));
  CHECK(written(at, "DELETE", "/v1/kv/a?recurse=") ==
        kv_command(kv_verb::remove_tree, "a"));
  auto cas = kv_command(kv_verb::remove_cas, "a");
  cas.index = 9;
  CHECK(written(at, "DELETE", "/v1/kv/a?cas=9") == cas);
  CHECK(at.reply("DELETE", "/v1/kv/a?cas=x") ==
        "500 strconv.ParseUint: parsing \"x\": invalid syntax");
  CHECK(written(at, "DELETE", "/v1/kv/a?acquire=x").verb == kv_verb::remove);
}

TEST_CASE("keys of other datacenters and namespaces are refused") {
  site at;
  for (auto* verb : {"GET", "PUT", "DELETE"}) {
    CAPTURE(verb);
    CHECK(at.reply(verb, "/v1/kv/a?dc=dc9") == "500 No path to datacenter");
    CHECK(at.reply(verb, "/v1/kv/a?ns=x").starts_with("400 Bad request"));
    CHECK(at.reply(verb, "/v1/kv/a?dc=dc1") == "an action");
    CHECK(at.reply(verb, "/v1/kv/a?ns=x&index=y").starts_with("400 Bad req"));
  }
}

TEST_CASE("equal questions have equal keys, different ones have not") {
  site at;
  auto key = [&](const char* target) {
    return at.wanted<read_action>("GET", target).cache_key;
  };
  CHECK(key("/v1/kv/a?index=3&wait=5s") == key("/v1/kv/a"));
  CHECK(key("/v1/kv/a?raw") != key("/v1/kv/a"));
  CHECK(key("/v1/kv/a?keys") != key("/v1/kv/a?recurse"));
  CHECK(key("/v1/kv/a?pretty") != key("/v1/kv/a"));
}

TEST_CASE("keys are restored to an index") {
  site at;
  auto tree = at.wanted<key_restore_action>(
      "PUT", "/v1/kv-restore/a/?at=7&recurse&dry-run&cas=9&keep-locked");
  CHECK(tree.asked.what == model::keys_restore{"a/", true, true});
  CHECK(tree.asked.at == 7);
  CHECK(tree.asked.unchanged_since == 9);
  CHECK(tree.asked.is_dry_run);
  auto one = at.wanted<key_restore_action>("PUT", "/v1/kv-restore/a?at=7");
  CHECK(one.asked.what == model::keys_restore{"a"});
  CHECK_FALSE(one.asked.is_dry_run);
  CHECK_FALSE(one.asked.unchanged_since);
  CHECK(at.reply("PUT", "/v1/kv-restore/?at=7") == "400 Missing key name");
  for (auto* bad : {"", "?at=0", "?at=x", "?at=-1"})
    CHECK(at.reply("PUT", "/v1/kv-restore/a" + std::string(bad)) ==
          "400 Invalid at: must be the index of a change");
  CHECK(at.reply("PUT", "/v1/kv-restore/a?at=7&cas=0") ==
        "400 Invalid cas: must be the index of a change");
}

} // namespace kv_test
