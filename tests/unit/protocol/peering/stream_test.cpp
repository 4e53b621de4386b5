#include "protocol/peering/lifecycle.hpp"

#include <doctest/doctest.h>

namespace peering_stream_test {

using namespace praetor;
using namespace praetor::peering;

TEST_CASE("a peering token works once, and its exchange can be repeated") {
  const std::string old_secret(36, 'a');
  const std::string new_secret(36, 'b');
  model::peering record{.id = "id", .secrets = {"token", "", old_secret}};
  CHECK_FALSE(admit(record, {"id", "", "", "dc1"}));
  CHECK_FALSE(admit(record, {"id", new_secret, "", "dc1"}));
  CHECK_FALSE(admit(record, {"id", new_secret, "wrong", "dc1"}));
  record = *admit(record, {"id", new_secret, "token", "dc1"});
  CHECK(admit(record, {"id", new_secret, "token", "dc1"}));
  CHECK_FALSE(admit(record, {"id", std::string(36, 'c'), "token", "dc1"}));
  CHECK(admit(record, {"id", old_secret, "", "dc1"}));
  record = *admit(record, {"id", new_secret, "", "dc1"});
  CHECK_FALSE(admit(record, {"id", old_secret, "", "dc1"}));
  CHECK_FALSE(admit(terminated(record), {"id", new_secret, "", "dc1"}));
}

TEST_CASE("a peering stream confines and limits its peer") {
  stream link("own", {});
  CHECK_FALSE(link.receive(hello{}));
  CHECK_FALSE(link.receive(acknowledgement{}));
  CHECK_FALSE(link.receive(update{.addresses = {"no-port"}}));
  CHECK_FALSE(link.receive(update{{.upserts = {{}}}}));
  for (std::size_t sent = 0; sent < updates_in_flight_max; ++sent)
    CHECK(link.receive(update{{.peering_id = "another"}}));
  CHECK_FALSE(link.receive(update{}));
  CHECK(link.next_import()->peering_id == "own");

  frame_reader reader;
  reader.append(encode_frame(hello{std::string(2000, 'x')}).substr(0, 4));
  CHECK_FALSE(reader.next(handshake_bytes_max));
}

TEST_CASE("the inventory of a peer must fit the import quota") {
  exporter exports;
  inventory part;
  part.items.resize(model::imported_instances_max);
  CHECK(exports.on_inventory(part));
  part.items.resize(1);
  CHECK_FALSE(exports.on_inventory(part));
}

TEST_CASE("a slow peer gets only the latest version of an instance") {
  exporter exports;
  REQUIRE(exports.on_inventory({{}, true}));
  std::size_t sent = 0;
  for (int port = 1; port <= 100; ++port) {
    REQUIRE(exports.put(
        {{.name = "host"}, {.id = "web", .name = "web", .port = port}}));
    sent += exports.next_update() ? 1 : 0;
  }
  CHECK(sent == updates_in_flight_max);
  REQUIRE(exports.on_acknowledgement());
  auto upserts = exports.next_update().value_or(update{}).batch.upserts;
  REQUIRE(upserts.size() == 1);
  CHECK(upserts[0].service.port == 100);
}

} // namespace peering_stream_test
