#include "actors/dns/dns_clients.hpp"

#include "actors/runtime/client_turns.hpp"
#include "actors/serving/clients/accounting.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "dns/recursion.hpp"
#include "http/records/operator/client_limits.hpp"

namespace praetor::actors {
namespace {

usage_label dns_host_of(const dns_question& question,
                        const dns::settings& rules) {
  return {.address = question.source ? http::remote_address(
                                           format_address(*question.source))
                                     : "",
          .node = rules.node_name.substr(0, model::client_name_bytes_max)};
}

// A query is dropped if too many rejections are waiting.
bool throttle_dns_query(dns_responder_ptr self, const dns_question& question,
                        const dns::settings& rules, const std::string& token) {
  const auto& with = *self->state.help.serving;
  auto host = dns_host_of(question, rules);
  auto limit =
      exceeded_limit(with, {.node = host.node, .address = host.address},
                     token.empty() ? nullptr : &token);
  if (limit)
    delay_rejection(
        self, with, *limit,
        [port = question.from,
         failure = dns::server_failure(*question.packet, rules.has_recursors)] {
          if (!failure.empty())
            port->send(failure);
        });
  return limit != nullptr;
}

void run_dns_query(dns_responder_ptr self, const dns_question& question,
                   void (*answer)(dns_responder_ptr, const dns_question&)) {
  auto& state = self->state;
  const auto* with = state.help.serving;
  if (with == nullptr) {
    answer(self, question);
    return;
  }
  const bool is_from_node = question.rules != nullptr;
  const auto& rules = is_from_node ? *question.rules : *state.rules;
  const std::string no_token;
  const auto& token = is_from_node ? no_token : question.token;
  auto key = identify_client(*with, token,
                             is_from_node ? client_at({}, rules.node_name)
                                          : question.client,
                             [&] { return dns_host_of(question, rules); });
  state.has_forwarded = false;
  if (has_client_limits(*with) &&
      throttle_dns_query(self, question, rules, token))
    ++with->usage->charge(key).rejections;
  else
    answer(self, question);
  with->usage->charge(key).dns_queries += state.has_forwarded ? 0 : 1;
}

} // namespace

// A response with thousands of records takes milliseconds.
void admit_dns_query(dns_responder_ptr self, const dns_question& question,
                     void (*answer)(dns_responder_ptr, const dns_question&)) {
  if (!io::is_contended()) {
    run_dns_query(self, question, answer);
  } else if (auto lease = self->state.queued.acquire(
                 question.client, request_units(question.packet->size()))) {
    io::await_turn(self, question.client, [self, question, answer, lease] {
      run_dns_query(self, question, answer);
    });
  } else if (auto failure = dns::server_failure(
                 *question.packet, self->state.rules->has_recursors);
             !failure.empty()) {
    question.from->send(std::move(failure));
  }
}

} // namespace praetor::actors
