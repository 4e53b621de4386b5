#include "actors/config/tls_check.hpp"

#include "actors/config/config.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/node/certificate_guard.hpp"
#include "http/pki/maker.hpp"
#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::tls_check_test {

using kind = certificate_problem::kind;
using kinds = std::vector<kind>;

constexpr std::int64_t day = 86'400;
constexpr std::int64_t start = 1'800'000'000;

/// Without a `usage` it is a CA, and without an `issuer` it signs itself.
http::issued_pair issue(const std::string& name, int days,
                        const http::issued_pair* issuer = nullptr,
                        const char* usage = nullptr) {
  http::certificate_maker maker;
  maker.number(1);
  maker.name(name);
  maker.valid(start, start + days * day);
  if (usage == nullptr)
    maker.extend({{NID_basic_constraints, "critical,CA:TRUE"}}, maker.one());
  else
    maker.extend(
        {{NID_ext_key_usage, usage}, {NID_subject_alt_name, "DNS:" + name}},
        maker.one());
  if (issuer == nullptr)
    return *maker.sign(maker.one(), maker.key());
  auto signer = http::parse_key_pair(issuer->certificate, issuer->key);
  return *maker.sign(signer->chain[0].get(), signer->key.get());
}

struct server_files {
  tests::scratch home;
  http::issued_pair ca = issue("ca", 100);
  agent_config config;

  server_files() {
    config.server = true;
    config.tls.verify_outgoing = config.tls.verify_server_hostname = true;
    config.tls.rpc.verify_incoming = true;
    config.tls.rpc.ca_file = home.write("ca.pem", ca.certificate);
    install(ca);
  }
  void install(const http::issued_pair& issuer,
               const char* name = "server.dc1.consul",
               const char* usage = "serverAuth,clientAuth") {
    auto own = issue(name, 10, &issuer, usage);
    config.tls.rpc.cert_file =
        home.write("own.pem", own.certificate + issuer.certificate);
    config.tls.rpc.key_file = home.write("own.key", own.key);
  }
  [[nodiscard]] kinds problems(std::int64_t now = start) const {
    kinds found;
    for (const auto& problem : check_certificates(config).at(now))
      found.push_back(problem.type);
    return found;
  }
};

TEST_CASE_FIXTURE(server_files, "chain, name, usage and dates are checked") {
  CHECK(problems().empty());
  CHECK(problems(start - 5).empty());
  CHECK(problems(start - day).at(0) == kind::not_yet_valid);
  CHECK(problems(start + 10 * day) == kinds{kind::expired});
  CHECK(problems(start + 100 * day) == kinds{kind::ca_expired, kind::expired});
  install(issue("unrelated", 100));
  CHECK(problems() == kinds{kind::chain});
  install(ca, "client.dc1.consul");
  CHECK(problems().at(0) == kind::server_name);
  install(ca, "server.dc2.consul");
  CHECK(problems() == kinds{kind::datacenter_name});
  install(ca, "server.dc1.consul", "serverAuth");
  CHECK(problems() == kinds{kind::client_usage});
  install(ca, "server.dc1.consul", "clientAuth");
  CHECK(problems() == kinds{kind::server_usage});
}

TEST_CASE_FIXTURE(server_files, "only the CAs of the chain can expire") {
  home.write("ca.pem", issue("retired", 1).certificate + ca.certificate);
  CHECK(check_certificates(config).ca_expiry == start + 100 * day);
  install(issue("intermediate", 50, &ca));
  CHECK(problems().empty());
  CHECK(check_certificates(config).ca_expiry == start + 50 * day);
}

TEST_CASE_FIXTURE(server_files, "HTTPS may use a certificate of any CA") {
  install(issue("public", 100), "example.com", "serverAuth");
  config.tls = {.https = config.tls.rpc};
  config.ports.https = 8501;
  CHECK(problems().empty());
  CHECK(problems(start + 10 * day) == kinds{kind::expired});
}

TEST_CASE_FIXTURE(server_files, "only a new problem prevents a reload") {
  auto working = check_certificates(config);
  install(issue("unrelated", 100));
  auto broken = check_certificates(config);
  CHECK_FALSE(broken.may_replace(working, start));
  CHECK(broken.may_replace(broken, start));
  CHECK(working.may_replace(broken, start));
  CHECK(working.may_replace(working, start + 20 * day));
}

TEST_CASE_FIXTURE(server_files, "a CA is reported 30 days before it expires") {
  certificate_guard guard;
  guard.on_loaded(config);
  job_board jobs;
  guard.report(jobs, start + 69 * day);
  CHECK_FALSE(jobs.records().at(0).failing_since);
  guard.report(jobs, start + 71 * day);
  CHECK(jobs.records().at(0).failing_since);
  CHECK(jobs.records().at(0).kind.level == health::severity::warning);
  guard.report(jobs, start + 100 * day);
  CHECK(jobs.records().at(0).kind.level == health::severity::error);
}

} // namespace praetor::actors::tls_check_test
