#pragma once

// Decides where everything in a picture lies. The result is shapes with classes
// for the style, and texts for the reader who points at them.

#include "actors/sim/diagram/picture.hpp"

namespace praetor::actors::sim {

inline constexpr double page_width = 1200;

struct page_box {
  double x = 0;
  double y = 0;
  double width = 0;
  double height = 0;
  std::string look; // classes
  std::string hint;
};

struct page_line {
  double x1 = 0;
  double y1 = 0;
  double x2 = 0;
  double y2 = 0;
  std::string look;
  std::string hint;
  bool has_head = false; // an arrow
  bool is_lost = false;  // ends in a cross
};

struct page_text {
  double x = 0; // of its begin
  double y = 0; // of its baseline
  double width = 0;
  std::string look;
  std::string text;
  std::string hint;
};

/// In the order in which it is drawn.
struct page_layout {
  double height = 0;
  std::vector<page_box> boxes;
  std::vector<page_line> lines;
  std::vector<page_text> texts;
};

page_layout lay_out(const recorded_run& run, const picture_options& options);

/// The number of lines that requests, for example, stand on: each takes the
/// first one with room, so that no two overlap.
class page_shelves {
public:
  explicit page_shelves(std::size_t most) : most_(most) {}
  /// Nothing when there is no room.
  std::optional<std::size_t> take(double from, double upto);
  std::size_t used() const { return taken_.size(); }
  std::size_t refused() const { return refused_; }

private:
  struct stretch {
    double from = 0;
    double upto = 0;
  };
  std::size_t most_;
  std::size_t refused_ = 0;
  std::vector<std::vector<stretch>> taken_;
};

} // namespace praetor::actors::sim
