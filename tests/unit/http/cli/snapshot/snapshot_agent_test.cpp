#include "http/cli/snapshot/snapshot_agent_settings.hpp"

#include <doctest/doctest.h>

namespace snapshot_agent_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::cli;
using namespace std::chrono_literals;

struct file {
  snapshot_agent_settings given;
  client::overrides how;

  std::string read(std::string_view text) {
    auto ok = read_agent_file(text, given, how);
    return ok ? "" : ok.failure().text;
  }
};

TEST_CASE_FIXTURE(file, "a file of Consul's agent is read, in both languages") {
  CHECK(read(R"({"snapshot_agent": {"http_addr": "h:1", "token": "t",
    "ca_file": "", "log": {"level": "INFO", "enable_syslog": false},
    "snapshot": {"interval": "5m", "retain": 7, "stale": true,
      "service": "s", "deregister_after": "8h", "lock_key": "k/lock",
      "max_failures": 2, "local_scratch_path": ""},
    "local_storage": {"path": "/b"}}})") == "");
  CHECK(given.interval == 5min);
  CHECK(given.retention().newest == 7);
  CHECK_FALSE(given.retention().thins);
  CHECK(snapshot_agent_settings().retention().thins);
  CHECK(given.service == "s");
  CHECK(given.deregister_after == 8h);
  CHECK(given.lock_key == "k/lock");
  CHECK(given.failures_max == 2);
  CHECK(given.path == "/b");
  CHECK(how.address == "h:1");
  CHECK(how.token == "t");
  CHECK_FALSE(how.ca_file);
  CHECK(how.stale);
  CHECK(
      read("snapshot { interval = \"1m\" }\nlocal_storage { path = \"c\" }") ==
      "");
  CHECK(given.interval == 1min);
  CHECK(given.path == "c");
}

TEST_CASE_FIXTURE(file, "what cannot be followed is refused by name") {
  CHECK(read(R"(aws_storage { s3_bucket = "b" })") ==
        "aws_storage.s3_bucket is not supported: use local_storage");
  CHECK(read(R"(snapshot { retain = "x" })") ==
        "snapshot.retain must be an integer");
  CHECK(read("snapshot { retian = 1 }") ==
        "invalid config key snapshot.retian");
  CHECK(read(R"(snapshot { interval = "x" })")
            .starts_with("snapshot.interval: "));
  CHECK(read("snapshot {") != "");
  given.interval = 1ms;
  CHECK(problem_with(given) ==
        "-interval is 1ms, but must be 0 or at least 1s");
}

} // namespace snapshot_agent_test
