#include "http/cli/commands.hpp"
#include "http/cli/migrate/assessment.hpp"
#include "http/cli/text.hpp"

#include <boost/json/value_from.hpp>

#include <array>

namespace praetor::http::cli {
namespace {

constexpr std::chrono::minutes assessment_request_timeout{1};
constexpr std::size_t report_width = 80;

struct finding_texts {
  const char* label;
  const char* verdict; // if this is the most severe finding
  const char* advice;
  int exit_code;
};

const finding_texts& texts_of(finding_kind kind) {
  static constexpr std::array<finding_texts, 3> texts{{
      {"blocker", "blocked", "Resolve the blockers before you migrate.", 2},
      {"unread", "incomplete", "Some records could not be read.", 2},
      {"warning", "ready", "Nothing prevents the migration.", 0},
  }};
  return texts.at(static_cast<std::size_t>(kind));
}

const finding_texts& verdict_of(const assessment& report) {
  return texts_of(report.findings.empty() ? finding_kind::warning
                                          : report.findings.front().kind);
}

boost::json::value assessment_json(const assessment& report) {
  boost::json::array findings;
  for (const auto& finding : report.findings)
    findings.push_back({{"Severity", texts_of(finding.kind).label},
                        {"Subject", finding.subject},
                        {"Detail", finding.detail}});
  return {{"Version", report.version},
          {"Datacenter", report.datacenter},
          {"Node", report.node},
          {"Counts", boost::json::value_from(report.counts)},
          {"Findings", findings},
          {"Verdict", verdict_of(report).verdict}};
}

std::string assessment_text(const assessment& report) {
  std::vector<row> counts;
  counts.reserve(report.counts.size());
  for (const auto& [name, count] : report.counts)
    counts.push_back({"", name, std::to_string(count)});
  auto text = printable("Consul " + report.version + ", datacenter " +
                        report.datacenter) +
              "\n" + columns(counts) + "\n\n";
  for (auto finding : report.findings) {
    // Validation errors are indented lists.
    std::erase(finding.detail, '\t');
    std::ranges::replace(finding.detail, '\n', ' ');
    text += std::string(texts_of(finding.kind).label) + ": " +
            printable(finding.subject) + "\n" +
            wrapped(printable(finding.detail), 2, report_width) + "\n";
  }
  const auto& verdict = verdict_of(report);
  return text +
         wrapped("Only the settings of the agent " + printable(report.node) +
                     " were read. Run 'praetor validate' on the configuration "
                     "of each host.",
                 0, report_width) +
         "\nVerdict: " + verdict.verdict + ". " + verdict.advice;
}

} // namespace

int migrate_check(call& command) {
  if (auto code = command.parse())
    return *code;
  if (auto excess = command.excess(1); !excess.empty())
    return command.refuse(excess);
  if (!command.arguments().empty()) {
    if (command.how.address)
      return command.refuse("Cannot specify both ADDRESS and -http-addr");
    command.how.address = command.arguments().front();
  }
  const auto* consul = command.connect();
  if (consul == nullptr)
    return 1;
  auto report = assess_consul([&](const std::string& target) {
    return consul->call(
        {.target = target, .timeout = assessment_request_timeout});
  });
  if (!report)
    return command.refuse("Failed to assess Consul: " +
                          printable(report.failure().text));
  command.report(assessment_json(*report));
  command.say(assessment_text(*report));
  return verdict_of(*report).exit_code;
}

} // namespace praetor::http::cli
