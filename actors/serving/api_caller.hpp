#pragma once

// On servers: sends the requests by which auth methods check credentials, such
// as reviews by Kubernetes, and returns the answers.

#include "actors/probes/probe.hpp"
#include "actors/runtime/loop.hpp"
#include "http/auth/key_cache.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/messages/atoms.hpp"
#include "protocol/base/fair/fair_quota.hpp"

#include <functional>
#include <map>
#include <vector>

namespace praetor::actors {

/// Time for one answer. Clients of the login wait no longer than a minute.
inline constexpr span api_call_time_max = std::chrono::seconds(10);
/// Logins that wait for answers. More would hold memory for services that do
/// not keep up.
inline constexpr std::size_t api_calls_max = 256;

using api_caller_actor = caf::typed_actor<
    /// Send the request. Local.
    caf::replies_to<at::call, http::api_call>::with<http::api_answer>,
    /// To itself: the numbered request has ended with this status and output.
    caf::reacts_to<at::report, std::uint64_t, std::string, std::string>>;

struct api_caller_parts {
  std::function<praetor::io::probe(const http::api_call&,
                                   praetor::io::probe_callback)>
      start_call;
};

struct api_caller_state {
  api_caller_state() = default;
  static inline const char* name = "api_caller";

  struct open_call {
    praetor::io::probe running;
    http::api_call call;
    /// Logins that need the same keys share one request.
    std::vector<caf::typed_response_promise<http::api_answer>> replies;
    std::vector<quota_lease> leases; // one for each reply
  };
  std::shared_ptr<api_caller_parts> parts;
  std::map<std::uint64_t, open_call> open;
  fair_quota waiting{api_calls_max};
  std::uint64_t last = 0;
  http::key_cache keys;
};

using api_caller_ptr = io::pinned_ptr<api_caller_actor, api_caller_state>;

api_caller_actor::behavior_type
api_caller(api_caller_ptr self, std::shared_ptr<api_caller_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::api_call)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::api_answer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::api_caller_parts>)
