#pragma once

// Writes the lines of the audit log, on a thread of its own: a slow disk holds
// up the clients who wait for their lines, and nobody else.

#include "actors/base/log_file.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/metrics/metrics.hpp"
#include "protocol/base/wall_time.hpp"

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace praetor::actors {

/// Lines that may wait for the disk; further ones are lost. A line
/// has some 500 bytes, and never more than a few parts of
/// `http::audit_text_bytes_max`.
inline constexpr long audit_lines_max = 4096;

/// How often the log says that lines are lost.
inline constexpr span audit_loss_told_every = std::chrono::minutes(1);

/// Counts the lines that a file lacks.
inline constexpr const char* audit_loss_metric = "audit.lost";

/// Local.
struct audit_request {
  std::string line;
  instant now{}; // for the metric
  /// Shared by all lines that wait, which thereby are counted.
  std::shared_ptr<const bool> place;
};

/// Why the request must not go on, or `errc::ok`. Local.
struct audit_receipt {
  error refusal{errc::ok, {}};
};

using audit_writer_actor = caf::typed_actor<
    caf::replies_to<at::save, audit_request>::with<audit_receipt>>;

/// The files of the audit log, each with its own policy for what cannot be
/// written.
class audit_files {
public:
  /// Opens all of them, and makes their folders. Null if the log is off.
  static result<std::shared_ptr<audit_files>> open(const audit_settings& wanted,
                                                   wall_ns now);

  /// Whether some file must have every line.
  bool is_enforced() const;
  /// Returns why the line is not in a file that must have it. `lost` grows by
  /// the number of files that lack it.
  status write(std::string_view line, wall_ns now, std::uint64_t& lost);

private:
  struct sink {
    std::string name;
    log_file file;
    bool is_enforced = false;
    std::uint64_t lost = 0; // since that was told
    wall_ns told = 0;
  };
  static void tell(sink& of, const error& why, wall_ns now);

  std::vector<sink> sinks_;
};

struct audit_writer_state {
  audit_writer_state() = default;
  static inline const char* name = "audit_writer";
  std::shared_ptr<audit_files> files;
  std::shared_ptr<metrics_registry> measured;
};

using audit_writer_ptr =
    audit_writer_actor::stateful_pointer<audit_writer_state>;

/// Blocks while it writes, so it is spawned detached.
audit_writer_actor::behavior_type
audit_writer(audit_writer_ptr self, std::shared_ptr<audit_files> files,
             std::shared_ptr<metrics_registry> measured);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::audit_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::audit_receipt)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::audit_files>)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::metrics_registry>)
