#include "http/auth/service_accounts.hpp"

#include <doctest/doctest.h>

namespace service_accounts_test {

using namespace praetor;
using namespace praetor::http;

// Not signed by anybody: only its form matters here.
const std::string token = "eyJhIjoxfQ.eyJiIjoyfQ.c2ln";

credential_check_ptr check() {
  return make_account_check({"https://kube:6443", "CA", "own"}, token);
}

std::string review(const std::string& status) {
  return R"({"kind":"TokenReview","status":{)" + status + "}}";
}

std::string valid(const std::string& user) {
  return review(R"("authenticated":true,"user":{"username":")" + user +
                R"(","uid":"u-1"})");
}

std::string fault(const api_answer& got) {
  auto one = check();
  REQUIRE(one->begin());
  auto next = one->on_answer(got);
  return next ? "" : next.failure().text;
}

TEST_CASE("a token is reviewed, then its account tells the service's name") {
  auto one = check();
  auto step = one->begin();
  REQUIRE(step);
  auto asked = std::get<api_call>(*step);
  CHECK(asked.method == "POST");
  CHECK(asked.url ==
        "https://kube:6443/apis/authentication.k8s.io/v1/tokenreviews");
  CHECK(asked.bearer == "own");
  CHECK(asked.authority == "CA");
  CHECK(asked.body.find(token) != asked.body.npos);
  step = one->on_answer({201, valid("system:serviceaccount:prod:web")});
  REQUIRE(step);
  CHECK(std::get<api_call>(*step).url ==
        "https://kube:6443/api/v1/namespaces/prod/serviceaccounts/web");
  step =
      one->on_answer({200, R"({"metadata":{"annotations":{)"
                           R"("consul.hashicorp.com/service-name":"shop"}}})"});
  REQUIRE(step);
  auto who = std::get<model::acl_identity>(*step);
  CHECK(who.is_service_account);
  CHECK(who.values == std::map<std::string, std::string>{{"name", "shop"},
                                                         {"namespace", "prod"},
                                                         {"uid", "u-1"}});
}

TEST_CASE("whatever goes wrong has words of its own") {
  CHECK(fault({201, review(R"("authenticated":false)")}) ==
        "lookup failed: service account jwt not valid");
  CHECK(fault({201, review(R"("error":"token is stale")")}) ==
        "lookup failed: token is stale");
  CHECK(fault({201, valid("bob")}) ==
        "lookup failed: unexpected username format");
  CHECK(fault({201, valid("system:node:a:b")}) ==
        "lookup failed: username returned is not a service account");
  CHECK(fault({403, R"({"kind":"Status","message":"forbidden"})"}) ==
        "forbidden");
  const std::string place = "Post \"https://kube:6443/apis/"
                            "authentication.k8s.io/v1/tokenreviews\": ";
  CHECK(fault({500, "oops"}) == place + "unexpected status 500");
  CHECK(fault({200, "{"}) ==
        place + "the response of the Kubernetes API is not a JSON object");
  CHECK(fault({0, "", "Post \"x\": no answer"}) == "Post \"x\": no answer");
  auto other = make_account_check({"https://kube:6443", "CA", "own"}, "abc");
  auto step = other->begin();
  REQUIRE_FALSE(step);
  CHECK(step.failure().text ==
        "failed to parse and validate JWT: square/go-jose: compact JWS format "
        "must have three parts");
}

TEST_CASE("a configuration has to name server, authority and account") {
  auto refused = [](const std::string& json) {
    auto read = read_kubernetes_settings(json);
    return read ? "" : read.failure().text;
  };
  CHECK(refused("") == "Config.Host is required");
  CHECK(refused(R"({"host":"h"})") == "Config.CACert is required");
  CHECK(refused(R"({"Host":"h","CACert":"c"})") ==
        "Config.ServiceAccountJWT is required");
  CHECK(refused(R"({"Host":"h","CACert":"c","ServiceAccountJWT":"a"})")
            .starts_with("Config.ServiceAccountJWT is not a valid JWT: "));
  CHECK(refused(R"({"Host":"h","CACert":"c","ServiceAccountJWT":")" + token +
                "\"}") == "error parsing kubernetes ca cert: data does not "
                          "contain any valid RSA or ECDSA certificates");
  CHECK(refused(R"({"Other":1})") == "error decoding config: 1 error(s) "
                                     "decoding:\n\n* '' has invalid keys: "
                                     "Other");
}

} // namespace service_accounts_test
