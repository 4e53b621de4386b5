#include "actors/transport/link_tls.hpp"

#include "actors/transport/refusal.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/host_certificates.hpp"
#include "tests/support/certificates.hpp"
#include "tests/unit/actors/link_world.hpp"

#include <ctime>

namespace praetor::actors::io {
namespace link_tls_test {

using http::issued_pair;
using tests::ask;
using tests::by_name;
using tests::wait_for;

constexpr auto for_servers = caf::atom("servers");
constexpr auto for_strangers = caf::atom("strangers");

// One authority, and nodes that show certificates of it.
struct secure_world {
  issued_pair authority = tests::make_authority();
  tls_settings strict = [] {
    tls_settings made;
    made.verify_outgoing = made.rpc.verify_incoming = true;
    return made;
  }();

  std::shared_ptr<link_tls> tls(const std::string& name,
                                const tls_settings& how) const {
    auto own = tests::make_certificate(authority, name);
    auto made = std::make_shared<link_tls>("consul.");
    REQUIRE(made->configure(tests::make_identity(own, &authority), how));
    return made;
  }

  // Shows what the authority signs for client agents.
  std::shared_ptr<link_tls> agent_tls(const tls_settings& how) const {
    model::mesh_authority mesh;
    auto& root = mesh.roots.emplace_back();
    root.certificate = authority.certificate;
    root.private_key = authority.key;
    root.active = true;
    auto asked = http::make_signing_request();
    REQUIRE(asked);
    auto own = http::issue_agent_certificate({mesh,
                                              "dc1",
                                              "web1",
                                              {},
                                              {},
                                              asked->request,
                                              std::chrono::hours(1),
                                              std::time(nullptr)});
    REQUIRE(own);
    auto made = std::make_shared<link_tls>("consul.");
    REQUIRE(made->configure(
        tests::make_identity({own->certificate, asked->key}, &authority), how));
    return made;
  }

  static std::unique_ptr<tests::world_node>
  start(std::shared_ptr<const link_tls> with, std::size_t strangers_max = 9) {
    auto settings = tests::settings_of("one");
    settings.limits.strangers_max = strangers_max;
    settings.tls = std::move(with);
    settings.for_servers = {for_servers};
    settings.for_strangers = {for_strangers};
    auto made = std::make_unique<tests::world_node>(std::move(settings));
    made->offer_echo();
    made->carrier->offer(for_servers, made->system.spawn(tests::echo));
    made->carrier->offer(for_strangers, made->system.spawn(tests::echo));
    made->start();
    return made;
  }

  static bool is_refused(tests::world_node& from, tests::world_node& to) {
    auto failure = from.carrier->last_failure(to.address());
    return failure && is_refusal_by_own_cluster(*failure);
  }

