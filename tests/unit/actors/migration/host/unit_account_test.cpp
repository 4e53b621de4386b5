#include "actors/migration/host/unit_account.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::host_move {

TEST_CASE("a unit names its user and its groups by name or by number") {
  for (const std::string user : {"", "0", "root"}) {
    auto account = resolve_unit_account(unit_properties(
        "User=" + user + "\nGroup=4242\nSupplementaryGroups=root 4343"));
    REQUIRE(account);
    CHECK(account->user == 0);
    CHECK(account->group == 4242);
    CHECK(account->groups.back() == 4343);
  }
}

TEST_CASE("an unknown user or group of a unit is an error") {
  for (const auto* text : {"User=no-such-name", "User=4294967296",
                           "Group=no-such-name", "SupplementaryGroups=0x"})
    CHECK(!resolve_unit_account(unit_properties(text)));
}

} // namespace praetor::actors::host_move
