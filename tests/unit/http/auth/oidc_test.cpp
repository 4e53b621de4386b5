#include "http/auth/oidc_exchange.hpp"
#include "http/json/read.hpp"

#include <doctest/doctest.h>

namespace oidc_test {

using namespace praetor;
using namespace praetor::http;

TEST_CASE("an OAuth state expires, and is bound to its client and method") {
  model::acl_auth_method method{.name = "corp", .state_key = "key"};
  auto login = sign_oidc_state(method, {100, "random", 1, "{}"}, "nonce");
  REQUIRE(login);
  auto resumed = verify_oidc_state(method, login->encoded, "nonce", 99);
  REQUIRE(resumed);
  CHECK(resumed->code_verifier == login->code_verifier);
  CHECK(resumed->code_verifier != resumed->nonce);
  CHECK(resumed->redirect_index == 1);
  CHECK(!verify_oidc_state(method, login->encoded, "nonce", 100));
  CHECK(!verify_oidc_state(method, login->encoded, "", 99));
  for (std::size_t i = 0; i < login->encoded.size(); ++i) {
    auto altered = login->encoded;
    altered[i] = altered[i] == 'A' ? 'B' : 'A';
    CHECK(!verify_oidc_state(method, altered, "nonce", 99));
  }
  method.state_key = "other";
  CHECK(!verify_oidc_state(method, login->encoded, "nonce", 99));
}

TEST_CASE("a rejected client secret is sent once more, in the body") {
  oidc_settings settings;
  settings.client_id = "a";
  settings.client_secret = "b&";
  settings.redirect_uris = {"app:/"};
  oidc_exchange exchange(settings, {}, {}, "code", 0);
  CHECK(std::get<api_call>(*exchange.begin()).basic == "YTpiJTI2");
  auto retry = std::get<api_call>(*exchange.on_answer({.status = 401}));
  CHECK(retry.basic.empty());
  CHECK(retry.body.ends_with("&client_secret=b%26"));
  CHECK(!exchange.on_answer({.status = 401}));
}

TEST_CASE("the name of a user cannot imitate another subject") {
  auto user = [](const std::string& claims) {
    return oidc_user("m", *parse_json(R"({"sub":"1",)" + claims + "}"));
  };
  CHECK(user(R"("email":"a@b","name":"A")") == "a@b (m/1)");
  CHECK(user(R"("email":"a@b","email_verified":false)") == "m/1");
  CHECK(user(R"("name":"B (m/2)\u0003")") == "B m/2\\x03 (m/1)");
}

} // namespace oidc_test