  static tests::answer call(tests::world_node& from, tests::world_node& to,
                            std::string text = "you",
                            caf::atom_value name = by_name,
                            priority by = priority::control) {
    auto there = from.carrier->reach(to.address(), name, by);
    return wait_for(ask(from.system, there, std::move(text)));
  }
};

TEST_CASE_FIXTURE(secure_world, "requests cross an encrypted link both ways, "
                                "whatever their size") {
  auto one = start(tls("server.dc1.consul", strict));
  auto two = start(tls("client.dc1.consul", strict));
  for (std::size_t size : {std::size_t{1}, std::size_t{100'000}, // records
                           std::size_t{4} << 20}) {              // writes
    std::string text(size, 'x');
    CHECK(call(*one, *two, text).text == "heard " + text);
    CHECK(call(*two, *one, text).text == "heard " + text);
  }
}

TEST_CASE_FIXTURE(secure_world, "who demands TLS refuses plain text, and who "
                                "does not takes both") {
  auto lenient = strict;
  lenient.rpc.verify_incoming = false;
  auto plain = tests::echo_node("plain");
  auto demands = start(tls("server.dc1.consul", strict));
  auto takes_both = start(tls("server.dc1.consul", lenient));
  CHECK(call(*plain, *demands).why == caf::sec::cannot_connect_to_node);
  CHECK(call(*plain, *takes_both).text == "heard you");
  CHECK(call(*demands, *takes_both).text == "heard you");
  // Nothing to show there.
  CHECK(call(*demands, *plain).why == caf::sec::cannot_connect_to_node);
}

TEST_CASE_FIXTURE(secure_world, "a certificate of another authority is refused "
                                "by either side") {
  secure_world other;
  auto one = start(tls("server.dc1.consul", strict));
  auto two = start(other.tls("server.dc1.consul", other.strict));
  CHECK(call(*one, *two).why == caf::sec::cannot_connect_to_node);
  CHECK(call(*two, *one).why == caf::sec::cannot_connect_to_node);
  CHECK_FALSE(is_refused(*one, *two));
}

TEST_CASE_FIXTURE(secure_world, "only servers are dialled and reach what is "
                                "for servers, where their names are verified") {
  strict.verify_server_hostname = true;
  auto server = start(tls("server.dc1.consul", strict));
  auto abroad = start(tls("server.dc2.consul", strict));
  auto client = start(tls("client.dc1.consul", strict));
  CHECK(call(*abroad, *server, "you", for_servers).text == "heard you");
  CHECK(call(*client, *server).text == "heard you");
  auto refused = call(*client, *server, "you", for_servers);
  CHECK(refused.why == caf::sec::remote_lookup_failed);
  CHECK(call(*server, *client).why == caf::sec::cannot_connect_to_node);
}

TEST_CASE_FIXTURE(secure_world, "a client agent's certificate is no server's, "
                                "even where names are not verified") {
  auto server = start(tls("server.dc1.consul", strict));
  auto other = start(tls("client.dc1.consul", strict));
  auto agent = start(agent_tls(strict));
  CHECK(call(*other, *server, "you", for_servers).text == "heard you");
  CHECK(call(*agent, *server).text == "heard you");
  CHECK(call(*agent, *server, "you", for_servers).why ==
        caf::sec::remote_lookup_failed);
  CHECK(call(*server, *agent).why == caf::sec::cannot_connect_to_node);
}

TEST_CASE_FIXTURE(secure_world, "a name is a server's with one datacenter "
                                "between \"server\" and the domain") {
  strict.verify_server_hostname = true;
  auto client = start(tls("client.dc1.consul", strict));
  for (auto* name : {"server.consul", "server.a.b.consul", "server.*.consul",
                     "server.dc1.consul.org", "xserver.dc1.consul"}) {
    CAPTURE(name);
    auto other = start(tls(name, strict));
    CHECK(call(*client, *other).why == caf::sec::cannot_connect_to_node);
  }
}

TEST_CASE_FIXTURE(secure_world, "new connections use what was configured "
                                "last") {
  secure_world renewed;
  auto shared = tls("server.dc1.consul", strict);
  auto one = start(shared);
  auto old = start(tls("server.dc1.consul", strict));
  auto fresh = start(renewed.tls("server.dc1.consul", renewed.strict));
  CHECK(call(*one, *old).text == "heard you");
  auto own = tests::make_certificate(renewed.authority, "server.dc1.consul");
  REQUIRE(shared->configure(tests::make_identity(own, &renewed.authority),
                            renewed.strict));
  CHECK(call(*one, *fresh).text == "heard you");
  CHECK(call(*one, *old).text == "heard you"); // as before
}

/// A client that has no certificate of its own, or the given one.
std::shared_ptr<link_tls> client_tls(const tls_identity& own) {
  tls_settings how;
  how.auto_encrypt_tls = true;
  auto made = std::make_shared<link_tls>("consul.");
  REQUIRE(made->configure(own, how));
  return made;
}

TEST_CASE_FIXTURE(secure_world, "who has no certificate may ask for one and "
                                "for nothing else, and then for anything") {
  strict.auto_encrypt_allow_tls = true;
  auto server = start(tls("server.dc1.consul", strict));
  tls_identity nobody;
  nobody.authorities = http::parse_certificates(authority.certificate);
  auto client = start(client_tls(nobody));
  CHECK(call(*client, *server, "you", for_strangers).text == "heard you");
  CHECK(call(*client, *server).why == caf::sec::remote_lookup_failed);
  CHECK(call(*client, *server, "you", by_name, priority::bulk).why ==
        caf::sec::remote_lookup_failed);
  auto own = tests::make_certificate(authority, "client.dc1.consul");
  auto fresh = start(client_tls(tests::make_identity(own, &authority)));
  CHECK(call(*fresh, *server, "you", by_name, priority::bulk).text ==
        "heard you");
  // It shows nothing where it may ask, for what it has may have expired.
  CHECK(call(*fresh, *server).why == caf::sec::remote_lookup_failed);
  CHECK(call(*fresh, *server, "you", for_strangers).text == "heard you");
}

TEST_CASE_FIXTURE(secure_world, "a peer without a certificate is kept out by "
                                "who signs none") {
  auto server = start(tls("server.dc1.consul", strict));
  auto client = start(client_tls({}));
  CHECK(call(*client, *server, "you", for_strangers).why ==
        caf::sec::cannot_connect_to_node);
}

TEST_CASE_FIXTURE(secure_world, "a client without any authority believes the "
                                "first server") {
  strict.auto_encrypt_allow_tls = true;
  auto server = start(tls("server.dc1.consul", strict));
  auto client = start(client_tls({}));
  CHECK(call(*client, *server, "you", for_strangers).text == "heard you");
}

TEST_CASE_FIXTURE(secure_world, "so many strangers are let in at once, and "
                                "others when they have gone") {
  strict.auto_encrypt_allow_tls = true;
  auto server = start(tls("server.dc1.consul", strict), 1);
  auto first = start(client_tls({}));
  auto second = start(client_tls({}));
  CHECK(call(*first, *server, "you", for_strangers).text == "heard you");
  CHECK(call(*second, *server, "you", for_strangers).why ==
        caf::sec::cannot_connect_to_node);
  first.reset();
  auto response = tests::retry(
      [&] { return call(*second, *server, "you", for_strangers); });
  CHECK(response.text == "heard you");
}

TEST_CASE_FIXTURE(secure_world, "a stranger who sends much loses its "
                                "connection") {
  strict.auto_encrypt_allow_tls = true;
  auto server = start(tls("server.dc1.consul", strict));
  auto client = start(client_tls({}));
  CHECK(call(*client, *server, std::string(100'000, 'x'), for_strangers).why ==
        caf::sec::request_receiver_down);
}

TEST_CASE_FIXTURE(
    secure_world,
    "without verify_outgoing, TLS is used only for servers that require it") {
  auto client = start(tls("client.dc1.consul", {}));
  CHECK(call(*client, *tests::echo_node("plain")).text == "heard you");
  auto server = start(tls("server.dc1.consul", strict));
  CHECK(tests::retry([&] { return call(*client, *server); }).text);
}

TEST_CASE_FIXTURE(
    secure_world,
    "enabling verification ends the plain connections of both directions") {
  auto reloaded = tls("server.dc1.consul", {});
  auto settings = tests::settings_of("server");
  settings.tls = reloaded;
  settings.limits.silence_max = std::chrono::seconds(1);
  auto server = tests::start_echo(settings);
  auto plain = tests::echo_node("plain");
  REQUIRE(call(*plain, *server).text);
  REQUIRE(call(*server, *plain).text);
  auto own = tests::make_certificate(authority, "server.dc1.consul");
  REQUIRE(reloaded->configure(tests::make_identity(own, &authority), strict));
  auto end = steady_now() + tests::deadline;
  while (call(*plain, *server).text || call(*server, *plain).text)
    REQUIRE(bool(steady_now() < end));
}

TEST_CASE_FIXTURE(secure_world,
                  "a revocation or a retired CA closes open connections") {
  model::cluster_trust trust;
  trust.authorities = {{"", authority.certificate, authority.key}};
  auto key = http::make_signing_request();
  REQUIRE(key);
  auto certificate = http::issue_host_certificate(
      trust, {.id = "abc", .node = "web1", .datacenter = "dc1"},
      {.signing_request = key->request}, "consul", std::time(nullptr));
  REQUIRE(certificate);
  auto host_tls = std::make_shared<link_tls>("consul.");
  REQUIRE(host_tls->configure(
      tests::make_identity({*certificate, key->key}, &authority), strict));
  auto server_tls = tls("server.dc1.consul", strict);
  auto server = start(server_tls);
  auto host = start(host_tls);
  auto other = start(tls("client.dc1.consul", strict));
  auto await_rejection = [&](tests::world_node& peer) {
    auto end = steady_now() + tests::deadline;
    while (call(peer, *server).why != caf::sec::cannot_connect_to_node ||
           !is_refused(peer, *server))
      REQUIRE(bool(steady_now() < end));
  };
  REQUIRE(call(*host, *server).text);
  server_tls->set_revoked_hosts(
      [](std::string_view id) { return id == "abc"; });
  await_rejection(*host);
  REQUIRE(call(*other, *server).text);
  auto next_ca = tests::make_authority();
  auto own = tests::make_certificate(authority, "server.dc1.consul");
  REQUIRE(server_tls->configure(tests::make_identity(own, &next_ca), strict));
  await_rejection(*other);
}

} // namespace link_tls_test
} // namespace praetor::actors::io
