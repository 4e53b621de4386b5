// /v1/operator/watchers: who waits for a key or a service. Blocking queries
// wait at servers, also those that client agents have passed on.

#include "actors/agent/agent.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

// A client that has not asked again for so long is no longer listed.
constexpr span watcher_memory = std::chrono::minutes(5);

struct watcher_row {
  modify_index index = 0;
  std::uint64_t waiting = 0; // queries
  instant left{};
};

// By client and path. Of those who wait, the one that knows least counts.
auto rows_of(const std::vector<seen_watcher>& all, instant now) {
  std::map<std::pair<waiting_client, std::string>, watcher_row> rows;
  for (auto& one : all) {
    if (!one.client || (one.left && now - *one.left > watcher_memory))
      continue;
    auto& key = one.asked->cache_key; // its query may have a token
    auto& row = rows[{*one.client, key.substr(0, key.find('?'))}];
    if (!one.left)
      row.index =
          row.waiting++ == 0 ? one.index : std::min(row.index, one.index);
    else if (row.waiting == 0)
      row = {std::max(row.index, one.index), 0, std::max(row.left, *one.left)};
  }
  return rows;
}

http::rendered_ptr render_watchers(const agent_parts& parts,
                                   const http::agent::list_watchers& of,
                                   const std::vector<seen_watcher>& all,
                                   bool pretty) {
  using model::query_kind;
  auto newest = parts.readers->newest();
  auto changed = storage::index_of(
      *newest, {of.is_service ? query_kind::health_service : query_kind::kv_get,
                of.name});
  auto now = parts.time->now();
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_array();
  for (auto& [who, row] : rows_of(all, now)) {
    auto away = row.waiting > 0 ? span{} : now - row.left;
    json.begin_object();
    json.field("Node", who.first.node);
    json.field("Address", who.first.address);
    json.field("Client", who.first.name);
    json.field("Path", who.second);
    json.field("Waiting", row.waiting);
    json.field("AwaySeconds", away / std::chrono::seconds(1));
    json.field("Index", row.index);
    // A query waits only as long as its client has seen everything.
    json.field("UpToDate", row.waiting > 0 || row.index >= changed);
    json.end_object();
  }
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

} // namespace

agent_reply report_watchers(agent_ptr self,
                            const http::agent::list_watchers& asked,
                            bool pretty, const std::string& token) {
  if (!asked.local_only)
    return ask_servers(self,
                       std::string("/v1/operator/watchers?local-only=true&") +
                           (asked.is_service ? "service=" : "key=") +
                           http::encode_query(asked.name),
                       false, pretty, token);
  auto loops = self->state.parts->watches();
  PRAETOR_ASSERT(!loops.empty());
  auto promise = answer_later(self);
  auto found = std::make_shared<std::vector<seen_watcher>>();
  auto pending = std::make_shared<std::size_t>(loops.size());
  auto add = [=](const watcher_list& more) mutable {
    found->insert(found->end(), more.all.begin(), more.all.end());
    if (--*pending == 0)
      promise.deliver(
          render_watchers(*self->state.parts, asked, *found, pretty));
  };
  for (auto& one : loops)
    request(self, one, at::report::value, asked)
        .then(add, [add](caf::error&) mutable { add({}); });
  return promise;
}

} // namespace praetor::actors
