#pragma once

// Parses scenarios: text with one step per line, words separated by blanks, and
// comments after `#`. docs/reference/scenarios.md has the grammar.

#include "actors/sim/traffic.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace praetor::actors::sim {

/// Room for the most steps, as a storm's story has them.
inline constexpr std::size_t script_bytes_max = 512 * 1024;
/// The limit after each `repeat` is expanded.
inline constexpr std::size_t script_steps_max = 10'000;
inline constexpr std::uint64_t script_repeats_max = 1'000;
inline constexpr std::size_t script_depth_max = 4;
/// Nobody uses Raft clusters with more voters.
inline constexpr std::uint64_t script_nodes_max = 9;

/// A node's letter, `leader` for the leader at the moment of the step, or a
/// name from an earlier `remember`.
using node_name = std::string;

// -- the cluster, before the first other step --------------------------------

struct nodes_step {
  std::uint64_t count = 3;
};
struct seed_step {
  std::uint64_t seed = 1;
};
struct profile_step {
  std::string name; // of the storm
};
/// The clients and the final checks of the seed's run, without its faults.
struct storm_step {};

// -- time --------------------------------------------------------------------

struct wait_step {
  span time{};
  bool is_skipped = false; // a lab does not wait for it
};
struct wait_leader_step {
  span time_max = std::chrono::seconds(10);
};

// -- the network -------------------------------------------------------------

/// Two or more groups that cannot reach one another. Nodes in none of them
/// reach all.
struct cut_step {
  std::vector<std::vector<node_name>> groups;
};
struct cut_one_way_step {
  node_name from;
  node_name to;
};
struct isolate_step {
  node_name node;
};
/// Splits the others into two halves that only this node reaches.
struct bridge_step {
  node_name node;
};
struct heal_step {};

/// `[next N] [KIND] [from NODE] [to NODE]`; without any of it, all messages.
struct message_choice {
  std::optional<std::uint64_t> next;
  std::optional<traffic> kind;
  std::optional<node_name> from;
  std::optional<node_name> to;
};
struct chance_step {
  double share = 0; // 0 to 1
  message_choice of;
};
struct loss_step : chance_step {};
struct duplicate_step : chance_step {};
struct reorder_step : chance_step {};
/// These messages take ten times as long.
struct straggle_step : chance_step {};
struct delay_step {
  span least{};
  span most{};
  message_choice of;
};
struct slow_step {
  node_name from;
  node_name to;
  span time{};
};

// -- nodes, clocks and disks -------------------------------------------------

struct crash_step {
  node_name node;
};
struct restart_step {
  node_name node;
};
struct pause_step {
  node_name node;
  std::optional<span> time; // none: until `resume`
};
struct resume_step {
  node_name node;
};
struct clock_step {
  node_name node;
  span by{}; // may be negative
};
struct drift_step {
  node_name node;
  double share = 0; // 0.05: the clock gains 5%; may be negative
};
enum class disk_state : std::uint8_t { ok, full, failing_sync, rot, slow };
struct disk_step {
  node_name node;
  disk_state state = disk_state::ok;
  span time{}; // of each save on a slow one
};
struct transfer_step {
  std::optional<node_name> to;
};
/// One fault of the seed's storm, as it was drawn after so many other draws.
struct strike_step {
  std::string fault;
  std::uint64_t draws = 0;
};
/// A day's storm has drawn fewer numbers.
inline constexpr std::uint64_t strike_draws_max = 100'000'000;
struct remember_step {
  node_name node; // usually leader
  std::string as;
};

// -- clients -----------------------------------------------------------------

enum class client_verb : std::uint8_t { get, put, cas, remove, list };
struct client_step {
  client_verb what = client_verb::get;
  std::string key;
  std::string value;           // put and cas
  std::uint64_t index = 0;     // cas
  std::optional<node_name> on; // the node to ask; none: any that answers
  bool is_stale = false;       // get and list
};

// -- expectations; the scenario fails when one does not hold -----------------

struct expect_client_step {
  client_step what;
  bool fails = false;
  /// The value after `=`. `= nothing` expects an absent key instead.
  std::optional<std::string> value;
  bool is_nothing = false;
};
struct expect_leader_step {
  bool exists = true;
};
struct expect_leader_is_step {
  node_name node;
  bool is = true;
};
/// The leader is the same as at the last expectation about a leader or the last
/// `wait leader`.
struct expect_same_leader_step {};
struct expect_terms_step {
  std::uint64_t most = 0; // terms begun since the first leader
};
struct expect_state_equal_step {};
struct expect_up_step {
  node_name node;
  bool is = true; // false: it stopped or crashed
};

using expectation =
    std::variant<expect_client_step, expect_leader_step, expect_leader_is_step,
                 expect_same_leader_step, expect_terms_step,
                 expect_state_equal_step, expect_up_step>;

struct expect_step {
  /// The time in which it must come true; none: it must hold at once.
  std::optional<span> within;
  expectation what;
};

using step_action =
    std::variant<nodes_step, seed_step, profile_step, storm_step, wait_step,
                 wait_leader_step, cut_step, cut_one_way_step, isolate_step,
                 bridge_step, heal_step, loss_step, duplicate_step,
                 reorder_step, straggle_step, delay_step, slow_step, crash_step,
                 restart_step, pause_step, resume_step, clock_step, drift_step,
                 disk_step, transfer_step, strike_step, remember_step,
                 client_step, expect_step>;

struct step {
  std::size_t line = 0;
  std::string text; // the line, for reports
  step_action what;
};

/// The facts of earlier lines on which later words depend.
struct script_names {
  std::uint64_t nodes = nodes_step().count;
  std::set<std::string> remembered = {};
};

/// What the first steps say of the cluster.
struct script_setup {
  std::uint64_t nodes = nodes_step().count;
  std::uint64_t seed = seed_step().seed;
  std::string profile; // empty: the usual one
  bool has_storm = false;
};
bool is_setup(const step_action& what);
script_setup setup_of(const std::vector<step>& story);

/// The steps in order, with each `repeat` expanded. An error names the line,
/// the column, the word and what was allowed there.
result<std::vector<step>> parse_script(std::string_view text);
/// More steps of a story that has begun.
result<std::vector<step>> parse_script(std::string_view text,
                                       script_names& known);

} // namespace praetor::actors::sim
