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
  const bool files_use_agent_token =
      now->files.empty() && context.config().acl.open_discovery;
  return {now->user, agent_secret(*now),
          files_use_agent_token ? now->agent : now->files};
}

agent_reply set_token(agent_ptr self, const http::agent::set_token& asked) {
  using kind = http::agent::set_token::kind;
  auto& context = *self->state.context;
  PRAETOR_ASSERT(context.tokens);
  auto next = *context.tokens->now();
  auto slot = &own_tokens::user;
  switch (asked.which) {
  case kind::user:
    break;
  case kind::agent:
    slot = &own_tokens::agent;
    break;
  case kind::agent_master:
    slot = &own_tokens::agent_master;
    break;
  case kind::replication:
    slot = &own_tokens::replication;
    break;
  case kind::files:
    slot = &own_tokens::files;
    break;
  case kind::dns:
    slot = &own_tokens::dns;
    break;
  }
  next.*slot = asked.secret;
  context.tokens->set(next);
  context.on_new_tokens(next);
  self->state.core.set_tokens(tokens_of(context));
  log::info("agent: Updated agent's ACL token");
  auto done = answer_later(self);
  auto kept = persist_token(*context.current_config(), slot, asked.secret);
  done.deliver(kept ? http::empty_reply(200)
                    : http::error_reply(500, kept.failure().text));
  // What was refused before may be allowed now.
  self->state.core.compare();
  carry_out(self);
  return done;
}

} // namespace praetor::actors
