// The clients that watch a key or a service, for the web UI.

#include "actors/serving/blocking_queries.hpp"

namespace praetor::actors {

watcher_list list_watchers(const blocking_queries_state& state,
                           const http::agent::list_watchers& of) {
  auto concerns = [&](const http::read_action& asked) {
    return of.is_service ? model::reads_service(asked.query, of.name)
                         : model::reads_key(asked.query, of.name);
  };
  watcher_list out;
  for (auto* each : state.everybody)
    if (concerns(*each->asked))
      for (const auto& [ticket, one] : each->watchers) {
        if (out.all.size() == watchers_listed_max)
          return out;
        out.all.push_back({one.client, each->asked, one.seen, {}});
      }
  for (const auto& one : state.gone)
    if (concerns(*one.asked))
      out.all.push_back(one);
  return out;
}

} // namespace praetor::actors
