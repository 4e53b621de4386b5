#include "http/records/definitions/later_records.hpp"

#include <doctest/doctest.h>

namespace praetor::http {

TEST_CASE("a peer cannot add members to the JSON of responses") {
  model::peering_import batch;
  auto& service = batch.upserts.emplace_back().service;
  service.proxy.edit()->config_json = R"({},"Port":1)";
  CHECK_FALSE(check_imported_json(batch));
  service.proxy.edit()->config_json = R"({"protocol":"tcp"})";
  CHECK(check_imported_json(batch));
  service.later_json.text = R"({"PeerName":"other"})";
  CHECK_FALSE(check_imported_json(batch));
}

} // namespace praetor::http
