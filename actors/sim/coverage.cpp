#include "actors/sim/coverage.hpp"

#include <sstream>

namespace praetor::actors::sim {
namespace {

constexpr std::array<std::pair<const char*, const char*>, situations> columns =
    {{{"all", "the fault happened"},
      {"no leader", "nobody led"},
      {"election", "a server stood for election"},
      {"two leaders", "a deposed leader did not know it yet"},
      {"transfer", "a leader was handing over"},
      {"uncommitted", "a leader had entries that were not committed"},
      {"unsaved", "a server had entries that were not on its disk"},
      {"reads", "reads waited for a quorum"},
      {"snapshot", "a snapshot was being sent"},
      {"down", "a server was down"},
      {"paused", "a server stood still"},
      {"cut", "a path between servers was cut"},
      {"full", "a disk was full"}}};

} // namespace

void coverage::add(const coverage& more) {
  for (auto& [fault, counts] : more.met_)
    for (std::size_t i = 0; i < situations; ++i)
      met_[fault][i] += counts[i];
}

std::string coverage::encode() const {
  std::string out;
  for (auto& [fault, counts] : met_) {
    out += fault;
    for (auto one : counts)
      out += " " + std::to_string(one);
    out += "\n";
  }
  return out;
}

coverage coverage::decode(const std::string& lines) {
  coverage out;
  std::istringstream in(lines);
  for (std::string fault; in >> fault;)
    for (auto& one : out.met_[fault])
      in >> one;
  return out;
}

std::string coverage::page(const std::string& title,
                           const std::vector<std::string>& possible) const {
  std::string head = "| fault |", rule = "|---|", legend, rows, never;
  for (auto [name, meaning] : columns) {
    head += std::string(" ") + name + " |";
    rule += "--:|";
    legend += std::string("- **") + name + "**: " + meaning + "\n";
  }
  for (auto& fault : possible)
    if (!met_.contains(fault))
      never += "- `" + fault + "`: at all\n";
  for (auto& [fault, counts] : met_) {
    std::string missed;
    rows += "| `" + fault + "` |";
    for (std::size_t i = 0; i < situations; ++i) {
      rows += counts[i] == 0 ? " |" : " " + std::to_string(counts[i]) + " |";
      if (counts[i] == 0)
        missed += (missed.empty() ? "" : ", ") + std::string(columns[i].first);
    }
    rows += "\n";
    if (!missed.empty())
      never += "- `" + fault + "`: " + missed + "\n";
  }
  return "# What a hunt covered\n\n" + title +
         "\n\nEach number counts the faults of its row that began while\n\n" +
         legend + "\n" + head + "\n" + rule + "\n" + rows +
         "\n## What never happened\n\n" +
         (never.empty() ? "Each fault has met each state.\n" : never);
}

} // namespace praetor::actors::sim
