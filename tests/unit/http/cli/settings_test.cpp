#include "http/client/client.hpp"

#include <doctest/doctest.h>

namespace settings_test {

using namespace praetor::http::client;

environment made_of(std::map<std::string, std::string> values) {
  return [values](const std::string& name) -> std::optional<std::string> {
    auto found = values.find(name);
    if (found == values.end())
      return std::nullopt;
    return found->second;
  };
}

settings resolved(const overrides& flags,
                  std::map<std::string, std::string> values) {
  auto out = resolve(flags, made_of(std::move(values)));
  REQUIRE(out);
  return *out;
}

TEST_CASE("an address may have a scheme, and a socket a path") {
  auto with = [](const char* address) {
    return resolved({}, {{"CONSUL_HTTP_ADDR", address}});
  };
  CHECK(resolved({}, {}).host == "127.0.0.1:8500");
  CHECK(with("a:1").host == "a:1");
  CHECK(with("a:1").scheme == "http");
  CHECK(with(":8501").host == "127.0.0.1:8501"); // a port of this machine
  CHECK(with("http://:8501").host == "127.0.0.1:8501");
  CHECK(with("https://a:1/").scheme == "https");
  CHECK(with("https://a:1/").host == "a:1");
  CHECK(with("unix:///tmp/s").socket_path == "/tmp/s");
  auto bad = resolve({}, made_of({{"CONSUL_HTTP_ADDR", "ftp://a"}}));
  CHECK(bad.failure().text.starts_with(
      "Unknown protocol scheme: ftp (the address"));
}

TEST_CASE("a path prefix is not a part of the host") {
  for (const auto* address : {"a/b/c", "a/b/c/", "https://a/b/c/"}) {
    auto connection = resolved({}, {{"CONSUL_HTTP_ADDR", address}});
    CHECK(connection.host == "a");
    CHECK(connection.path_prefix == "/b/c");
  }
}

TEST_CASE("a flag beats our variable, and ours beats the other") {
  std::map<std::string, std::string> both{{"CONSUL_HTTP_TOKEN", "theirs"},
                                          {"PRAETOR_HTTP_TOKEN", "ours"}};
  CHECK(resolved({}, both).token == "ours");
  overrides flags;
  flags.token = "flag";
  CHECK(resolved(flags, both).token == "flag");
  both.erase("PRAETOR_HTTP_TOKEN");
  CHECK(resolved({}, both).token == "theirs");
}

TEST_CASE("an empty flag counts as none, except for a file or a namespace") {
  std::map<std::string, std::string> env{{"CONSUL_HTTP_TOKEN", "theirs"},
                                         {"CONSUL_HTTP_ADDR", "a:1"},
                                         {"CONSUL_HTTP_TOKEN_FILE", "/none"},
                                         {"CONSUL_NAMESPACE", "team"}};
  overrides flags;
  flags.token = flags.address = flags.token_file = flags.name_space = "";
  auto s = resolved(flags, env);
  CHECK(s.token == "theirs");
  CHECK(s.host == "a:1");
  CHECK(s.name_space == "");
  flags.token_file = "/dev/null"; // nothing in it
  CHECK(resolved(flags, env).token == "theirs");
}

TEST_CASE("a token file that is missing is an error, even with a token") {
  overrides flags;
  flags.token = "x";
  flags.token_file = "/nonexistent";
  CHECK(resolve(flags, made_of({})).failure().text ==
        "Error loading token file: open /nonexistent: no such file or "
        "directory");
}

TEST_CASE("TLS is switched by variables; an unreadable one is reported") {
  auto s = resolved(
      {}, {{"CONSUL_HTTP_SSL", "true"}, {"CONSUL_HTTP_SSL_VERIFY", "0"}});
  CHECK(s.scheme == "https");
  CHECK_FALSE(s.verify);
  auto odd = resolved({}, {{"CONSUL_HTTP_SSL", "maybe"}});
  CHECK(odd.scheme == "http");
  CHECK(odd.warnings.size() == 1);
}

TEST_CASE("who asked for TLS is not led back to plain text by an address") {
  auto s = resolved(
      {}, {{"CONSUL_HTTP_SSL", "true"}, {"CONSUL_HTTP_ADDR", "http://a:1"}});
  CHECK(s.scheme == "https");
  CHECK(s.host == "a:1");
}

TEST_CASE("what is wrong with certificates is told before any call") {
  auto failure = [](std::map<std::string, std::string> values) {
    auto out = resolve({}, made_of(std::move(values)));
    return out ? "" : out.failure().text;
  };
  CHECK(failure({{"CONSUL_CLIENT_CERT", "/nonexistent"}}) ==
        "both client cert and client key must be provided");
  CHECK(failure({{"CONSUL_CLIENT_KEY", "/nonexistent"}}) ==
        "both client cert and client key must be provided");
  CHECK(failure({{"CONSUL_CLIENT_CERT", "/nonexistent"},
                 {"CONSUL_CLIENT_KEY", "/nonexistent"}}) ==
        "open /nonexistent: no such file or directory (client certificate "
        "/nonexistent, client key /nonexistent)");
  CHECK(failure({{"CONSUL_CACERT", "/nonexistent"}}) ==
        "Error loading CA File: open /nonexistent: no such file or directory");
  CHECK(failure({{"CONSUL_CACERT", "/dev/null"}}) ==
        "Error loading CA File: Couldn't parse PEM in: /dev/null");
  CHECK(failure({{"CONSUL_CAPATH", "/nonexistent"}}) ==
        "lstat /nonexistent: no such file or directory (the CA path)");
}

TEST_CASE("queries are escaped, and sorted by name") {
  settings how;
  how.datacenter = "dc2";
  how.stale = true;
  client api(how);
  auto ask = api.read("/v1/kv/k");
  ask.query.emplace_back("keys", "");
  CHECK(api.url(ask) == "http://127.0.0.1:8500/v1/kv/k?dc=dc2&keys=&stale=");
  CHECK(api.write("PUT", "/v1/kv/k").query.size() == 1);
}

} // namespace settings_test
