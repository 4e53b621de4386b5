#include "http/records/watch.hpp"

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

} // namespace watch_test
