#pragma once

// Records a run for a picture. Faults are read off the state of the network and
// the disks, so that each has a begin and an end, whoever caused it.

#include "actors/sim/diagram/picture.hpp"
#include "actors/sim/world.hpp"

namespace praetor::actors::sim {

/// Servers are "a", "b", ... in stories and "0", "1", ... in seeds, as in what
/// both print.
std::vector<std::string> server_names(std::size_t count, bool by_letter);

class recording {
public:
  /// Observes the world until it is destroyed.
  recording(world& where, std::vector<std::string> names);

  /// Something that happened to the cluster, or to one server, now.
  void note_moment(std::string what, std::optional<std::size_t> who = {});
  /// A request of a story, with its answer, which came now.
  void note_request(instant invoked, std::string asked, std::string answer,
                    bool succeeded);

  /// Returns the recording; call it once, at the end.
  recorded_run take(std::string title, std::string failure);

private:
  struct lasting {
    std::string text; // empty: all is well
    instant since{};
  };
  void note_all();
  void note_role(std::size_t which);
  void note_disk(std::size_t which);
  void note_paths();
  void note_weather();
  /// What is wrong with this part of the cluster from now on.
  void note_state(std::size_t part, std::string text);
  void end_state(std::size_t part);
  void add_history();

  world& world_;
  recorded_run run_;
  std::vector<drawn_role_change> last_;
  /// Of each server's disk, then of cuts, slow paths and weather.
  std::vector<lasting> states_;
  std::vector<std::vector<bool>> cuts_;
  std::vector<std::vector<bool>> clogs_;
  weather sky_;
};

/// An answer in a few words, such as "= hello", "ok" or "refused".
std::string short_answer(const told& answer, bool is_read);

} // namespace praetor::actors::sim
