#include "http/cli/kubernetes/rules.hpp"

#include <doctest/doctest.h>

namespace kubernetes_test {
namespace {

namespace cli = praetor::http::cli;

cli::server_pod pod(std::uint64_t ordinal) {
  cli::server_pod server{
      .stateful_set = "s", .ordinal = ordinal, .name_space = {}, .io = {}};
  server.io.variable = [](auto&) { return ""; };
  server.io.read_file = [](auto&) {
    return std::string(R"({"clusters": [{"cluster": {"server": "mock"}}]})");
  };
  return server;
}

/// One letter for each server: a healthy voter, a failed one, or a non-voter.
boost::json::value health(std::string_view states) {
  boost::json::array servers;
  for (const char state : states) {
    auto name = pod(0).name_of(servers.size());
    servers.push_back({{"ID", name},
                       {"Name", name},
                       {"Voter", state != 'n'},
                       {"Healthy", state != 'f'},
                       {"LastIndex", 10}});
  }
  return boost::json::object{{"Servers", servers}};
}

} // namespace

TEST_CASE("the first pod generates a token that names every volume's pod") {
  std::string secret = "{}";
  auto token_of = [&](std::uint64_t ordinal) {
    auto server = pod(ordinal);
    server.io.send = [&](auto& request) {
      if (request.method == "PATCH")
        secret = request.body;
      praetor::http::client::response response;
      response.status = 200;
      response.body = request.url.ends_with("-tokens") ? secret : R"({
        "spec": {"replicas": 1}, "items": [{"metadata": {"name": "data-s-2"}}]
      })";
      return response;
    };
    return cli::find_pod_token(server, "svc");
  };
  CHECK(!token_of(1));
  auto first = *token_of(0);
  CHECK(first.addresses ==
        std::vector<std::string>{"s-0.svc", "s-1.svc", "s-2.svc"});
  CHECK(format_join_token(first).starts_with("praetor1_server-3-"));
  CHECK(*token_of(0) == first);
  CHECK(*token_of(1) == first);
}

TEST_CASE("a pod is ready as a healthy voter that has applied its log") {
  auto is_ready = [](std::string_view states, const char* applied) {
    const boost::json::object self{
        {"Config", {{"NodeID", "s-1"}}},
        {"Stats", {{"raft", {{"applied_index", applied}}}}}};
    return cli::check_caught_up(health(states), self).has_value();
  };
  CHECK(is_ready("vvf", "10"));
  CHECK(!is_ready("vvv", "9"));
  CHECK(!is_ready("vfv", "10"));
  CHECK(!is_ready("vnv", "10"));
  CHECK(!is_ready("v", "10"));
}

TEST_CASE("a pod waits with its stop while the quorum needs it") {
  using enum cli::stop_step;
  CHECK(next_stop_step(pod(2), 3, health("vvv")) == stop);
  CHECK(next_stop_step(pod(2), 3, health("fvv")) == wait);
  CHECK(next_stop_step(pod(2), 3, health("nvv")) == wait);
  CHECK(next_stop_step(pod(2), 3, health("vvf")) == stop);
  CHECK(next_stop_step(pod(2), 5, health("fvvvv")) == stop);
  CHECK(next_stop_step(pod(0), 1, health("v")) == stop);
  CHECK(next_stop_step(pod(2), 0, health("fvv")) == stop);
}

TEST_CASE("surplus pods leave one by one, before any other pod stops") {
  using enum cli::stop_step;
  CHECK(next_stop_step(pod(4), 3, health("vvvvv")) == leave);
  CHECK(next_stop_step(pod(3), 3, health("vvvvv")) == wait);
  CHECK(next_stop_step(pod(2), 3, health("vvvv")) == wait);
  CHECK(next_stop_step(pod(3), 3, health("vvvvf")) == leave);
  CHECK(next_stop_step(pod(4), 3, health("ffvvv")) == wait);
  CHECK(next_stop_step(pod(1), 1, health("vv")) == leave);
}

TEST_CASE("a busy API server differs from an uninstalled release") {
  for (const int code : {401, 403, 404, 429, 503}) {
    auto server = pod(0);
    server.io.send = [&](auto&) {
      praetor::http::client::response response;
      response.status = code;
      return response;
    };
    CHECK((server.read_replicas().failure().code == praetor::errc::io) ==
          (code >= 429));
  }
}

} // namespace kubernetes_test
