#pragma once

// Makes answers that take long, so that no loop stands still meanwhile: it runs
// on CAF's pool. A large one is shared by all who ask for it while somebody
// still reads it.

#include "actors/messages/read_interfaces.hpp"
#include "actors/serving/cache/unsent_answers.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <unordered_map>

namespace praetor::actors {

struct long_reader_state {
  long_reader_state() = default;
  static inline const char* name = "long_reader";

  struct made {
    modify_index version = 0;
    http::rendered head; // the answer without its body
    std::weak_ptr<const std::string> body;
  };
  unsent_answers* unsent = nullptr; // null: nobody counts them
  std::unordered_map<std::string, made> shared;
};

using long_reader_ptr =
    caf::stateful_actor<long_reader_state, long_reader_actor::base>*;

long_reader_actor::behavior_type long_reader(long_reader_ptr self,
                                             unsent_answers* unsent);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::unsent_answers*)
