#include "protocol/model/migration/fence.hpp"

namespace praetor::model {

forward_step step_before_sending(const migration* current, bool is_write) {
  if (!current)
    return forward_step::execute_locally;
  if (is_write ? current->pauses_writes()
               : current->phase == migration_phase::sealed)
    return forward_step::wait;
  return current->is_consul_home() ? forward_step::send
                                   : forward_step::execute_locally;
}

forward_step step_after_response(const migration& sent_under,
                                 const migration* current, bool is_write) {
  PRAETOR_ASSERT(sent_under.is_consul_home());
  if (!has_same_home(sent_under, current))
    return is_write ? forward_step::in_doubt : forward_step::execute_locally;
  PRAETOR_ASSERT(current->is_consul_home());
  return current->phase == migration_phase::sealed ? forward_step::wait
                                                   : forward_step::respond;
}

bool has_same_home(const migration& earlier, const migration* current) {
  return current && current->created == earlier.created &&
         current->epoch == earlier.epoch;
}

} // namespace praetor::model
