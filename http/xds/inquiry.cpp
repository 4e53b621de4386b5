#include "http/xds/inquiry.hpp"

#include <algorithm>
#include <utility>

namespace praetor::http::xds {

std::string follower::target() const {
  // Some answers have an index only if the question has.
  return question_ + (question_.find('?') == question_.npos ? "?" : "&") +
         (seen_.empty() ? "index=0" : seen_);
}

follower::step follower::take(int status, const std::string& index,
                              const std::string& hash, std::string body,
                              bool denies_by_default) {
  step out;
  seen_.clear();
  out.has_failed = status != 200 && status != 404;
  if (out.has_failed) {
    out.pause = std::min<span>(retry_step * ++failures_, retry_max);
    // What was known holds while servers are away, but not once it is refused.
    bool is_final = status == 403 || (status == 400 && !newest_);
    if (!is_final && (newest_ || failures_ < failures_borne))
      return out;
    status = is_final ? status : 0;
  } else {
    failures_ = 0;
    if (!hash.empty())
      seen_ = "hash=" + hash;
    else if (!index.empty() && index != "0" &&
             !question_.starts_with("/v1/query/"))
      seen_ = "index=" + index;
    else
      out.pause = look_interval;
    if (waits() && (question_.starts_with("/v1/connect/intentions/match") ||
                    question_.starts_with("/v1/internal/intention-upstreams/")))
      seen_ += denies_by_default ? "&seen-default=deny" : "&seen-default=allow";
  }
  if (!newest_ || newest_->status() != status || newest_->body() != body ||
      newest_->denies_by_default() != denies_by_default)
    out.news = newest_ = std::make_shared<const answer>(status, std::move(body),
                                                        denies_by_default);
  return out;
}

bool inquiry::learn(const std::string& question, answer_ptr now) {
  // With few pending answers, an early plan starts dependent queries sooner.
  constexpr int pending_max = 16;
  auto found = all_.find(question);
  if (found == all_.end())
    return false;
  bool is_first = !std::exchange(found->second.known, std::move(now));
  auto is_pending = [](auto& item) { return !item.second.known; };
  return !is_first || std::ranges::count_if(all_, is_pending) <= pending_max;
}

void inquiry::mark_endpoints_only(const std::string& question) {
  if (auto found = all_.find(question); found != all_.end())
    --found->second.other_uses;
}

bool inquiry::affects_only_endpoints(const std::string& question) const {
  auto found = all_.find(question);
  return found != all_.end() && found->second.other_uses == 0;
}

const answer& inquiry::ask(const std::string& question, need how) {
  thread_local const answer none(0, {});
  auto [found, is_new] = all_.try_emplace(question);
  auto& known = found->second.known;
  if (!std::exchange(found->second.is_asked, true))
    found->second.other_uses = 0;
  ++found->second.other_uses;
  if (is_new)
    round_.begun.push_back(question);
  int status = known ? known->status() : 0;
  bool is_lacking = !known || (how == need::vital && status != 200) ||
                    (how == need::certain && status != 200 && status != 404);
  if (status == 403)
    round_.denial = known;
  if (is_lacking)
    round_.is_complete = false;
  if (is_lacking && status != 0)
    round_.refusal = known;
  return known ? *known : none;
}

inquiry::outcome inquiry::conclude() {
  for (auto& [question, one] : all_)
    if (!std::exchange(one.is_asked, false))
      round_.ended.push_back(question);
  for (auto& question : round_.ended)
    all_.erase(question);
  return std::exchange(round_, {});
}

std::vector<std::string> inquiry::questions() const {
  std::vector<std::string> out;
  for (auto& [question, one] : all_)
    out.push_back(question);
  return out;
}

} // namespace praetor::http::xds
