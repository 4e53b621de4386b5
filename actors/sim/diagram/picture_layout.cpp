#include "actors/sim/diagram/picture_layout.hpp"

#include "actors/sim/diagram/picture_axis.hpp"
#include "actors/sim/diagram/picture_words.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// Sizes in pixels. A picture of any run fits on a screen of this height.
constexpr double screen = 1060;
constexpr double left = 76;
constexpr double width = page_width - left - 20;
constexpr double lane = 30;
constexpr double shelf = 16;
constexpr double small = 10; // of most texts
constexpr double row_gap = 16;
constexpr double moment_gap = 92;  // between two times
constexpr double fold_column = 12; // arrows in a fold are so far apart
constexpr std::size_t fault_shelves = 3;
constexpr std::size_t request_shelves = 6;

// With more arrows in a row they are a grey mass. Then neighbours of one kind
// are drawn as one.
constexpr std::size_t arrows_max = 240;

// Votes are news only so near to a change of role. A node that nobody hears
// asks for votes for ever, as a leader tries for ever to reach one that is
// down.
constexpr span news_near = 20ms;

class score {
public:
  score(const recorded_run& run, const picture_options& options);
  page_layout finish();

private:
  struct extent {
    double from = 0;
    double upto = 0;
  };
  std::optional<extent> in_row(instant from, instant upto) const;
  std::string time(instant at) const { return seconds_since(run_.begin, at); }
  std::string times(instant from, instant upto) const;
  double node_at(std::size_t node) const {
    return y_ + lane * double(node) + 21;
  }
  double nodes_end() const { return y_ + lane * double(run_.nodes.size()); }

  void box(const extent& x, double y, double height, std::string look,
           std::string hint);
  void text(double x, double y, std::string what, std::string look,
            double size = small);
  bool label(page_shelves& where, double x, double y, const std::string& what,
             const std::string& look);
  void end_shelves(const page_shelves& shelves, std::string name);

  void add_head();
  void add_legend();
  void add_row();
  void add_cluster_faults();
  void add_times();
  void add_moments(page_shelves& labels, double x, double distance);
  void add_lane(std::size_t node);
  void add_roles(std::size_t node, page_shelves& labels);
  void add_node_faults(std::size_t node, page_shelves& labels);
  struct sum {
    const drawn_message* first = nullptr;
    std::size_t count = 0;
  };
  std::vector<sum> sum_up(double column) const;
  void add_messages();
  void add_arrow(const drawn_message& what, std::size_t count);
  void add_requests();

  const recorded_run& run_;
  picture_axis axis_;
  std::size_t row_ = 0;
  double y_ = 0;
  page_layout out_;
};

double thickness(drawn_role role) {
  if (role == drawn_role::leader)
    return 8;
  return role == drawn_role::follower ? 2 : role == drawn_role::down ? 0.4 : 5;
}

// When something happens that the reader should see. Other stretches are
// folded.
std::vector<instant> moments_of(const recorded_run& run) {
  std::vector<instant> changes;
  for (auto& one : run.roles)
    changes.push_back(one.at);
  std::sort(changes.begin(), changes.end());
  auto is_news = [&](const drawn_message& one) {
    if (one.is_lost)
      return false;
    if (one.type != traffic::vote)
      return one.type != traffic::heartbeat;
    auto near =
        std::lower_bound(changes.begin(), changes.end(), one.sent - news_near);
    return near != changes.end() && *near <= one.sent + news_near;
  };
  auto all = changes;
  for (auto& one : run.messages)
    if (is_news(one)) {
      all.push_back(one.sent);
      all.push_back(one.received);
    }
  for (auto& one : run.faults) {
    all.push_back(one.from);
    all.push_back(one.upto);
  }
  for (auto& one : run.operations) {
    all.push_back(one.invoked);
    if (one.returned)
      all.push_back(*one.returned);
  }
  return all;
}

axis_limits limits_of(const recorded_run& run) {
  auto row = shelf * double(1 + fault_shelves + request_shelves) +
             lane * double(run.nodes.size()) + row_gap;
  auto rows = static_cast<std::size_t>((screen - 70) / row);
  return {width, std::max<std::size_t>(rows, 2)};
}

score::score(const recorded_run& run, const picture_options& options)
    : run_(run),
      axis_(moments_of(run), run.begin + options.from,
            options.upto ? std::min(run.begin + *options.upto, run.end)
                         : run.end,
            limits_of(run)) {}

