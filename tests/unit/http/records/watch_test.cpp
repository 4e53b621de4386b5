#include "http/records/watch.hpp"
#include "http/records/watch_changes.hpp"

#include <boost/json.hpp>
#include <doctest/doctest.h>

namespace watch_test {

using namespace praetor::http;

std::string data(const char* type, const char* answer) {
  watch_query wanted;
  wanted.type = type;
  return boost::json::serialize(*read_watch_data(wanted, {200, answer}));
}

// Scripts look into it without asking what is there.
TEST_CASE("a handler gets all fields of a check's definition") {
  std::string whole =
      R"({"Interval":"5s","Timeout":"0s",)"
      R"("DeregisterCriticalServiceAfter":"0s",)"
      R"("HTTP":"","Header":null,"Method":"","Body":"","TLSSkipVerify":false,)"
      R"("TCP":"a:1"})";
  std::string checks =
      R"([{"CheckID":"c","Definition":{"Interval":"5s","TCP":"a:1"}}])";
  auto wanted = R"([{"CheckID":"c","Definition":)" + whole + "}]";
  CHECK(data("checks", checks.c_str()) == wanted);
  CHECK(data("service", (R"([{"Checks":)" + checks + "}]").c_str()) ==
        R"([{"Checks":)" + wanted + "}]");
}

TEST_CASE("what has no checks is handed on as it is") {
  CHECK(data("nodes", R"([{"Node":"a"}])") == R"([{"Node":"a"}])");
  CHECK(data("checks", "null") == "null");
  CHECK(data("checks", "[5]") == "[5]");
}

TEST_CASE("a handler gets each event once") {
  watch_query watch;
  watch.type = "event";
  watch_changes changes;
  // Each character is the ID of an event.
  auto delivered = [&](std::string_view listed) -> std::string {
    boost::json::array events;
    for (char id : listed)
      events.push_back(boost::json::object{{"ID", std::string(1, id)}});
    auto input = changes.next(watch, events);
    if (!input)
      return "no run";
    std::string ids;
    auto parsed = boost::json::parse(*input);
    for (const auto& event : parsed.as_array())
      ids += event.at("ID").as_string().front();
    return ids;
  };
  CHECK(delivered("") == "");
  CHECK(delivered("a") == "a");
  CHECK(delivered("abc") == "bc");
  CHECK(delivered("bc") == "no run");
  CHECK(delivered("") == "no run"); // the agent has restarted
  CHECK(delivered("ab") == "no run");
  CHECK(delivered("abcd") == "d");
  CHECK(delivered("xy") == "xy"); // the buffer has dropped the others
}

TEST_CASE("a watched key or prefix may begin with a slash") {
  watch_query watch;
  watch.type = "key";
  watch.key = "/a/b";
  CHECK(question_of(watch).path == "/v1/kv/a/b");
  watch.type = "keyprefix";
  watch.prefix = "/";
  CHECK(question_of(watch).path == "/v1/kv/");
}

} // namespace watch_test
