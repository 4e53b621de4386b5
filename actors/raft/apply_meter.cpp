#include "actors/raft/apply_meter.hpp"

#include "actors/raft/kv_shard.hpp"
#include "actors/raft/state_applier.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using apply_meter_actor = caf::typed_actor<caf::reacts_to<at::tick>>;

struct apply_meter_state {
  apply_meter_state() = default;
  static inline const char* name = "apply_meter";

  instant sampled_at;
  span busy{};
};

using apply_meter_ptr = io::pinned_ptr<apply_meter_actor, apply_meter_state>;

void schedule_apply_sample(apply_meter_ptr self, io::loop& on) {
  self->state.sampled_at = on.now();
  on.remind(self, std::chrono::seconds(1), at::tick::value);
}

double apply_saturation(apply_meter_state& state, const io::loop& on) {
  auto loads = on.loads();
  auto busy =
      loads[state_applier_state::name].busy + loads[kv_shard_state::name].busy;
  const std::chrono::duration<double> elapsed = on.now() - state.sampled_at;
  return std::clamp((busy - std::exchange(state.busy, busy)) / elapsed, 0.0,
                    1.0);
}

} // namespace

void spawn_apply_meter(caf::actor_system& system, io::loop& apply_loop,
                       metrics_recorder metrics) {
  auto* on = &apply_loop;
  auto meter = [=](apply_meter_ptr self) -> apply_meter_actor::behavior_type {
    schedule_apply_sample(self, *on);
    return {[=](at::tick) {
      metrics.sample("raft.thread.fsm.saturation",
                     apply_saturation(self->state, *on));
      schedule_apply_sample(self, *on);
    }};
  };
  io::spawn_on(system, on, meter);
}

} // namespace praetor::actors
