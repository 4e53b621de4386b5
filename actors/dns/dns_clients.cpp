#include "actors/dns/dns_clients.hpp"

#include "actors/messages/job_board.hpp"
#include "actors/runtime/client_turns.hpp"
#include "actors/serving/clients/accounting.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "dns/recursion.hpp"
#include "http/records/operator/client_limits.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind dns_backlog_job{
    .name = "dns-backlog",
    .problem = "A client's DNS queries fail, because too many of them wait",
    .advice =
        "Check the servers, and find the client with: praetor operator clients",
    .grace = {},
    .expiry = std::chrono::minutes(2)};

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
        self, with, client_at(limit->id), /*is_brief=*/false,
        [port = question.from,
         failure = dns::server_failure(*question.packet, rules.has_recursors)] {
          if (!failure.empty())
            port->send(failure);
        });
  return limit != nullptr;
}

auto identify_dns_client(const dns_responder_state& state,
                         const dns_question& question) {
  const auto& remote = question.rules;
  return identify_client(
      *state.help.serving, remote ? "" : question.token,
      remote ? client_at({}, remote->node_name) : question.client,
      [&] { return dns_host_of(question, remote ? *remote : *state.rules); });
}

quota_lease acquire_or_report(const dns_responder_state& state,
                              fair_quota& quota, const dns_question& question,
                              std::size_t weight) {
  auto lease =
      quota.acquire(question.client,
                    std::max(weight, request_units(question.packet->size())));
  if (const auto* with = state.help.serving; with && !lease) {
    ++with->usage->charge(identify_dns_client(state, question)).rejections;
    process_jobs().fail(dns_backlog_job, "the queue is full");
  }
  return lease;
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
  auto key = identify_dns_client(state, question);
  state.has_forwarded = false;
  if (has_client_limits(*with) &&
      throttle_dns_query(self, question, rules,
                         is_from_node ? "" : question.token))
    ++with->usage->charge(key).rejections;
  else
    answer(self, question);
  with->usage->charge(key).dns_queries += state.has_forwarded ? 0 : 1;
}

} // namespace

void send_failure(const dns_responder_state& state,
                  const dns_question& question) {
  const auto& rules = question.rules ? question.rules : state.rules;
  auto failure = dns::server_failure(*question.packet, rules->has_recursors);
  if (!failure.empty())
    question.from->send(std::move(failure));
}

// A response over TCP can be 16 times as large as one over UDP.
quota_lease acquire_forward(dns_responder_state& state,
                            const dns_question& question) {
  return acquire_or_report(state, state.forwards, question,
                           question.via == dns::transport::tcp ? 16 : 1);
}

// The client matters only in a backlog, so ordinary queries omit it.
remote_question forwarded_query(const dns_responder_state& state,
                                const dns_question& question,
                                const dns::settings& rules, std::string token) {
  constexpr std::size_t backlog_min = 128;
  remote_question query{*question.packet, question.via, rules,
                        std::move(token)};
  if (state.forwards.used() >= backlog_min)
    query.client = question.client;
  return query;
}

// A response with thousands of records takes milliseconds.
void admit_dns_query(dns_responder_ptr self, const dns_question& question,
                     void (*answer)(dns_responder_ptr, const dns_question&)) {
  if (!io::is_contended()) {
    run_dns_query(self, question, answer);
  } else if (auto lease = acquire_or_report(self->state, self->state.queued,
                                            question, 1)) {
    io::await_turn(self, question.client, [self, question, answer, lease] {
      run_dns_query(self, question, answer);
    });
  } else {
    send_failure(self->state, question);
  }
}

} // namespace praetor::actors
