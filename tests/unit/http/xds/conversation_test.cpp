#include "http/xds/conversation.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

namespace xds_conversation_test {

using namespace praetor::http::xds;
using praetor::protobuf::message;

// A response as the client reads it.
struct told {
  std::string type;
  std::string nonce;
  std::set<std::string> names; // of delta's resources, or their bytes
  std::set<std::string> removed;
};

told read(dialect spoken, const std::string& bytes) {
  told out;
  praetor::protobuf::reader in(bytes);
  while (auto one = in.next()) {
    if (one->number == 4)
      out.type = one->payload;
    else if (one->number == 5)
      out.nonce = one->payload;
    else if (one->number == 6)
      out.removed.emplace(one->payload);
    else if (one->number == 2) {
      praetor::protobuf::reader inner(one->payload);
      while (auto part = inner.next())
        if (part->number == (spoken == dialect::delta ? 3 : 2))
          out.names.emplace(part->payload);
    }
  }
  CHECK(!in.failed());
  return out;
}

struct talk {
  dialect spoken;
  conversation server{spoken};
  resource_set all;

  explicit talk(dialect how) : spoken(how) {}

  // The content is the name, and what tells versions apart.
  void set(kind what, const std::string& name, const std::string& more = "") {
    resource made{more, std::make_shared<const std::string>(name)};
    all[static_cast<std::size_t>(what)][name] = made;
  }
  void drop(kind what, const std::string& name) {
    all[static_cast<std::size_t>(what)].erase(name);
  }
  void offer() { server.offer(std::make_shared<const resource_set>(all)); }

