#pragma once

// Draws a recorded run as a page of fixed width that reads like a score: time
// runs to the right and goes on in the next row. Each node is a line that shows
// its role, messages are arrows, faults are bands, and requests stand below
// with their answers. Time is wide where much happens and folded where nothing
// does; a picture is about as high as a screen.

#include "actors/sim/traffic.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace praetor::actors::sim {

struct drawn_message {
  instant sent{};
  instant received{}; // meaningful unless lost
  std::size_t from = 0;
  std::size_t to = 0;
  traffic type = traffic::forward;
  bool is_lost = false;
};

enum class drawn_role : std::uint8_t {
  follower,
  candidate, // also during the pre-vote
  leader,
  down,
  paused,
};

/// The node's role and term from this moment on.
struct drawn_role_change {
  instant at{};
  std::size_t node = 0;
  drawn_role role = drawn_role::follower;
  std::uint64_t term = 0;
};

/// Something that is wrong for a while, such as a cut or a full disk, or that
/// happens at one moment, such as a clock's leap.
struct drawn_fault {
  instant from{};
  instant upto{};                  // equal to `from`: a moment
  std::optional<std::size_t> node; // none: the network, or the whole cluster
  std::string text;
};

struct drawn_operation {
  instant invoked{};
  std::optional<instant> returned; // none: there was no answer
  std::string who;                 // empty in stories, which have one client
  std::string asked;
  std::string answer;
  bool succeeded = false;
};

struct recorded_run {
  std::string title;
  std::string failure; // empty for a run that passed
  std::vector<std::string> nodes;
  std::vector<drawn_message> messages; // by the time when they were sent
  std::vector<drawn_role_change> roles;
  std::vector<drawn_fault> faults;
  std::vector<drawn_operation> operations;
  instant begin{};
  instant end{};
};

/// What to look at closer.
struct picture_options {
  span from{};              // since the run's begin
  std::optional<span> upto; // else to the run's end
  /// Names of nodes, and kinds: votes, heartbeats, appends, snapshots,
  /// forwards, faults, clients. Without a name of a node all nodes are drawn,
  /// without a kind everything.
  std::vector<std::string> only;
};

/// Empty, or why `only` cannot be drawn with these nodes.
std::string check_only(const std::vector<std::string>& only,
                       const std::vector<std::string>& nodes);

/// An SVG file for paper, and for light and dark screens.
std::string draw(const recorded_run& run, const picture_options& options = {});

/// An HTML file with the same picture, which explains what the pointer is on
/// and hides what the reader does not want to see.
std::string draw_page(const recorded_run& run,
                      const picture_options& options = {});

} // namespace praetor::actors::sim
