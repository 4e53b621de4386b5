#include "protocol/base/public_text.hpp"

#include <doctest/doctest.h>

namespace praetor {
namespace public_text_test {

TEST_CASE("an invalid or relative URL loses its user and query too") {
  CHECK(public_url("http://u:p w@a/b?k=\"1\" 2") ==
        "http://<hidden>@a/b?<hidden>");
  CHECK(public_url("u:p@a:80/b?k") == "<hidden>@a:80/b?<hidden>");
  CHECK(public_url("/a@b?k=//c@d") == "/a@b?<hidden>");
  CHECK(public_url("") == "");
}

TEST_CASE("the output of a check loses the user and the query of each URL") {
  using texts = std::pair<const char*, const char*>;
  for (auto [given, shown] :
       {texts{"HTTP GET http://a:b@web/up?k=1&x: 200 OK",
              "HTTP GET http://<hidden>@web/up?<hidden>: 200 OK"},
        {"Get \"https://key@web?sig='1'\": EOF",
         "Get \"https://<hidden>@web?<hidden>\": EOF"},
        {"http://web/@a? up? ://", "http://web/@a? up? ://"}}) {
    CHECK(public_output(given) == shown);
    CHECK(public_output(shown) == shown);
  }
}

TEST_CASE("control characters are shown, not obeyed") {
  CHECK(printable("a\nb\r\tc") == "a\\nb\\r\\tc");
  CHECK(printable("\x1b[2J\x7f") == "\\x1b[2J\\x7f");
  CHECK(printable("\xC2\x9B"
                  "31m") == "\\x9b31m");
  CHECK(printable("Zürich 東京 \"x\" \\n") == "Zürich 東京 \"x\" \\n");
}

TEST_CASE("values of secrets are hidden wherever a line has them") {
  for (auto [given, shown] : {
           std::pair{"url=/v1/kv/a?token=geheim&raw from=1",
                     "url=/v1/kv/a?token=<hidden>&raw from=1"},
           std::pair{"/v1/kv/a?raw&token=geheim",
                     "/v1/kv/a?raw&token=<hidden>"},
           std::pair{"/v1/kv/a?%74oken=geheim", "/v1/kv/a?%74oken=<hidden>"},
           std::pair{"?token=a&token=b", "?token=<hidden>&token=<hidden>"},
           std::pair{"agent -encrypt=ge+heim= -dev", "agent -encrypt=<hidden> "
                                                     "-dev"},
           std::pair{"password=\"ge heim\" x=1", "password=\"<hidden>\" x=1"},
           std::pair{"/v1/acl/info/geheim?pretty", "/v1/acl/info/<hidden>"
                                                   "?pretty"},
           std::pair{"PUT /v1/acl/destroy/geheim", "PUT /v1/acl/destroy/"
                                                   "<hidden>"},
           std::pair{"/v1/acl/clone%2Fgeheim", "/v1/acl/clone/<hidden>"},
           std::pair{"/v1/%61cl/%69NFO/geheim x",
                     "/v1/%61cl/%69NFO/<hidden> x"},
           std::pair{"Get \"http://me:geheim@a:1/x@y\": EOF",
                     "Get \"http://me:***@a:1/x@y\": EOF"},
       })
    CHECK(without_secrets(given) == shown);
}

TEST_CASE("private keys are hidden, also when they are cut off") {
  const std::string begin = "x -----BEGIN EC PRIVATE KEY-----";
  const std::string end = "-----END EC PRIVATE KEY-----";
  CHECK(without_secrets(begin + "\nMHcC\n" + end + " y") ==
        begin + "<hidden>" + end + " y");
  CHECK(without_secrets(begin + "\nMHcC") == begin + "<hidden>");
}

TEST_CASE("a long text with many secrets takes no longer than it is") {
  std::string long_text;
  for (int i = 0; i < 100'000; ++i)
    long_text += "&token=x";
  CHECK(without_secrets(long_text).size() == 100'000 * 15);
}

TEST_CASE("what is no secret stays") {
  for (auto* text : {"", "=", "?token=", "/v1/acl/info/", "/v1/acl/token/an-id",
                     "agent: Updated agent's ACL token", "a://b",
                     "http://a:1/x@y", "key=value ttl=10s",
                     "/v1/acl/information", "-----BEGIN CERTIFICATE-----"})
    CHECK(without_secrets(text) == text);
}

} // namespace public_text_test
} // namespace praetor
