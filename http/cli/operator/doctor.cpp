// doctor: gathers what the agents tell of themselves and of the cluster, and
// prints what is wrong with it.

#include "http/cli/commands.hpp"
#include "http/cli/terminal.hpp"
#include "http/doctor/over_http.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::http::cli {
namespace {

std::string to_page(const std::vector<health::finding>& found) {
  std::vector<row> rows;
  for (const auto& one : found) {
    rows.push_back({to_text(one.level), one.check, one.what});
    rows.push_back({"", "", "-> " + one.advice});
  }
  return columns(rows);
}

std::string to_wrapped_page(const std::vector<health::finding>& findings,
                            std::size_t width) {
  std::vector<std::string> blocks;
  for (const auto& finding : findings) {
    constexpr std::string_view arrow = "  -> ";
    auto advice = wrapped(printable(finding.advice), arrow.size(), width);
    advice.replace(0, arrow.size(), arrow).pop_back();
    blocks.push_back(columns({row{to_text(finding.level), finding.check}}) +
                     '\n' + wrapped(printable(finding.what), 2, width) +
                     advice);
  }
  return join_with(blocks, "\n\n");
}

} // namespace

int doctor(call& c) {
  constexpr int has_errors = 2;
  bool connects = false;
  c.flags.boolean(
      "connect", connects,
      "Also resolve a sample of services with this host's resolver, and open a "
      "TCP connection to their healthy instances.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto gathered = doctor::gather_over_http(*api);
  if (!gathered) {
    c.refuse("Error querying agent", gathered);
    return has_errors;
  }
  auto& facts = *gathered;
  if (connects)
    for (auto& finding : doctor::try_from_this_host(*api))
      facts.failures.push_back(std::move(finding));
  auto found = health::diagnose(facts);
  if (c.wants_json())
    c.say(doctor::to_json(found));
  else if (found.empty())
    c.say("No problems found: " + std::to_string(facts.members.size()) +
          " members, " + std::to_string(facts.voters.size()) +
          " voting servers.");
  else if (auto width = terminal_width(c.to.out); width > 0)
    c.say(to_wrapped_page(found, width));
  else
    c.say(to_page(found));
  if (found.empty() || found.front().level == health::severity::note)
    return 0;
  return found.front().level == health::severity::error ? has_errors : 1;
}

} // namespace praetor::http::cli
