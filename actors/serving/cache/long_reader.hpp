#pragma once

// Makes answers that take long, so that no loop stands still meanwhile: it runs
// on CAF's pool. A large one is shared by all who ask for it while somebody
// still reads it.

#include "actors/messages/read_interfaces.hpp"
#include "actors/serving/cache/unsent_answers.hpp"
#include "protocol/base/fair/fair_queue.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <unordered_map>

namespace praetor::actors {

/// Queued reads of one loop. A change can wake this many blocking queries.
inline constexpr std::size_t long_reads_max = 65'536;

struct long_reader_state {
  long_reader_state() = default;
  static inline const char* name = "long_reader";

  struct made {
    modify_index version = 0;
    http::rendered head; // the answer without its body
    std::weak_ptr<const std::string> body;
  };
  struct queued_read {
    long_read read;
    caf::typed_response_promise<http::rendered_ptr> promise;
    quota_lease lease;
  };
  fair_queue<queued_read> queue; // a tick is pending unless it is empty
  fair_quota quota{long_reads_max};
  unsent_answers* unsent = nullptr; // null: nobody counts them
  std::unordered_map<std::string, made> shared;
};

using long_reader_ptr =
    caf::stateful_actor<long_reader_state, long_reader_actor::base>*;

long_reader_actor::behavior_type long_reader(long_reader_ptr self,
                                             unsent_answers* unsent);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::unsent_answers*)
