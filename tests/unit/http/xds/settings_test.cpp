#include "http/xds/settings.hpp"

#include <doctest/doctest.h>

namespace xds_settings_test {

using praetor::http::xds::settings;
namespace json = boost::json;

TEST_CASE("the first place that sets a key decides, in any spelling") {
  json::value own = {{"protocol", ""}, {"connect_timeout_ms", "70"}};
  json::value central = {
      {"Protocol", "http"}, {"ConnectTimeoutMs", 9}, {"Port", 70000}};
  settings all{&own, &central};
  CHECK(all.text("protocol") == "http");
  CHECK(all.number("ConnectTimeoutMs") == 70);
  CHECK(all.port("port") == 65535);
  CHECK(!all.number("protocol"));
  CHECK(all.text("other", "usual") == "usual");
}

TEST_CASE("parts of settings are merged, also where HCL made a list of one") {
  json::object own, central;
  own["limits"].emplace_array().push_back(json::object{{"a", 1}});
  central["Limits"] = json::object{{"a", 2}, {"b", 3}};
  json::value first = own, second = central;
  auto limits = settings{&first, &second}.part("limits");
  CHECK(limits.number("a") == 1);
  CHECK(limits.number("b") == 3);
}

} // namespace xds_settings_test
