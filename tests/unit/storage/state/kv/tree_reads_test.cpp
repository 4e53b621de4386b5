#include "storage/state/kv/tree_reads.hpp"

#include "protocol/model/acl/acl_rules.hpp"
#include "storage/state/transaction.hpp"

#include <doctest/doctest.h>

namespace tree_reads_test {

using namespace praetor;
using namespace praetor::model;

struct documents {
  storage::state on;
  authorizer narrow{*parse_acl_rules(R"(key "doc/own" { policy = "write" })"),
                    false};
  authorizer nobody{{}, false};

  documents() {
    for (int i = 0; i < 10; ++i)
      run(kv_operation{.key = "doc/" + std::to_string(i),
                       .value = std::string(100'000, 'v')});
    run(kv_operation{.key = "doc/own", .value = "1"});
  }
  outcome run(const command& what) {
    change_set changes;
    return apply(on, on.applied + 1, what, changes);
  }
  static transaction trees(std::size_t count, const std::string& prefix) {
    return {std::vector<operation>(
        count, kv_operation{.verb = kv_verb::get_tree, .key = prefix})};
  }
};

TEST_CASE_FIXTURE(documents, "tree reads copy and count only readable keys") {
  auto many = trees(64, "doc/");
  CHECK(check_tree_reads(on, many, &nobody));
  CHECK(read_transaction(on, many, &nobody).results.empty());
  CHECK(check_tree_reads(on, many, &narrow));
  CHECK(read_transaction(on, many, &narrow).results.size() == 64);
  CHECK(check_tree_reads(on, trees(30, "doc/"), nullptr));
  CHECK(check_tree_reads(on, many, nullptr).failure().code == errc::too_large);
}

TEST_CASE_FIXTURE(documents, "a logged transaction skips a forbidden tree") {
  auto forbidden = trees(64, "doc/1");
  REQUIRE(bound_tree_reads(on, forbidden, &narrow));
  auto applied = run(forbidden);
  CHECK((applied.accepted && applied.results.empty()));
  auto partly_readable = trees(64, "doc/");
  CHECK_FALSE(bound_tree_reads(on, partly_readable, &narrow));
}

TEST_CASE_FIXTURE(documents, "a transaction's own writes count in its trees") {
  auto mixed = trees(63, "new/");
  mixed.operations.insert(
      mixed.operations.begin(),
      kv_operation{.key = "new/a", .value = std::string(1 << 20, 'v')});
  CHECK_FALSE(bound_tree_reads(on, mixed, nullptr));
}

} // namespace tree_reads_test
