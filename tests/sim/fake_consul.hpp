#pragma once

// The part of Consul's HTTP API that the state mover uses, on a
// `storage::state`.

#include "actors/backup/consul_tools.hpp"
#include "actors/migration/mover/replica.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <doctest/doctest.h>
#include <fmt/core.h>

namespace praetor::tests {

inline model::outcome apply_to(storage::state& state,
                               const model::command& command) {
  model::change_set changes;
  return storage::apply(state, state.applied + 1, command, changes);
}

class fake_consul {
public:
  storage::state state;

  actors::consul_response serve(const actors::consul_request& request) {
    if (auto response = serve_fence(request))
      return *response;
    auto body = request.method == "GET" ? read(request.target) : write(request);
    if (request.body_chunks)
      request.body_chunks->push_back(std::exchange(body, {}));
    return {.status = 200,
            .body = std::make_shared<const std::string>(std::move(body)),
            .index = std::max<modify_index>(1, index_of(request.target))};
  }

private:
  static actors::consul_response reply(int status, const std::string& body) {
    return {.status = status,
            .body = std::make_shared<const std::string>(body)};
  }

  actors::consul_response execute(const model::command& command,
                                  const std::string& id = "") {
    auto outcome = apply_to(state, command);
    bool is_ok = outcome.accepted && outcome.failure.code == errc::ok;
    return is_ok ? reply(200, R"({"ID":")" + id + "\"}")
                 : reply(409, outcome.failure.text);
  }

  std::optional<actors::consul_response>
  serve_fence(const actors::consul_request& request) {
    auto path = request.target.substr(0, request.target.find('?'));
    auto name = path.substr(path.rfind('/') + 1);
    if (request.method == "GET")
      return read_for_fence(path, name);
    if (request.method == "DELETE" && path.starts_with("/v1/acl/policy/"))
      return execute(model::acl_change{
          model::acl_remove{model::acl_remove::kind::policy, name}});
    auto parsed = http::parse_json(request.body);
    if (!parsed)
      return {};
    const auto& body = *parsed;
    auto id = fmt::format("00000000-0000-0000-0001-{:012}", state.applied);
    auto node = http::text_of(body, "Node");
    if (path == "/v1/catalog/register")
      return execute(model::catalog_register{
          .node = {.name = node, .address = "127.0.0.1"}});
    if (path == "/v1/catalog/deregister")
      return execute(model::catalog_deregister{node, "", ""});
    if (path == "/v1/session/create")
      return execute(model::session_create{{id, "", node}}, id);
    if (path == "/v1/txn")
      return execute(key_transaction(body));
    if (path == "/v1/acl/policy")
      return execute(model::acl_change{model::acl_policy_put{
                         {id, http::text_of(body, "Name"), "",
                          http::text_of(body, "Rules")}}},
                     id);
    if (!path.starts_with("/v1/acl/token/"))
      return {};
    model::acl_token_put put{{name}, model::acl_token_put::kind::update};
    for (const auto& link : http::items_of(http::member_of(body, "Policies")))
      put.policies.push_back({http::text_of(link, "ID"), ""});
    return execute(model::acl_change{put});
  }

  std::optional<actors::consul_response>
  read_for_fence(const std::string& path, const std::string& name) const {
    if (path.starts_with("/v1/acl/token/"))
      return reply(200, to_json(*state.acl.token(name)));
    if (path.starts_with("/v1/acl/policy/") && !state.acl.policy(name))
      return reply(404, "");
    if (!path.starts_with("/v1/kv/") || !name.ends_with("lock"))
      return {};
    auto entry = state.shard_for(name).get(name);
    return entry ? reply(200, "[" + to_json(*entry) + "]") : reply(404, "");
  }

  static model::transaction key_transaction(const boost::json::value& steps) {
    using verb = model::kv_verb;
    const std::map<std::string, verb> verbs{
        {"set", verb::set},
        {"lock", verb::lock},
        {"unlock", verb::unlock},
        {"check-index", verb::check_index},
        {"check-not-exists", verb::check_not_exists}};
    model::transaction batch;
    for (const auto& step : steps.get_array()) {
      const auto& json = http::member_of(step, "KV");
      model::kv_operation operation{
          verbs.at(http::text_of(json, "Verb")), http::text_of(json, "Key"),
          *http::decode_base64(http::text_of(json, "Value"))};
      operation.index = http::number_of(json, "Index");
      operation.session = http::text_of(json, "Session");
      batch.operations.emplace_back(operation);
    }
    return batch;
  }

