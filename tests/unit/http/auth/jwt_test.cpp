#include "http/auth/jwt_check.hpp"

#include "http/auth/jwt_signature.hpp"

#include <doctest/doctest.h>

namespace jwt_test {

using namespace praetor;
using namespace praetor::http;

// Keys made for these tests, and used for nothing else.
const std::string rsa_key =
    "-----BEGIN PUBLIC KEY-----\n"
    "MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDzI23Qeyksf5vlZIP8mrdqeui2\n"
    "yYcZ5ilBCet1UWGe3UlM6cNUQZdISpAWMytX4ZGd/MfOjQlKpYiGZyeUNnSrOQ0B\n"
    "l0UVJ4sXiJ0sE82h5th+wmUwgjI6DwJJgGgnjStm38Xet32YoO1p7soDvga0C3OW\n"
    "7f1cjxzY2js/wj4hlwIDAQAB\n"
    "-----END PUBLIC KEY-----\n";
const std::string ec_key =
    "-----BEGIN PUBLIC KEY-----\n"
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE+Yl+ocwU7DwA+zIyHXXagykg6ETZ\n"
    "LFmg3xwMreocMcce0Q47atXsVhaFE5O2PTBVfEYDb4p1AF5Xpfu6gkJ8Zw==\n"
    "-----END PUBLIC KEY-----\n";

// iss x, aud [y, z], name web, n 5, a {b: q}, groups [g1, 2], from the second
// 1000 to 2000.
const std::string by_rsa =
    "eyJhbGciOiAiUlMyNTYiLCAidHlwIjogIkpXVCJ9.eyJpc3MiOiAieCIsICJhdWQiOiB"
    "bInkiLCAieiJdLCAibmFtZSI6ICJ3ZWIiLCAibiI6IDUsICJhIjogeyJiIjogInEifSw"
    "gImdyb3VwcyI6IFsiZzEiLCAyXSwgImlhdCI6IDEwMDAsICJuYmYiOiAxMDAwLCAiZXh"
    "wIjogMjAwMH0.gTcg7325at_bpdqcWq5rS-CizeUteOOmeb3_Jt2xz-7GX9Png5alP2D"
    "Jm4YeCpeaN-D66Ko0EHgaH418tTllq_wPLZwVkCmVU8yjBFf4_RYsYQdAksGlowibkSD"
    "B3KC1GRsexhs_v4xmFa_VAIF_jeRghSO4BjxhDti5MLF6zRk";
// name web, issued at 1000.
const std::string by_ec =
    "eyJhbGciOiAiRVMyNTYiLCAidHlwIjogIkpXVCJ9.eyJuYW1lIjogIndlYiIsICJpYXQ"
    "iOiAxMDAwfQ.cqmi4n-GmOpenD8pQVWMN2rpqP2LZ2MWI5r0gkN08wHUlnjWrvRhpVeI"
    "qysHucwqJc0DaFQRRYetRXD1051lcA";
// name web, until 2000.
const std::string by_pss =
    "eyJhbGciOiAiUFMyNTYiLCAidHlwIjogIkpXVCJ9.eyJuYW1lIjogIndlYiIsICJleHA"
    "iOiAyMDAwfQ.GCCa5VCkj_4wCQU82a5Bss_3_dAk8VAgnLR7-zHxUKICG5Fk6QZ17kLr"
    "eDFg2KO-gkWTrn82WLsakkzvdEhc2_OGCZaFu731con4hrbBpx_eY25ZZwgWNdIo8dCb"
    "hS73rBul0UkeOgCvgMGTfAaUBNyBk_dmVDk1ip6jBslNtLA";

wall_ns second(std::int64_t which) {
  return which * 1'000'000'000;
}

jwt_settings settings() {
  jwt_settings out;
  out.keys = {ec_key, rsa_key};
  out.issuer = "x";
  out.audiences = {"y"};
  out.claims = {{"name", "name"}, {"n", "n"}, {"/a/b", "ab"}, {"no", "none"}};
  out.list_claims = {{"groups", "groups"}};
  return out;
}

std::string fault(const jwt_settings& by, const std::string& token,
                  wall_ns now) {
  auto who = check_jwt(by, token, now);
  return who ? "" : who.failure().text;
}

std::string config_fault(const std::string& json) {
  auto read = read_jwt_settings(json);
  return read ? "" : read.failure().text;
}

TEST_CASE("a signed token tells who somebody is") {
  auto who = check_jwt(settings(), by_rsa, second(1500));
  REQUIRE(who);
  CHECK(who->values == std::map<std::string, std::string>{
                           {"name", "web"}, {"n", "5"}, {"ab", "q"}});
  CHECK(who->absent_values == std::vector<std::string>{"none"});
  CHECK(who->lists.at("groups") == std::vector<std::string>{"g1", "2"});
}

TEST_CASE("keys sign as their kind does") {
  auto by = settings();
  by.issuer.clear();
  by.audiences.clear();
  CHECK(fault(by, by_ec, second(1000)) == "");
  CHECK(fault(by, by_pss, second(1950)) == "");
  by.algorithms = {"RS256"};
  CHECK(fault(by, by_ec, second(1000)) ==
        "no known key successfully validated the token signature: the token's "
        "algorithm \"ES256\" is not in JWTSupportedAlgs (RS256)");
  CHECK_FALSE(verify_signature(rsa_key, "HS256", "a", "b"));
  CHECK_FALSE(verify_signature(rsa_key, "none", "a", ""));
  CHECK_FALSE(verify_signature(ec_key, "RS256", "a", "b"));
}

TEST_CASE("a token that was changed is nobody's") {
  for (std::size_t i = 0; i < by_rsa.size(); i += 7) {
    auto changed = by_rsa;
    changed[i] = changed[i] == 'A' ? 'B' : 'A';
    CHECK_FALSE(check_jwt(settings(), changed, second(1500)));
  }
}

TEST_CASE("a token holds from its beginning to its end, and a little more") {
  std::string invalid =
      "error validating claims: square/go-jose/jwt: validation failed, ";
  std::string margin = ": by 61s on the server's clock, and the leeway is 60s "
                       "(see ClockSkewLeeway)";
  auto by = settings();
  CHECK(fault(by, by_rsa, second(941)) == "");
  CHECK(fault(by, by_rsa, second(939)) ==
        invalid + "token not valid yet (nbf)" + margin);
  CHECK(fault(by, by_rsa, second(2059)) == "");
  CHECK(fault(by, by_rsa, second(2061)) ==
        invalid + "token is expired (exp)" + margin);
  by.issuer = "z";
  CHECK(fault(by, by_rsa, second(1500)) ==
        invalid + "invalid issuer claim (iss)");
  by.issuer.clear();
  by.audiences = {"w"};
  CHECK(fault(by, by_rsa, second(1500)) ==
        "error validating claims: aud claim does not match any bound audience");
}

TEST_CASE("what is no token is refused") {
  CHECK(fault(settings(), "", 0) == "missing jwt");
  CHECK(fault(settings(), "zz", 0) ==
        "error parsing token: square/go-jose: compact JWS format must have "
        "three parts");
  CHECK(fault(settings(), "a.b.c", 0) ==
        "error parsing token: illegal base64 data at input byte 0");
  CHECK_FALSE(check_jwt(settings(), std::string(jwt_bytes_max + 1, 'a'), 0));
}

TEST_CASE("a configuration names one source of keys and no strange fields") {
  std::string source = "exactly one of 'JWTValidationPubKeys', 'JWKSURL', or "
                       "'OIDCDiscoveryURL' must be set for type \"jwt\"";
  CHECK(config_fault("") == source);
  CHECK(config_fault("{}") == source);
  CHECK(config_fault(R"({"Bogus":1})") ==
        "error decoding config: 1 error(s) decoding:\n\n* '' has invalid "
        "keys: Bogus");
  CHECK(config_fault(R"({"JWTValidationPubKeys":["zz"]})") ==
        "error parsing public key JWTValidationPubKeys[0]: data does not "
        "contain any valid RSA, ECDSA, or ED25519 public keys");
  CHECK(config_fault(R"({"JWKSURL":"http://x"})") == "");
  CHECK(config_fault(R"({"JWKSURL":"http://x","OIDCDiscoveryURL":"y"})") ==
        source);
  CHECK(config_fault(R"({"JWKSURL":"http://x","JWKSCACert":"y"})") ==
        "error checking JWKSCACert: could not parse CA PEM value successfully");
}

const std::string key_set =
    R"({"keys":[{"kty":"oct","k":"YQ"},{"kty":"RSA","e":"AQAB","n":"8yNt0HspL)"
    "H-b5WSD_Jq3anrotsmHGeYpQQnrdVFhnt1JTOnDVEGXSEqQFjMrV-GRnfzHzo0JSqWIhmcn"
    "lDZ0qzkNAZdFFSeLF4idLBPNoebYfsJlMIIyOg8CSYBoJ40rZt_F3rd9mKDtae7KA74GtAt"
    R"(zlu39XI8c2No7P8I-IZc"},{"kty":"EC","kid":"e","crv":"P-256","x":"-Yl-oc)"
    R"(wU7DwA-zIyHXXagykg6ETZLFmg3xwMreocMcc","y":"HtEOO2rV7FYWhROTtj0wVXxGA2)"
    R"(-KdQBeV6X7uoJCfGc"}]})";

