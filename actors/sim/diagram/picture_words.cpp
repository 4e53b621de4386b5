#include "actors/sim/diagram/picture_words.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <map>
#include <utility>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t lines_max = 6;

// From the space to the tilde, in thousandths of the size.
constexpr short widths[] = {
    278, 278, 355, 556, 556,  889, 667, 191, 333, 333, 389, 584, 278, 333,
    278, 278, 556, 556, 556,  556, 556, 556, 556, 556, 556, 556, 278, 278,
    584, 584, 584, 556, 1015, 667, 667, 722, 722, 667, 611, 778, 722, 278,
    500, 667, 556, 833, 722,  778, 667, 778, 722, 667, 611, 722, 667, 944,
    667, 667, 611, 278, 278,  278, 469, 556, 333, 556, 556, 500, 556, 556,
    278, 556, 556, 222, 222,  500, 222, 833, 556, 556, 556, 556, 333, 500,
    278, 556, 500, 722, 500,  500, 500, 334, 260, 334, 584};
static_assert(std::size(widths) == '~' - ' ' + 1);

// Of characters beyond ASCII. Few are wider, apart from those of East Asia.
constexpr short other_width = 700;

constexpr std::string_view kinds[] = {"votes",     "heartbeats", "appends",
                                      "snapshots", "forwards",   "faults",
                                      "clients"};

} // namespace

std::string_view name_of(traffic type) {
  switch (type) {
  case traffic::vote:
    return "vote";
  case traffic::heartbeat:
    return "heartbeat";
  case traffic::append:
    return "append";
  case traffic::snapshot:
    return "snapshot";
  case traffic::forward:
    return "forward";
  case traffic::gossip:
    return "gossip";
  }
  PRAETOR_ASSERT(false);
}

std::string_view name_of(drawn_role role) {
  switch (role) {
  case drawn_role::follower:
    return "follower";
  case drawn_role::candidate:
    return "candidate";
  case drawn_role::leader:
    return "leader";
  case drawn_role::down:
    return "down";
  case drawn_role::paused:
    return "paused";
  }
  PRAETOR_ASSERT(false);
}

std::string seconds_since(instant begin, instant at) {
  char text[48];
  auto us = std::chrono::duration_cast<std::chrono::microseconds>(at - begin);
  std::snprintf(text, sizeof text, "%lld.%06lld",
                static_cast<long long>(us.count() / 1'000'000),
                static_cast<long long>(us.count() % 1'000'000));
  std::string out = text;
  out.erase(out.find_last_not_of('0') + 1);
  if (out.ends_with('.'))
    out.pop_back();
  return out;
}

std::string short_time(span time) {
  char text[32];
  if (time < 999500us) // what is rounded to less than a second
    std::snprintf(text, sizeof text, "%.0f ms", in_seconds(time) * 1000);
  else
    std::snprintf(text, sizeof text, "%.1f s", in_seconds(time));
  return text;
}

span round_time(span time, span distance) {
  span unit = 1us;
  while (unit * 10 <= distance)
    unit *= 10;
  return (time + unit - 1ns) / unit * unit;
}

double text_width(std::string_view text, double size) {
  double sum = 0;
  for (auto c : text) {
    auto byte = static_cast<unsigned char>(c);
    if (c >= ' ' && c <= '~')
      sum += widths[c - ' '];
    else if ((byte & 0xC0) != 0x80) // the first byte of a character
      sum += other_width;
  }
  return sum * size / 1000;
}

std::vector<std::string> wrap(std::string_view text, double width,
                              double size) {
  std::vector<std::string> lines;
  std::string line;
  auto end = [&] {
    if (!line.empty())
      lines.push_back(std::exchange(line, {}));
  };
  while (!text.empty() && lines.size() < lines_max) {
    auto length = std::min(text.find_first_of(" \n"), text.size());
    auto word = std::string(text.substr(0, length));
    if (text_width(line + " " + word, size) > width)
      end();
    line += (line.empty() ? "" : " ") + word;
    if (length < text.size() && text[length] == '\n')
      end();
    text.remove_prefix(std::min(length + 1, text.size()));
  }
  end();
  if (!text.empty() || lines.size() > lines_max) {
    lines.resize(lines_max);
    lines.back() += " ...";
  }
  return lines;
}

