#pragma once

// Where moments lie on a page whose rows go on like lines of text.
//
// The distance between two moments grows with the logarithm of the time between
// them. `grain` is the time below which it grows evenly: as small as the number
// of rows allows, so that a short run shows the flight of each message, and a
// storm has an even scale in which only quiet stretches are short.

#include "protocol/base/time.hpp"

#include <vector>

namespace praetor::actors::sim {

struct axis_limits {
  double width = 1100;  // of a row
  std::size_t rows = 4; // at most
};

class picture_axis {
public:
  /// `moments` are those when something happens.
  picture_axis(std::vector<instant> moments, instant from, instant upto,
               const axis_limits& limits);

  struct place {
    std::size_t row = 0;
    double x = 0; // 0 to the width
  };
  place at(instant when) const;
  /// The moment at a place.
  instant when(const place& where) const;

  struct stretch {
    instant from{};
    instant upto{};
  };
  const std::vector<stretch>& rows() const { return rows_; }

  /// Stretches without events that are long against the space they get.
  const std::vector<stretch>& folds() const { return folds_; }
  bool is_folded(instant when) const;
  /// From a moment to the next fold; from inside a fold, what follows it.
  stretch unfolded_from(instant when) const;
  span grain() const { return grain_; }

private:
  struct knot {
    instant when{};
    double at = 0; // from the first row's begin, all rows in one line
  };
  void place_knots();
  void break_rows();
  double line_at(instant when) const;

  axis_limits limits_;
  span grain_{};
  std::vector<knot> knots_;
  std::vector<double> breaks_; // where rows begin, and where the last ends
  std::vector<stretch> rows_;
  std::vector<stretch> folds_;
};

} // namespace praetor::actors::sim
