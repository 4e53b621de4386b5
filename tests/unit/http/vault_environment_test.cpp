// The requests are recorded and never sent.

#include "http/ca/vault_environment.hpp"
#include "http/ca/vault_session.hpp"

#include <doctest/doctest.h>

namespace vault_environment_test {

using namespace praetor::http;

struct vault_host {
  std::map<std::string, std::string> variables = {
      {"VAULT_ADDR", "https://127.0.0.1"},
      {"VAULT_TOKEN", "token"},
      {"VAULT_NAMESPACE", "team"},
      {"VAULT_CACERT_BYTES", "pem"},
      {"VAULT_CAPATH", "unused"},
      {"VAULT_CLIENT_CERT", "cert"},
      {"VAULT_CLIENT_KEY", "key"},
      {"VAULT_TLS_SERVER_NAME", "name"},
      {"VAULT_SKIP_VERIFY", "1"},
      {"VAULT_CLIENT_TIMEOUT", "7"},
      {"VAULT_PROXY_ADDR", "http://127.0.0.2"},
      {"VAULT_HEADERS", R"({"Gate":"open"})"}};
  client::external_request sent;

  // Contacts Vault with these further members of the CA configuration.
  praetor::status connect(const std::string& members = "") {
    const client::external_io io{[this](auto& call) {
                                   sent = call;
                                   return client::response{200, "{}"};
                                 },
                                 [](auto& path) { return path; },
                                 [this](auto& name) { return variables[name]; },
                                 [] { return 0; }};
    auto settings = ca::read_vault_settings(
        "{" + members + R"("IntermediatePKIPath":"a"})", false, io.variable);
    auto valid = settings ? ca::check_local_secrets(*settings, "", io.variable)
                          : settings.failure();
    return valid ? ca::vault_session(*settings, io).refresh_token() : valid;
  }
};

TEST_CASE_FIXTURE(vault_host, "VAULT_* variables supply the defaults") {
  REQUIRE(connect().has_value());
  CHECK(sent.url.starts_with("https://127.0.0.1/"));
  CHECK(sent.headers["X-Vault-Token"] == "token");
  CHECK(sent.headers["X-Vault-Namespace"] == "team");
  CHECK(sent.headers["Gate"] == "open");
  CHECK(sent.tls.authorities == "pem");
  CHECK(sent.tls.client_pem == "cert\nkey\n");
  CHECK(sent.tls.server_name == "name");
  CHECK(!sent.tls.verify);
  CHECK(sent.proxy_url == "http://127.0.0.2");
  CHECK((sent.timeout == std::chrono::seconds(7)));
}

TEST_CASE_FIXTURE(vault_host, "the CA configuration overrides VAULT_*") {
  REQUIRE(connect(R"("Token":"t","CAFile":"ca",)").has_value());
  CHECK(sent.headers["X-Vault-Token"] == "t");
  CHECK(sent.tls.authorities == "ca\n");
  CHECK(sent.tls.verify);
}

TEST_CASE_FIXTURE(vault_host, "the API cannot redirect VAULT_* secrets") {
  const std::string elsewhere = R"("Address":"https://127.0.0.3",)";
  CHECK(!connect(elsewhere + R"("Token":"t",)"));
  variables.erase("VAULT_HEADERS");
  CHECK(!connect(elsewhere));
  CHECK(connect(elsewhere + R"("Token":"t",)").has_value());
}

TEST_CASE("an invalid VAULT_* variable causes a warning") {
  for (const auto* name : {"VAULT_SKIP_VERIFY", "VAULT_CLIENT_TIMEOUT",
                           "VAULT_HEADERS", "VAULT_MFA"}) {
    vault_host host;
    host.variables[name] = "?";
    CHECK(host.connect().has_value());
    ca::vault_settings settings;
    auto warnings = apply_vault_environment(
        settings, [&](auto& key) { return host.variables[key]; });
    CHECK(warnings.at(0).find(name) != std::string::npos);
  }
}

} // namespace vault_environment_test
