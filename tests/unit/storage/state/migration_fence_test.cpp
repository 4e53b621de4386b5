#include "protocol/model/migration/fence.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/migration/record.hpp"

#include <doctest/doctest.h>

namespace migration_fence_test {
namespace {

using namespace praetor;
using enum model::forward_step;
using enum model::migration_phase;

struct migrating_state {
  storage::state state;

  model::outcome run(const model::command& command) {
    model::change_set changes;
    return storage::apply(state, state.applied + 1, command, changes);
  }
  model::migration enter(model::migration_phase phase) {
    auto record = state.migration ? *state.migration : model::migration();
    record.consul.addresses = {"http://127.0.0.1:8500"};
    record.phase = phase;
    REQUIRE(run(put_migration(record)).accepted);
    return *state.migration;
  }
};

TEST_CASE_FIXTURE(migrating_state, "only the home of a migration takes keys") {
  for (auto phase :
       {coexisting, copying, draining, sealed, cut_over, rolling_back}) {
    enter(phase);
    CHECK((run(model::kv_operation{.key = "a"}).failure ==
           storage::fenced_write()) == (phase != cut_over));
    CHECK(run(model::catalog_deregister{"n"}).failure.code == errc::ok);
  }
}

TEST_CASE_FIXTURE(migrating_state, "a migration record is check-and-set") {
  auto outdated = enter(coexisting);
  auto current = enter(cut_over);
  CHECK(!run(put_migration(outdated)).accepted);
  storage::state_decoder decoder;
  REQUIRE(decoder.feed(storage::state_encoder(state).next()));
  auto restored = std::move(decoder).finish();
  REQUIRE(restored);
  CHECK(*restored->migration == current);
}

TEST_CASE_FIXTURE(migrating_state, "no write is acknowledged after the seal") {
  auto sent_under = enter(coexisting);
  auto check_write = [&](model::migration_phase phase,
                         model::forward_step before,
                         model::forward_step after) {
    auto record = enter(phase);
    CHECK(step_before_sending(&record, true) == before);
    CHECK(step_after_response(sent_under, &record, true) == after);
  };
  check_write(draining, model::forward_step::wait, respond);
  check_write(sealed, model::forward_step::wait, model::forward_step::wait);
  check_write(coexisting, model::forward_step::send, respond); // abandoned
  check_write(cut_over, execute_locally, in_doubt);
  check_write(rolling_back, model::forward_step::wait, in_doubt);
  check_write(coexisting, model::forward_step::send, in_doubt);
  CHECK(step_after_response(sent_under, nullptr, false) == execute_locally);
}

} // namespace
} // namespace migration_fence_test
