#include "actors/agent/diagnostics/token_checks.hpp"

#include "actors/messages/empty_lookup_board.hpp"
#include "http/uri.hpp"

#include <set>

namespace praetor::actors {
namespace {

constexpr job_kind agent_token_job{
    .name = "agent-token",
    .problem = "The agent token does not work",
    .advice = "Create a token with the node's identity, save it in acl.tokens "
              "for the next start, and run on that host: praetor acl "
              "set-agent-token agent TOKEN",
    .grace = std::chrono::seconds(2)};
constexpr job_kind default_token_job{
    .name = "default-token",
    .problem = "The default token does not work",
    .advice = "Create a token, save it in acl.tokens for the next start, and "
              "run on that host: praetor acl set-agent-token default TOKEN",
    .grace = std::chrono::seconds(2)};
constexpr job_kind files_token_job{
    .name = "registration-token",
    .problem = "The config_file_service_registration token does not work",
    .advice = "Create a token with service:write, save it in acl.tokens for "
              "the next start, and run on that host: praetor acl "
              "set-agent-token config_file_service_registration TOKEN",
    .grace = std::chrono::seconds(2)};
constexpr job_kind dns_token_job{
    .name = "dns-token",
    .problem = "DNS answers NXDOMAIN for every service",
    .advice = "Create a token with the templated policy builtin/dns, save it "
              "in acl.tokens for the next start, and run on that host: praetor "
              "acl set-agent-token dns TOKEN",
    .grace = std::chrono::seconds(2)};

constexpr job_kind open_default_token_job{
    .name = "default-token-scope",
    .problem = "Requests without a token can manage ACLs",
    .advice = "Create a token with only the permissions that every local "
              "program may have, save it in acl.tokens, and run on that host: "
              "praetor acl set-agent-token default TOKEN",
    .grace = {}};

void judge_own_token(const agent_context& context, const std::string& secret,
                     const result<model::rights>& rights) {
  auto& jobs = context.published->jobs;
  auto tokens = context.tokens->now();
  auto report = [&](const job_kind& kind, const std::string& problem) {
    if (problem.empty())
      jobs.succeed(kind);
    else
      jobs.fail(kind, problem);
  };
  auto invalid =
      rights || secret.empty()
          ? std::string()
          : "it is unknown, deleted or expired (" + rights.failure().text + ")";
  if (secret == tokens->user) {
    report(default_token_job, invalid);
    if (rights && !secret.empty() &&
        (*rights)->allows(model::resource::acl, model::access::write))
      jobs.fail(open_default_token_job, "the default token has acl:write");
    else
      jobs.forget(open_default_token_job);
  }
  if (secret == tokens->files || tokens->files.empty())
    report(files_token_job, tokens->files.empty() ? "" : invalid);
  if (secret == agent_secret(*tokens)) {
    // A server needs the permission only if anti-entropy says so.
    const bool lacks_node =
        rights && !context.config().server &&
        !(*rights)->allows(model::resource::node, context.node_name(),
                           model::access::write);
    report(agent_token_job,
           lacks_node ? "it is not set, or lacks node:write on this node"
                      : invalid);
  }
  if (secret == dns_secret(*tokens) &&
      !context.config().addresses.dns.empty()) {
    auto problem = dns_token_problem(rights);
    report(dns_token_job, problem.empty()
                              ? ""
                              : "it uses the " + dns_token_source(*tokens) +
                                    " token, which " + problem);
  }
}

using rights_handler = std::function<void(const result<model::rights>&)>;

// Bypasses the agent's token cache, whose contents must depend only on the
// requests of clients. An outage says nothing about a token, so `done` is not
// called then.
void examine_token(caf::scheduled_actor* self, const agent_context_ptr& context,
                   const std::string& secret, copy_use copy,
                   const rights_handler& done) {
  if (context->access->is_known_here(secret)) {
    auto state = context->published->state.newest();
    return done(context->access->rights_of(secret, *state));
  }
  ask_keeper(self, {context->access, context->cluster, context->datacenters},
             {.target = "/v1/internal/acl/rules?datacenter=" +
                        http::encode_query(context->config().datacenter),
              .token = secret,
              .copy = copy},
             [=](const http::api_response& response) {
               if (response.status == 403)
                 return done(response.failure());
               if (!response.is_ok())
                 return;
               access_control scratch(context->access->rules(), context->tokens,
                                      context->time);
               scratch.learn(secret, response.body,
                             response.header_value(accessor_header));
               auto state = context->published->state.newest();
               done(scratch.rights_of(secret, *state));
             });
}

} // namespace

std::string dns_token_problem(const result<model::rights>& rights) {
  if (!rights)
    return "cannot be resolved: " + rights.failure().text;
  if (!(*rights)->allows_reading_any(model::resource::service))
    return "cannot read any service";
  if (!(*rights)->allows_reading_any(model::resource::node))
    return "cannot read any node";
  return {};
}

std::string dns_token_source(const own_tokens& tokens) {
  if (dns_secret(tokens).empty())
    return "anonymous";
  return tokens.dns.empty() ? "default" : "dns";
}

void check_own_tokens(caf::scheduled_actor* self,
                      const agent_context_ptr& context) {
  auto tokens = context->tokens->now();
  std::set secrets{agent_secret(*tokens), dns_secret(*tokens)};
  for (const auto& secret : {tokens->user, tokens->files})
    if (!secret.empty())
      secrets.insert(secret);
  if (tokens->user.empty())
    for (const auto& job : {default_token_job, open_default_token_job})
      context->published->jobs.forget(job);
  for (const auto& secret : secrets)
    if (!context->access->is_known_here(secret) ||
        context->published->raft.has_caught_up())
      examine_token(self, context, secret, copy_use::kept,
                    [=](const auto& rights) {
                      judge_own_token(*context, secret, rights);
                    });
}

std::vector<health::agent_problem>
check_client_tokens(caf::scheduled_actor* self,
                    const agent_context_ptr& context, span interval) {
  const auto board = context->published->empty_lookups;
  if (!context->access || !board->has_lookups)
    return {};
  std::unique_lock lock(board->mutex);
  const auto secrets = board->lookups.advance(context->time->now(), interval);
  board->has_lookups = !board->lookups.empty();
  auto problems = board->lookups.problems(context->node_name());
  lock.unlock();
  for (const auto& secret : secrets)
    examine_token(
        self, context, secret, copy_use::if_lookup, [=](const auto& rights) {
          const std::scoped_lock guard(board->mutex);
          board->lookups.set_rights(secret, rights ? *rights : nullptr);
        });
  return problems;
}

} // namespace praetor::actors
