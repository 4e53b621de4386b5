#include "storage/state/address_numbers.hpp"

#include <doctest/doctest.h>

namespace address_numbers_test {

TEST_CASE("addresses keep the numbers of their first meeting, up to the last "
          "that fits") {
  for (std::size_t count : {1, 2, 3, 100, 10'000}) {
    std::vector<std::uint64_t> records(count);
    praetor::storage::address_numbers numbers(count);
    std::size_t right = 0;
    for (auto& one : records)
      right += numbers.find_or_add(&one) == std::nullopt;
    for (std::size_t i = 0; i < count; ++i)
      right += numbers.find_or_add(&records[i]) == i;
    CHECK(right == 2 * count);
  }
}

} // namespace address_numbers_test
