#include "actors/serving/serving.hpp"

#include "http/json/write.hpp"
#include "http/pattern.hpp"
#include "http/records/render.hpp"
#include "http/replies.hpp"
#include "storage/state/prepared/query_run.hpp"

namespace praetor::actors {
namespace {

// How old a stale answer may be; any other is as new as the leader's.
std::uint64_t last_contact_ms(const serving_parts& with,
                              http::consistency level) {
  auto& source = with.readers->source();
  if (level != http::consistency::stale)
    return 0;
  auto since = source.raft.age(with.time->now());
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(since).count());
}

// The leader may also have been lost while it was asked.
void describe_replica(const serving_parts& with,
                      const http::read_options& options,
                      http::read_source& source) {
  source.age = replica_age(with);
  bool is_hit =
      options.is_cache_hit ||
      (source.age > span{} && options.limits.accepts_after_error(source.age));
  source.cache = is_hit ? http::cache_use::hit : http::cache_use::miss;
  if (is_hit && source.age > span{})
    source.mark_outdated(source.age);
}

} // namespace

http::read_source source_of(const serving_parts& with,
                            const http::read_options& options,
                            const http::rendered& what) {
  auto leads = with.readers->source().raft.current_leadership();
  http::read_source source;
  source.index = what.index > 0 ? what.index : 1;
  source.leader_known = leads->leader_known && what.index > 0;
  // A blocking query may have begun before the outage.
  source.level = options.is_stale_in_outage && !leads->leader_known
                     ? http::consistency::stale
                     : options.level;
  source.last_contact_ms = last_contact_ms(with, source.level);
  return source;
}

http::read_source source_of(const serving_parts& with,
                            const http::read_action& asked,
                            const http::rendered& what) {
  auto source = source_of(with, asked.options, what);
  source.tells_consistency = asked.tells_consistency && what.status < 400;
  if (asked.options.cached && what.status < 400)
    describe_replica(with, asked.options, source);
  return source;
}

bool is_fresh(const serving_parts& with, const http::read_options& options) {
  auto& source = with.readers->source();
  if (options.level == http::consistency::stale || options.is_cache_hit)
    return source.can_serve_stale_reads();
  auto now = with.time->now();
  auto newest = with.readers->newest();
  auto applied = newest->applied;
  return options.level == http::consistency::leader
             ? source.raft.lease_covers(now, applied)
             : source.raft.permanent_lease_covers(applied);
}

span replica_age(const serving_parts& with) {
  auto& raft = with.readers->source().raft;
  if (raft.is_leader() || raft.current_leadership()->leader_known)
    return {};
  return std::max(with.time->now() - raft.last_current(), span{1});
}

bool is_replica_hit(const serving_parts& with,
                    const http::read_options& options, const std::string& key,
                    client_id client) {
  bool is_repeated = with.cached && with.cached->note(key, client);
  if (!with.readers->source().can_serve_stale_reads() ||
      options.level == http::consistency::consistent)
    return false;
  auto age = replica_age(with);
  if (age == span{}) // a subscription arrives as a hit
    return options.is_cache_hit || (is_repeated && options.limits.accepts(age));
  return options.limits.accepts(age) || options.limits.accepts_after_error(age);
}

bool is_nowhere(const storage::state& newest, const http::read_action& asked) {
  return asked.query.kind == model::query_kind::prepared_get &&
         !newest.queries.get(asked.query.name);
}

result<model::rights> rights_of(const serving_parts& with,
                                const std::string& token) {
  if (!with.access)
    return model::rights();
  auto newest = with.readers->newest();
  return with.access->rights_of(token, *newest);
}

std::optional<http::read_source> refusal_source(const serving_parts& with,
                                                const http::read_action& asked,
                                                const http::rendered& what) {
  auto kind = asked.query.kind;
  bool is_of_keys = kind == model::query_kind::kv_get ||
                    kind == model::query_kind::kv_list ||
                    kind == model::query_kind::kv_keys;
  bool is_of_nothing = is_of_keys || kind == model::query_kind::config_entry;
  if (is_of_nothing || !asked.tells_source)
    return std::nullopt;
  return source_of(with, asked, what);
}

// Consul words it the same, but by another status.
http::rendered_ptr refuse_agent(const http::agent_action& asked,
                                const error& why) {
  bool is_event =
      std::holds_alternative<http::agent::fire_event>(asked.request);
  return http::error_reply(is_event ? 500 : http::status_of(why.code),
                           why.text);
}

query_answer with_source(const serving_parts& with,
                         const http::query_action& asked,
                         http::rendered_ptr response) {
  query_answer made{std::move(response), {}};
  if (made.what->index == 0)
    return made;
  auto& source =
      made.source.emplace(source_of(with, asked.options, *made.what));
  source.tells_consistency = true;
  if (asked.options.cached)
    describe_replica(with, asked.options, source);
  return made;
}

namespace {

query_answer tell(const serving_parts& with, const http::query_action& asked,
                  const result<model::prepared_query>& found) {
  return with_source(with, asked,
                     found ? http::render(asked, *found)
                           : http::query_failure(asked, found.failure()));
}

} // namespace

query_answer explain_query(const serving_parts& with,
                           const http::query_action& asked) {
  auto newest = with.readers->newest();
  auto found = storage::explain(*newest, asked.run.name, http::compile_pattern);
  if (!found || !with.access)
    return tell(with, asked, found);
  auto who = rights_of(with, asked.options.token);
  if (!who)
    found = who.failure();
  else if (auto ok = may_explain(**who, *found); !ok)
    found = ok.failure();
  else
    found = without_token(**who, *std::move(found));
  return tell(with, asked, found);
}

query_asker asker_of(const serving_parts& with, const storage::state& now,
                     const std::string& token) {
  query_asker by{now, with.chance, {}, token};
  if (with.access)
    by.rights_of = [&with](const std::string& of) {
      return rights_of(with, of);
    };
  return by;
}

http::rendered_ptr render_status(const shared_state& source,
                                 const http::agent::status& asked,
                                 bool pretty) {
  auto leads = source.raft.current_leadership();
  auto datacenters = source.gossip.datacenters();
  std::string body;
  http::json_writer json(body, pretty);
  if (asked.what == http::agent::status_of::leader) {
    json.string(leads->leader_address);
  } else {
    json.begin_array();
    for (auto& one : asked.what == http::agent::status_of::peers
                         ? leads->peer_addresses
                         : *datacenters)
      json.string(one);
    json.end_array();
  }
  auto told = http::json_reply(std::move(body), pretty);
  if (!asked.cached)
    return told;
  auto kept = std::make_shared<http::rendered>(*told);
  kept->headers.push_back({"X-Cache", "HIT"});
  kept->headers.push_back({"Age", "0"});
  return kept;
}

} // namespace praetor::actors
