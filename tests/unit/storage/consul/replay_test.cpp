#include "storage/consul/map_writer.hpp"
#include "storage/consul/replay.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <doctest/doctest.h>

namespace replay_test {

using namespace praetor;
using namespace praetor::storage;

const consul_tools tools{
    [](std::string_view, bool) { return std::string("\x80"); }, // {}
    [](std::string_view) { return std::string("00ff"); }};

using members = std::vector<std::pair<std::string, std::string>>;

std::string object(const members& texts, const members& encoded = {}) {
  map_writer out(tools);
  for (auto& [name, text] : texts)
    out.add(name, text);
  for (auto& [name, bytes] : encoded)
    out.add_encoded(name, bytes);
  return out.finish();
}

std::string list(const std::vector<std::string>& all) {
  std::string out;
  msgpack_writer(out).list(all.size());
  for (auto& one : all)
    out += one;
  return out;
}

std::string text(const std::string& x) {
  std::string out;
  msgpack_writer(out).text(x);
  return out;
}

struct story {
  consul_replay replay{consul_state()};
  std::uint64_t at = 0;

  void operator()(consul_kind kind, const std::string& request) {
    REQUIRE(replay.apply({++at}, static_cast<char>(kind) + request));
  }
  void kv(const std::string& verb, const members& entry) {
    (*this)(consul_kind::kv,
            object({{"Op", verb}}, {{"DirEnt", object(entry)}}));
  }
  consul_state end() {
    auto found = std::move(replay).finish({at});
    REQUIRE(found);
    found->made.catalog.check_invariants();
    found->made.acl.check_invariants();
    return *std::move(found);
  }
};

auto key(const state& in, const std::string& name) {
  return in.shards[shard_of(name, in.shards.size())].get(name);
}

const std::string id = "b8d7835c-dfa9-7799-c8c6-bb496b476860";

TEST_CASE("keys change as the log says, at its indexes") {
  story on;
  on.kv("set", {{"Key", "a"}, {"Value", "1"}});
  on.kv("set", {{"Key", "b"}, {"Value", "1"}});
  on.kv("set", {{"Key", "a"}, {"Value", "2"}});
  on.kv("delete", {{"Key", "b"}});
  on.kv("cas", {{"Key", "a"}, {"Value", "refused: the key is there"}});
  auto made = on.end().made;
  CHECK(made.applied == 5);
  CHECK(key(made, "a")->value == "2");
  CHECK(key(made, "a")->created == 1);
  CHECK(key(made, "a")->modified == 3);
  CHECK(!key(made, "b"));
}

TEST_CASE("the end of a node ends its sessions and frees their locks") {
  story on;
  on(consul_kind::registration,
     object({{"Node", "n"}, {"Address", "10.0.0.1"}},
            {{"Service", object({{"ID", "db1"}, {"Service", "db"}})}}));
  on(consul_kind::session,
     object({{"Op", "create"}},
            {{"Session", object({{"ID", id}, {"Node", "n"}})}}));
  on.kv("lock", {{"Key", "lock"}, {"Session", id}});
  on(consul_kind::deregistration, object({{"Node", "n"}}));
  auto made = on.end().made;
  CHECK(made.catalog.nodes().empty());
  CHECK(made.catalog.sessions().empty());
  REQUIRE(key(made, "lock"));
  CHECK(key(made, "lock")->session->empty());
  CHECK(key(made, "lock")->modified == 4);
}

TEST_CASE("all operations of a transaction happen, or none") {
  auto put = [](const std::string& name) {
    return object({}, {{"KV", object({{"Verb", "set"}},
                                     {{"DirEnt", object({{"Key", name}})}})}});
  };
  auto must_lack =
      object({}, {{"KV", object({{"Verb", "check-not-exists"}},
                                {{"DirEnt", object({{"Key", "a"}})}})}});
  story on;
  on(consul_kind::transaction,
     object({}, {{"Ops", list({put("a"), put("b")})}}));
  on(consul_kind::transaction,
     object({}, {{"Ops", list({put("c"), must_lack})}}));
  auto made = on.end().made;
  CHECK(key(made, "a"));
  CHECK(key(made, "b"));
  CHECK(!key(made, "c"));
}

TEST_CASE("ACL records are those of the log, with their first index") {
  auto token = [](const std::string& about) {
    return object({}, {{"Tokens", list({object({{"AccessorID", id},
                                                {"SecretID", "secret"},
                                                {"Description", about}})})}});
  };
  auto policy = object({{"ID", id}, {"Name", "p"}, {"Rules", ""}});
  story on;
  on(consul_kind::acl_token, token("old"));
  on(consul_kind::acl_token, token("new"));
  on(consul_kind::acl_policy, object({}, {{"Policies", list({policy})}}));
  on(consul_kind::acl_policy_removal,
     object({}, {{"PolicyIDs", list({text(id)})}}));
  auto acl = on.end().made.acl;
  REQUIRE(acl.token_of_secret("secret"));
  CHECK(acl.token_of_secret("secret")->description == "new");
  CHECK(acl.token_of_secret("secret")->created == 1);
  CHECK(acl.token_of_secret("secret")->modified == 2);
  CHECK(!acl.policy(id));
  CHECK(acl.indexes().policies == 4);
}

TEST_CASE("the certificate authority is put together from its parts") {
  story on;
  on(consul_kind::authority_root,
     object({{"Op", "set-config"}},
            {{"Config", object({{"ClusterID", id}, {"Provider", "consul"}})}}));
  on(consul_kind::authority_root,
     object({{"Op", "set-provider-state"}},
            {{"ProviderState",
              object({{"RootCert", "cert"}, {"PrivateKey", "key"}})}}));
  on(consul_kind::authority_root,
     object({{"Op", "set-roots"}},
            {{"Roots", list({object({{"ID", "aa"}, {"RootCert", "cert"}},
                                    {{"Active", "\xc3"}})})}}));
  auto made = on.end().made;
  auto authority = mesh_of(made).authority();
  REQUIRE(authority);
  CHECK(authority->cluster_id == id);
  REQUIRE(authority->active());
  CHECK(authority->active()->private_key == "key");
  CHECK(authority->roots_changed == 3);
}

TEST_CASE("intentions of later releases are replaced by those that come over") {
  auto source = [](const std::string& name, const std::string& action,
                   const members& more = {}) {
    return object({{"Name", name}, {"Type", "consul"}, {"Action", action}},
                  more);
  };
  auto entry = [&](const std::vector<std::string>& sources) {
    return object(
        {{"Op", "upsert"}},
        {{"Entry", object({{"Kind", "service-intentions"}, {"Name", "db"}},
                          {{"Sources", list(sources)}})}});
  };
  auto kind = text("service-intentions");
  story on;
  on(consul_kind::config_entry,
     text(kind + entry({source("api", "allow"), source("web", "allow")})));
  on(consul_kind::config_entry,
     text(kind + entry({source("api", "deny"),
                        source("web", "allow", {{"Peer", text("east")}})})));
  auto found = on.end();
  CHECK(found.left_out.empty());
  auto all = mesh_of(found.made).intentions();
  REQUIRE(all.size() == 2);
  CHECK(model::peer_of(all[1]->source) == "east");
  CHECK(all[0]->source.name == "api");
  CHECK(all[0]->action == "deny");
}

TEST_CASE("the registrations of a peer leave the local catalog unchanged") {
  story on;
  const members imported{
      {"Node", "n"}, {"Address", "10.9.9.9"}, {"PeerName", "east"}};
  on(consul_kind::registration,
     object({{"Node", "n"}, {"Address", "10.0.0.1"}}));
  SUBCASE("registration") {
    on(consul_kind::registration, object(imported));
  }
  SUBCASE("deregistration") {
    on(consul_kind::deregistration, object(imported));
  }
  SUBCASE("transaction") {
    auto removal = object({{"Verb", "delete"}}, {{"Node", object(imported)}});
    on(consul_kind::transaction,
       object({}, {{"Ops", list({object({}, {{"Node", removal}})})}}));
  }
  auto found = on.end();
  REQUIRE(found.made.catalog.node("n"));
  CHECK(found.made.catalog.node("n")->address == "10.0.0.1");
  CHECK(found.left_out == left_out_counts{{records_of_peers, 1}});
}

TEST_CASE("a change that only later releases write is refused with a way out") {
  consul_replay replay{consul_state()};
  auto refused = replay.apply(
      {7}, static_cast<char>(consul_kind::intention) +
               object({{"Op", "upsert"}}, {{"Mutation", object({})}}));
  REQUIRE(!refused);
  CHECK(refused.failure().code == errc::unsupported);
  CHECK(refused.failure().text.find("snapshot") != std::string::npos);
}

TEST_CASE("what no state of ours has a place for is counted") {
  story on;
  on(consul_kind::federation_state, object({{"Op", "upsert"}}));
  on(static_cast<consul_kind>(35), "\xc1 is not MessagePack");
  auto found = on.end();
  CHECK(found.left_out.at("federation states") == 1);
  CHECK(found.left_out.at("peerings") == 1);
  CHECK(found.made.applied == 2);
}

TEST_CASE("a command that cannot be read is an error that names its entry") {
  consul_replay replay{consul_state()};
  auto cut_off = replay.apply({7}, std::string("\2\x81"));
  REQUIRE(!cut_off);
  CHECK(cut_off.failure().text.starts_with("entry 7: "));
  REQUIRE(!replay.apply({8}, ""));
  REQUIRE(!replay.apply({0}, "\2\x80"));
}

} // namespace replay_test
