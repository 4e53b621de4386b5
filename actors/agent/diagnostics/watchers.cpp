#include "actors/agent/diagnostics/watchers.hpp"

#include "http/records/agent/reports.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

// A client that has sent no query for this long is no longer listed.
constexpr span watcher_retention = std::chrono::minutes(5);

struct watcher_group {
  /// The lowest index among the blocked queries. If none blocks, the highest
  /// index among the completed queries.
  modify_index index = 0;
  std::uint64_t blocked_queries = 0;
  instant last_completed{};
};

// Groups the queries by client and path.
auto group_watchers(const std::vector<seen_watcher>& queries, instant now) {
  std::map<std::pair<waiting_client, std::string>, watcher_group> groups;
  for (auto& query : queries) {
    if (!query.client || (query.left && now - *query.left > watcher_retention))
      continue;
    // The query string is dropped because it may contain a token.
    auto& url = query.asked->cache_key;
    auto path = http::percent_decode(url.substr(0, url.find('?')));
    auto& group = groups[{*query.client, path.value_or("")}];
    if (!query.left)
      group.index = group.blocked_queries++ == 0
                        ? query.index
                        : std::min(group.index, query.index);
    else if (group.blocked_queries == 0)
      group = {std::max(group.index, query.index), 0,
               std::max(group.last_completed, *query.left)};
  }
  return groups;
}

std::vector<http::watcher_status>
describe_watchers(const agent_context& context,
                  const http::agent::list_watchers& watched,
                  const std::vector<seen_watcher>& queries) {
  auto kind = watched.is_service ? model::query_kind::health_service
                                 : model::query_kind::kv_get;
  auto snapshot = context.published->state.newest();
  auto current_index = storage::index_of(*snapshot, {kind, watched.name});
  auto now = context.time->now();
  std::vector<http::watcher_status> watchers;
  for (auto& [key, group] : group_watchers(queries, now)) {
    auto& [client, path] = key;
    // A query blocks only while its client has seen the current data.
    bool is_blocked = group.blocked_queries > 0;
    watchers.push_back(
        {client.node, client.address, client.name, path, group.blocked_queries,
         is_blocked ? span{} : now - group.last_completed, group.index,
         is_blocked || group.index >= current_index});
  }
  return watchers;
}

} // namespace

void list_local_watchers(caf::scheduled_actor* self,
                         const agent_context_ptr& context,
                         const authorized<http::agent::list_watchers>& call,
                         const reply_callback& respond) {
  auto query_actors = context->query_actors();
  PRAETOR_ASSERT(!query_actors.empty());
  auto queries = std::make_shared<std::vector<seen_watcher>>();
  auto pending = std::make_shared<std::size_t>(query_actors.size());
  auto add = [=](const watcher_list& list) {
    queries->insert(queries->end(), list.all.begin(), list.all.end());
    if (--*pending == 0)
      respond(http::render_watchers(
          describe_watchers(*context, call.request, *queries), call.pretty));
  };
  for (auto& actor : query_actors)
    request(self, actor, at::report::value, call.request)
        .then(add, [add](caf::error&) { add({}); });
}

} // namespace praetor::actors
