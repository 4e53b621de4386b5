#include "protocol/health/agent_report.hpp"

#include "protocol/base/bytes.hpp"

#include <algorithm>
#include <set>

namespace praetor::health {
namespace {

// Gossip's wire version, and stream kinds that its own codec does not use.
constexpr std::string_view report_prefix = "\x01\x40";
constexpr std::string_view receipt_prefix = "\x01\x41";
constexpr std::size_t report_bytes_max = 32 << 10;

// Unlike `printable`, this also rules out invalid UTF-8 and bidirectional text.
std::string bounded_ascii(std::string_view text, std::size_t bytes_max) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const unsigned char byte : text.substr(0, bytes_max + 1))
    if (byte == '\n' || byte == '\t')
      out += ' ';
    else if (byte < ' ' || byte > '~')
      out += {'\\', 'x', digits[byte >> 4], digits[byte & 15]};
    else
      out += static_cast<char>(byte);
  return out.size() > bytes_max ? out.substr(0, bytes_max - 3) + "..." : out;
}

void drop_excess_problems(std::vector<agent_problem>& problems) {
  std::set<std::string> checks;
  std::vector<agent_problem> firsts;
  std::vector<agent_problem> repeats;
  for (auto& problem : problems) {
    const bool is_first = checks.insert(problem.check).second;
    (is_first ? firsts : repeats).push_back(std::move(problem));
  }
  problems = std::move(firsts);
  problems.insert(problems.end(), repeats.begin(), repeats.end());
  problems.resize(report_problems_max - 1);
  problems.push_back({severity::note, "unexamined",
                      "Further problems on {hosts} are not shown.",
                      "Read /v1/agent/jobs or the log of that agent."});
}

} // namespace

std::vector<agent_problem> bound_problems(std::vector<agent_problem> problems) {
  std::ranges::stable_sort(problems, {}, &agent_problem::level);
  if (problems.size() > report_problems_max)
    drop_excess_problems(problems);
  for (auto& problem : problems) {
    problem.check = bounded_ascii(problem.check, problem_check_bytes_max);
    problem.what = bounded_ascii(problem.what, problem_text_bytes_max);
    problem.advice = bounded_ascii(problem.advice, problem_text_bytes_max);
  }
  return problems;
}

bool is_agent_report(std::string_view stream) {
  return stream.starts_with(report_prefix) && stream.size() <= report_bytes_max;
}

std::string encode_report(const agent_report& report) {
  std::string stream(report_prefix);
  byte_writer out(stream);
  out.bytes(report.node);
  out.bytes(report.node_id);
  out.varint(report.problems.size());
  for (const auto& problem : report.problems) {
    out.u8(static_cast<std::uint8_t>(problem.level));
    out.bytes(problem.check);
    out.bytes(problem.what);
    out.bytes(problem.advice);
    out.varint(problem.seconds);
  }
  return stream;
}

// Both decoders ignore trailing bytes, so that later releases can add fields.
std::optional<agent_report> decode_report(std::string_view stream) {
  if (!is_agent_report(stream))
    return {};
  byte_reader in(stream.substr(report_prefix.size()));
  agent_report report{in.bytes(), in.bytes(), {}};
  auto count = in.varint();
  if (count > report_problems_max)
    return {};
  for (; count > 0; --count)
    report.problems.push_back(
        {std::min(static_cast<severity>(in.u8()), severity::note), in.bytes(),
         in.bytes(), in.bytes(),
         std::min<std::uint64_t>(in.varint(), UINT32_MAX)});
  if (in.failed())
    return {};
  report.problems = bound_problems(std::move(report.problems));
  return report;
}

std::string encode_receipt(const report_receipt& receipt) {
  std::string stream(receipt_prefix);
  byte_writer out(stream);
  out.varint(receipt.unix_ms);
  out.svarint(receipt.interval.count());
  out.boolean(receipt.is_leader);
  return stream;
}

std::optional<report_receipt> decode_receipt(std::string_view stream) {
  if (!stream.starts_with(receipt_prefix))
    return {};
  byte_reader in(stream.substr(receipt_prefix.size()));
  const report_receipt receipt{
      in.varint(),
      std::clamp(span(in.svarint()), report_interval_min, report_interval_max),
      in.boolean()};
  if (in.failed() || receipt.unix_ms > INT64_MAX / 2)
    return {};
  return receipt;
}

} // namespace praetor::health
