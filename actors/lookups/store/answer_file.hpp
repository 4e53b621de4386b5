#pragma once

// The file DATA_DIR/last-answers, through which the saved answers survive a
// restart.

#include "actors/lookups/store/answer_store.hpp"
#include "actors/messages/atoms.hpp"
#include "storage/disk/disk.hpp"

#include <caf/typed_actor.hpp>

namespace praetor::actors {

inline constexpr const char* answer_file_name = "last-answers";

/// A reading of the clocks that outlast a process.
struct host_time {
  std::string boot_id; // empty: unknown
  span since_boot{};
  span since_epoch{};
  instant steady; // of the agent's own clock
};

/// The wall clock counts only across a reboot, and not if it has gone back.
span time_between(const host_time& earlier, const host_time& later);

/// Any thread may use it.
class answer_file {
public:
  answer_file(std::shared_ptr<answer_store> answers,
              std::shared_ptr<storage::disk> disk, std::string directory,
              std::function<host_time()> read_time);

  /// Logs and removes a file that is damaged or belongs to another agent.
  /// Returns false in that case.
  bool load();
  /// Returns the size of the file.
  result<std::size_t> save();

private:
  status decode(std::string_view bytes);

  std::shared_ptr<answer_store> answers_;
  std::shared_ptr<storage::disk> disk_;
  std::string directory_;
  std::function<host_time()> read_time_;
  std::mutex writing_;
};

/// Saves the file, and responds with its size; 0 after a failure.
using answer_writer_actor =
    caf::typed_actor<caf::replies_to<at::save>::with<std::uint64_t>>;

answer_writer_actor spawn_answer_writer(caf::actor_system& system,
                                        std::shared_ptr<answer_file> file);

} // namespace praetor::actors
