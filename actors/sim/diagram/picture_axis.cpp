#include "actors/sim/diagram/picture_axis.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <cmath>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// The space that a gap of one grain gets, in pixels.
constexpr double grain_width = 5;
constexpr span grain_min = 60us;
constexpr double grain_growth = 1.15;

// A quiet stretch is folded if it is this long, also in grains.
constexpr span fold_min = 150ms;
constexpr double fold_grains_min = 25;

// Rows differ in length by at most this share.
constexpr double raggedness = 0.12;

double length_of(span gap, span grain) {
  return grain_width * std::log2(1 + static_cast<double>(gap.count()) /
                                         static_cast<double>(grain.count()));
}

} // namespace

picture_axis::picture_axis(std::vector<instant> moments, instant from,
                           instant upto, const axis_limits& limits)
    : limits_(limits) {
  PRAETOR_ASSERT(limits.width > 0 && limits.rows > 0);
  upto = std::max(upto, from + 1us);
  std::erase_if(moments, [&](instant at) { return at <= from || at >= upto; });
  moments.push_back(from);
  moments.push_back(upto);
  std::sort(moments.begin(), moments.end());
  moments.erase(std::unique(moments.begin(), moments.end()), moments.end());
  for (auto at : moments)
    knots_.push_back({at, 0});
  place_knots();
  break_rows();
  auto fold_least = std::max(
      fold_min, span{static_cast<std::int64_t>(
                    fold_grains_min * static_cast<double>(grain_.count()))});
  for (std::size_t i = 1; i < knots_.size(); ++i)
    if (knots_[i].when - knots_[i - 1].when >= fold_least)
      folds_.push_back({knots_[i - 1].when, knots_[i].when});
}

void picture_axis::place_knots() {
  auto most = limits_.width * static_cast<double>(limits_.rows);
  double grain = static_cast<double>(grain_min.count());
  do {
    grain_ = span{static_cast<std::int64_t>(grain)};
    for (std::size_t i = 1; i < knots_.size(); ++i)
      knots_[i].at = knots_[i - 1].at +
                     length_of(knots_[i].when - knots_[i - 1].when, grain_);
    grain *= grain_growth;
  } while (knots_.back().at > most);
}

// Rows are about equally long, end in the widest gap near their ends, and are
// stretched to the full width, as in justified text.
void picture_axis::break_rows() {
  auto total = knots_.back().at;
  auto count = std::clamp<std::size_t>(
      static_cast<std::size_t>(std::ceil(total / limits_.width)), 1,
      limits_.rows);
  auto length = total / static_cast<double>(count);
  breaks_ = {0};
  for (std::size_t row = 1; row < count; ++row) {
    auto best = length * static_cast<double>(row);
    auto least = best - length * raggedness / 2;
    auto most = best + length * raggedness / 2;
    double widest = 0;
    for (std::size_t i = 1; i < knots_.size(); ++i) {
      auto gap = knots_[i].at - knots_[i - 1].at;
      auto middle = knots_[i - 1].at + gap / 2;
      if (middle >= least && middle <= most && gap > widest) {
        widest = gap;
        best = middle;
      }
    }
    breaks_.push_back(best);
  }
  breaks_.push_back(total);
  for (std::size_t i = 0; i + 1 < breaks_.size(); ++i)
    rows_.push_back({when({i, 0}), when({i, limits_.width})});
}

bool picture_axis::is_folded(instant when) const {
  auto next = std::ranges::upper_bound(folds_, when, {}, &stretch::upto);
  return next != folds_.end() && next->from <= when;
}

picture_axis::stretch picture_axis::unfolded_from(instant when) const {
  auto next = std::ranges::upper_bound(folds_, when, {}, &stretch::upto);
  if (next != folds_.end() && next->from < when)
    when = (next++)->upto;
  return {when, next == folds_.end() ? knots_.back().when : next->from};
}

double picture_axis::line_at(instant when) const {
  when = std::clamp(when, knots_.front().when, knots_.back().when);
  auto next =
      std::upper_bound(knots_.begin(), knots_.end(), when,
                       [](instant at, const knot& x) { return at < x.when; });
  if (next == knots_.end())
    return knots_.back().at;
  auto& before = *std::prev(next);
  auto share = static_cast<double>((when - before.when).count()) /
               static_cast<double>((next->when - before.when).count());
  return before.at + share * (next->at - before.at);
}

picture_axis::place picture_axis::at(instant when) const {
  auto line = line_at(when);
  auto next = std::upper_bound(breaks_.begin() + 1, breaks_.end() - 1, line);
  auto row = static_cast<std::size_t>(next - breaks_.begin()) - 1;
  auto wide = breaks_[row + 1] - breaks_[row];
  return {row,
          std::clamp((line - breaks_[row]) / wide, 0.0, 1.0) * limits_.width};
}

instant picture_axis::when(const place& where) const {
  PRAETOR_ASSERT(where.row + 1 < breaks_.size());
  auto wide = breaks_[where.row + 1] - breaks_[where.row];
  auto line = breaks_[where.row] + where.x / limits_.width * wide;
  auto next =
      std::upper_bound(knots_.begin(), knots_.end(), line,
                       [](double at, const knot& x) { return at < x.at; });
  if (next == knots_.end())
    return knots_.back().when;
  auto& before = *std::prev(next);
  auto share = (line - before.at) / (next->at - before.at);
  return before.when +
         span{static_cast<std::int64_t>(
             share * static_cast<double>((next->when - before.when).count()))};
}

} // namespace praetor::actors::sim
