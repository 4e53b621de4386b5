#include "actors/agent/docker/responses.hpp"

#include "actors/probes/docker_engine.hpp"

#include <doctest/doctest.h>

namespace praetor::docker::responses_test {

TEST_CASE("the Docker API version is the newest that both sides know") {
  CHECK(*io::negotiate_docker_version(R"({"ApiVersion":"1.41"})") == "/v1.41");
  CHECK(*io::negotiate_docker_version(R"({"ApiVersion":"1.100"})") == "/v1.52");
  CHECK(*io::negotiate_docker_version(
            R"({"ApiVersion":"1.70","MinAPIVersion":"1.60"})") == "/v1.60");
  CHECK_FALSE(io::negotiate_docker_version(R"({"ApiVersion":"1.9"})"));
}

TEST_CASE("a damaged response does not mean that containers are gone") {
  for (const char* body :
       {"", "null", "{}", "[{}]", R"([{"Id":"a"})", R"([{"Id":"../x"}])"}) {
    CHECK_FALSE(decode_listing(body));
    CHECK_FALSE(decode_container(body));
  }
  CHECK(decode_listing("[]")->empty());
}

TEST_CASE("an inspection has a container's ports, address and labels") {
  auto web = *decode_container(R"({"Name":"/web",
    "State":{"Running":true,"Restarting":true,"Health":{"Status":"starting"}},
    "Config":{"Env":["DB=x","SERVICE_A=b=c","SERVICE_B"],"Labels":null,
      "ExposedPorts":{"53/udp":{}}},
    "HostConfig":{"NetworkMode":"default"},
    "NetworkSettings":{"Ports":{"80/tcp":[{"HostIp":"::","HostPort":"81"}]},
      "Networks":{"a":{"IPAddress":"10.0.0.1"},
                  "bridge":{"IPAddress":"10.0.0.2"}}}})");
  CHECK(web.name == "web");
  CHECK_FALSE(web.is_running);
  CHECK(web.health == health_state::starting);
  CHECK(web.variables == model::string_map{{"A", "b=c"}});
  CHECK(web.stop_signal == term_signal);
  CHECK(web.address == "10.0.0.2");
  CHECK(web.ports ==
        std::vector<exposed_port>{{53, "udp"}, {80, "tcp", {{"::", 81}}}});
}

TEST_CASE("a one-off container of Compose has no services") {
  for (const std::string mark : {"True", "False"}) {
    const auto found = *decode_container(
        R"({"State":{"Running":true},"Config":{"Env":["SERVICE_NAME=web"],)"
        R"("Labels":{"SERVICE_NAME":"web","com.docker.compose.oneoff":")" +
        mark + "\"}}}");
    CHECK(found.labels.empty() == (mark == "True"));
    CHECK(found.variables.empty() == (mark == "True"));
  }
}

TEST_CASE("a stop signal is a number or a name") {
  for (auto [name, number] : {std::pair{"3", 3},
                              {"SIGWINCH", 28},
                              {"usr1", 10},
                              {"SIGRTMIN+3", 37},
                              {"RTMAX", 64}}) {
    const std::string head =
        R"({"State":{"Running":true},"Config":{"StopSignal":")";
    CHECK(decode_container(head + name + "\"}}")->stop_signal == number);
  }
}

TEST_CASE("only the engine's events about a container's state count") {
  auto decode = [](const std::string& type, const std::string& action) {
    return *decode_event(
        R"({"Actor":{"ID":"a","Attributes":{"signal":"1","container":"b"}},)"
        R"("Type":")" +
        type + R"(","Action":")" + action + "\"}");
  };
  CHECK(decode("container", "kill") == event{event::kind::signaled, "a", 1});
  CHECK(decode("container", "die") == event{event::kind::exited, "a"});
  CHECK(decode("network", "disconnect") == event{event::kind::changed, "b"});
  CHECK_FALSE(decode("network", "destroy"));
  CHECK_FALSE(decode("container", "exec_die"));
  CHECK_FALSE(decode_event("{"));
}

} // namespace praetor::docker::responses_test