  modify_index index_of(const std::string& target) const {
    if (target.starts_with("/v1/acl/"))
      return state.acl.changed();
    if (target.starts_with("/v1/config/"))
      return mesh_of(state).entries_changed();
    if (target.starts_with("/v1/session/"))
      return state.catalog.sessions_changed();
    return target.starts_with("/v1/kv/") ? kv_changed(state) : 0;
  }

  std::string read(const std::string& target) const {
    if (target == "/v1/snapshot")
      return http::write_archive(
          {.index = newest_index(state)},
          write_consul_state(state, actors::consul_tools()).bytes +
              marker_record_,
          0);
    if (std::string_view prefix = "/v1/acl/policy/"; target.starts_with(prefix))
      return to_json(*state.acl.policy(
          target.substr(prefix.size(), target.find('?') - prefix.size())));
    std::string list;
    auto add = [&](const std::string&, const auto& record) {
      list += (list.empty() ? "" : ",") + to_json(*record);
      return true;
    };
    if (target == "/v1/kv/?recurse&consistent")
      for (const auto& shard : state.shards)
        shard.each_from("", add);
    for (const auto& session : state.catalog.sessions())
      if (target == "/v1/session/list?consistent" ||
          target == "/v1/session/node/" + session->node + "?consistent")
        add("", session);
    if (target == "/v1/acl/policies?consistent")
      state.acl.policies().each("", add);
    if (target == "/v1/acl/tokens?consistent")
      state.acl.tokens().each("", add);
    return "[" + list + "]";
  }

  std::string write(const actors::consul_request& request) {
    if (request.target == "/v1/snapshot") {
      restore(request.body);
      return {};
    }
    auto entry = http::read_config_entry(request.body);
    REQUIRE(entry);
    model::config_put put{*entry};
    if (auto cas = request.target.find("?cas="); cas != std::string::npos) {
      put.conditional = true;
      put.index = std::stoull(request.target.substr(cas + 5));
    }
    return apply_to(state, model::mesh_command{encode_change(put)}).accepted
               ? "true"
               : "false";
  }

  void restore(const std::string& archive) {
    storage::consul_state_decoder decoder(
        [&](const storage::scanned_record& record) {
          if (record.bytes.find(storage::rollback_marker_index) !=
              std::string::npos)
            marker_record_ = record.bytes;
        });
    http::archive_reader reader([&](const http::state_chunk& chunk) {
      return decoder.feed(chunk.bytes);
    });
    REQUIRE(reader.feed(archive));
    auto facts = reader.finish();
    auto restored = decoder.finish();
    REQUIRE(facts);
    REQUIRE(restored);
    restored->made.applied = std::max(state.applied, facts->index) + 1;
    state = restored->made;
  }

  static std::string to_json(const model::acl_policy& policy) {
    return fmt::format(R"({{"ID":"{}","Name":"{}","Description":"{}",)"
                       R"("Rules":{},"CreateIndex":{},"ModifyIndex":{}}})",
                       policy.id, policy.name, policy.description,
                       http::canonical_json(boost::json::string(policy.rules)),
                       policy.created, policy.modified);
  }
  std::string to_json(const model::acl_token& token) const {
    boost::json::array links;
    for (const auto& id : token.grants.policies)
      if (state.acl.policy(id)) // Consul hides links to deleted policies
        links.emplace_back(boost::json::object{{"ID", id}});
    return http::canonical_json({{"AccessorID", token.accessor},
                                 {"SecretID", token.secret},
                                 {"Policies", links},
                                 {"CreateIndex", token.created},
                                 {"ModifyIndex", token.modified}});
  }
  template <class Record>
  static std::string to_json(const Record& record) {
    std::string text;
    http::json_writer json(text);
    http::write(json, record);
    return text;
  }

  std::string marker_record_; // Consul retains indexes that it does not know
};

} // namespace praetor::tests
