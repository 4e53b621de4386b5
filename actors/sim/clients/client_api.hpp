#pragma once

// The API of a simulated server: an HTTP session without HTTP. Writes go to the
// leader, reads are answered from the published state after the confirmation
// that their consistency needs, and blocking queries wait in the real actor.

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/serving/cache/response_cache.hpp"

#include <functional>

namespace praetor::actors::sim {

/// The answer to a client.
struct told {
  enum kind : std::uint8_t {
    done,     // answered; the fields below have the answer
    refused,  // certainly without effect, because of `why`
    in_doubt, // may take effect, or may not
  };
  kind is = in_doubt;
  error why{errc::ok, ""};
  model::outcome outcome;    // of a write
  model::read_answer answer; // of a read
  modify_index index = 0;    // of a watch
  std::optional<std::string> value;
};

/// A client's request.
struct asked {
  enum kind : std::uint8_t { write, read, watch, renew };
  kind is = read;
  model::command command; // write
  model::read_query query;
  http::consistency level = http::consistency::leader;
  modify_index index = 0; // watch: wait for a newer one
  span wait{};
  session_id session; // renew
  std::function<void(const told&)> answer;
};

using asked_ptr = std::shared_ptr<const asked>;

using client_api_actor =
    caf::typed_actor<caf::reacts_to<at::call, asked_ptr>,
                     // The answer to a blocking query.
                     caf::reacts_to<at::watch, actors::watch_answer>>;

struct client_api_parts {
  client_api_parts() = default;
  cluster_client_actor cluster;
  blocking_queries_actor watches;
  std::shared_ptr<shared_state> readers;
  clock* time = nullptr;
  std::function<model::read_answer(const storage::state&,
                                   const model::read_query&)>
      evaluate = storage::evaluate;
};

struct client_api_state : client_api_parts {
  client_api_state() = default;
  static inline const char* name = "client_api";

  std::uint64_t next_number = 1;
  std::map<std::uint64_t, asked_ptr> watching;
};

using client_api_ptr = io::pinned_ptr<client_api_actor, client_api_state>;

client_api_actor::behavior_type
client_api(client_api_ptr self, std::shared_ptr<client_api_parts> parts);

} // namespace praetor::actors::sim

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::sim::asked_ptr)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::sim::client_api_parts>)
