#include "actors/probes/docker_engine.hpp"

#include <doctest/doctest.h>

namespace docker_engine_test {

using namespace praetor;
using namespace praetor::io;
using namespace std::string_literals;

TEST_CASE("the Docker engine is where the environment says") {
  CHECK(*find_docker("", "", "") == docker_engine{});
  CHECK(*find_docker("unix:///run/d.sock", "", "") ==
        docker_engine{"http://docker", "/run/d.sock", ""});
  CHECK(*find_docker("tcp://127.0.0.1:2375", "", "/certs") ==
        docker_engine{"http://127.0.0.1:2375", "", ""});
  CHECK(*find_docker("tcp://127.0.0.1:2376/", "1", "/certs") ==
        docker_engine{"https://127.0.0.1:2376", "", "/certs"});
  CHECK_FALSE(find_docker("/run/d.sock", "", ""));
  CHECK_FALSE(find_docker("unix://", "", ""));
  CHECK_FALSE(find_docker("ssh://host", "", ""));
}

TEST_CASE("a container is named in a path as any text can be") {
  CHECK(exec_create_path("a b/c") == "/containers/a+b%2Fc/exec");
  CHECK(exec_start_path("1f") == "/exec/1f/start");
  CHECK(exec_inspect_path("1f") == "/exec/1f/json");
  CHECK(exec_create_body({"sh", "-c", "\""}).find(R"(["sh","-c","\""])") !=
        std::string::npos);
}

TEST_CASE("an execution has an id or there is none") {
  CHECK(*read_exec_id(R"({"Id":"1f","Warnings":null})") == "1f");
  for (auto bad : {"", "[]", "{}", R"({"Id":""})", R"({"Id":1})", "nojson"})
    CHECK_FALSE(read_exec_id(bad));
}

TEST_CASE("an exit code is told once the program has ended") {
  CHECK(*read_exit_code(R"({"ExitCode":2,"Running":false})") == 2);
  CHECK(*read_exit_code(R"({"ExitCode":null,"Running":true})") == std::nullopt);
  CHECK(*read_exit_code(R"({"ExitCode":null,"Running":false})") == 0);
  CHECK(*read_exit_code("{}") == 0);
  CHECK_FALSE(read_exit_code(R"({"ExitCode":"0"})"));
  CHECK_FALSE(read_exit_code("gone"));
}

TEST_CASE("outputs come in frames or as they are, however they are cut") {
  auto framed = "\1\0\0\0\0\0\0\4out\n\2\0\0\0\0\0\0\1e"s;
  docker_output whole;
  CHECK(whole.append(framed) == "out\ne");
  CHECK(whole.end() == "");
  docker_output cut;
  std::string text;
  for (auto byte : framed)
    text += cut.append({&byte, 1});
  CHECK(text == "out\ne");
  docker_output plain;
  CHECK(plain.append("docker output\n") == "docker output\n");
  CHECK(plain.append("\1\0\0\0\0\0\0\4"s) == "\1\0\0\0\0\0\0\4"s);
  docker_output short_text;
  CHECK(short_text.append("\1\0"s) == "");
  CHECK(short_text.end() == "\1\0"s);
}

} // namespace docker_engine_test