TEST_CASE("keys of a set are the same as their PEM texts") {
  auto keys = read_key_set(key_set);
  REQUIRE(keys);
  CHECK(*keys == std::vector<named_key>{{"", rsa_key}, {"e", ec_key}});
  CHECK_FALSE(read_key_set("[]"));
  CHECK(read_key_set(R"({"keys":[{"kty":"EC","crv":"P-256","x":"AA"}]})")
            ->empty());
}

TEST_CASE("a provider names the place of its keys, and itself") {
  auto by = settings();
  by.keys.clear();
  by.source = key_source::provider;
  by.url = "http://x/";
  auto one = make_jwt_check(by, by_rsa, second(1500));
  auto step = one->begin();
  REQUIRE(step);
  CHECK(std::get<api_call>(*step).url ==
        "http://x/.well-known/openid-configuration");
  step = one->on_answer({200, R"({"issuer":"y","jwks_uri":"http://x/k"})"});
  REQUIRE_FALSE(step);
  CHECK(step.failure().text ==
        "error verifying token: oidc: issuer did not match the issuer returned "
        "by provider, expected \"http://x/\" got \"y\"");
  step = one->on_answer(
      {200, R"({"issuer":"http://x/","jwks_uri":"http://x/k"})"});
  REQUIRE(step);
  CHECK(std::get<api_call>(*step).url == "http://x/k");
  step = one->on_answer({200, key_set});
  REQUIRE_FALSE(step); // the token is of another issuer
  CHECK(step.failure().text.ends_with("expected \"http://x/\" got \"x\""));
}

TEST_CASE("the keys at a URL decide on a token") {
  auto by = settings();
  by.keys.clear();
  by.source = key_source::key_set;
  by.url = "http://x/k";
  auto one = make_jwt_check(by, by_rsa, second(1500));
  REQUIRE(one->begin());
  auto step = one->on_answer({200, key_set});
  REQUIRE(step);
  CHECK(std::get<model::acl_identity>(*step).values["name"] == "web");
  step = make_jwt_check(by, by_rsa, 0)->on_answer({200, R"({"keys":[]})"});
  REQUIRE_FALSE(step);
  CHECK(step.failure().text ==
        "error verifying token: failed to verify id token signature: the "
        "provider publishes no usable key with the token's kid \"\"");
}

} // namespace jwt_test
