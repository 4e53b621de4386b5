#pragma once

// Plays stories, in the simulator and in a lab.

#include "actors/sim/run.hpp"
#include "actors/sim/scenario/testbed.hpp"

namespace praetor::actors::sim {

struct played {
  /// The step that failed and why; empty when none did.
  std::string failure;
  std::uint64_t hash = 0;
  std::uint64_t seed = 0;
  std::size_t steps = 0;
  span time{};
  recorded_run recorded;
  std::string callers; // the summary of the profile `applications`
  bool passed() const { return failure.empty(); }
};

struct play_options {
  trace::line_sink lines;
  bool records = false; // for a picture
  injected_faults injected = {};
};

/// In a world of its own, which has no other faults than those of the story.
played play(const std::vector<step>& story, const play_options& chosen = {});

/// The steps in a file, however it was saved. The error names the file.
result<std::vector<step>> read_script(const std::string& path);

std::string no_such_node(const node_name& name);

/// Carries out the steps of one scenario.
class player {
public:
  /// Notes requests and their answers in the recording, if there is one.
  explicit player(testbed& where, recording* film = nullptr,
                  storm* faults = nullptr)
      : bed_(where), film_(film), storm_(faults) {}

  /// Empty, or why the step failed.
  std::string perform(const step& what);
  std::optional<std::size_t> find(const node_name& name);

private:
  using number = std::size_t;

  /// The leader of the latest term.
  std::optional<number> leader();
  std::string act(const step_action& what);
  std::string await_leader(span at_most);
  void remember_leader();
  void record(const step& what, instant began, const std::string& why);

  // -- play_faults.cpp
  struct fault_maker;
  std::string make_fault(const step_action& what);

  // -- play_expect.cpp
  std::string expect(const expect_step& what);
  std::string check(const expectation& what);
  std::string check_client(const expect_client_step& what);
  std::string check_states();
  /// Sends a request and waits for its answer.
  told ask(const client_step& what, span at_most);

  testbed& bed_;
  recording* film_;
  storm* storm_;
  told last_answer_;
  std::map<std::string, number> names_;
  std::optional<number> last_leader_;
  std::optional<std::uint64_t> first_term_;
};

/// The time between two looks at what is waited for.
inline constexpr span expectation_look = std::chrono::milliseconds(5);

} // namespace praetor::actors::sim
