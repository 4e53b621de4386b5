#include "actors/agent/diagnostics/token_checks.hpp"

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

// Bypasses the agent's token cache, whose contents must depend only on the
// requests of clients.
void resolve_own_token(caf::scheduled_actor* self,
                       const agent_context_ptr& context,
                       const std::string& secret) {
  ask_keeper(self, {context->access, context->cluster, context->datacenters},
             {.target = "/v1/internal/acl/rules?datacenter=" +
                        http::encode_query(context->config().datacenter),
              .token = secret,
              .copy = copy_use::kept},
             [=](const http::api_response& response) {
               if (response.status == 403)
                 return judge_own_token(*context, secret, response.failure());
               if (!response.is_ok())
                 return; // an outage says nothing about the token
               access_control scratch(context->access->rules(), context->tokens,
                                      context->time);
               scratch.learn(secret, response.body);
               auto state = context->published->state.newest();
               judge_own_token(*context, secret,
                               scratch.rights_of(secret, *state));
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
  auto state = context->published->state.newest();
  for (const auto& secret : secrets)
    if (!context->access->is_known_here(secret))
      resolve_own_token(self, context, secret);
    else if (context->published->raft.has_caught_up())
      judge_own_token(*context, secret,
                      context->access->rights_of(secret, *state));
}

} // namespace praetor::actors
