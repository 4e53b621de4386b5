#pragma once

// How a session has the audit log written: a line is in its file before the
// client gets the answer. Where the log is off, none of this is there.

#include "actors/serving/http/audit_writer.hpp"
#include "http/routes/audit.hpp"

#include <unordered_map>

namespace praetor::actors {

/// Whoever has a token that nobody could be asked about is unknown for so long.
inline constexpr span holder_doubt = std::chrono::seconds(10);

/// What the sessions of one loop share. Outlives them.
struct audit_trail {
  audit_writer_actor writer;
  bool is_enforced = false; // a request without a line must not go on
  std::shared_ptr<const bool> place = std::make_shared<const bool>(true);

  struct known_holder {
    http::token_holder who;
    instant until{};
  };
  /// By secret, as servers have told, where the state here does not say it.
  std::unordered_map<std::string, known_holder> holders;
};

/// The progress of an audited request. A request may skip stages.
enum class audit_stage : std::uint8_t {
  received,         ///< Execution has not been started by `audit_write`.
  executing,        ///< A disconnect now needs an entry of its own.
  logging_response, ///< The response waits for its entry.
  finished,         ///< The entry is written or lost; the response may be sent.
};

/// The data for the audit log entries of one request.
struct audit_note {
  http::audit_facts facts;
  audit_stage stage = audit_stage::received;
};

} // namespace praetor::actors
