#include "http/records/migration/consul_json.hpp"

#include <doctest/doctest.h>

namespace consul_json_test {

using namespace praetor;

TEST_CASE("a deep record does not hide the others in a list from Consul") {
  auto list = R"([{"a":"}\"["},{"a":)" + std::string(500, '[') +
              std::string(500, ']') + "},{}]";
  std::vector<bool> usable;
  auto visit = [&](const boost::json::value& record) {
    usable.push_back(http::check_nesting(record).has_value());
    return status();
  };
  CHECK(http::for_each_consul_record(list, visit));
  CHECK(usable == std::vector{true, false, true});
  for (const auto* invalid : {"", "{}", "[{}", "[{]]", "[]]"})
    CHECK(!http::for_each_consul_record(invalid, visit));
}

} // namespace consul_json_test
