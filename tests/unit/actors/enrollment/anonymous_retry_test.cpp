#include "actors/enrollment/anonymous_retry.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::anonymous_retry_test {

TEST_CASE("a host omits its certificate only if it may be locked out") {
  CHECK(!retries_anonymously(0, "a", {}));
  CHECK(!retries_anonymously(1, "a", {}));
  CHECK(retries_anonymously(2, "a", {}));
  CHECK(!retries_anonymously(2, "a", {"b"}));
  CHECK(retries_anonymously(8, "a", {"b"}));
  CHECK(!retries_anonymously(8, "b", {"b"}));
}

} // namespace praetor::actors::anonymous_retry_test
