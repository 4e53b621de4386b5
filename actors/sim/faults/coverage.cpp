#include "actors/sim/faults/coverage.hpp"

#include <sstream>

namespace praetor::actors::sim {
namespace {

constexpr std::array<std::pair<const char*, const char*>, situations> columns =
    {{{"all", "any state"},
      {"no leader", "there was no leader"},
      {"election", "a server was a candidate"},
      {"two leaders", "a deposed leader had not stepped down yet"},
      {"transfer", "a leadership transfer was in progress"},
      {"uncommitted", "a leader had uncommitted entries"},
      {"unsaved", "a server had entries that were not yet on disk"},
      {"reads", "reads were waiting for a quorum"},
      {"snapshot", "a snapshot was being sent"},
      {"down", "a server was down"},
      {"paused", "a server was paused"},
      {"cut", "a link between servers was cut"},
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
      never += "- `" + fault + "`: never injected\n";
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
  return "# Fault coverage\n\n" + title +
         "\n\n"
         "Each cell counts how often a fault was injected in a cluster "
         "state:\n\n" +
         legend + "\n" + head + "\n" + rule + "\n" + rows +
         "\n"
         "## Combinations not covered\n\n" +
         (never.empty() ? "Every fault was injected in every state.\n" : never);
}

} // namespace praetor::actors::sim
