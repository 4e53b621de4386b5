#include "protocol/base/backup_copies.hpp"

#include <doctest/doctest.h>

namespace praetor::backup_copies_test {

TEST_CASE("a server copies only the backups that it would retain") {
  CHECK(backups_to_copy({4}, {1, 2, 3, 4}, 9, {3}) == backup_times{2, 3});
  CHECK(backups_to_copy({3, 4}, {1, 2}, 9, {2}).empty());
  CHECK(backups_to_copy({}, {1, 2}, 9, {0}) == backup_times{1, 2});
  CHECK(backups_to_copy({}, {1, 900}, 9, {1}) == backup_times{1, 900});
}

TEST_CASE("a copy expires when both the retention and the leader drop it") {
  CHECK(expired_copies({1, 2, 3, 4}, {3, 4}, 9, {2}) == backup_times{1, 2});
  // The leader may be lost before its newest backup has been copied.
  CHECK(expired_copies({1, 2, 3}, {3, 4}, 9, {2}) == backup_times{1});
  CHECK(expired_copies({3}, {4}, 9, {1}).empty());
  CHECK(expired_copies({1, 2, 3}, {1, 2, 3}, 9, {1}).empty());
  CHECK(expired_copies({1, 2, 3}, {4}, 9, {4}).empty());
  CHECK(expired_copies({1, 2, 3}, {}, 9, {1}).empty());
  CHECK(expired_copies({1, 2, 3}, {900, 901}, 9, {2}).empty());
}

} // namespace praetor::backup_copies_test
