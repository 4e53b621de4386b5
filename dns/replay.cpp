#include "dns/replay.hpp"

#include "dns/query.hpp"
#include "dns/records.hpp"
#include "dns/recursion.hpp"
#include "dns/wire.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <map>

namespace praetor::dns {
namespace {

// `fit` drops an SRV record together with the additional records of its target.
void link_additional_records(reply& message) {
  std::map<std::string_view, record*> by_target;
  for (auto& answer : message.answers)
    if (answer.type == type::srv)
      by_target.emplace(message.at(answer.target), &answer);
  record* first = nullptr;
  for (std::uint32_t i = 0; i < message.additional.size(); ++i) {
    auto owner = by_target.find(message.at(message.additional[i].owner));
    if (owner != by_target.end() && owner->second != first) {
      first = owner->second;
      first->extra_begin = i;
      first->extra_count = 0;
    }
    if (first != nullptr)
      ++first->extra_count;
  }
  for (auto& answer : message.answers)
    if (answer.type == type::srv) {
      const auto& linked = *by_target.at(message.at(answer.target));
      answer.extra_begin = linked.extra_begin;
      answer.extra_count = linked.extra_count;
    }
}

} // namespace

std::string question_key(std::string_view query) {
  query_message question;
  if (decode_query(query, question) != decoded::query)
    return {};
  auto key = lower_case(question.name.view());
  byte_writer(key).varint(question.type);
  byte_writer(key).varint(question.dns_class);
  return key;
}

std::size_t sample_size(std::string_view query, transport via,
                        const settings& rules) {
  constexpr int usual_limit = 3; // a higher one may not fit into the packet
  const bool may_have_edns =
      query.size() >= header_size && u16_at(query, 10) > 0;
  if (via != transport::udp ||
      (may_have_edns && udp_reply_size_max(query) > plain_udp_size_max))
    return 0;
  return static_cast<std::size_t>(
      std::clamp(rules.udp_answer_limit, 1, usual_limit));
}

std::size_t answer_count(std::string_view response) {
  return response.size() < header_size ? 0 : u16_at(response, 6);
}

std::string replay(std::string_view query, transport via, const settings& rules,
                   std::string_view response, prng& chance) {
  query_message question;
  if (decode_query(query, question) != decoded::query || !question.has_question)
    return {};
  reply message(question);
  if (!decode_response(response, message))
    return {};
  auto& answers = message.answers;
  // The rest of a truncated response is not available over TCP either.
  if (std::exchange(message.truncated, false) && answers.empty())
    return {};
  for (auto& answer : answers)
    if (equals_ignoring_case(message.at(answer.owner), question.name.view()))
      answer.owner = message.question_name;
  link_additional_records(message);
  auto kind = parse_question(question.name, question.type,
                             {rules.domain, rules.alt_domain})
                  .what;
  const bool is_service = kind == asked::kind::service ||
                          kind == asked::kind::connect ||
                          kind == asked::kind::ingress;
  if (is_service &&
      std::ranges::count(answers, type::cname, &record::type) == 0)
    chance.shuffle(answers);
  message.recursion_available = rules.has_recursors;
  message.extension = question.extension;
  fit(message, via, rules, is_service || kind == asked::kind::prepared);
  return encode(message, !rules.disable_compression);
}

} // namespace praetor::dns
