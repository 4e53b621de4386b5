#include "protocol/base/releases.hpp"
#include "protocol/gossip/features.hpp"

#include <doctest/doctest.h>

namespace praetor::gossip {
namespace features_test {

constexpr feature some{"some", "ft_x", "a feature"};
constexpr std::int64_t begin = 1'800'000'000;
constexpr std::int64_t hour = 3600;

using servers = std::map<std::string, tag_map>;

tag_map knows(std::int64_t since) {
  return {{"role", "consul"}, {"ft_x", std::to_string(since)}};
}

TEST_CASE("releases before 0.6.0 are not supported") {
  for (const auto* version : {"", "0.1.0", "0.5.0", "0.5.12"})
    CHECK(is_unsupported_release(version));
  for (const auto* version : {"0.6.0", "0.7.0", "0.10.0", "1.0.0"})
    CHECK(!is_unsupported_release(version));
}

TEST_CASE("a new cluster uses everything at once") {
  servers all{{"a", knows(known_ever)}, {"b", knows(known_ever)}};
  CHECK(use_of(some, all, true).is_on(begin));
}

TEST_CASE("a feature waits for the last server, and then for a day") {
  servers all{{"a", knows(begin)}, {"b", {}}, {"c", knows(begin + hour)}};
  auto use = use_of(some, all, true);
  CHECK(use.without == std::vector<std::string>{"b"});
  CHECK(!use.is_on(begin + 100 * hour));
  all["b"] = knows(begin + 2 * hour);
  use = use_of(some, all, true);
  CHECK(!use.is_on(begin + 26 * hour - 1));
  CHECK(use.is_on(begin + 26 * hour));
  // An operator who will not go back need not wait.
  CHECK(use_of(some, all, false).is_on(begin + 2 * hour));
}

TEST_CASE("a server that was taken back begins the day anew") {
  feature_watch watch{begin};
  servers all{{"a", knows(begin)}, {"b", knows(begin)}};
  CHECK(!watch.observe(use_of(some, all, true), begin + hour));
  all["b"].erase("ft_x");
  CHECK(!watch.observe(use_of(some, all, true), begin + 2 * hour));
  // It has kept when it first knew the feature, but not that it forgot it.
  all["b"] = knows(begin);
  CHECK(watch.observe(use_of(some, all, true), begin + 40 * hour));
  CHECK(watch.since() == begin + 40 * hour);
  CHECK(!watch.observe(use_of(some, all, true), begin + 41 * hour));
  all["a"] = knows(watch.since());
  CHECK(!use_of(some, all, true).is_on(begin + 63 * hour));
  CHECK(use_of(some, all, true).is_on(begin + 64 * hour));
}

TEST_CASE("a time that is no time counts as none") {
  CHECK(decode_since(encode_since(begin)) == begin);
  for (auto* bad : {"", "0", "-5", "1x", " 1", "99999999999999999999",
                    "9000000000000000000"})
    CHECK(!decode_since(bad));
}

} // namespace features_test
} // namespace praetor::gossip
