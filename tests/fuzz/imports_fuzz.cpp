// Any bytes as a peering command and as a snapshot record of a peer. Whatever a
// command stores must be readable from a snapshot.

#include "http/records/definitions/later_records.hpp"
#include "storage/state/peering/snapshot.hpp"
#include "storage/state/peering/table.hpp"

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string bytes(data, data + size);
  storage::state state(1);
  auto run = [&](const std::string& change) {
    model::change_set changes;
    auto outcome = storage::apply(state, state.applied + 1,
                                  model::peering_command{change}, changes);
    PRAETOR_ASSERT(outcome.failure.code == errc::ok || changes.empty());
  };
  run(model::encode_peering_change(
      model::peering_put{{.id = "a", .name = "a"}}));
  if (auto extended = state; restore_peering_record(extended, bytes))
    catalog_of(extended, "a").check_invariants();
  auto change = model::decode_peering_change(bytes);
  auto* batch = change ? std::get_if<model::peering_import>(&*change) : nullptr;
  if (batch != nullptr &&
      (!check_import(*batch) || !http::check_imported_json(*batch)))
    return 0;
  run(bytes);
  run(bytes);
  catalog_of(state, "a").check_invariants();
  storage::state copy(1);
  copy.applied = state.applied;
  each_peering_record_from(state, "", [&](auto&, auto& record) {
    auto restored = restore_peering_record(copy, record);
    PRAETOR_ASSERT(restored);
    return true;
  });
  return 0;
}
