#include "http/xds/inquiry.hpp"

#include "http/intention_policy.hpp"
#include "http/route_policy.hpp"
#include "http/uri.hpp"
#include "http/xds/endpoint_table.hpp"
#include "http/xds/requests.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>
#include <utility>

namespace praetor::http::xds {
namespace {

const route_policy& policy_of_question(std::string_view target) {
  auto path = percent_decode(target.substr(0, target.find('?')));
  return *find_route(path.value_or("")).policy;
}

} // namespace

answer::answer(const api_response& listed, const answer* previous)
    : status_(200), denies_by_default_(false), records_(listed.records),
      tables_(previous && previous->tables_
                  ? previous->tables_
                  : std::make_shared<endpoint_tables>()) {}

std::size_t answer::held_bytes() const {
  constexpr std::size_t endpoint_bytes = 512;
  return records_ ? records_->encoded_size + (records_->size() * endpoint_bytes)
                  : 2 * body_.size();
}

follower::follower(std::string question, job_reporter report)
    : watch_(std::move(question),
             {.poll_interval = look_interval,
              .retry = retry_step,
              .retry_max = retry_max},
             std::move(report)) {
  const auto& policy = policy_of_question(watch_.job().name);
  can_block_ = policy.cache != cache_rule::polled;
  sends_default_ = policy.has(trait::seen_default);
}

std::string follower::target() const {
  auto target = watch_.target(question());
  if (waits() && sends_default_)
    target += newest_->denies_by_default() ? "&seen-default=deny"
                                           : "&seen-default=allow";
  return target;
}

follower::step follower::take(const api_response& response,
                              const answer_ptr& sibling) {
  step out;
  int status = response.status;
  if (status == 200 || status == 404) {
    out.pause = watch_.on_success(can_block_ ? response.index : 0,
                                  response.content_hash());
  } else {
    out.pause = watch_.on_failure(response.failure());
    // What was known holds while servers are away, but not once it is refused.
    bool is_final = status == 403 || (status == 400 && !newest_);
    // Without servers, a running proxy must not be told that an upstream is
    // empty.
    if (!is_final && (newest_ || is_no_server(response.body) ||
                      watch_.job().failures < failures_borne))
      return out;
    status = is_final ? status : 0;
  }
  if (const auto& records = response.records) {
    if (!newest_ || newest_->records() != records)
      out.news = newest_ =
          sibling && sibling->records() == records
              ? sibling
              : std::make_shared<const answer>(response, newest_.get());
    return out;
  }
  bool denies = default_intention_policy(response) == "deny";
  if (!newest_ || newest_->status() != status || newest_->records() ||
      newest_->body() != response.body ||
      newest_->denies_by_default() != denies)
    out.news = newest_ =
        std::make_shared<const answer>(status, response.body, denies);
  return out;
}

std::string default_intention_policy(const api_response& intentions) {
  // Without a policy for intentions, that of the ACLs applies.
  for (const auto* name :
       {intention_policy_header, "X-Consul-Default-ACL-Policy"})
    if (auto policy = intentions.header_value(name); !policy.empty())
      return policy;
  return "allow";
}

bool inquiry::learn(const std::string& question, answer_ptr now) {
  // With few pending answers, an early plan starts dependent queries sooner.
  constexpr std::size_t pending_max = 16;
  auto found = all_.find(question);
  if (found == all_.end())
    return false;
  bool is_first = !std::exchange(found->second.known, std::move(now));
  return !is_first || --pending_ <= pending_max;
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
  if (is_new) {
    round_.begun.push_back(question);
    ++pending_;
    question_bytes_ += question.size();
  }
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
  for (auto& question : round_.ended) {
    question_bytes_ -= question.size();
    if (!all_.extract(question).mapped().known)
      --pending_;
  }
  return std::exchange(round_, {});
}

// Each query also has an entry for this reader in its feed.
std::size_t inquiry::held_bytes() const {
  return (2 * map_entry_bytes * all_.size()) + question_bytes_;
}

std::vector<std::string> inquiry::questions() const {
  std::vector<std::string> out;
  for (auto& [question, one] : all_)
    out.push_back(question);
  return out;
}

} // namespace praetor::http::xds
