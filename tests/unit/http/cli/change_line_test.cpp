#include "http/cli/change_line.hpp"

#include "http/cli/text.hpp"
#include "http/records/encode_change.hpp"

#include <doctest/doctest.h>

namespace change_line_test {

using namespace praetor;
using namespace praetor::http;

// As the server writes it.
std::string line_of(const model::change& one) {
  std::string text;
  json_writer json(text);
  write(json, one, {});
  auto value = http::parse_json_document(text);
  REQUIRE(value);
  return cli::change_line(*value);
}

template <class Record>
std::string line_of(model::change_kind kind, std::optional<Record> before,
                    std::optional<Record> after) {
  model::change one;
  one.index = 57;
  one.kind = kind;
  if (before)
    one.before = std::make_shared<const Record>(*before);
  if (after)
    one.after = std::make_shared<const Record>(*after);
  return line_of(one);
}

model::kv_entry entry(std::string value, std::string session = "") {
  model::kv_entry made;
  made.key = "a";
  made.value = std::move(value);
  made.session = std::move(session);
  return made;
}

TEST_CASE("a line says when, what, and for whom") {
  model::change one;
  one.index = 57;
  one.at = 1'797'775'200'123'000'000;
  one.by = std::make_shared<const model::author>(
      model::author{"secret-less", "n1", "10.0.0.1"});
  one.before = std::make_shared<const model::kv_entry>(entry("25"));
  one.after = std::make_shared<const model::kv_entry>(entry("30"));
  CHECK(line_of(one) == "2026-12-20T14:00:00Z  57  key      a  \"25\" -> "
                        "\"30\"  by token secret-less, 10.0.0.1 at n1");
  CHECK(praetor::http::cli::change_author({{"By", {{"Node", "n1"}}}}) ==
        "agent n1");
}

TEST_CASE("keys are shown by short values, or by their sizes") {
  auto key = [](std::optional<model::kv_entry> before,
                std::optional<model::kv_entry> after) {
    return line_of(model::change_kind::key, before, after);
  };
  std::string head = "-  57  key      a  ";
  CHECK(key({}, entry("1")) == head + "\"1\"");
  CHECK(key(entry("1"), {}) == head + "deleted, was \"1\"");
  CHECK(key(entry("1"), entry(std::string(100, 'x'))) ==
        head + "\"1\" -> 100 bytes");
  CHECK(key(entry("1"), entry("\x1b[2J")) == head + "\"1\" -> 4 bytes");
  CHECK(key(entry("1"), entry("1", "s")) == head + "locked by session s");
  CHECK(key(entry("1", "s"), entry("1")) == head + "unlocked");
  auto flagged = entry("1");
  flagged.flags = 5;
  CHECK(key(entry("1"), flagged) == head + "flags 0 -> 5");
}

TEST_CASE("checks are shown by their states, services by their addresses") {
  model::check check;
  check.node = "n";
  check.id = "c";
  check.status = "passing";
  auto failed = check;
  failed.status = "critical";
  CHECK(line_of<model::check>(model::change_kind::check, check, failed) ==
        "-  57  check    n/c  passing -> critical");
  model::service web;
  web.node = "n";
  web.id = "web-1";
  web.name = "web";
  web.address = "10.0.0.1";
  web.port = 80;
  CHECK(line_of<model::service>(model::change_kind::service, {}, web) ==
        "-  57  service  n/web-1  created, web at 10.0.0.1:80");
  auto moved = web;
  moved.port = 81;
  moved.tags = {"v2"};
  auto line = line_of<model::service>(model::change_kind::service, web, moved);
  CHECK(line.find("Port 80 -> 81") != line.npos);
  CHECK(line.find("Tags") != line.npos);
  CHECK(line.find("Address") == line.npos);
}

TEST_CASE("names forge no lines") {
  auto bad = entry("1");
  bad.key = "a\n2026";
  CHECK(line_of<model::kv_entry>(model::change_kind::key, {}, bad) ==
        "-  57  key      a\\n2026  \"1\"");
}

} // namespace change_line_test
