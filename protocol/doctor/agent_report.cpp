#include "protocol/doctor/agent_report.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/base/uuid.hpp"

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
  std::string out;
  for (const unsigned char byte : text.substr(0, bytes_max + 1))
    if (byte == '\n' || byte == '\t')
      out += ' ';
    else if (byte < ' ' || byte > '~')
      out += "\\x" + to_hex(byte);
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

void write_observations(byte_writer& out, const observations& seen) {
  auto each = [&](const auto& items, auto write) {
    const auto count = std::min(items.size(), observations_max);
    out.varint(count);
    std::for_each_n(items.begin(), count, write);
  };
  auto write_name = [&](std::string_view name) {
    out.bytes(name.substr(0, observed_name_bytes_max));
  };
  each(seen.links, [&](const link_sample& sample) {
    write_name(sample.peer);
    out.u8(static_cast<std::uint8_t>(sample.fault));
    out.u8(sample.age_seconds);
  });
  each(seen.expired_instances, write_name);
  each(seen.transfer_terms, [&](std::uint64_t term) { out.varint(term); });
  out.varint(seen.first_term);
}

bool read_observations(byte_reader& in, observations& seen) {
  auto fill = [&](auto& items, auto read) {
    const auto count = in.varint();
    while (count <= observations_max && items.size() < count)
      items.push_back(read());
    return count <= observations_max;
  };
  auto read_name = [&] {
    return in.bytes().substr(0, observed_name_bytes_max);
  };
  auto read_link = [&] {
    return link_sample{read_name(), link_fault{in.u8()}, in.u8()};
  };
  const bool is_valid = fill(seen.links, read_link) &&
                        fill(seen.expired_instances, read_name) &&
                        fill(seen.transfer_terms, [&] { return in.varint(); });
  seen.first_term = in.varint();
  return is_valid;
}

std::string write_report(const agent_report& report) {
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
  for (const auto& problem : report.problems) {
    out.bytes(problem.subject);
    out.bytes(problem.detail);
  }
  write_observations(out, report.seen);
  return stream;
}

// Drops the least important item. Returns false if there is none.
bool shorten_report(agent_report& report) {
  constexpr std::size_t links_min = 5; // enough for the paths to the servers
  auto drop_last = [](auto& items, std::size_t retained) {
    if (items.size() <= retained)
      return false;
    items.pop_back();
    return true;
  };
  return drop_last(report.seen.expired_instances, 0) ||
         drop_last(report.problems, 1) ||
         drop_last(report.seen.links, links_min) ||
         drop_last(report.problems, 0);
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
    problem.subject = bounded_ascii(problem.subject, observed_name_bytes_max);
    problem.detail = bounded_ascii(problem.detail, problem_text_bytes_max);
  }
  return problems;
}

bool is_agent_report(std::string_view stream) {
  return stream.starts_with(report_prefix) && stream.size() <= report_bytes_max;
}

std::string encode_report(agent_report report, report_size size) {
  constexpr std::size_t small_report_bytes = 900;
  const auto limit =
      size == report_size::small ? small_report_bytes : report_bytes_max;
  auto stream = write_report(report);
  while (stream.size() > limit && shorten_report(report))
    stream = write_report(report);
  if (size == report_size::padded && stream.size() < padded_report_bytes)
    stream.resize(padded_report_bytes);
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
  if (!in.at_end()) { // the remaining fields are optional
    for (auto& problem : report.problems) {
      problem.subject = in.bytes();
      problem.detail = in.bytes();
    }
    if (!read_observations(in, report.seen))
      return {};
  }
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
