#include "dns/completion.hpp"

#include "dns/query.hpp"
#include "dns/records.hpp"
#include "dns/recursion.hpp"

namespace praetor::dns {

std::string query_for_chain_end(std::string_view query,
                                std::string_view response,
                                const settings& rules) {
  query_message question;
  if (!rules.has_recursors || is_truncated(response) ||
      decode_query(query, question) != decoded::query ||
      (question.type != type::a && question.type != type::aaaa))
    return {};
  reply names(question);
  auto chain = decode_answers(response, names);
  if (chain.empty() || chain.back().type != type::cname)
    return {};
  std::string host;
  append_text(host, names.at(chain.back().target));
  if (is_ours(host, {rules.domain, rules.alt_domain}))
    return {};
  return make_address_query(host, question.type);
}

std::string complete_chain(std::string_view query, transport via,
                           const settings& rules, std::string_view response,
                           std::string_view resolved) {
  query_message question;
  if (decode_query(query, question) != decoded::query)
    return std::string(response);
  reply message(question);
  message.answers = decode_answers(response, message);
  auto rest = decode_answers(resolved, message);
  if (message.answers.empty() || rest.empty())
    return std::string(response);
  auto kind = parse_question(question.name, question.type,
                             {rules.domain, rules.alt_domain})
                  .what;
  bool is_service = kind != asked::kind::node;
  for (auto& link : rest) {
    if (is_service)
      link.ttl = external_ttl(link, message.answers.front().ttl);
    message.answers.push_back(link);
  }
  message.authoritative = true;
  message.recursion_available = true;
  message.extension = question.extension;
  if (kind == asked::kind::prepared && message.extension &&
      message.extension->subnet)
    message.subnet_scope = message.extension->subnet->source_prefix;
  fit(message, via, rules, is_service);
  return encode(message, !rules.disable_compression);
}

} // namespace praetor::dns
