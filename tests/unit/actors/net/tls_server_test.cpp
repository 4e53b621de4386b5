#include "actors/net/tls_server.hpp"

#include "actors/net/tls_client.hpp"
#include "tests/support/certificates.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::io {
namespace tls_server_test {

using http::issued_pair;
using praetor::io::tls_stream;
using tests::make_authority;
using tests::make_certificate;
using tests::make_identity;

struct tls_trial {
  issued_pair authority = make_authority();
  issued_pair own = make_certificate(authority, "x.test");
  std::unique_ptr<SSL_CTX, praetor::io::tls_deleter> clients{
      SSL_CTX_new(TLS_client_method())};
  std::optional<tls_pipe> server;
  std::optional<tls_stream> client;
  std::string heard; // by the client

  void connect(const tls_protocol_settings& how) {
    auto made = tls_server::make(make_identity(own, &authority), how);
    REQUIRE(made);
    server.emplace((*made)->accept());
    auto ssl = praetor::io::make_tls(*clients);
    SSL_set_connect_state(ssl.get());
    client.emplace(std::move(ssl));
    client->on_bytes({});
  }

  void use_certificate(const issued_pair& of) {
    auto shown = make_identity(of);
    SSL_CTX_use_certificate(clients.get(), shown.own.chain[0].get());
    SSL_CTX_use_PrivateKey(clients.get(), shown.own.key.get());
  }

  // Passes bytes until neither side has more; returns what the server read.
  std::string pass(std::size_t room = tls_ahead_bytes_max) {
    std::string text;
    for (;;) {
      auto to_server = client->take_outgoing();
      text += server->on_bytes(to_server);
      auto to_client = server->take_outgoing(room);
      if (to_server.empty() && to_client.empty())
        return text;
      client->on_bytes(to_client);
      heard += client->read();
    }
  }
};

std::vector<tls_pipe::piece> one_piece(std::string head, std::string body) {
  std::vector<tls_pipe::piece> made(1);
  made[0].head = std::move(head);
  if (!body.empty())
    made[0].body = std::make_shared<const std::string>(std::move(body));
  return made;
}

TEST_CASE_FIXTURE(tls_trial, "a request and its answer pass through TLS") {
  connect({});
  CHECK_FALSE(server->is_open());
  pass();
  REQUIRE(server->is_open());
  REQUIRE(client->is_open());
  client->write("GET / HTTP/1.1\r\n\r\n");
  CHECK(pass() == "GET / HTTP/1.1\r\n\r\n");
  server->write(one_piece("HTTP/1.1 200 OK\r\n\r\n", "body"));
  CHECK(server->waiting() == 23);
  pass();
  CHECK(heard == "HTTP/1.1 200 OK\r\n\r\nbody");
  server->finish();
  pass();
  CHECK(server->has_ended());
  CHECK(client->was_ended());
}

TEST_CASE_FIXTURE(tls_trial, "a long answer is encrypted as the client takes "
                             "it") {
  connect({});
  pass();
  std::string body(1'000'000, 'x');
  server->write(one_piece("head", body));
  auto first = server->take_outgoing(tls_ahead_bytes_max);
  CHECK(first.size() < 2 * tls_ahead_bytes_max);
  CHECK(server->waiting() > 1'000'004 - tls_ahead_bytes_max);
  client->on_bytes(first);
  heard += client->read();
  pass();
  CHECK(server->waiting() == 0);
  CHECK(heard == "head" + body);
}

TEST_CASE_FIXTURE(tls_trial, "what ends is told after all that was written") {
  connect({});
  pass();
  server->write(one_piece("head", std::string(200'000, 'x')));
  server->finish();
  server->write(one_piece("too late", ""));
  auto first = server->take_outgoing(1000);
  CHECK_FALSE(server->has_ended());
  client->on_bytes(first);
  heard += client->read();
  CHECK_FALSE(client->was_ended());
  pass();
  CHECK(client->was_ended());
  CHECK(heard.size() == 200'004);
}

TEST_CASE_FIXTURE(tls_trial, "clients without a certificate are let in unless "
                             "they are verified") {
  tls_protocol_settings how;
  how.verify_incoming = true;
  connect(how);
  pass();
  CHECK_FALSE(server->is_open());
  CHECK(server->failure() == "peer did not return a certificate");
  CHECK(client->failure() != ""); // it was told

  use_certificate(make_certificate(make_authority(), "stranger.test"));
  connect(how);
  pass();
  CHECK_FALSE(server->is_open());
  CHECK(server->failure() == "certificate verify failed");

  use_certificate(make_certificate(authority, "friend.test"));
  connect(how);
  pass();
  CHECK(server->is_open());
}

TEST_CASE_FIXTURE(tls_trial, "versions older than the least are refused") {
  tls_protocol_settings how;
  how.min_version = "tls13";
  SSL_CTX_set_max_proto_version(clients.get(), TLS1_2_VERSION);
  connect(how);
  pass();
  CHECK(server->failure() == "unsupported protocol");
  how.min_version = "tls12";
  how.cipher_suites = "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA";
  connect(how);
  pass();
  REQUIRE(server->is_open());
  CHECK(SSL_get_cipher_name(client->raw()) ==
        std::string("ECDHE-ECDSA-AES256-SHA"));
}

TEST_CASE_FIXTURE(tls_trial, "HTTP/1.1 is chosen of what a client offers") {
  constexpr unsigned char offered[] = "\x02h2\x08http/1.1";
  SSL_CTX_set_alpn_protos(clients.get(), offered, sizeof offered - 1);
  connect({});
  pass();
  const unsigned char* chosen = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(client->raw(), &chosen, &size);
  REQUIRE(chosen != nullptr);
  CHECK(std::string(reinterpret_cast<const char*>(chosen), size) == "http/1.1");
}

TEST_CASE_FIXTURE(tls_trial, "a request without TLS is answered so that its "
                             "client understands") {
  connect({});
  CHECK(server->on_bytes("GET /v1/kv/x HTTP/1.1\r\nHost: x\r\n\r\n") == "");
  CHECK(server->failure() == "http request");
  auto said = server->take_outgoing(tls_ahead_bytes_max);
  CHECK(said.starts_with("HTTP/1.0 400 Bad Request\r\n\r\n"));
  CHECK(server->take_outgoing(tls_ahead_bytes_max) == "");
}

TEST_CASE_FIXTURE(tls_trial, "other bytes than TLS end it") {
  connect({});
  CHECK(server->on_bytes(std::string(100'000, 'z')) == "");
  CHECK(server->failure() != "");
  CHECK(server->on_bytes("more") == "");
}

TEST_CASE("a server without a certificate is one that nobody reaches") {
  tls_identity none;
  auto made = tls_server::make(none, {});
  REQUIRE(made);
  CHECK((*made)->accept() != nullptr);
}

} // namespace tls_server_test
} // namespace praetor::actors::io
