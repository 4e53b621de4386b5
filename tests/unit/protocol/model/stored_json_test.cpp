#include "protocol/model/stored_json.hpp"

#include "protocol/model/record_fields.hpp"
#include "protocol/model/stored_types.hpp"

#include <doctest/doctest.h>

namespace stored_json_test {

using namespace praetor;
using namespace praetor::model;

TEST_CASE("stored JSON keeps unknown members through the log") {
  service_proxy written;
  written.upstreams_json.text =
      R"([{"New":{"DestinationName":"x"},"DestinationName":"d\u0062"}])";
  auto bytes =
      archive::written([&](auto& to) { archive::fields(to, written); });
  archive::reader input{byte_reader(bytes)};
  service_proxy applied;
  archive::fields(input, applied);
  CHECK(applied.upstreams_json.text == written.upstreams_json.text);

  const stored_upstreams known{R"([{"DestinationName":"db"}])"};
  CHECK(applied.upstreams_json.decode() == known.decode());
  CHECK(applied.upstreams_json != known);
}

TEST_CASE("stored JSON of another shape decodes to an empty value") {
  for (const auto* text : {"", "null", "7", "{", R"({"Paths":3})"}) {
    CHECK(stored_upstreams{text}.decode().empty());
    CHECK(stored_json<exposure>{text}.decode() == exposure{});
  }
}

TEST_CASE("a stored port may have an exponent") {
  auto upstreams =
      stored_upstreams{R"([{"LocalBindPort":8.08E3},{"LocalBindPort":1E99}])"}
          .decode();
  REQUIRE(upstreams.size() == 2);
  CHECK(upstreams[0].local_bind_port == 8080);
  CHECK(upstreams[1].local_bind_port == 0);
}

} // namespace stored_json_test
