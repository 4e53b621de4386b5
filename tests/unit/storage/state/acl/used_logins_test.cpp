#include "storage/state/acl/used_logins.hpp"

#include "protocol/base/time.hpp"

#include <doctest/doctest.h>

TEST_CASE("used OIDC logins are retained for an hour") {
  constexpr auto hour = praetor::span(std::chrono::hours(1)).count();
  praetor::storage::used_logins table;
  add_used_login(table, {"1", 0});
  add_used_login(table, {"2", hour - 1});
  CHECK(table.size() == 2);
  add_used_login(table, {"3", hour});
  CHECK(table.size() == 2);
  CHECK(table.find("1") == nullptr);
}
