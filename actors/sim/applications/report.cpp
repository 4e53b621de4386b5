#include "actors/sim/applications/report.hpp"

#include <fmt/core.h>

#include <istream>

namespace praetor::actors::sim {

void caller_report::add(const caller_report& other) {
  answers += other.answers;
  observed += other.observed;
  with_dead_instance += other.with_dead_instance;
  without_healthy_instance += other.without_healthy_instance;
  with_error += other.with_error;
}

std::string caller_report::summary() const {
  if (answers == 0)
    return {};
  return fmt::format(
      "  callers     {} answers in {:.0f} s, summed over the callers\n"
      "  wrong       {:.0f} s with a dead instance, {:.0f} s without a healthy "
      "one, {:.0f} s with an error\n",
      answers, in_seconds(observed), in_seconds(with_dead_instance),
      in_seconds(without_healthy_instance), in_seconds(with_error));
}

std::string caller_report::encode() const {
  return fmt::format("{} {} {} {} {}", answers, observed.count(),
                     with_dead_instance.count(),
                     without_healthy_instance.count(), with_error.count());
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
  return report;
}

} // namespace praetor::actors::sim
