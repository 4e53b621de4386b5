#pragma once

// The words and numbers in a picture.

#include "actors/sim/diagram/picture.hpp"

#include <string_view>

namespace praetor::actors::sim {

std::string_view name_of(traffic type);
std::string_view name_of(drawn_role role);

/// Seconds such as "12.3456", without zeros at the end.
std::string seconds_since(instant begin, instant at);
/// "850 ms" or "12.3 s".
std::string short_time(span time);
/// The time with as few digits as tell it from its neighbours at that distance.
span round_time(span time, span distance);

/// The width of a text in Helvetica or Arial, in pixels.
double text_width(std::string_view text, double size);
/// Lines of at most that width. Only the first few are kept.
std::vector<std::string> wrap(std::string_view text, double width, double size);

/// Which nodes cannot reach which, in the words of scripts, such as
/// "cut a b | c". `is_cut[a][b]` is about messages from a to b.
std::string describe_cuts(const std::vector<std::vector<bool>>& is_cut,
                          const std::vector<std::string>& names);

/// The part of the run that the options leave, with all its nodes.
recorded_run select(recorded_run run, const std::vector<std::string>& only);

} // namespace praetor::actors::sim
