// On whose behalf this agent does something: by configuration, until a client
// says otherwise.

#include "actors/acl/tokens_file.hpp"
#include "actors/agent/agent.hpp"
#include "actors/base/log_line.hpp"
#include "http/replies.hpp"

namespace praetor::actors {

agent::tokens tokens_of(const agent_context& context) {
  if (!context.tokens)
    return {};
  auto now = context.tokens->now();
  return {now->user, agent_secret(*now), now->files};
}

agent_reply set_token(agent_ptr self, const http::agent::set_token& asked) {
  using kind = http::agent::set_token::kind;
  auto& context = *self->state.context;
  PRAETOR_ASSERT(context.tokens);
  auto next = *context.tokens->now();
  switch (asked.which) {
  case kind::user:
    next.user = asked.secret;
    break;
  case kind::agent:
    next.agent = asked.secret;
    break;
  case kind::agent_master:
    next.agent_master = asked.secret;
    break;
  case kind::replication:
    next.replication = asked.secret;
    break;
  case kind::files:
    next.files = asked.secret;
    break;
  case kind::dns:
    next.dns = asked.secret;
    break;
  }
  context.tokens->set(next);
  self->state.core.set_tokens(tokens_of(context));
  log::info("agent: Updated agent's ACL token");
  auto done = answer_later(self);
  auto& config = context.config();
  auto kept = config.acl.enable_token_persistence && !config.data_dir.empty()
                  ? save_tokens(config.data_dir, next)
                  : status();
  done.deliver(kept ? http::empty_reply(200)
                    : http::error_reply(500, kept.failure().text));
  // What was refused before may be allowed now.
  self->state.core.compare();
  carry_out(self);
  return done;
}

} // namespace praetor::actors
