#pragma once

// The typed handle of the actor that makes those answers which take long.

#include "actors/messages/atoms.hpp"
#include "actors/messages/client_presence.hpp"
#include "actors/messages/shared_state.hpp"
#include "http/rendered.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/replies_to.hpp>
#include <caf/typed_actor.hpp>

#include <functional>
#include <optional>

namespace praetor::actors {

/// The rights of whoever reads.
struct reader_rights {
  result<model::rights> who = model::rights();
  bool lists_need_rights = false;
};

/// Jobs of each size have their own queue. They take milliseconds, tens of
/// milliseconds, and longer.
enum class job_size : std::uint8_t { small, large, huge };
inline constexpr std::size_t job_sizes = 3;

/// The size of a job that makes one pass over a body.
constexpr job_size size_of_body_job(std::size_t bytes) {
  constexpr std::size_t small_bytes_max = 1U << 20;
  constexpr std::size_t large_bytes_max = 16U << 20;
  if (bytes <= small_bytes_max)
    return job_size::small;
  return bytes <= large_bytes_max ? job_size::large : job_size::huge;
}

/// Returns true once no client waits for the job any more.
using cancel_check = std::function<bool()>;

/// A job that builds a response on CAF's pool. Its functions run on other
/// threads, so they must own what they use. Local.
struct long_read {
  /// Returns null if it stops because it was canceled.
  std::function<http::rendered_ptr(const cancel_check&)> run;
  std::function<job_size()> size = [] { return job_size::small; };
  /// Pending jobs with the same key run only once. Empty: never shared.
  std::string key = {};
  /// The response also serves later jobs with this key, while its body exists.
  bool is_reusable = false;
  client_id client{};
  std::optional<presence_ref> presence = {}; // none: the read is always needed
};

using long_reader_actor = caf::typed_actor<
    caf::replies_to<at::read, long_read>::with<http::rendered_ptr>>;

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::http::rendered_ptr)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::long_read)