std::optional<score::extent> score::in_row(instant from, instant upto) const {
  auto& row = axis_.rows()[row_];
  if (upto < row.from || from >= row.upto)
    return std::nullopt;
  return extent{left + (from < row.from ? 0 : axis_.at(from).x),
                left + (upto >= row.upto ? width : axis_.at(upto).x)};
}

std::string score::times(instant from, instant upto) const {
  return time(from) + " s" + (upto > from ? " to " + time(upto) + " s" : "");
}

void score::box(const extent& x, double y, double height, std::string look,
                std::string hint) {
  out_.boxes.push_back({x.from, y, std::max(x.upto - x.from, 1.5), height,
                        std::move(look), std::move(hint)});
}

void score::text(double x, double y, std::string what, std::string look,
                 double size) {
  auto wide = text_width(what, size);
  out_.texts.push_back({x, y, wide, std::move(look), std::move(what), {}});
}

// Leaves the text out if there is no room; whoever points at its subject still
// reads it.
bool score::label(page_shelves& where, double x, double y,
                  const std::string& what, const std::string& look) {
  auto wide = text_width(what, small);
  x = std::min(x, left + width - wide);
  if (!where.take(x - 2, x + wide + 4))
    return false;
  text(x, y, what, look);
  return true;
}

// Names what stands on the shelves, and says how much found no room.
void score::end_shelves(const page_shelves& shelves, std::string name) {
  if (shelves.used() > 0)
    text(16, y_ + 10, std::move(name), "faint");
  if (auto more = shelves.refused(); more > 0) {
    text(16, y_ + shelf + 10, "+" + std::to_string(more) + " more", "faint");
    out_.texts.back().hint = "Use --from and --until to zoom in";
  }
  y_ += shelf * double(shelves.used());
}

// -- above the nodes ---------------------------------------------------------

void score::add_head() {
  text(16, 24, run_.title, "title", 15);
  y_ = 30;
  for (auto& line : wrap(run_.failure, page_width - 32, 11)) {
    y_ += 14;
    text(16, y_, line, "failure", 11);
  }
  add_legend();
  y_ += 28;
}

void score::add_legend() {
  double x = 16;
  auto y = y_ + 14;
  auto say = [&](std::string_view what) {
    text(x, y + 3, std::string(what), "faint");
    x += text_width(what, small) + 16;
  };
  for (auto role :
       {drawn_role::leader, drawn_role::candidate, drawn_role::follower,
        drawn_role::paused, drawn_role::down}) {
    auto thick = thickness(role);
    box({x, x + 22}, y - thick / 2, thick, "role " + std::string(name_of(role)),
        {});
    x += 27;
    say(name_of(role));
  }
  x += 8;
  for (auto type : {traffic::vote, traffic::append, traffic::snapshot,
                    traffic::forward, traffic::heartbeat}) {
    page_line sample{x, y, x + 24, y, "m " + std::string(name_of(type)), {}};
    sample.has_head = true;
    out_.lines.push_back(sample);
    x += 29;
    say(name_of(type));
  }
  page_line lost{x, y, x + 20, y, "m append", {}};
  lost.is_lost = true;
  out_.lines.push_back(lost);
  x += 29;
  say("lost");
  say("The time axis stretches busy intervals and collapses idle ones.");
}

void score::add_cluster_faults() {
  page_shelves shelves(fault_shelves);
  for (auto& one : run_.faults) {
    auto x = in_row(one.from, one.upto);
    if (one.node || !x)
      continue;
    auto hint = one.text + ", " + times(one.from, one.upto);
    auto wide = text_width(one.text, small) + 8;
    auto fits = x->upto - x->from >= wide;
    auto at =
        fits ? x->from + 4 : std::min(x->upto + 4, left + width - wide + 4);
    auto on =
        shelves.take(std::min(x->from, at - 2), std::max(x->upto, at + wide));
    if (!on)
      continue;
    auto y = y_ + shelf * double(*on);
    box(*x, y, shelf - 3, "f band", hint);
    text(at, y + 10, one.text, fits ? "f in" : "f");
    out_.texts.back().hint = hint;
  }
  end_shelves(shelves, "faults");
  y_ += 2;
}

