#include "actors/migration/mover/key_reader.hpp"

#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/records/migration/consul_json.hpp"
#include "storage/consul/records.hpp"

namespace praetor::actors {
namespace {

using sessions_by_id =
    std::map<std::string, storage::catalog_table::session_ptr>;

// Any further policy could deny keys, which a list would omit silently.
bool lists_every_key(const storage::state& local) {
  if (local.acl.size() == 0)
    return true;
  auto token = local.acl.token_of_secret(local.migration->consul.token);
  return token && token->roles.empty() && token->rules.empty() &&
         token->grants == model::acl_grants{.policies = {std::string(
                                                model::management_policy_id)}};
}

result<sessions_by_id> listed_sessions(const consul_response& response) {
  auto list = json_as_record(response);
  if (!list)
    return list.failure();
  sessions_by_id sessions;
  for (const auto& json : list->elements())
    sessions[json.text("ID")] =
        std::make_shared<model::session>(storage::consul_session(json));
  return sessions;
}

result<model::kv_entry> listed_key(const boost::json::value& json) {
  const auto* object = json.if_object();
  if (!object)
    return bad_input("an entry is not an object");
  model::kv_entry entry;
  entry.key = http::text_at(*object, "Key");
  // JSON has this replacement character in place of bytes that are not UTF-8.
  if (entry.key.find("\uFFFD") != std::string::npos)
    return bad_input("the name of a key is not UTF-8");
  auto value = http::decode_base64(http::text_at(*object, "Value"));
  if (!value)
    return named("Value", value.failure());
  entry.value = *std::move(value);
  entry.session = http::text_at(*object, "Session");
  for (auto [field, number] : {std::pair("Flags", &entry.flags),
                               {"LockIndex", &entry.lock_index},
                               {"CreateIndex", &entry.created},
                               {"ModifyIndex", &entry.modified}}) {
    boost::json::error_code invalid;
    *number = http::member_of(json, field).to_number<std::uint64_t>(invalid);
    if (invalid)
      return bad_input(std::string(field) + " is not an unsigned integer");
  }
  return entry;
}

result<storage::state> listed_keys(const consul_response& response) {
  if (response.index == 0 || (!response.is_ok() && response.status != 404))
    return fail(errc::unavailable, response.error_text());
  storage::state state;
  for (auto& shard : state.shards)
    shard.restore_last_changed(response.index);
  if (response.status == 404)
    return state;
  auto read = http::for_each_consul_record(
      *response.body, [&](const boost::json::value& json) -> status {
        auto entry = listed_key(json);
        if (!entry)
          return entry.failure();
        // The snapshot that follows a failure skips and names the key.
        auto fits = storage::check_importable(model::change_kind::key, &*entry);
        auto& shard = state.shard_for(entry->key);
        return fits ? shard.restore(*std::move(entry)) : fits;
      });
  if (!read)
    return read.failure();
  return state;
}

} // namespace

result<consul_keys> read_consul_keys(const mover_round& round) {
  if (!lists_every_key(round.local()))
    return fail(errc::denied,
                "the migration's token has more than global-management");
  const consul_request list_sessions{.target = "/v1/session/list?consistent"};
  auto first_sessions = round.call(list_sessions);
  auto keys = round.call({.target = "/v1/kv/?recurse&consistent",
                          .timeout = consul_snapshot_timeout});
  auto sessions = listed_sessions(round.call(list_sessions));
  auto earlier = listed_sessions(first_sessions);
  if (!sessions || !earlier)
    return (sessions ? earlier : sessions).failure();
  auto state = listed_keys(keys);
  if (!state)
    return state.failure();
  state->applied = std::max(first_sessions.index, keys.index);
  // Sessions expire even while writes pause. Those that hold a lock were alive
  // when the keys were read.
  for (const auto& shard : state->shards)
    shard.each("", [&](const auto& entry) {
      if (entry->session)
        sessions->try_emplace(*entry->session, (*earlier)[*entry->session]);
      return true;
    });
  consul_keys found{*std::move(state), {}};
  for (const auto& [id, session] : *sessions) {
    if (!session)
      return fail(errc::conflict, "a lock's session is not listed");
    found.sessions.push_back(session);
  }
  return found;
}

} // namespace praetor::actors
