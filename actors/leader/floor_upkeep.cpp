#include "actors/leader/floor_upkeep.hpp"

#include "actors/leader/time_limits.hpp"
#include "storage/state/discovery/floors.hpp"

namespace praetor::actors {
namespace {

constexpr std::size_t decay_ticks = model::floor_decay_delay / tombstone_tick;

// After a failure, the next tick or change tries again.
void propose_shrinks(session_expirer_ptr self,
                     const std::vector<model::floor_shrink>& commands) {
  self->state.shrinks_in_flight += commands.size();
  for (const auto& command : commands)
    propose_as_leader(
        self, command,
        [self](const model::outcome& outcome) {
          --self->state.shrinks_in_flight;
          if (outcome.failure.code == errc::ok)
            forget_replaced_instances(self);
        },
        [self](caf::error&) { --self->state.shrinks_in_flight; });
}

} // namespace

void age_floors(session_expirer_ptr self, const storage::state& newest) {
  auto& state = self->state;
  const auto& floors = floors_of(newest);
  auto& indexes = state.floor_indexes;
  indexes.push_back(storage::newest_index(newest));
  // A server that is still replaying its log has the sizes of long ago.
  state.earlier_floors.push_back(
      state.readers->can_serve_stale_reads() ? newest.floors : nullptr);
  if (state.earlier_floors.size() > decay_ticks + 1)
    state.earlier_floors.pop_front();
  forget_replaced_instances(self);
  if (state.leads && indexes.size() > decay_ticks) {
    auto commands = floors.decay(indexes[indexes.size() - 1 - decay_ticks]);
    // An instance that passes briefly in a total failure is no scale-down.
    std::erase_if(commands, [&](const model::floor_shrink& command) {
      return std::ranges::any_of(state.earlier_floors, [&](const auto& table) {
        return table && !table->has_passing(command.pool);
      });
    });
    propose_shrinks(self, commands);
  }
  if (std::ssize(indexes) <= model::floor_memory / tombstone_tick)
    return;
  if (state.leads && !floors.overdue(indexes.front()).empty())
    propose_quietly(self, model::floor_expire{indexes.front()},
                    "expire the failed instances of health floors");
  indexes.pop_front();
}

void forget_replaced_instances(session_expirer_ptr self) {
  const auto& state = self->state;
  if (!state.leads || state.shrinks_in_flight > 0)
    return;
  static const storage::floor_table no_floors;
  auto newest = state.readers->state.newest();
  const auto& earlier = state.earlier_floors.front();
  propose_shrinks(
      self, floors_of(*newest).replacements(earlier ? *earlier : no_floors,
                                            storage::newest_index(*newest)));
}

} // namespace praetor::actors
