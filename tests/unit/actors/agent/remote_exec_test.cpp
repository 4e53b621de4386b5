#include "actors/agent/events/remote_exec.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace praetor::actors {
namespace remote_exec_test {

using namespace std::chrono_literals;

/// A server's part of one job; its program says what the test wants.
struct exec_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  std::string session = tests::uuid_of('1');
  std::vector<std::string> args;
  exec_sink program;

  exec_fixture() {
    raft.put(tests::register_node("n"));
    raft.put(tests::create_session(session));
  }
  void leave_job(const std::string& job) {
    raft.set_key("_rexec/" + session + "/job", job);
  }
  void begin() {
    auto parts = std::make_shared<remote_exec_parts>();
    parts->node = "n";
    parts->place = {"_rexec", session};
    parts->cluster = raft.gate();
    parts->readers = raft.readers;
    parts->time = &world.time;
    parts->start = [this](std::vector<std::string> given, exec_sink to) {
      args = std::move(given);
      program = std::move(to);
    };
    world.spawn(remote_exec, std::move(parts));
    world.settle();
  }
  void say(const std::string& what) {
    program.said(what);
    world.settle();
  }
  void end(int code) {
    program.ended(code);
    world.settle();
  }
  // Nothing when there is no such key.
  std::optional<std::string> written(const std::string& name) {
    auto key = "_rexec/" + session + "/n/" + name;
    auto& shards = raft.state().shards;
    auto found = shards[storage::shard_of(key, shards.size())].get(key);
    if (!found)
      return std::nullopt;
    CHECK(found->session == session);
    return found->value;
  }
};

TEST_CASE_FIXTURE(exec_fixture, "a job is acknowledged and run, and its output "
                                "and code are written") {
  leave_job(R"({"Command":"uptime","Wait":2000000000})");
  begin();
  CHECK(args == std::vector<std::string>{"/bin/sh", "-c", "uptime"});
  CHECK(written("ack") == "");
  say("a\n");
  say("b\n");
  CHECK_FALSE(written("out/00000"));
  world.pass(exec_flush_interval);
  CHECK(written("out/00000") == "a\nb\n");
  say("c\n");
  end(3);
  CHECK(written("out/00001") == "c\n");
  CHECK(written("exit") == "3");
}

TEST_CASE_FIXTURE(exec_fixture,
                  "much output comes in pieces, and not for ever") {
  leave_job(R"({"Args":["yes","no"]})");
  begin();
  CHECK(args == std::vector<std::string>{"yes", "no"});
  say(std::string(exec_piece_bytes_max + 1, 'x'));
  CHECK(written("out/00000")->size() == exec_piece_bytes_max);
  end(0);
  CHECK(written("out/00001") == "x");
}

TEST_CASE_FIXTURE(exec_fixture, "who says nothing for long gives signs of "
                                "life") {
  leave_job(R"({"Command":"sleep 9","Wait":2000000000})");
  begin();
  world.pass(900ms);
  CHECK_FALSE(written("out/00000"));
  world.pass(200ms);
  CHECK(written("out/00000") == "");
  end(0);
  CHECK(written("exit") == "0");
}

TEST_CASE_FIXTURE(exec_fixture, "a script is run from a file that goes with "
                                "the job") {
  leave_job(R"({"Script":"ZWNobyB4Cg=="})");
  begin();
  REQUIRE(args.size() == 3);
  std::ifstream file(args[2]);
  std::string line;
  CHECK(std::getline(file, line));
  CHECK(line == "echo x");
  end(0);
  world.pass(exec_flush_interval);
  CHECK_FALSE(std::ifstream(args[2]).good());
}

TEST_CASE_FIXTURE(exec_fixture, "a job that comes a little later than its "
                                "event is run") {
  begin();
  CHECK(args.empty());
  leave_job(R"({"Command":"x"})");
  world.pass(exec_flush_interval);
  CHECK(args.size() == 3);
  end(-1);
  CHECK(written("exit") == "-1");
}

TEST_CASE_FIXTURE(exec_fixture, "no job, and nothing that is none, runs") {
  leave_job("{}");
  begin();
  CHECK(args.empty());
  CHECK_FALSE(written("ack"));
  session = tests::uuid_of('2');
  begin();
  world.pass(exec_job_looks * exec_flush_interval);
  leave_job(R"({"Command":"x"})");
  world.pass(exec_flush_interval);
  CHECK(args.empty());
}

TEST_CASE_FIXTURE(exec_fixture, "what the session does not hold any more is "
                                "not written") {
  leave_job(R"({"Command":"x"})");
  begin();
  raft.put(model::session_destroy{session});
  end(0);
  CHECK_FALSE(written("exit"));
}

} // namespace remote_exec_test
} // namespace praetor::actors