// Time stands below the nodes: a moment now and then, how long each fold is,
// and more moments where there is room.
void score::add_times() {
  page_shelves labels(1);
  add_moments(labels, 0, 3 * moment_gap);
  for (auto& one : axis_.folds()) {
    auto x = in_row(one.from, one.upto);
    if (!x || x->upto - x->from < 24)
      continue;
    box({x->from + 3, x->upto - 3}, y_ + 4, nodes_end() - y_ - 4, "fold",
        "idle, " + times(one.from, one.upto));
    auto& row = axis_.rows()[row_];
    auto what = "+" + short_time(std::min(one.upto, row.upto) -
                                 std::max(one.from, row.from));
    auto middle = (x->from + x->upto - text_width(what, small)) / 2;
    label(labels, std::max(left, middle), nodes_end() + 11, what, "faint");
  }
  add_moments(labels, moment_gap, moment_gap);
}

// A moment inside a fold would contradict the length that the fold states.
void score::add_moments(page_shelves& labels, double x, double distance) {
  for (; x < width - 30; x += distance) {
    auto here = axis_.when({row_, x});
    auto open = axis_.unfolded_from(here);
    auto begin = open.from == here ? x : axis_.at(open.from).x;
    auto beside = std::min(begin + moment_gap, width);
    auto room = std::min(axis_.when({row_, beside}), open.upto) - open.from;
    auto at = run_.begin + round_time(open.from - run_.begin, room);
    auto place = axis_.at(at);
    if (place.row != row_ || place.x > width - 30)
      continue;
    auto line = left + place.x;
    // Beside folds, which are long, a millisecond is exact enough.
    if (open.upto - open.from < 1ms && axis_.is_folded(open.from - 1ns))
      at = run_.begin + round_time(at - run_.begin, 1ms);
    if (label(labels, line + 2, nodes_end() + 11, time(at) + " s", "faint"))
      box({line, line + 1}, y_, nodes_end() + 12 - y_, "rule", {});
  }
}

// -- nodes -------------------------------------------------------------------

void score::add_roles(std::size_t node, page_shelves& labels) {
  struct part {
    drawn_role_change is;
    instant upto;
  };
  std::vector<part> parts;
  for (auto& one : run_.roles)
    if (one.node == node) {
      if (!parts.empty())
        parts.back().upto = one.at;
      parts.push_back({one, run_.end});
    }
  auto y = node_at(node);
  std::uint64_t led = 0;
  for (auto& [is, upto] : parts) {
    auto x = in_row(is.at, upto);
    if (!x || (upto == is.at))
      continue;
    auto name = std::string(name_of(is.role));
    auto thick = thickness(is.role);
    box(*x, y - thick / 2, thick, "role " + name,
        run_.nodes[node] + ": " + name + ", term " + std::to_string(is.term) +
            ", " + times(is.at, upto));
    if (is.role != drawn_role::leader || std::exchange(led, is.term) == is.term)
      continue;
    auto what = "leader, term " + std::to_string(is.term);
    for (auto at = x->from; at <= x->upto; at += 4)
      if (label(labels, at, y - 7, what, "strong"))
        break;
  }
  // Leaders first, as there may not be room for all.
  for (auto& [is, upto] : parts)
    if (auto x = in_row(is.at, upto); x && is.role != drawn_role::leader) {
      auto long_enough = x->upto - x->from > 14;
      if (is.role == drawn_role::down && long_enough)
        label(labels, x->from, y - 7, "down", "f");
      if (is.role == drawn_role::paused && long_enough)
        label(labels, x->from, y - 7, "paused", "f");
    }
}

void score::add_node_faults(std::size_t node, page_shelves& labels) {
  auto y = node_at(node);
  for (auto& one : run_.faults) {
    auto x = one.node == node ? in_row(one.from, one.upto) : std::nullopt;
    if (!x)
      continue;
    auto hint =
        run_.nodes[node] + ": " + one.text + ", " + times(one.from, one.upto);
    box(*x, y - 6, 12, one.upto > one.from ? "f band" : "f moment", hint);
    if (label(labels, x->from, y - 7, one.text, "f"))
      out_.texts.back().hint = hint;
  }
}

void score::add_lane(std::size_t node) {
  text(16, node_at(node) + 4, run_.nodes[node], "name", 12);
  page_shelves labels(1);
  add_node_faults(node, labels);
  add_roles(node, labels);
}