  void ask(kind what, std::set<std::string> names = {}, request more = {}) {
    more.type = type_of(what);
    more.names = std::move(names);
    server.take(more);
  }
  std::vector<told> next() {
    std::vector<told> out;
    for (auto& one : server.take_output())
      out.push_back(read(spoken, one));
    return out;
  }
  // The client takes a response, or refuses it.
  void answer(const told& to, std::set<std::string> names = {},
              std::optional<std::string> refusal = {}) {
    request out;
    out.type = to.type;
    out.nonce = to.nonce;
    out.names = std::move(names);
    out.refusal = std::move(refusal);
    server.take(out);
  }
};

using names = std::set<std::string>;

TEST_CASE("a client gets what it asks for, once it is there, and only what "
          "changes after that") {
  talk it(dialect::delta);
  it.ask(kind::cluster);
  CHECK(it.next().empty());
  it.set(kind::cluster, "a");
  it.set(kind::cluster, "b");
  it.offer();
  auto first = it.next();
  REQUIRE(first.size() == 1);
  CHECK(first[0].type == type_of(kind::cluster));
  CHECK(first[0].names == names{"a", "b"});
  it.set(kind::cluster, "b", "2");
  it.offer();
  CHECK(it.next().empty()); // it has not taken the first one yet
  it.answer(first[0]);
  auto second = it.next();
  REQUIRE(second.size() == 1);
  CHECK(second[0].names == names{"b"});
  it.answer(second[0]);
  it.offer();
  CHECK(it.next().empty());
  CHECK(it.server.is_up_to_date());
}

TEST_CASE("in \"state of the world\" each response has all clusters, but only "
          "the endpoints that changed") {
  talk it(dialect::world);
  it.set(kind::cluster, "a");
  it.set(kind::cluster, "b");
  it.set(kind::endpoints, "a");
  it.set(kind::endpoints, "b");
  it.offer();
  it.ask(kind::cluster);
  auto first = it.next();
  REQUIRE(first.size() == 1);
  CHECK(first[0].names == names{"a", "b"});
  it.answer(first[0]);
  it.ask(kind::endpoints, {"a", "b"});
  auto second = it.next();
  REQUIRE(second.size() == 1);
  it.answer(second[0], {"a", "b"});
  it.set(kind::cluster, "c");
  it.set(kind::endpoints, "b", "2");
  it.offer();
  auto third = it.next();
  REQUIRE(third.size() == 2);
  CHECK(third[0].names == names{"a", "b", "c"});
  CHECK(third[1].names == names{"b"});
}

TEST_CASE("listeners come after the clusters and endpoints that they lead to, "
          "and what they no longer lead to goes last") {
  talk it(dialect::delta);
  it.ask(kind::cluster);
  it.ask(kind::endpoints, {"old"});
  it.ask(kind::listener);
  it.set(kind::cluster, "old");
  it.set(kind::endpoints, "old");
  it.set(kind::listener, "in", "old");
  it.offer();
  auto first = it.next();
  REQUIRE(first.size() == 2); // no listener yet
  it.answer(first[0]);
  CHECK(it.next().empty());
  it.answer(first[1]);
  auto second = it.next();
  REQUIRE(second.size() == 1);
  CHECK(second[0].type == type_of(kind::listener));
  it.answer(second[0]);
  CHECK(it.next().empty());

  it.drop(kind::cluster, "old");
  it.drop(kind::endpoints, "old");
  it.set(kind::cluster, "new");
  it.set(kind::listener, "in", "new");
  it.offer();
  auto third = it.next();
  REQUIRE(third.size() == 1);
  CHECK(third[0].names == names{"new"});
  CHECK(third[0].removed.empty());
  it.answer(third[0]);
  auto fourth = it.next();
  REQUIRE(fourth.size() == 1);
  CHECK(fourth[0].names == names{"in"});
  it.answer(fourth[0]);
  auto last = it.next();
  REQUIRE(last.size() == 2);
  CHECK(last[0].removed == names{"old"});
  CHECK(last[1].removed == names{"old"});
}

TEST_CASE("a client that comes back is told what has changed since") {
  talk it(dialect::delta);
  it.set(kind::cluster, "a", "1");
  it.set(kind::cluster, "b", "2");
  it.offer();
  request back;
  back.known = {{"a", "1"}, {"b", "1"}, {"c", "1"}};
  it.ask(kind::cluster, {}, back);
  auto told = it.next();
  REQUIRE(told.size() == 1);
  CHECK(told[0].names == names{"b"});
  CHECK(told[0].removed == names{"c"});
}

TEST_CASE("a name without a resource is answered, so that nobody waits") {
  talk it(dialect::delta);
  it.offer();
  it.ask(kind::endpoints, {"none"});
  auto told = it.next();
  REQUIRE(told.size() == 1);
  CHECK(told[0].removed == names{"none"});
}

TEST_CASE("a changed cluster gets its endpoints again") {
  talk it(dialect::delta);
  it.set(kind::cluster, "a");
  it.set(kind::endpoints, "a");
  it.offer();
  it.ask(kind::cluster);
  it.ask(kind::endpoints, {"a"});
  for (auto& one : it.next())
    it.answer(one);
  it.set(kind::cluster, "a", "2");
  it.offer();
  auto told = it.next();
  REQUIRE(told.size() == 2);
  CHECK(told[1].type == type_of(kind::endpoints));
  CHECK(told[1].names == names{"a"});
}

TEST_CASE("a subscribed name is sent whatever version the client has") {
  for (auto what : {kind::endpoints, kind::secret, kind::route}) {
    talk it(dialect::delta);
    it.set(what, "a", "1");
    it.offer();
    it.ask(what, {"a"}, {.known = {{"a", "1"}}});
    CHECK(it.next().at(0).names == names{"a"});
  }
}

TEST_CASE("a resource is repeated after a cluster or listener that names it") {
  for (auto spoken : {dialect::delta, dialect::world})
    for (auto [parent, child] : {std::pair{kind::cluster, kind::endpoints},
                                 {kind::cluster, kind::secret},
                                 {kind::listener, kind::secret},
                                 {kind::listener, kind::route}}) {
      talk it(spoken);
      it.set(parent, "a");
      it.set(child, "a");
      it.set(child, "b");
      it.offer();
      it.ask(child, {"a", "b"}, {.nonce = "of the previous stream"});
      it.answer(it.next().at(0),
                spoken == dialect::world ? names{"a", "b"} : names{});
      it.ask(parent);
      auto responses = it.next();
      it.answer(responses.at(0));
      auto repeated = responses.size() > 1 ? responses[1] : it.next().at(0);
      CHECK(repeated.type == type_of(child));
      CHECK(repeated.names == names{"a"});
    }
}

TEST_CASE("after a reconnect, an old cluster outlasts its listener") {
  talk it(dialect::delta);
  it.set(kind::listener, "in", "2");
  it.offer();
  it.ask(kind::cluster, {}, {.known = {{"old", "1"}}});
  it.ask(kind::listener, {}, {.known = {{"in", "1"}}});
  auto clusters = it.next().at(0);
  CHECK(clusters.removed.empty());
  it.answer(clusters);
  it.answer(it.next().at(0));
  CHECK(it.next().at(0).removed == names{"old"});
}

TEST_CASE("endpoints that keep changing do not hold back a listener") {
  talk it(dialect::delta);
  it.set(kind::endpoints, "a", "1");
  it.set(kind::listener, "in");
  it.offer();
  it.ask(kind::endpoints, {"a"});
  it.ask(kind::listener);
  it.answer(it.next().at(0));
  it.set(kind::endpoints, "a", "2");
  it.offer();
  CHECK(it.next().at(1).names == names{"in"});
}

TEST_CASE("unsubscribing under a wildcard gets a response") {
  talk it(dialect::delta);
  it.set(kind::cluster, "a");
  it.offer();
  it.ask(kind::cluster, {"*", "a", "b"});
  it.answer(it.next().at(0));
  it.ask(kind::cluster, {}, {.dropped = {"a", "b"}});
  auto response = it.next().at(0);
  CHECK(response.names == names{"a"});
  CHECK(response.removed == names{"b"});
}

TEST_CASE("a refusal is remembered until the client takes something") {
  talk it(dialect::delta);
  it.set(kind::listener, "in");
  it.offer();
  it.ask(kind::listener);
  auto first = it.next();
  REQUIRE(first.size() == 1);
  it.answer(first[0], {}, "no such filter");
  CHECK(it.server.refusal(kind::listener) == "no such filter");
  CHECK(it.next().empty()); // the same again would be refused again
  it.set(kind::listener, "in", "2");
  it.offer();
  auto second = it.next();
  REQUIRE(second.size() == 1);
  it.answer(second[0]);
  CHECK(it.server.refusal(kind::listener).empty());
}

TEST_CASE("a rejected cluster is reported while others are accepted") {
  talk it(dialect::delta);
  it.set(kind::cluster, "bad");
  it.set(kind::cluster, "good");
  it.offer();
  it.ask(kind::cluster);
  it.answer(it.next().at(0), {}, "no CA file");
  it.answer(it.next().at(0), {}, "no CA file");
  auto alone = it.next().at(0);
  CHECK(alone.names == names{"good"});
  it.answer(alone);
  CHECK(it.next().empty());
  CHECK(it.server.refusal(kind::cluster) == "no CA file");
  it.set(kind::cluster, "bad", "2");
  it.offer();
  it.answer(it.next().at(0));
  CHECK(it.server.refusal(kind::cluster).empty());
}

TEST_CASE("a rejected secret is forgotten when nothing uses it") {
  talk it(dialect::delta);
  it.set(kind::secret, "file");
  it.offer();
  it.ask(kind::secret, {"file"});
  it.answer(it.next().at(0), {}, "no such file");
  it.ask(kind::secret, {}, {.dropped = {"file"}});
  it.drop(kind::secret, "file");
  it.offer();
  CHECK(it.next().empty());
  CHECK(it.server.refusal(kind::secret).empty());
}

// The client has accepted the listeners "in", which has a guard, and "out".
talk listening(dialect spoken) {
  talk it(spoken);
  it.set(kind::listener, "in", "1.open");
  it.set(kind::listener, "out", "1");
  it.offer();
  it.ask(kind::listener);
  it.answer(it.next().at(0));
  return it;
}

TEST_CASE("a rejected listener is removed only if its guard has changed") {
  auto it = listening(dialect::delta);
  it.set(kind::listener, "in", "2.open");
  it.offer();
  it.answer(it.next().at(0), {}, "bad log");
  CHECK(!it.server.has_output());
  it.set(kind::listener, "in", "3.strict");
  it.offer();
  it.answer(it.next().at(0), {}, "bad log");
  auto removal = it.next().at(0);
  CHECK(removal.removed == names{"in"});
  it.answer(removal);
  CHECK(it.server.closed() == names{"in"});
  CHECK(it.server.refusal(kind::listener) == "bad log");
  it.set(kind::listener, "in", "4.strict");
  it.offer();
  CHECK(it.next().at(0).names == names{"in"});
  CHECK(it.server.closed().empty());
}

TEST_CASE("a rejected listener does not keep another from being updated") {
  auto it = listening(dialect::delta);
  it.set(kind::listener, "bad", "1");
  it.set(kind::listener, "in", "2.strict");
  it.drop(kind::listener, "out");
  it.offer();
  it.answer(it.next().at(0), {}, "bad address");
  auto removal = it.next().at(0);
  CHECK((removal.removed == names{"out"} && removal.names.empty()));
  it.answer(removal);
  auto guarded = it.next().at(0);
  CHECK(guarded.names == names{"in"});
  it.answer(guarded);
  it.answer(it.next().at(0), {}, "bad address");
  CHECK(it.next().empty());
  CHECK(it.server.closed().empty());
  CHECK(it.server.refusal(kind::listener) == "bad address");
}

TEST_CASE("a client that gets all listeners at once fails closed, too") {
  auto it = listening(dialect::world);
  it.set(kind::listener, "in", "2.strict");
  it.offer();
  it.answer(it.next().at(0), {}, "bad");
  CHECK(it.next().at(0).names == names{"out"});
}

TEST_CASE("a rejected route with a new guard is replaced") {
  talk it(dialect::delta);
  it.set(kind::route, "in", "2.strict");
  it.offer();
  request resumed;
  resumed.known = {{"in", "1.open"}};
  it.ask(kind::route, {"in"}, resumed);
  it.answer(it.next().at(0), {}, "bad pattern");
  auto replacement = it.next().at(0);
  CHECK(replacement.names == names{"in"});
  it.answer(replacement);
  CHECK(it.next().empty());
  CHECK(it.server.closed() == names{"in"});
}

TEST_CASE("requests are read in both dialects") {
  auto node = message().string(1, "web-proxy").string(2, "web");
  auto status = message().varint(1, 3).string(2, "bad");
  auto world = message()
                   .string(1, "7")
                   .embed(2, node)
                   .explicit_string(3, "a")
                   .explicit_string(3, "b")
                   .string(4, "type")
                   .string(5, "n")
                   .embed(6, status);
  auto got = read_request(dialect::world, world.bytes());
  REQUIRE(got);
  CHECK(got->node == "web-proxy");
  CHECK(got->cluster == "web");
  CHECK(got->names == names{"a", "b"});
  CHECK(got->type == "type");
  CHECK(got->nonce == "n");
  CHECK(got->refusal == "bad");
  auto delta = message()
                   .embed(1, node)
                   .string(2, "type")
                   .explicit_string(3, "a")
                   .explicit_string(4, "b")
                   .embed(5, message().string(1, "c").string(2, "9"))
                   .string(6, "n")
                   .embed(7, status);
  got = read_request(dialect::delta, delta.bytes());
  REQUIRE(got);
  CHECK(got->names == names{"a"});
  CHECK(got->dropped == names{"b"});
  CHECK(got->known == std::map<std::string, std::string>{{"c", "9"}});
  CHECK(got->refusal == "bad");
}

TEST_CASE("broken requests, and those that name too much, are refused") {
  CHECK(!read_request(dialect::delta, "\x0a\x05xx"));
  CHECK(!read_request(dialect::delta, "\xff\xff\xff\xff\xff\xff\xff\xff\xff"));
  message much;
  for (std::size_t i = 0; i <= names_max; ++i)
    much.explicit_string(3, std::to_string(i));
  auto got = read_request(dialect::delta, much.bytes());
  REQUIRE(!got);
  CHECK(got.failure().text ==
        "the discovery request exceeds the limit of 10000 resource names");
}

// Applies a random change or request, and returns the responses that follow.
std::vector<std::string> random_step(talk& stream, std::vector<told>& pending,
                                     std::uint64_t seed, bool compares_all) {
  praetor::prng chance(seed);
  const auto what = all_kinds.at(chance.below(kinds));
  const auto name = std::to_string(chance.below(3));
  const auto action = chance.below(8);
  if (action == 0) {
    stream.set(what, name, std::to_string(chance.below(3)));
  } else if (action == 1) {
    stream.drop(what, name);
  } else if (action == 2) {
    stream.ask(what, {name});
  } else if (!pending.empty()) {
    chance.shuffle(pending);
    stream.answer(pending.back(), {},
                  action == 3 ? std::optional("invalid") : std::nullopt);
    pending.pop_back();
  }
  stream.offer();
  stream.server.has_output();
  if (compares_all)
    for (auto subscribed : all_kinds)
      stream.ask(subscribed);
  auto responses = stream.server.take_output();
  for (const auto& response : responses)
    pending.push_back(read(stream.spoken, response));
  return responses;
}

// An empty request changes nothing, but makes the server compare its kind.
TEST_CASE("skipping unchanged kinds loses no response") {
  talk skipping(dialect::delta);
  talk comparing(dialect::delta);
  for (auto what : all_kinds) {
    skipping.ask(what);
    comparing.ask(what);
  }
  std::array<std::vector<told>, 2> pending;
  std::size_t responses = 0;
  for (std::uint64_t seed = 0; seed < 5000; ++seed) {
    const auto expected = random_step(comparing, pending[0], seed, true);
    REQUIRE(random_step(skipping, pending[1], seed, false) == expected);
    responses += expected.size();
  }
  CHECK(responses > 500);
}

} // namespace xds_conversation_test
