// Requests whose lines are written down before their answers go.

#include "actors/serving/http/audited.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "tests/support/scratch.hpp"
#include "tests/unit/actors/serving/http/session_world.hpp"

#include <filesystem>
#include <fstream>

namespace praetor::actors {
namespace audited_test {

using session_world::access_fixture;
using session_world::has;

constexpr const char* writer_accessor = "10000000-0000-4000-8000-000000000003";
constexpr const char* writer_header =
    "X-Consul-Token: 10000000-0000-4000-8000-000000000004\r\n";

/// A line, by what the tests look at: "PUT /v1/kv/a 200 ACCESSOR STAGE".
std::string summary(const std::string& line) {
  auto parsed = http::parse_json(line);
  REQUIRE(parsed);
  auto& payload = http::member_of(*parsed, "payload");
  auto text = [&](const char* section, const char* name) {
    auto& found = http::member_of(http::member_of(payload, section), name);
    return found.is_string() ? std::string(found.get_string()) : "-";
  };
  return text("request", "operation") + " " + text("request", "endpoint") +
         " " + text("response", "status") + " " + text("auth", "accessor_id") +
         " " + std::string(http::member_of(payload, "stage").get_string());
}

/// Sessions whose log is held up, or refused, by hand.
struct audit_fixture : access_fixture {
  std::vector<std::string> lines;
  std::vector<caf::typed_response_promise<audit_receipt>> held;
  bool holds = false;
  std::string refusal;
  audit_trail trail;

