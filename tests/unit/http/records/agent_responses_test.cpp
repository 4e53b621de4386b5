#include "http/records/agent/connect.hpp"
#include "http/records/agent/debug_settings.hpp"
#include "http/records/agent/host.hpp"
#include "http/records/agent/keyring.hpp"
#include "http/records/agent/metrics.hpp"
#include "http/records/agent/reports.hpp"
#include "http/records/agent/self.hpp"

#include <doctest/doctest.h>

namespace praetor::http {
namespace agent_responses_test {

bool body_contains(const rendered_ptr& response, std::string_view text) {
  return response->body->find(text) != std::string::npos;
}

TEST_CASE("only a server reports Raft statistics") {
  self_info info;
  info.known_servers = 3;
  CHECK(body_contains(render_self(info, false), R"("known_servers":"3")"));
  CHECK(!body_contains(render_self(info, false), R"("raft")"));
  info.raft.emplace().configuration = {{"a", "h:1", true}, {"b", "h:2", false}};
  auto response = render_self(info, false);
  CHECK(body_contains(response, "[{Suffrage:Voter ID:a Address:h:1} "
                                "{Suffrage:Nonvoter ID:b Address:h:2}]"));
  CHECK(body_contains(response, R"("last_contact":"never")"));
  CHECK(body_contains(response, R"("num_peers":"1")"));
}

TEST_CASE("used host memory excludes buffers and caches") {
  host_info host;
  host.memory = {{"MemTotal", 100}, {"MemFree", 10}, {"Cached", 40}};
  CHECK(body_contains(render_host(host, false), R"("used":50,)"));
}

TEST_CASE("Prometheus samples with one name share one family header") {
  metrics_snapshot metrics;
  metrics.gauges = {{"c.failures", 1, {{"member", "a"}}},
                    {"c.failures", 2, {{"member", "b\""}}}};
  CHECK(*render_prometheus(metrics, {})->body ==
        "# HELP c_failures c_failures\n# TYPE c_failures gauge\n"
        "c_failures{member=\"a\"} 1\nc_failures{member=\"b\\\"\"} 2\n");
}

TEST_CASE("the labels of a timer precede its quantile") {
  metrics_snapshot metrics;
  auto& timer = metrics.timers.emplace_back();
  timer.name = "api.http";
  timer.labels = {{"method", "GET"}, {"path", "v1_kv_"}};
  CHECK(body_contains(render_prometheus(metrics, {}),
                      "api_http_count{method=\"GET\",path=\"v1_kv_\"} 0\n"));
}

TEST_CASE("the metrics timestamp is the start of the interval") {
  CHECK(body_contains(render_metrics({}, std::chrono::seconds(10), 19, false),
                      "1970-01-01 00:00:10 +0000 UTC"));
}

TEST_CASE("the keyring response includes other datacenters") {
  keyring_results results;
  results.pools.emplace_back();
  results.remote_datacenters = {{200, R"([{"Datacenter":"dc2"}])"}};
  CHECK(render_keyring(results, true, false)
            ->body->ends_with(R"(},{"Datacenter":"dc2"}])"));
  results.remote_datacenters = {{500, "2 errors occurred:\n\t* a\n\t* b\n\n"},
                                {403, "denied"}};
  auto response = render_keyring(results, true, false);
  CHECK(response->status == 500);
  CHECK(*response->body == "3 errors occurred:\n\t* a\n\t* b\n\t* denied\n\n");
}

TEST_CASE("a server report has either a body or an error") {
  auto response = render_server_reports(
      {{"a", 1, 2, 200, "[{}]"}, {"b", 1, 2, 0, "unreachable"}},
      report_shape::single_element, false);
  CHECK(body_contains(response, R"("Error":"","Report":{}})"));
  CHECK(body_contains(response, R"("Error":"unreachable","Report":null})"));
}

TEST_CASE("the fallback lists the proxies of an agent that sent no list") {
  model::service proxy;
  proxy.id = "p";
  std::vector<proxy_status> fallback = {{"n", &proxy, "unknown"}};
  auto response = render_proxy_lists(
      {{R"([{"ID":"q"}])", fallback}, {"", fallback}}, false);
  CHECK(response->body->starts_with(R"([{"ID":"q"},{"Node":"n","ID":"p",)"));
}

TEST_CASE("secrets in free-form configuration are hidden") {
  CHECK(debug::public_part(R"({"a":[{"b_c":"x","d":1}],"b_c":"y"})", "A.BC")
            .text == R"({"a":[{"b_c":"x","d":"hidden"}],"b_c":"hidden"})");
  CHECK(debug::public_part("{", "").text == "{}");
  CHECK(debug::public_url("http://u:p@h/a@b?k=v") ==
        "http://hidden@h/a@b?hidden");
  CHECK(debug::url_origin("https://h:1/hook/x") == "https://h:1");
}

} // namespace agent_responses_test
} // namespace praetor::http
