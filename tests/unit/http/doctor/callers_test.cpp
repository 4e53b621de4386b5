#include "http/doctor/callers.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace callers_test {

using namespace praetor;
using namespace praetor::http::doctor;
namespace json = boost::json;

// Every name has two addresses, and only port 80 of the second is open.
struct site {
  json::object services;
  std::size_t connections = 0;

  void add(const std::string& name, int port, const char* address = "10.0.0.2",
           const char* checks = "[]") {
    services.emplace(name, json::array());
    services[name].as_array().push_back(json::object{
        {"Service", json::object{{"Address", address}, {"Port", port}}},
        {"Checks", json::parse(checks)}});
  }
  std::vector<health::finding> examine() {
    auto api = [&](const std::string& path) -> result<http::client::response> {
      const auto* found =
          services.if_contains(path.substr(path.rfind('/') + 1));
      return http::client::response{
          200, found ? json::serialize(*found) : json::serialize(services), {}};
    };
    auto resolve = [](const std::vector<std::string>& names) {
      return std::vector<resolution>(
          names.size(), std::vector<std::string>{"10.0.0.1", "10.0.0.2"});
    };
    auto connect = [&](const std::vector<tcp_endpoint>& endpoints) {
      connections = endpoints.size();
      std::vector<status> outcomes(connections);
      for (std::size_t i = 0; i < connections; ++i)
        if (endpoints[i].address != "10.0.0.2" || endpoints[i].port != 80)
          outcomes[i] = fail(errc::unavailable, "connection refused");
      return outcomes;
    };
    return try_as_caller(api, {resolve, connect}, prng(1));
  }
};

TEST_CASE_FIXTURE(site, "doctor connects only where a caller would") {
  CHECK(examine().at(0).check == "access");
  add("job", 0);
  add("meshed", 81);
  add("meshed-sidecar-proxy", 80);
  add("external", 80, "db.test");
  add("failing", 81, "10.0.0.2", R"([{"Status": "critical"}])");
  add("statsd", 81, "10.0.0.2", R"([{"Type": "udp"}])");
  CHECK(examine().empty());
  CHECK(connections == 3);
}

TEST_CASE_FIXTURE(site, "the sample is bounded, and covers small services") {
  add("api", 80);
  add("api", 81);
  for (int i = 0; i < 1000; ++i)
    add("web", 81);
  const auto found = examine();
  CHECK(connections == sampled_instances_max);
  REQUIRE(found.size() == 3);
  CHECK(found[1].what.starts_with("web"));
  CHECK(found[1].level == health::severity::error);
  CHECK(found[2].what ==
        "api is unreachable from this host at 1 of 2 healthy instances.");
  services.clear();
  for (int i = 0; i < 300; ++i)
    add("s" + std::to_string(i), 81);
  CHECK(examine().size() == 12);
  CHECK(connections == sampled_services_max);
}

} // namespace callers_test