  audit_fixture() {
    trail.writer = world.stand_in<audit_writer_actor>(
        [this](caf::event_based_actor* self) {
          return caf::message_handler{
              [this, self](at::save, const audit_request& asked) {
                lines.push_back(summary(asked.line));
                auto answer = self->make_response_promise<audit_receipt>();
                if (holds)
                  held.push_back(answer);
                else
                  answer.deliver(receipt());
                return answer;
              }};
        });
    services.audit = &trail;
  }
  audit_receipt receipt() const {
    return refusal.empty() ? audit_receipt()
                           : audit_receipt{fail(errc::disk_full, refusal)};
  }
  void release() {
    holds = false;
    world.inside(trail.writer, [this] {
      for (auto& one : std::exchange(held, {}))
        one.deliver(receipt());
    });
  }
  std::string put(const std::string& target, const std::string& more) {
    auto one = connect();
    send(one, "PUT " + target + " HTTP/1.1\r\nHost: x\r\n" + more +
                  "Content-Length: 1\r\n\r\nv");
    return one.client->got;
  }
};

using texts = std::vector<std::string>;

TEST_CASE_FIXTURE(audit_fixture, "a write is answered when its line is "
                                 "written, and what follows waits") {
  holds = true;
  auto one = connect();
  send(one, std::string("PUT /v1/kv/web/a HTTP/1.1\r\nHost: x\r\n") +
                writer_header + "Content-Length: 1\r\n\r\nv" +
                "GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n");
  CHECK(lines == texts{std::string("PUT /v1/kv/web/a 200 ") + writer_accessor +
                       " OperationComplete"});
  CHECK(one.client->got.empty());
  release();
  CHECK(has(one.client->got, "true"));
  CHECK(one.client->got.ends_with("\"127.0.0.1:8300\""));
  CHECK(lines.size() == 1); // reads have none
}

TEST_CASE_FIXTURE(audit_fixture, "what is refused has a line, whoever asks") {
  CHECK(has(put("/v1/kv/other", writer_header), "403"));
  auto one = connect();
  send_get(one, "/v1/operator/raft/configuration");
  CHECK(has(one.client->got, "403"));
  CHECK(lines == texts{std::string("PUT /v1/kv/other 403 ") + writer_accessor +
                           " OperationComplete",
                       "GET /v1/operator/raft/configuration 403 " +
                           std::string(model::anonymous_token_id) +
                           " OperationComplete"});
}

TEST_CASE_FIXTURE(audit_fixture, "lines that may be lost hold nobody up") {
  refusal = "the disk is full";
  CHECK(has(put("/v1/kv/web/a", writer_header), "200 OK"));
}

TEST_CASE_FIXTURE(audit_fixture, "where the log is enforced, a write begins "
                                 "with a line, and is refused without") {
  trail.is_enforced = true;
  CHECK(has(put("/v1/kv/web/a", writer_header), "200 OK"));
  auto who = std::string(writer_accessor);
  CHECK(lines == texts{"PUT /v1/kv/web/a - " + who + " OperationStart",
                       "PUT /v1/kv/web/a 200 " + who + " OperationComplete"});
  auto before = raft.commands.size();
  refusal = "the disk is full";
  auto got = put("/v1/kv/web/a", writer_header);
  CHECK(got.starts_with("HTTP/1.1 503"));
  CHECK(got.ends_with(
      "request rejected: failed to write the audit log: the disk is full"));
  CHECK(raft.commands.size() == before);
}

TEST_CASE_FIXTURE(audit_fixture, "a client who does not wait for its write has "
                                 "a line all the same") {
  auto one = connect();
  raft.holds = true;
  send(one, std::string("PUT /v1/kv/web/a HTTP/1.1\r\nHost: x\r\n") +
                writer_header + "Content-Length: 1\r\n\r\nv");
  CHECK(lines.empty());
  hang_up(one);
  CHECK(lines == texts{std::string("PUT /v1/kv/web/a 499 ") + writer_accessor +
                       " OperationComplete"});
  raft.release();
  CHECK(lines.size() == 1);
}

TEST_CASE_FIXTURE(audit_fixture, "lines that wait for a disk have a limit") {
  std::vector<std::shared_ptr<const bool>> waiting(audit_lines_max,
                                                   trail.place);
  CHECK(has(put("/v1/kv/web/a", writer_header), "200 OK"));
  trail.is_enforced = true;
  CHECK(has(put("/v1/kv/web/a", writer_header),
            "4096 entries are already waiting"));
  CHECK(lines.empty());
  waiting.clear();
  CHECK(has(put("/v1/kv/web/a", writer_header), "200 OK"));
}

TEST_CASE_FIXTURE(audit_fixture, "an agent that does not know a token asks a "
                                 "server once whose it is") {
  access_rules rules;
  rules.allows_by_default = true;
  rules.asks_others = true;
  access_control asking(rules, std::make_shared<token_store>(own_tokens{}),
                        &world.time);
  texts asked;
  services.access = &asking;
  services.has_no_state = true;
  services.next_ticket = [] { return std::uint64_t{1}; };
  services.cluster =
      world.stand_in<cluster_client_actor>([&](caf::event_based_actor*) {
        return caf::message_handler{[&](at::call, const remote_request& what) {
          asked.push_back(what.method + " " + what.target);
          remote_reply out;
          out.status = 200;
          out.body = R"({"AccessorID":"known"})";
          return out;
        }};
      });
  for (int i = 0; i < 2; ++i)
    CHECK(has(put("/v1/kv/a", "X-Consul-Token: t\r\n"), "200 OK"));
  CHECK(asked ==
        texts{"GET /v1/acl/token/self", "PUT /v1/kv/a", "PUT /v1/kv/a"});
  CHECK(lines == texts(2, "PUT /v1/kv/a 200 known OperationComplete"));
}

// -- the files
// -------------------------------------------------------------------

audit_settings settings_for(const std::string& path, const char* guarantee) {
  audit_sink one;
  one.name = "a";
  one.path = path;
  one.guarantee = guarantee;
  return {true, {one}};
}

TEST_CASE("the files of the audit log are for their owner alone") {
  praetor::tests::scratch in;
  auto path = in.path("new/folder/audit.json");
  auto files = audit_files::open(settings_for(path, "enforced"), 1);
  REQUIRE(files);
  CHECK((*files)->is_enforced());
  std::uint64_t lost = 0;
  CHECK((*files)->write("line\n", 1, lost));
  CHECK(lost == 0);
  std::ifstream written(path);
  std::string line;
  CHECK(std::getline(written, line));
  CHECK(line == "line");
  namespace fs = std::filesystem;
  CHECK(fs::status(path).permissions() ==
        (fs::perms::owner_read | fs::perms::owner_write));
  CHECK(fs::status(in.path("new/folder")).permissions() ==
        fs::perms::owner_all);
  CHECK(audit_files::open(settings_for("/proc/nowhere/a", "enforced"), 1)
            .failure()
            .text.starts_with("audit.sink[a]: open /proc/nowhere/a: "));
  CHECK(*audit_files::open({}, 1) == nullptr);
}

TEST_CASE("a line that a full disk has no room for is refused if it must be") {
  for (auto* guarantee : {"best-effort", "enforced"}) {
    auto files = audit_files::open(settings_for("/dev/full", guarantee), 1);
    REQUIRE(files);
    std::uint64_t lost = 0;
    auto ok = (*files)->write("line\n", 1, lost);
    CHECK(lost == 1);
    CHECK(ok.has_value() == !(*files)->is_enforced());
    if (!ok)
      CHECK(ok.failure().text == "write /dev/full: No space left on device");
  }
}

} // namespace audited_test
} // namespace praetor::actors
