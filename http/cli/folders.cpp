// Commands that work on the data folder of an agent that is stopped.

#include "http/cli/commands.hpp"

namespace praetor::http::cli {

int migrate(call& c) {
  migration what;
  c.flags.boolean("first", what.is_first,
                  "Migrate this server with the cluster state. Use it for "
                  "exactly one server of a multi-server cluster.");
  c.flags.boolean("join", what.joins_others,
                  "Migrate only the agent's local state. The server receives "
                  "the cluster state from the server migrated with -first.");
  if (auto code = c.parse())
    return *code;
  auto& names = c.arguments();
  if (names.empty())
    return c.refuse("Missing CONSUL-DIR argument");
  if (names.size() > 2)
    return c.refuse(c.excess(2));
  if (what.is_first && what.joins_others)
    return c.refuse("Cannot specify both -first and -join");
  if (!c.node.migrate)
    return c.refuse("This build cannot modify data directories");
  what.from = names[0];
  if (names.size() == 2)
    what.to = names[1];
  return c.node.migrate(what, c.to);
}

int recover(call& c) {
  recovery what;
  c.flags.boolean("others-run", what.others_run,
                  "Recover only this server. Use it when the other servers are "
                  "running and have quorum.");
  c.flags.boolean("rejoin", what.rejoins,
                  "Set this server's data aside, so that it joins the running "
                  "servers as a new one. Use it for a server that returns "
                  "after a recovery.");
  c.flags.boolean("yes", what.is_agreed,
                  "Apply the recovery plan without asking for confirmation.");
  if (auto code = c.parse())
    return *code;
  what.directories = c.arguments();
  if (what.directories.empty())
    return c.refuse("Missing DIR argument");
  if (!c.node.recover)
    return c.refuse("This build cannot modify data directories");
  return c.node.recover(what, c.to);
}

} // namespace praetor::http::cli
