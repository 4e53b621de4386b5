#include "tests/unit/http/routing.hpp"

namespace praetor::http {
namespace origins_test {

using tests::site;

std::string put(const site& at, std::vector<header> headers) {
  return at.reply("PUT", "/v1/agent/leave", "", std::move(headers));
}

bool is_refused(const std::string& reply) {
  return reply.starts_with("403 Cross-origin browser request rejected");
}

TEST_CASE("a change that a browser sends for another site is refused") {
  site at;
  const header host = {"Host", "10.0.0.1:8500"};
  const header foreign = {"Origin", "https://evil.example"};
  CHECK(is_refused(put(at, {host, foreign})));
  CHECK(is_refused(put(at, {host, {"Sec-Fetch-Site", "cross-site"}})));
  CHECK(is_refused(put(at, {host, foreign, {"Sec-Fetch-Site", "same-site"}})));
  CHECK(is_refused(put(at, {host, {"Origin", "null"}})));
  CHECK(is_refused(put(at, {host, {"Origin", "http://10.0.0.1:8080"}})));
  CHECK(put(at, {host, foreign}).find("https://evil.example") !=
        std::string::npos);
  // Reading changes nothing, and other sites do not see the answer.
  CHECK(at.reply("GET", "/v1/agent/members", "", {host, foreign}) ==
        "an action");
}

TEST_CASE("the agent's own pages and clients that are no browsers go on") {
  site at;
  const header host = {"Host", "n1.example:8500"};
  for (const std::vector<header>& headers : {
           std::vector<header>{host},
           {host, {"Origin", "http://N1.example:8500"}},
           {{"Host", "n1.example:443"}, {"Origin", "https://n1.example"}},
           // A proxy passes on what it likes as the host.
           {host,
            {"Origin", "https://ui.example"},
            {"Sec-Fetch-Site", "same-origin"}},
           {host,
            {"Origin", "http://ui.example"},
            {"X-Forwarded-Host", "ui.example"}},
           {host,
            {"Origin", "http://ui.example"},
            {"X-Requested-With", "praetor"}},
           {host, {"Sec-Fetch-Site", "none"}},
       })
    CHECK(put(at, headers) == "an action");
}

TEST_CASE("a site that the configured CORS headers allow may change things") {
  site at;
  const std::vector<header> headers = {{"Host", "n1:8500"},
                                       {"Origin", "https://ui.example"},
                                       {"Sec-Fetch-Site", "cross-site"}};
  at.node.extra_headers = {
      {"Access-Control-Allow-Origin", "https://b.example"}};
  CHECK(is_refused(put(at, headers)));
  for (auto* allowed : {"*", "https://ui.example"}) {
    at.node.extra_headers = {{"access-control-allow-origin", allowed}};
    CHECK(put(at, headers) == "an action");
  }
}

TEST_CASE("a host name that is not allowed is answered nothing, if some are") {
  site at;
  auto get = [&](const char* host) {
    return at.reply("GET", "/v1/agent/members", "", {{"Host", host}});
  };
  CHECK(get("rebound.example") == "an action");
  at.node.allowed_hosts = {"consul.example"};
  CHECK(get("rebound.example:8500") ==
        "403 The host \"rebound.example\" is not in http_config.allowed_hosts");
  CHECK(get("notconsul") != "an action");
  for (auto* host :
       {"Consul.example", "consul.example:8500", "127.0.0.1:8500", "[::1]:8500",
        "localhost:8500", "", "consul.service.CONSUL:8500"})
    CHECK(get(host) == "an action");
}

} // namespace origins_test
} // namespace praetor::http
