#include "actors/sim/applications/report.hpp"

#include <fmt/core.h>

#include <istream>

namespace praetor::actors::sim {

std::span<const known_failure> known_failures() {
  static constexpr known_failure failures[] = {
      {"bad_definition", "one bad definition affects a host's other files"},
  };
  return failures;
}

void caller_report::add(const caller_report& other) {
  answers += other.answers;
  observed += other.observed;
  with_dead_instance += other.with_dead_instance;
  without_healthy_instance += other.without_healthy_instance;
  with_error += other.with_error;
  for (const auto& [name, runs] : other.known)
    known[name] += runs;
}

std::string caller_report::summary() const {
  if (answers == 0)
    return {};
  auto text = fmt::format(
      "  callers     {} answers in {:.0f} s, summed over the callers\n"
      "  wrong       {:.0f} s with a dead instance, {:.0f} s without a healthy "
      "one, {:.0f} s with an error\n",
      answers, in_seconds(observed), in_seconds(with_dead_instance),
      in_seconds(without_healthy_instance), in_seconds(with_error));
  for (const auto& [name, about] : known_failures())
    if (auto runs = known.find(std::string(name)); runs != known.end())
      text +=
          fmt::format("  known       {} ({}): {}\n", name, runs->second, about);
  return text;
}

std::string caller_report::encode() const {
  auto line =
      fmt::format("{} {} {} {} {} {}", answers, observed.count(),
                  with_dead_instance.count(), without_healthy_instance.count(),
                  with_error.count(), known.size());
  for (const auto& [name, runs] : known)
    line += fmt::format(" {} {}", name, runs);
  return line;
}

caller_report caller_report::decode(std::istream& line) {
  caller_report report;
  line >> report.answers;
  for (auto* time : {&report.observed, &report.with_dead_instance,
                     &report.without_healthy_instance, &report.with_error}) {
    span::rep nanoseconds = 0;
    line >> nanoseconds;
    *time = span(nanoseconds);
  }
  std::size_t count = 0;
  line >> count;
  for (std::string name; count > 0 && line >> name; --count)
    line >> report.known[name];
  return report;
}

} // namespace praetor::actors::sim
