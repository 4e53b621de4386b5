#include "actors/config/local_api.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace {

TEST_CASE("the local API is reached by loopback, HTTPS or a Unix socket") {
  agent_config config;
  config.ports.http = 8500;
  config.ports.https = 8501;
  config.addresses.https = {{"10.0.0.7"}};
  auto url_with = [&](std::vector<endpoint> http_listeners) {
    config.addresses.http = std::move(http_listeners);
    auto api = find_local_api(config);
    return api.scheme + "://" + api.host_and_port + api.socket_path;
  };
  CHECK(url_with({{"0.0.0.0"}}) == "http://127.0.0.1:8500");
  CHECK(url_with({{"::"}}) == "http://[::1]:8500");
  CHECK(url_with({}) == "https://10.0.0.7:8501");
  CHECK(url_with({{"/api", true}}) == "http://127.0.0.1:8500/api");
  CHECK(url_with({{"/api", true}, {"10.0.0.8"}}) == "http://10.0.0.8:8500");
}

} // namespace
} // namespace praetor::actors
