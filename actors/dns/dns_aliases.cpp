#include "actors/dns/dns_aliases.hpp"

#include "actors/dns/dns_clients.hpp"
#include "dns/completion.hpp"
#include "dns/query.hpp"
#include "dns/recursion.hpp"
#include "dns/replay.hpp"

namespace praetor::actors {

void resolve_host(dns_responder_state& state, client_id client,
                  const std::string& packet,
                  const std::function<void(std::string)>& done) {
  auto recursors = state.help.recursors;
  auto lease = state.recursions.acquire(client);
  if (!recursors || !lease)
    return done({});
  recursors->ask(packet, dns::transport::udp, [=](std::string response) {
    if (!dns::is_truncated(response))
      return done(std::move(response));
    recursors->ask(packet, dns::transport::tcp,
                   [done, lease, response](const std::string& whole) {
                     done(whole.empty() ? response : whole);
                   });
  });
}

void relay_response(dns_responder_state& state, const dns_question& question,
                    const std::string& response) {
  auto rules = question.rules ? question.rules : state.rules;
  auto query = dns::query_for_chain_end(*question.packet, response, *rules);
  if (query.empty())
    return question.from->send(response);
  resolve_host(state, question.client, query, [=](const std::string& resolved) {
    question.from->send(dns::complete_chain(*question.packet, question.via,
                                            *rules, response, resolved));
  });
}

void recurse(dns_responder_state& state, const dns_question& question) {
  cancel_timing(question);
  auto lease = state.recursions.acquire(question.client,
                                        request_units(question.packet->size()));
  if (!state.help.recursors || !lease)
    return send_failure(state, question);
  state.help.recursors->ask(*question.packet, question.via,
                            [&state, question, lease](std::string reply) {
                              if (reply.empty())
                                send_failure(state, question);
                              else
                                question.from->send(std::move(reply));
                            });
}

bool may_need_recursor(const dns_responder_state& state,
                       const dns_question& question) {
  const auto& rules = *state.rules;
  dns::query_message query;
  return state.help.servers && rules.has_recursors &&
         dns::decode_query(*question.packet, query) == dns::decoded::query &&
         query.has_question &&
         dns::parse_question(query.name, query.type,
                             {rules.domain, rules.alt_domain})
                 .what == dns::asked::kind::reverse;
}

void relay_server_response(dns_responder_state& state,
                           const dns_question& question,
                           const std::string& response) {
  if (!may_need_recursor(state, question))
    return response.empty() ? send_failure(state, question)
                            : relay_response(state, question, response);
  if (!dns::is_settled(response) || dns::is_name_error(response))
    return recurse(state, question);
  constexpr char recursion_available = '\x80';
  auto flagged = response;
  flagged.at(3) |= recursion_available;
  question.from->send(std::move(flagged));
}

} // namespace praetor::actors
