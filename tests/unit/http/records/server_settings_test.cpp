#include "http/records/migration/server_settings.hpp"

#include <doctest/doctest.h>

TEST_CASE(
    "settings block a migration if requests would be treated differently") {
  auto verdict = [](const std::string& consul,
                    const std::string& own) -> std::string {
    auto found = praetor::http::compare_server_settings(
        R"({"DebugConfig":{)" + consul + "}}", "{" + own + "}");
    if (found.empty())
      return "same";
    return found.front().is_blocking ? "blocks" : "warns";
  };
  const auto* default_ttl = R"("SessionTTLMin":"0s")";
  CHECK(verdict(R"("SessionTTLMin":"2s")", default_ttl) == "blocks");
  CHECK(verdict(R"("SessionTTLMin":"10s")", default_ttl) == "same");
  CHECK(verdict(R"("SessionTTLMin":"1m0s")", default_ttl) == "warns");
  CHECK(verdict(R"("KVMaxValueSize":2)", R"("KVMaxValueSize":1)") == "blocks");
  CHECK(verdict(R"("TxnMaxReqLen":1)", R"("TxnMaxReqLen":2)") == "warns");
  CHECK(verdict(R"("ConnectEnabled":true)", R"("ConnectEnabled":false)") ==
        "blocks");
  CHECK(verdict(R"("ConnectEnabled":false)", R"("ConnectEnabled":true)") ==
        "same");
  const auto* denies = R"("DefaultIntentionPolicy":"deny")";
  CHECK(verdict("", denies) == "blocks");
  CHECK(verdict(R"("ACLsEnabled":true,"ACLResolverSettings":)"
                R"({"ACLDefaultPolicy":"deny"})",
                denies) == "same");
}
