#pragma once

// The part of Consul's HTTP API that the state mover uses, on a
// `storage::state`.

#include "actors/backup/consul_tools.hpp"
#include "actors/migration/mover/replica.hpp"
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
    auto body = request.method == "GET" ? read(request.target) : write(request);
    if (request.body_chunks)
      request.body_chunks->push_back(std::exchange(body, {}));
    return {.status = 200,
            .body = std::make_shared<const std::string>(std::move(body)),
            .index = std::max<modify_index>(1, index_of(request.target))};
  }

private:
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
    if (target == "/v1/session/list?consistent")
      for (const auto& session : state.catalog.sessions())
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
                       R"("CreateIndex":{},"ModifyIndex":{}}})",
                       policy.id, policy.name, policy.description,
                       policy.created, policy.modified);
  }
  static std::string to_json(const model::acl_token& token) {
    return fmt::format(R"({{"AccessorID":"{}","ModifyIndex":{}}})",
                       token.accessor, token.modified);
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
