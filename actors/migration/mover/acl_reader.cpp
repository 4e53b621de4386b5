#include "actors/migration/mover/acl_reader.hpp"

#include "http/json/base64.hpp"
#include "http/uri.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "storage/consul/records.hpp"

namespace praetor::actors {
namespace {

void read_json_variables(const storage::msgpack_value* json,
                         std::optional<model::template_variables>& variables) {
  if (json && variables && variables->name.empty())
    variables->name = json->text("name");
}

// Reads the fields that JSON represents differently than a snapshot.
template <class Record>
status read_json_fields(const storage::msgpack_value& json, Record& record) {
  if constexpr (requires { record.hash; }) {
    auto hash = http::decode_base64(record.hash);
    if (!hash)
      return named("Hash", hash.failure());
    record.hash = *hash;
  }
  if constexpr (requires { record.grants; }) {
    auto link = json.items("TemplatedPolicies").begin();
    for (auto& policy : record.grants.templates)
      read_json_variables((link++)->find("TemplateVariables"),
                          policy.variables);
  }
  if constexpr (std::is_same_v<Record, model::acl_binding_rule>)
    read_json_variables(json.find("BindVars"), record.bind_variables);
  if constexpr (std::is_same_v<Record, model::acl_auth_method>) {
    auto text = json.text("MaxTokenTTL");
    auto ttl = parse_duration(text.empty() ? "0s" : text);
    if (!ttl)
      return named("MaxTokenTTL", ttl.failure());
    record.max_token_ttl = *ttl;
  }
  if constexpr (std::is_same_v<Record, model::acl_token>) {
    if (record.secret == model::hidden_secret)
      return fail(errc::denied, "the migration's token needs acl = \"write\"");
    if (!record.rules.empty())
      record.type = "client";
    for (auto [field, time] : {std::pair("CreateTime", &record.made),
                               std::pair("ExpirationTime", &record.expires)}) {
      auto text = json.text(field);
      if (text.empty() || text.starts_with("0001-"))
        continue;
      auto parsed = parse_rfc3339(text);
      if (!parsed)
        return named(field, parsed.failure());
      *time = *parsed;
    }
  }
  return {};
}

template <class Record>
struct consul_acl_endpoint {
  using record_tree = storage::radix_tree<std::shared_ptr<const Record>>;

  std::string name;
  model::change_kind kind;
  std::string list_path;
  std::string record_path;
  std::string id_field;
  Record (*decode)(const storage::msgpack_value&);

  status update(const mover_round& round, storage::acl_table& table,
                record_tree outdated, storage::skipped_acls& skipped) const {
    auto list =
        json_as_record(round.call({.target = list_path + "?consistent"}));
    if (!list)
      return named("failed to read " + list_path, list.failure());
    std::vector<const storage::msgpack_value*> changed;
    for (const auto& stub : list->elements()) {
      auto id = stub.text(id_field);
      const auto* known = outdated.find(model::fold(id));
      if (known && (*known)->modified == stub.number("ModifyIndex") &&
          !was_denied(**known))
        outdated.erase(model::fold(id));
      else if (!id.empty()) // a new legacy token gets its accessor later
        changed.push_back(&stub);
    }
    outdated.each("", [&](const auto&, const auto& record) {
      table.drop(*record);
      return true;
    });
    for (const auto* stub : changed) {
      auto id = stub->text(id_field);
      auto added = add(round, table, id);
      if (added)
        continue;
      if (auto code = added.failure().code;
          code == errc::unavailable || code == errc::denied)
        return named("failed to read " + record_path + id, added.failure());
      skipped.add(name, *stub, added.failure().text);
    }
    return {};
  }

  // The policy or role that such a token lacked may be usable now.
  static bool was_denied(const Record& record) {
    if constexpr (std::is_same_v<Record, model::acl_token>)
      return record.rules == storage::denied_token_rules;
    return false;
  }

  status add(const mover_round& round, storage::acl_table& table,
             const std::string& id) const {
    auto response = round.call(
        {.target = record_path + http::encode_path(id) + "?consistent"});
    // The record was deleted after it was listed.
    if (response.status == 404 ||
        (response.status == 403 &&
         response.body->find("ACL not found") != std::string::npos))
      return {};
    if (response.is_rejection())
      return bad_input(response.error_text());
    auto json = json_as_record(response);
    if (!json)
      return json.failure();
    auto record = decode(*json);
    if (auto read = read_json_fields(*json, record); !read)
      return read;
    if (has_skipped_value(*json))
      return bad_input("it is nested too deeply");
    if (auto fits = storage::check_importable(kind, &record); !fits)
      return fits;
    auto index = std::max(table.changed(), record.modified);
    table.restore(storage::acl_table::table_indexes{
        index, index, index, index, index, table.indexes().bootstrap});
    return table.restore(std::move(record));
  }
};

} // namespace

status read_consul_auth_methods(const mover_round& round,
                                storage::acl_table& table,
                                storage::skipped_acls& skipped) {
  const consul_acl_endpoint<model::acl_auth_method> methods{
      "auth method",
      model::change_kind::auth_method,
      "/v1/acl/auth-methods",
      "/v1/acl/auth-method/",
      "Name",
      storage::consul_auth_method};
  const consul_acl_endpoint<model::acl_binding_rule> rules{
      "binding rule",
      model::change_kind::binding_rule,
      "/v1/acl/binding-rules",
      "/v1/acl/binding-rule/",
      "ID",
      storage::consul_binding_rule};
  auto read = methods.update(round, table, table.auth_methods(), skipped);
  return read ? rules.update(round, table, table.binding_rules(), skipped)
              : read;
}

result<storage::skipped_acls> read_consul_acls(const mover_round& round,
                                               storage::acl_table& table) {
  const consul_acl_endpoint<model::acl_token> tokens{
      "token",          model::change_kind::token,
      "/v1/acl/tokens", "/v1/acl/token/",
      "AccessorID",     storage::consul_token};
  const consul_acl_endpoint<model::acl_role> roles{
      "role", model::change_kind::role, "/v1/acl/roles", "/v1/acl/role/",
      "ID",   storage::consul_role};
  const consul_acl_endpoint<model::acl_policy> policies{
      "policy",
      model::change_kind::policy,
      "/v1/acl/policies",
      "/v1/acl/policy/",
      "ID",
      storage::consul_policy};
  storage::skipped_acls skipped;
  // In this order, a token never arrives without a policy that restricts it.
  auto read = tokens.update(round, table, table.tokens(), skipped);
  if (read)
    read = roles.update(round, table, table.roles(), skipped);
  if (read)
    read = policies.update(round, table, table.policies(), skipped);
  if (read)
    read = read_consul_auth_methods(round, table, skipped);
  if (!read)
    return read.failure();
  return skipped;
}

} // namespace praetor::actors
