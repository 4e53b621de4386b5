#include "actors/leader/coordinate_batcher.hpp"

#include "actors/base/log_line.hpp"
#include "actors/writes/submit.hpp"

namespace praetor::actors {
namespace {

void propose(coordinate_batcher_ptr self,
             const model::coordinate_update& batch) {
  submit(self, self->state.cluster,
         admit(batch, command_origin::server, *self->state.readers),
         [](const model::outcome& done) {
           if (done.failure.code != errc::ok)
             log::warn(
                 "agent.server.coordinate: Batch update failed: error=\"{}\"",
                 done.failure.text);
         });
}

void flush(coordinate_batcher_ptr self) {
  auto& state = self->state;
  if (auto many = std::exchange(state.dropped, 0))
    log::warn("agent.server.coordinate: Discarded coordinate updates: "
              "number_discarded={} allowed={}",
              many, coordinates_waiting_max);
  model::coordinate_update batch;
  for (auto& [whose, place] : std::exchange(state.waiting, {})) {
    batch.updates.push_back({whose.first, whose.second, place});
    if (batch.updates.size() == model::coordinate_batch_max)
      propose(self, std::exchange(batch, {}));
  }
  if (!batch.updates.empty())
    propose(self, batch);
}

void take(coordinate_batcher_ptr self, const model::node_coordinate& one) {
  auto& state = self->state;
  std::pair whose(one.node, one.segment);
  bool is_new = !state.waiting.contains(whose);
  if (is_new && state.waiting.size() >= coordinates_waiting_max) {
    ++state.dropped;
    return;
  }
  bool first = state.waiting.empty();
  state.waiting.insert_or_assign(std::move(whose), one.place);
  if (first)
    state.time->remind(self, state.period, at::flush::value);
}

} // namespace

coordinate_batcher_actor::behavior_type
coordinate_batcher(coordinate_batcher_ptr self,
                   std::shared_ptr<coordinate_batcher_parts> parts) {
  static_cast<coordinate_batcher_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.time && self->state.cluster);
  return {
      [=](at::update, const model::node_coordinate& one) { take(self, one); },
      [=](at::flush) { flush(self); },
  };
}

} // namespace praetor::actors