// Messages of one kind that would lie upon each other become one arrow.
std::vector<score::sum> score::sum_up(double column) const {
  using key = std::tuple<long, std::size_t, std::size_t, traffic, bool>;
  std::map<key, sum> all;
  auto& row = axis_.rows()[row_];
  for (auto& one : run_.messages) {
    if (one.sent < row.from || one.sent >= row.upto)
      continue;
    auto wide =
        axis_.is_folded(one.sent) ? std::max(column, fold_column) : column;
    auto x = std::lround(std::lround(axis_.at(one.sent).x / wide) * wide);
    auto& to = all[{x, one.from, one.to, one.type, one.is_lost}];
    if (to.count++ == 0)
      to.first = &one;
  }
  std::vector<sum> sums;
  for (auto& [_, one] : all)
    sums.push_back(one);
  return sums;
}

void score::add_messages() {
  auto sums = sum_up(1);
  for (double column = 2; sums.size() > arrows_max && column < 64; column *= 2)
    sums = sum_up(column);
  for (auto& one : sums)
    add_arrow(*one.first, one.count);
}

void score::add_arrow(const drawn_message& what, std::size_t count) {
  auto down = what.to > what.from ? 1 : -1;
  auto end = axis_.at(what.received);
  page_line made;
  made.x1 = left + axis_.at(what.sent).x;
  made.y1 = node_at(what.from) + 4 * down;
  made.x2 = end.row == row_ ? left + end.x : left + width + 4;
  made.y2 = node_at(what.to) - 4 * down;
  if (what.is_lost) {
    made.x2 = made.x1 + 6;
    made.y2 = made.y1 + (made.y2 - made.y1) * 0.6;
  }
  made.look = "m " + std::string(name_of(what.type));
  made.has_head = !what.is_lost;
  made.is_lost = what.is_lost;
  made.hint = run_.nodes[what.from] + " to " + run_.nodes[what.to] + ": " +
              std::string(name_of(what.type)) +
              (what.is_lost ? ", lost, " + times(what.sent, what.sent)
                            : ", " + times(what.sent, what.received));
  if (count > 1)
    made.hint += ", and " + std::to_string(count - 1) + " similar messages";
  out_.lines.push_back(std::move(made));
}

// -- requests ----------------------------------------------------------------

void score::add_requests() {
  page_shelves shelves(request_shelves);
  for (auto& one : run_.operations) {
    auto end = one.returned.value_or(run_.end);
    // One without an answer is open for ever; a short line says so.
    auto x = in_row(one.invoked, one.returned ? end : one.invoked);
    if (!x)
      continue;
    auto what = (one.who.empty() ? "" : one.who + ": ") + one.asked +
                (one.answer.empty() ? "" : " " + one.answer);
    auto hint = what + ", " + times(one.invoked, end);
    auto wide = text_width(what, small);
    auto begin = std::min(x->from, left + width - wide - 4);
    auto on = shelves.take(begin, std::max(begin + wide + 8, x->upto + 3));
    if (!on)
      continue;
    auto y = y_ + shelf * double(*on);
    std::string look = !one.returned   ? "open"
                       : one.succeeded ? "done"
                                       : "failed";
    text(begin + 2, y + 10, what, "c " + look);
    out_.texts.back().hint = hint;
    box({x->from, std::max(x->upto, x->from + 3)}, y + 12, 2, "c " + look,
        hint);
  }
  end_shelves(shelves, "clients");
}

void score::add_row() {
  add_cluster_faults();
  add_times();
  for (std::size_t node = 0; node < run_.nodes.size(); ++node)
    add_lane(node);
  add_messages();
  y_ = nodes_end() + 16;
  add_requests();
  y_ += row_gap;
}

page_layout score::finish() {
  add_head();
  for (row_ = 0; row_ < axis_.rows().size(); ++row_)
    add_row();
  out_.height = y_;
  return std::move(out_);
}

} // namespace

std::optional<std::size_t> page_shelves::take(double from, double upto) {
  auto has_room = [&](const std::vector<stretch>& one) {
    return std::none_of(one.begin(), one.end(), [&](auto& x) {
      return from < x.upto && x.from < upto;
    });
  };
  auto found = std::find_if(taken_.begin(), taken_.end(), has_room);
  if (found == taken_.end()) {
    if (taken_.size() == most_) {
      ++refused_;
      return std::nullopt;
    }
    found = taken_.emplace(taken_.end());
  }
  found->push_back({from, upto});
  return static_cast<std::size_t>(found - taken_.begin());
}

page_layout lay_out(const recorded_run& run, const picture_options& options) {
  auto chosen = select(run, options.only);
  return score(chosen, options).finish();
}

} // namespace praetor::actors::sim
