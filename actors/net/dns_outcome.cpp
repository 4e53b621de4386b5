#include "actors/net/dns_outcome.hpp"

#include "actors/base/symptoms.hpp"
#include "dns/message.hpp"
#include "protocol/base/ascii.hpp"

namespace praetor::actors::io {
namespace {

constexpr std::size_t dns_question_offset = 12; // RFC 1035, section 4.1.1

// Of the name and the type. Resolvers randomize the letter case.
std::uint64_t dns_question_hash(std::string_view response) {
  constexpr std::size_t root_and_type_bytes = 3;
  auto question = response.substr(dns_question_offset, dns::name_size_max);
  const auto name_bytes = std::min(question.find('\0'), question.size());
  question = question.substr(0, name_bytes + root_and_type_bytes);
  std::array<char, dns::name_size_max> folded;
  question.copy(folded.data(), folded.size());
  for (std::size_t i = 0; i < name_bytes; ++i)
    folded[i] |= 'a' ^ 'A';
  return std::hash<std::string_view>()({folded.data(), question.size()});
}

// A plain service name, or else the whole name. That of a prepared query needs
// a permission that doctor's token lacks.
std::string dns_question_subject(std::string_view response) {
  auto offset = dns_question_offset;
  dns::wire_name name;
  std::string text;
  if (dns::read_name(response, offset, name))
    dns::append_text(text, name.view());
  for (auto& letter : text)
    letter = to_lower(letter);
  if (text.find(".query.") != std::string::npos)
    return "a prepared query";
  const auto end = text.find('.');
  return end == text.find(".service.") ? text.substr(0, end) : text;
}

} // namespace

void count_dns_response(std::string_view response, const ip_address& client,
                        instant received, instant now) {
  using enum symptoms::outcome;
  if (response.size() <= dns_question_offset)
    return;
  const auto code = static_cast<dns::rcode>(response[3] & 0x0F);
  const bool is_whole_and_ours = (response[2] & 0x06) == 0x04; // AA, not TC
  const bool has_answers = response[6] != 0 || response[7] != 0;
  auto result = now - received >= health::slow_response ? slow : ok;
  const char* cause = "";
  if (code == dns::rcode::server_failure) {
    result = failed;
    cause = "SERVFAIL";
  } else if (code != dns::rcode::no_error && code != dns::rcode::name_error) {
    result = rejected;
    cause = code == dns::rcode::refused ? "REFUSED" : "an invalid DNS query";
  } else if (is_whole_and_ours &&
             symptoms::has_vanished(symptoms::lookup_kind::name,
                                    dns_question_hash(response), has_answers,
                                    now)) {
    result = vanished;
  }
  if (symptoms::count(symptoms::channel::dns, result))
    symptoms::describe(
        {symptoms::channel::dns, result,
         result == vanished ? dns_question_subject(response) : cause,
         format_address(client.unmapped())});
}

} // namespace praetor::actors::io
