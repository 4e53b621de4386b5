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

std::string fixed_bytes(const record& answer) {
  return {answer.fixed.begin(), answer.fixed.begin() + answer.fixed_size};
}

// The type and the data of each answer, sorted.
std::vector<std::pair<std::uint16_t, std::string>>
answers_in(std::string_view response) {
  reply message((query_message()));
  std::vector<std::pair<std::uint16_t, std::string>> answers;
  if (!decode_response(response, message))
    return answers;
  for (const auto& answer : message.answers)
    answers.emplace_back(answer.type, fixed_bytes(answer)
                                          .append(message.at(answer.target))
                                          .append(message.at(answer.text)));
  std::ranges::sort(answers);
  return answers;
}

} // namespace

std::string question_key(const query_message& question) {
  auto key = lower_case(question.name.view());
  byte_writer(key).varint(question.type);
  byte_writer(key).varint(question.dns_class);
  return key;
}

std::string query_for_key(std::string_view key) {
  constexpr std::string_view header("\0\0\1\0\0\1\0\0\0\0\0\1", header_size);
  std::size_t end = 0;
  while (end < key.size() && key[end] != 0)
    end += 1U + static_cast<std::uint8_t>(key[end]);
  if (++end > key.size())
    return {};
  std::string query(header);
  query += key.substr(0, end);
  byte_reader input(key.substr(end));
  auto append_numbers = [&](std::initializer_list<std::uint64_t> numbers) {
    for (const auto number : numbers)
      query += {static_cast<char>(number >> 8U), static_cast<char>(number)};
  };
  append_numbers({input.varint(), input.varint()});
  query += '\0'; // the owner of the OPT record
  append_numbers({type::opt, refresh_udp_size, 0, 0, 0});
  return query;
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

bool is_name_error(std::string_view response) {
  return response.size() >= header_size &&
         static_cast<rcode>(u16_at(response, 2) & 0xFU) == rcode::name_error;
}

bool has_alias(std::string_view response) {
  return std::ranges::any_of(answers_in(response), [](const auto& answer) {
    return answer.first == type::cname;
  });
}

bool has_answers_of(std::string_view earlier, std::string_view response,
                    bool is_sample) {
  return is_name_error(earlier) == is_name_error(response) &&
         (is_sample || answer_count(earlier) == answer_count(response)) &&
         std::ranges::includes(answers_in(earlier), answers_in(response));
}

std::string replay(std::string_view query, transport via, const settings& rules,
                   std::string_view response, prng& chance,
                   std::string_view first_address) {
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
  if (std::ranges::count(answers, type::cname, &record::type) == 0) {
    if (is_service)
      chance.shuffle(answers);
    auto first = std::ranges::find_if(answers, [&](const record& answer) {
      return !first_address.empty() && first_address == fixed_bytes(answer);
    });
    if (first != answers.end())
      std::rotate(answers.begin(), first, first + 1);
  }
  message.recursion_available = rules.has_recursors;
  message.extension = question.extension;
  fit(message, via, rules, is_service || kind == asked::kind::prepared);
  return encode(message, !rules.disable_compression);
}

} // namespace praetor::dns
