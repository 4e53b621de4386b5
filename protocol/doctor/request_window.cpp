#include "protocol/doctor/request_window.hpp"

#include "protocol/base/errors.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>
#include <utility>

namespace praetor::health {
namespace request_rules {
namespace {

constexpr span period_length = std::chrono::seconds(5);
constexpr std::int64_t window_periods = 12;
// More than ten seconds, which outlasts an election or a restart.
constexpr int lasting_periods = 4;
// A problem ends after this many periods without an affected request.
constexpr std::int64_t quiet_periods = 4;
constexpr std::uint64_t percent_min = 5;
// More than the mistakes of a person at a terminal.
constexpr std::uint64_t rejections_min = 10;
// Busy neighbors must not hide an application that always fails.
constexpr int steady_periods = 6;
constexpr std::uint64_t steady_requests = 20;
// Resolvers try their search domains first, which a few REFUSED are part of.
constexpr std::uint64_t refused_percent_min = 80;
constexpr std::size_t period_samples_max = 128;
constexpr int vanished_names_max = 3;

constexpr std::array<const char*, request_channels> channel_nouns = {
    "HTTP requests", "DNS queries", "gRPC calls", "forwarded requests"};

struct wording {
  request_outcome outcome;
  const char* check;
  const char* what;
  const char* advice;
};

constexpr std::array<wording, 4> wordings = {{
    {request_outcome::failed, "requests", "Requests fail on {hosts}",
     "If the error is not the client's own, check the logs of that agent and "
     "of the leader."},
    {request_outcome::slow, "slow-requests",
     "Requests take more than a second on {hosts}",
     "Check the CPU and the network of that host and of the servers, and look "
     "for a busy client: praetor operator clients"},
    {request_outcome::rejected, "rejected-requests",
     "Requests are rejected on {hosts}",
     "Correct that client's requests, or the setting that rejects them."},
    {request_outcome::vanished, "lookups",
     "A name that used to resolve has no result on {hosts}",
     "Check that it exists, and that the lookup's tag, filter and token still "
     "match it. If it was removed on purpose, update the client. For recent "
     "changes, run: praetor changes -since=1h"},
}};

bool is_dns_refusal(std::string_view sample) {
  return sample == "REFUSED";
}

const char* advice_for(const wording& text, std::string_view sample) {
  if (sample.starts_with("status 403"))
    return "Give that client a valid token with the missing permission, or "
           "stop it.";
  if (sample.starts_with("status 429"))
    return "Reduce that client's load, or raise the limit. For the busiest "
           "clients, run: praetor operator clients";
  if (is_dns_refusal(sample))
    return "Send only names in the cluster's domain to the agent, or set "
           "recursors.";
  return text.advice;
}

std::string most_frequent(const std::map<std::string, std::uint64_t>& counts) {
  auto top = std::ranges::max_element(
      counts, {}, [](const auto& entry) { return entry.second; });
  return top == counts.end() ? "" : top->first;
}

} // namespace
} // namespace request_rules

std::string generalize_error(std::string_view text) {
  constexpr std::size_t examined_bytes_max = 400;
  constexpr std::size_t result_bytes_max = 200;
  constexpr std::size_t uuid_bytes = 36;
  text = without_remote_prefix(text).substr(0, examined_bytes_max);
  auto line =
      without_secrets(without_accessor(text.substr(0, text.find('\n'))));
  // A name may itself contain quotes, so nothing after the first one is safe.
  if (auto quote = line.find('"'); quote != std::string::npos)
    line.replace(quote, std::string::npos, "\"...\"");
  for (std::size_t at = 0; at + uuid_bytes <= line.size(); ++at)
    if (is_uuid(std::string_view(line).substr(at, uuid_bytes)))
      line.replace(at, uuid_bytes, "...");
  return line.substr(0, result_bytes_max);
}

void request_window::add(const request_tally& tally, instant now) {
  using namespace request_rules;
  const auto number = now.time_since_epoch() / period_length;
  periods_.erase(periods_.begin(),
                 periods_.upper_bound(number - window_periods));
  auto& current = periods_[number];
  for (std::size_t channel = 0; channel < request_channels; ++channel)
    for (std::size_t outcome = 0; outcome < request_outcomes; ++outcome)
      current.counts[channel][outcome] += tally.counts[channel][outcome];
  for (const auto& sample : tally.samples)
    if (current.samples.size() < period_samples_max ||
        current.samples.contains(sample))
      ++current.samples[sample];
}

std::optional<request_window::share>
request_window::lasting_share(std::size_t channel, request_outcome outcome,
                              instant now) const {
  using namespace request_rules;
  share sum;
  int affected_periods = 0;
  std::int64_t earliest = 0;
  std::int64_t latest = 0;
  for (const auto& [number, stored] : periods_) {
    const auto& counts = stored.counts[channel];
    if (auto count = counts[static_cast<std::size_t>(outcome)]; count > 0) {
      sum.affected += count;
      if (affected_periods++ == 0)
        earliest = number;
      latest = number;
    }
    for (auto count : counts)
      sum.total += sum.affected > 0 ? count : 0;
  }
  // A client with a cache may repeat its lookup only a few times a minute.
  const bool is_rare_lookup = outcome == request_outcome::vanished &&
                              latest - earliest >= lasting_periods &&
                              sum.affected == sum.total;
  if ((affected_periods < lasting_periods && !is_rare_lookup) ||
      now.time_since_epoch() / period_length - latest > quiet_periods ||
      (outcome == request_outcome::rejected && sum.affected < rejections_min))
    return {};
  const bool is_steady = outcome != request_outcome::slow &&
                         affected_periods >= steady_periods &&
                         sum.affected >= steady_requests;
  if (!is_steady && sum.affected * 100 < sum.total * percent_min)
    return {};
  return sum;
}

request_sample request_window::commonest(std::size_t channel,
                                         request_outcome outcome) const {
  std::map<std::string, std::uint64_t> causes;
  std::map<std::string, std::map<std::string, std::uint64_t>> clients;
  for (const auto& [number, stored] : periods_)
    for (const auto& [sample, count] : stored.samples)
      if (static_cast<std::size_t>(sample.channel) == channel &&
          sample.outcome == outcome) {
        causes[sample.cause] += count;
        clients[sample.cause][sample.client] += count;
      }
  auto cause = request_rules::most_frequent(causes);
  return {.cause = cause,
          .client = request_rules::most_frequent(clients[cause])};
}

// Further names count only if they are also missing in the latest periods.
void request_window::add_further_names(
    agent_problem problem, std::size_t channel, instant now,
    std::vector<agent_problem>& found) const {
  using namespace request_rules;
  auto rest = *this;
  rest.periods_.erase(
      rest.periods_.begin(),
      rest.periods_.lower_bound(now.time_since_epoch() / period_length -
                                quiet_periods));
  problem.detail.clear();
  for (int names = 1; names < vanished_names_max; ++names) {
    for (auto& [number, stored] : rest.periods_)
      std::erase_if(stored.samples, [&](const auto& entry) {
        return entry.first.cause == problem.subject;
      });
    problem.subject = rest.commonest(channel, request_outcome::vanished).cause;
    if (!problem.subject.empty())
      found.push_back(problem);
  }
}

std::vector<agent_problem> request_window::problems(const std::string& node,
                                                    instant now) const {
  using namespace request_rules;
  std::vector<agent_problem> found;
  for (const auto& text : wordings) {
    agent_problem problem{severity::warning, text.check, text.what, ""};
    request_sample sample;
    std::size_t worst_channel = 0;
    std::uint64_t most_affected = 0;
    bool has_own_clients = false;
    for (std::size_t channel = 0; channel < request_channels; ++channel) {
      auto sum = lasting_share(channel, text.outcome, now);
      if (!sum)
        continue;
      auto typical = commonest(channel, text.outcome);
      const auto percent = sum->affected * 100 / sum->total;
      if (is_dns_refusal(typical.cause) && percent < refused_percent_min) {
        found.push_back({severity::note, text.check,
                         "Some DNS queries get REFUSED on {hosts}",
                         advice_for(text, typical.cause)});
        continue;
      }
      has_own_clients |=
          channel != static_cast<std::size_t>(request_channel::forwarded);
      if (sum->affected > most_affected) {
        most_affected = sum->affected;
        worst_channel = channel;
        sample = std::move(typical);
      }
      if (percent >= 50 && text.outcome == request_outcome::failed)
        problem.level = severity::error;
      problem.detail += problem.detail.empty() ? "On " + node + ": " : ", ";
      problem.detail += (percent > 0 ? std::to_string(percent) : "under 1") +
                        "% of the last " + std::to_string(sum->total) + " " +
                        channel_nouns[channel];
    }
    if (problem.detail.empty())
      continue;
    problem.detail +=
        sample.client.empty() ? "." : ", mostly from " + sample.client + ".";
    if (text.outcome == request_outcome::vanished)
      problem.subject = std::exchange(sample.cause, {});
    if (!sample.cause.empty())
      problem.what += ": " + sample.cause;
    if (text.outcome == request_outcome::failed && !has_own_clients)
      problem.what += forwarded_suffix;
    problem.advice = advice_for(text, sample.cause);
    found.push_back(problem);
    if (text.outcome == request_outcome::vanished)
      add_further_names(std::move(problem), worst_channel, now, found);
  }
  return found;
}

} // namespace praetor::health
