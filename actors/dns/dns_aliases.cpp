#include "actors/dns/dns_aliases.hpp"

#include "dns/completion.hpp"
#include "dns/recursion.hpp"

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

} // namespace praetor::actors
