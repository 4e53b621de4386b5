// Cases that need no server: the requests are recorded and never sent.

#include "http/cloud/aws_account.hpp"
#include "http/cloud/discover.hpp"
#include "http/cloud/throttle.hpp"

#include <doctest/doctest.h>

TEST_CASE("the AWS signature matches the test vector post-vanilla") {
  namespace cloud = praetor::http::cloud;
  cloud::external_request call{"POST", "https://example.amazonaws.com"};
  cloud::aws_account account{
      "us-east-1",
      {"AKIDEXAMPLE", "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY", ""}};
  REQUIRE(sign_aws_request(call, account, "service", 1440938160).has_value());
  CHECK(call.headers["Authorization"].ends_with(
      "5da7c1a2acd57cee7505fc6676e4e544621c30862966e37dddb68e92efbe5d6b"));
}

TEST_CASE("auto-join in a pod uses the pod's service account") {
  namespace client = praetor::http::client;
  client::external_request sent;
  client::external_io io;
  io.send = [&](auto& call) {
    sent = call;
    return client::response{200, R"({"items":[{"status":
      {"phase":"Running","podIP":"::1"}}]})"};
  };
  io.read_file = [](auto& path) -> praetor::result<std::string> {
    if (path.find("/serviceaccount/") == path.npos)
      return praetor::bad_input("no such file");
    return path.substr(path.rfind('/') + 1);
  };
  io.variable = [](auto& name) {
    return name == "KUBERNETES_SERVICE_HOST" ? "127.0.0.1" : "";
  };
  auto addresses = praetor::http::cloud::discover("provider=k8s", io);
  REQUIRE(addresses.has_value());
  CHECK(*addresses == std::vector<std::string>{"[::1]"});
  CHECK(sent.url ==
        "https://127.0.0.1:443/api/v1/namespaces/default/pods?limit=100");
  CHECK(sent.headers["Authorization"] == "Bearer token");
  CHECK(sent.tls.authorities == "ca.crt");
}

TEST_CASE("auto-join reads a folded token from a kubeconfig") {
  namespace client = praetor::http::client;
  client::external_request sent;
  client::external_io io;
  io.send = [&](auto& call) {
    sent = call;
    return client::response{200, R"({"items":[]})"};
  };
  io.read_file = [](auto&) {
    return std::string(R"(
clusters:
- cluster:
    server: https://127.0.0.1
users:
- user:
    token: >-
      secret
)");
  };
  io.variable = [](auto&) { return ""; };
  CHECK(praetor::http::cloud::discover("provider=k8s", io).has_value());
  CHECK(sent.headers["Authorization"] == "Bearer secret");
}

namespace auto_join_test {

namespace client = praetor::http::client;
namespace cloud = praetor::http::cloud;

// Grants every token, and gives the queued replies to the other requests.
struct scripted_cloud {
  std::vector<client::response> replies;
  std::vector<std::string> urls = {};
  std::int64_t now = 1'000'000'000; // 2001-09-09 01:46:40 UTC

  client::external_io io() {
    return {[this](auto& call) {
              if (call.is_metadata)
                return client::response{200, R"({"access_token":"t"})"};
              urls.push_back(call.url);
              return replies.at(urls.size() - 1);
            },
            [](auto& path) -> praetor::result<std::string> {
              if (path != "kube")
                return praetor::bad_input("no such file");
              return std::string(R"({"users":[{"user":{"token":"t"}}],
                "clusters":[{"cluster":{"server":"https://127.0.0.1"}}]})");
            },
            [](auto&) { return ""; }, [this] { return now; }};
  }
  bool sent(std::size_t request, const char* text) const {
    return urls.at(request).find(text) != std::string::npos;
  }
};

constexpr auto gce_entry = "provider=gce project_name=p tag_value=a";

TEST_CASE("a GCE lookup sends a filter, and drops it if it is rejected") {
  scripted_cloud gce{{{400, ""}, {200, "{}"}}};
  CHECK(cloud::discover(gce_entry, gce.io()).has_value());
  CHECK(gce.sent(0, "filter=tags.items%3A%22a%22"));
  CHECK(!gce.sent(1, "filter="));
  CHECK(gce.sent(1, "fields=nextPageToken"));
}

TEST_CASE("pods are listed in pages") {
  scripted_cloud k8s{{{200, R"({"metadata":{"continue":"2"}})"}, {200, "{}"}}};
  CHECK(cloud::discover("provider=k8s kubeconfig=kube", k8s.io()).has_value());
  CHECK(k8s.sent(1, "continue=2"));
}

TEST_CASE("a lookup is not repeated before Retry-After has passed") {
  for (auto [header, seconds] :
       {std::pair("20", 20), std::pair("Sun, 09 Sep 2001 01:47:40 GMT", 60),
        std::pair("99999999999999999999", 3600)}) {
    scripted_cloud gce{{{429, "", {{"retry-after", header}}}, {200, "{}"}}};
    cloud::lookup_throttle throttle;
    CHECK(!throttle.discover(gce_entry, gce.io()));
    gce.now += seconds;
    CHECK(!throttle.discover(gce_entry, gce.io()));
    CHECK(gce.urls.size() == 1);
    gce.now += 1;
    CHECK(throttle.discover(gce_entry, gce.io()).has_value());
  }
}

TEST_CASE("values that go-discover tolerates are accepted with a warning") {
  for (std::string keys :
       {"azure msft_telemetry_opt_in=true", "aws service=eks",
        "aws addr_type=private", "aws service=ecs addr_type=public_v4",
        "aws ecs_family=f"}) {
    auto entry = "tag_key=a tag_value=b provider=" + keys;
    CHECK(cloud::check_auto_join(entry).has_value());
    CHECK(cloud::auto_join_warnings(entry).size() == 1);
  }
  CHECK(cloud::auto_join_warnings("provider=aws addr_type=public_v6").empty());
}

} // namespace auto_join_test