namespace {

using links = std::vector<std::vector<bool>>;

// Groups of nodes that reach one another and nobody else, without `bridge`;
// nothing when the nodes do not fall into groups.
std::vector<std::vector<std::size_t>>
groups_of(const links& is_cut, std::optional<std::size_t> bridge) {
  std::vector<std::vector<std::size_t>> groups;
  for (std::size_t i = 0; i < is_cut.size(); ++i) {
    if (i == bridge)
      continue;
    auto mine = std::find_if(groups.begin(), groups.end(), [&](auto& one) {
      return !is_cut[i][one[0]] && !is_cut[one[0]][i];
    });
    (mine == groups.end() ? *groups.emplace(mine) : *mine).push_back(i);
  }
  std::vector<std::size_t> group(is_cut.size());
  for (std::size_t g = 0; g < groups.size(); ++g)
    for (auto i : groups[g])
      group[i] = g;
  for (std::size_t i = 0; i < is_cut.size(); ++i)
    for (std::size_t j = 0; j < is_cut.size(); ++j) {
      auto apart = i != bridge && j != bridge && group[i] != group[j];
      if (i != j && is_cut[i][j] != apart)
        return {};
    }
  return groups;
}

std::string join(const std::vector<std::vector<std::size_t>>& groups,
                 const std::vector<std::string>& names) {
  std::string text = "cut";
  for (auto& one : groups) {
    if (&one != &groups[0])
      text += " |";
    for (auto i : one)
      text += " " + names[i];
  }
  return text;
}

// The node that hears no other, or that no other hears, if that is all.
std::string describe_deaf(const links& is_cut,
                          const std::vector<std::string>& names,
                          std::size_t count) {
  auto n = is_cut.size();
  if (n < 3 || count != n - 1)
    return {};
  for (std::size_t i = 0; i < n; ++i) {
    std::size_t in = 0;
    std::size_t out = 0;
    for (std::size_t j = 0; j < n; ++j) {
      in += is_cut[j][i];
      out += is_cut[i][j];
    }
    if (in == count)
      return "cut all -> " + names[i];
    if (out == count)
      return "cut " + names[i] + " -> all";
  }
  return {};
}

} // namespace

std::string describe_cuts(const links& is_cut,
                          const std::vector<std::string>& names) {
  std::size_t count = 0;
  std::string pairs;
  for (std::size_t i = 0; i < is_cut.size(); ++i)
    for (std::size_t j = 0; j < is_cut.size(); ++j)
      if (is_cut[i][j] && ++count <= 2)
        pairs += (count > 1 ? ", " : "") + names[i] + " -> " + names[j];
  if (count == 0)
    return {};
  if (auto groups = groups_of(is_cut, std::nullopt); groups.size() > 1)
    return join(groups, names);
  for (std::size_t i = 0; i < is_cut.size(); ++i)
    if (auto groups = groups_of(is_cut, i); groups.size() > 1)
      return join(groups, names) + ", " + names[i] + " reaches all";
  if (auto deaf = describe_deaf(is_cut, names, count); !deaf.empty())
    return deaf;
  return "cut " + pairs +
         (count > 2 ? " and " + std::to_string(count - 2) + " more" : "");
}

std::string check_only(const std::vector<std::string>& only,
                       const std::vector<std::string>& nodes) {
  for (auto& word : only) {
    if (std::find(std::begin(kinds), std::end(kinds), word) !=
            std::end(kinds) ||
        std::find(nodes.begin(), nodes.end(), word) != nodes.end())
      continue;
    std::string allowed;
    for (auto& one : nodes)
      allowed += one + ", ";
    for (auto& one : kinds)
      allowed += (&one == &kinds[std::size(kinds) - 1] ? "or " : "") +
                 std::string(one) +
                 (&one == &kinds[std::size(kinds) - 1] ? "" : ", ");
    return "\"" + word + "\" must be one of " + allowed;
  }
  return {};
}

namespace {

// Keeps the nodes of these names, or all, and what concerns no others.
void keep_nodes(recorded_run& run, const std::vector<std::string>& only) {
  auto is_named = [&](const std::string& name) {
    return std::find(only.begin(), only.end(), name) != only.end();
  };
  auto all = std::none_of(run.nodes.begin(), run.nodes.end(), is_named);
  std::map<std::size_t, std::size_t> places;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < run.nodes.size(); ++i)
    if (all || is_named(run.nodes[i])) {
      places[i] = names.size();
      names.push_back(run.nodes[i]);
    }
  run.nodes = std::move(names);
  std::erase_if(run.messages, [&](auto& x) {
    return !places.contains(x.from) || !places.contains(x.to);
  });
  for (auto& x : run.messages)
    x.from = places[x.from], x.to = places[x.to];
  std::erase_if(run.roles, [&](auto& x) { return !places.contains(x.node); });
  for (auto& x : run.roles)
    x.node = places[x.node];
  std::erase_if(run.faults,
                [&](auto& x) { return x.node && !places.contains(*x.node); });
  for (auto& x : run.faults)
    if (x.node)
      x.node = places[*x.node];
}

} // namespace

recorded_run select(recorded_run run, const std::vector<std::string>& only) {
  keep_nodes(run, only);
  auto has = [&](std::string_view kind) {
    return std::find(only.begin(), only.end(), kind) != only.end();
  };
  if (std::none_of(std::begin(kinds), std::end(kinds), has))
    return run;
  std::erase_if(run.messages, [&](auto& x) {
    return !has(std::string(name_of(x.type)) + "s");
  });
  if (!has("faults"))
    run.faults.clear();
  if (!has("clients"))
    run.operations.clear();
  return run;
}

} // namespace praetor::actors::sim
