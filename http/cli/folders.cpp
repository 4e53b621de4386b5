// Commands that work on the data folder of an agent that is stopped.

#include "http/cli/commands.hpp"

namespace praetor::http::cli {

int migrate(call& c) {
  migration what;
  c.flags.boolean("first", what.is_first,
                  "Of several servers, take over this one with the state of "
                  "the cluster. Do that once.");
  c.flags.boolean("join", what.joins_others,
                  "Take over only what is the agent's own, and leave the state "
                  "to the server that was taken over first.");
  if (auto code = c.parse())
    return *code;
  auto& names = c.arguments();
  if (names.empty())
    return c.refuse("Missing CONSUL-DIR argument");
  if (names.size() > 2)
    return c.refuse(c.excess(2));
  if (what.is_first && what.joins_others)
    return c.refuse("-first and -join exclude each other");
  if (!c.node.migrate)
    return c.refuse("Data folders cannot be changed here");
  what.from = names[0];
  if (names.size() == 2)
    what.to = names[1];
  return c.node.migrate(what, c.to);
}

int recover(call& c) {
  recovery what;
  c.flags.boolean("others-run", what.others_run,
                  "The other servers run and are a majority; only this one is "
                  "damaged.");
  c.flags.boolean("yes", what.is_agreed, "Do it without asking.");
  if (auto code = c.parse())
    return *code;
  what.directories = c.arguments();
  if (what.directories.empty())
    return c.refuse("Missing DIR argument");
  if (!c.node.recover)
    return c.refuse("Data folders cannot be changed here");
  return c.node.recover(what, c.to);
}

} // namespace praetor::http::cli
